package dev.stator.archive.spool;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveOrders;
import dev.stator.protocol.archive.ArchiveReport;
import dev.stator.protocol.archive.ArchiveReport.Uploaded;
import dev.stator.storageengine.disk.DamagedFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What a spool keeps across restarts besides its records.
 *
 * <pre>
 * version(1) all(1) count table(varint)* count (incarnation(8) sequence(varint))*
 * </pre>
 *
 * @param uploads the last log object of each recent incarnation that has any, the oldest
 *     incarnation first
 */
record SpoolState(Tables tables, List<Uploaded> uploads) {
    static final String FILE_NAME = "state";
    static final SpoolState EMPTY = new SpoolState(new Tables(false, Set.of()), List.of());

    private static final int VERSION = 1;

    /** The tables that auto-admin has ordered to be archived. */
    record Tables(boolean all, Set<Long> ids) {
        static Tables of(ArchiveOrders orders) {
            return new Tables(
                    orders.spoolsAll(),
                    orders.tables().stream()
                            .map(TableId::value)
                            .collect(Collectors.toUnmodifiableSet()));
        }

        boolean contains(long tableId) {
            return all || (!ids.isEmpty() && ids.contains(tableId));
        }
    }

    SpoolState with(Tables others) {
        return new SpoolState(others, uploads);
    }

    SpoolState with(Uploaded last) {
        List<Uploaded> all = new ArrayList<>(uploads);
        all.removeIf(each -> each.incarnation() == last.incarnation());
        all.add(last);
        int first = Math.max(0, all.size() - ArchiveReport.INCARNATIONS_MAX);
        return new SpoolState(tables, List.copyOf(all.subList(first, all.size())));
    }

    byte[] encode() {
        BinaryWriter writer = new BinaryWriter();
        writer.writeByte(VERSION);
        writer.writeBoolean(tables.all());
        writer.writeVarint(tables.ids().size());
        tables.ids().stream().sorted().forEach(writer::writeVarint);
        writer.writeVarint(uploads.size());
        for (Uploaded each : uploads) {
            writer.writeFixed64(each.incarnation());
            writer.writeVarint(each.sequence());
        }
        return writer.toByteArray();
    }

    static SpoolState decode(byte[] content) throws DamagedFileException {
        try {
            BinaryReader reader = new BinaryReader(content);
            if (reader.readByte() != VERSION) {
                throw new DamagedFileException(FILE_NAME, "its version is not known");
            }
            boolean all = reader.readBoolean();
            List<Long> ids = new ArrayList<>();
            for (int left = reader.readCount(1); left > 0; left--) {
                ids.add(reader.readVarint());
            }
            List<Uploaded> uploads = new ArrayList<>();
            for (int left = reader.readCount(Long.BYTES); left > 0; left--) {
                uploads.add(new Uploaded(reader.readFixed64(), reader.readVarint()));
            }
            reader.expectEnd();
            return new SpoolState(new Tables(all, Set.copyOf(ids)), List.copyOf(uploads));
        } catch (MalformedEncodingException e) {
            throw new DamagedFileException(FILE_NAME, String.valueOf(e.getMessage()));
        }
    }
}
