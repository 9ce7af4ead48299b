package dev.stator.interchange.ion;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.amazon.ion.IonType;
import com.amazon.ion.IonWriter;
import com.amazon.ion.system.IonTextWriterBuilder;
import dev.stator.interchange.ExportRecord;
import dev.stator.model.AttributeValue;
import dev.stator.model.Bytes;
import dev.stator.model.DecimalNumber;
import dev.stator.model.Item;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Writes the records that {@link IonRecord} reads of an export. */
public final class IonExportWriter {
    private static final IonTextWriterBuilder WRITERS = IonTextWriterBuilder.standard().immutable();
    private static final String VERSION = "$ion_1_0 ";

    private final IonWriter ion;

    private IonExportWriter(IonWriter ion) {
        this.ion = ion;
    }

    /** Writes a record without the end of its line. */
    public static void write(ExportRecord record, OutputStream target) throws IOException {
        StringBuilder line = new StringBuilder(VERSION);
        try (IonWriter ion = WRITERS.build(line)) {
            new IonExportWriter(ion).write(record);
        }
        target.write(line.toString().getBytes(UTF_8));
    }

    private void write(ExportRecord record) throws IOException {
        ion.stepIn(IonType.STRUCT);
        switch (record) {
            case ExportRecord.Full(Item item) -> write("Item", Optional.of(item));
            case ExportRecord.Incremental changed -> {
                ion.setFieldName("Record");
                ion.stepIn(IonType.STRUCT);
                ion.setFieldName("Metadata");
                ion.stepIn(IonType.STRUCT);
                ion.setFieldName("WriteTimestampMicros");
                ion.writeDecimal(BigDecimal.valueOf(changed.timestampMicros()));
                ion.stepOut();
                write("Keys", Optional.of(changed.keys()));
                write("NewImage", changed.newImage());
                write("OldImage", changed.oldImage());
                ion.stepOut();
            }
        }
        ion.stepOut();
    }

    private void write(String name, Optional<Item> item) throws IOException {
        if (item.isPresent()) {
            ion.setFieldName(name);
            write(item.get().attributes());
        }
    }

    private void write(Map<String, AttributeValue> entries) throws IOException {
        ion.stepIn(IonType.STRUCT);
        for (Map.Entry<String, AttributeValue> entry : entries.entrySet()) {
            ion.setFieldName(entry.getKey());
            write(entry.getValue());
        }
        ion.stepOut();
    }

    private void write(AttributeValue value) throws IOException {
        switch (value) {
            case AttributeValue.S(String text) -> ion.writeString(text);
            case AttributeValue.N(DecimalNumber number) -> ion.writeDecimal(number.value());
            case AttributeValue.B(Bytes bytes) -> ion.writeBlob(bytes.unsafeArray());
            case AttributeValue.Bool(boolean is) -> ion.writeBool(is);
            case AttributeValue.Null _ -> ion.writeNull();
            case AttributeValue.StringSet set ->
                    writeSet(set, set.members().stream().map(AttributeValue.S::new).toList());
            case AttributeValue.NumberSet set ->
                    writeSet(set, set.members().stream().map(AttributeValue.N::new).toList());
            case AttributeValue.BinarySet set ->
                    writeSet(set, set.members().stream().map(AttributeValue.B::new).toList());
            case AttributeValue.L list -> writeList(list.elements());
            case AttributeValue.M(var entries) -> write(entries);
        }
    }

    private void writeSet(AttributeValue set, List<? extends AttributeValue> members)
            throws IOException {
        ion.setTypeAnnotations("$dynamodb_" + set.typeName());
        writeList(members);
    }

    private void writeList(List<? extends AttributeValue> elements) throws IOException {
        ion.stepIn(IonType.LIST);
        for (AttributeValue element : elements) {
            write(element);
        }
        ion.stepOut();
    }
}
