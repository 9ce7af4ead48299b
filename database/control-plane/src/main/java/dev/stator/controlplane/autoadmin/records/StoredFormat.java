package dev.stator.controlplane.autoadmin.records;

import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Bytes;
import dev.stator.model.Item;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.protocol.archive.Backup;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.importexport.ImportExport;
import dev.stator.protocol.jobs.Job;
import dev.stator.protocol.jobs.JobPart;
import dev.stator.protocol.messages.DerivedCodec;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The versioned bytes of a value in an item of the system group. An item without a version has
 * version 1, which is the value's encoding in messages.
 *
 * <p>Archives keep these items for ever, and StoredFormatTest fails when a component changes their
 * bytes. Such a change needs the next version, a feature level from which it is written, and a
 * hand-written reader of version 1.
 */
record StoredFormat<V>(
        String noun, BiConsumer<BinaryWriter, V> write, Function<BinaryReader, V> read) {
    static final StoredFormat<Backup> BACKUP =
            new StoredFormat<>("backup", DerivedCodec::writeBackup, DerivedCodec::readBackup);
    static final StoredFormat<ImportExport> IMPORT_EXPORT =
            new StoredFormat<>(
                    "transfer", DerivedCodec::writeImportExport, DerivedCodec::readImportExport);
    static final StoredFormat<Job> JOB =
            new StoredFormat<>("job", DerivedCodec::writeJob, DerivedCodec::readJob);
    static final StoredFormat<JobPart> JOB_PART =
            new StoredFormat<>(
                    "part of a job", DerivedCodec::writeJobPart, DerivedCodec::readJobPart);

    static final String FORMAT_VERSION = "FormatVersion";
    private static final int VERSION = 1;

    Bytes encode(V value) {
        BinaryWriter writer = new BinaryWriter();
        write.accept(writer, value);
        return writer.toBytes();
    }

    /** Adds the version to an item, if the feature level in force has versions. */
    void putVersion(AttributesBuilder item, int level) {
        if (level >= FeatureLevel.FORMAT_VERSIONS) {
            item.put(FORMAT_VERSION, SystemItems.number(VERSION));
        }
    }

    /**
     * Decodes a value by the version of the item that holds it.
     *
     * @throws MalformedEncodingException if the version is unknown, or the value has another form
     */
    V decode(Item item, @Nullable AttributeValue value) {
        long version =
                item.get(FORMAT_VERSION) == null ? 1 : SystemItems.number(item, FORMAT_VERSION);
        if (version != VERSION) {
            throw new MalformedEncodingException("unknown version of a " + noun + ": " + version);
        }
        if (!(value instanceof AttributeValue.B(Bytes bytes))) {
            throw new MalformedEncodingException("not a " + noun);
        }
        BinaryReader reader = new BinaryReader(bytes);
        V decoded = read.apply(reader);
        reader.expectEnd();
        return decoded;
    }
}
