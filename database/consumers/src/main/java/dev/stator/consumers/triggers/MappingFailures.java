package dev.stator.consumers.triggers;

import dev.stator.model.Bytes;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The attribute {@code failures} of a mapping's item, which is saved with its checkpoint.
 *
 * @param discardedAtMillis when records were last given up without a failure destination, or zero
 * @param revision the only revision of the mapping to which the retries apply
 */
record MappingFailures(long discardedAtMillis, long revision, List<BatchRetry> retries) {
    static final MappingFailures NONE = new MappingFailures(0, 0, List.of());

    private static final int FORMAT = 1;

    /** Leaves space for the cursors. The retries with the most attempts are kept. */
    private static final int BYTES_MAX = 32 << 10;

    Bytes encode() {
        BinaryWriter writer = new BinaryWriter();
        writer.writeByte(FORMAT);
        writer.writeZigzag(discardedAtMillis);
        writer.writeVarint(revision);
        for (BatchRetry retry :
                retries.stream()
                        .sorted(Comparator.comparingInt(BatchRetry::attempts).reversed())
                        .toList()) {
            if (writer.size() < BYTES_MAX) {
                retry.write(writer);
            }
        }
        return writer.toBytes();
    }

    static MappingFailures decode(Bytes bytes) {
        BinaryReader reader = new BinaryReader(bytes);
        if (reader.readByte() != FORMAT) {
            throw new MalformedEncodingException("unknown format of a mapping's failures");
        }
        long discardedAtMillis = reader.readZigzag();
        long revision = reader.readVarint();
        List<BatchRetry> retries = new ArrayList<>();
        while (reader.remaining() > 0) {
            retries.add(BatchRetry.read(reader));
        }
        return new MappingFailures(discardedAtMillis, revision, retries);
    }
}
