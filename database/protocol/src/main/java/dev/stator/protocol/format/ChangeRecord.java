package dev.stator.protocol.format;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.replication.LogEntry;
import java.util.Optional;

/**
 * A log entry that global secondary indexes must apply. Below a {@link Command.RecordsInLog} it is
 * a row of the store as well:
 *
 * <pre>
 * recorded-bytes(varint) command        sealed, see SealedRow; CommandCodec, kinds 2 and 6
 * </pre>
 *
 * @param lsn of the entry
 * @param recordedBytes the size of all change records up to this one, itself included
 */
public record ChangeRecord(long lsn, long recordedBytes, Command.RecordedChanges changes) {
    private static final int HEADER_BYTES = 10;

    /**
     * The row of an entry.
     *
     * @param command the entry's payload
     */
    public static byte[] row(long recordedBytes, EncodedCommand command) {
        BinaryWriter writer = new BinaryWriter(HEADER_BYTES + command.sizeBytes());
        writer.writeVarint(recordedBytes);
        command.writeTo(writer);
        return SealedRow.of(writer.toByteArray());
    }

    /**
     * Returns the entry's change record, or empty if no global index needs it.
     *
     * @param recordedBefore the bytes of all change records below the entry
     */
    public static Optional<ChangeRecord> in(LogEntry entry, long recordedBefore) {
        return entry.kind() == LogEntry.Kind.COMMAND
                ? in(entry.lsn(), EncodedCommand.of(entry.payload()), recordedBefore)
                : Optional.empty();
    }

    private static Optional<ChangeRecord> in(
            long lsn, EncodedCommand command, long recordedBefore) {
        if (CommandCodec.changesItemsOnly(command)) {
            return Optional.empty(); // This is the common case with a sparse index.
        }
        return switch (CommandCodec.decode(command)) {
            case Command.RecordedChanges changes ->
                    Optional.of(
                            new ChangeRecord(lsn, recordedBefore + command.sizeBytes(), changes));
            case Command.CollectionChanges(var changes, boolean recorded, var _) ->
                    recorded
                            ? Optional.of(
                                    new ChangeRecord(
                                            lsn, recordedBefore + command.sizeBytes(), changes))
                            : Optional.empty();
            case Command.TransactionFinished finished ->
                    finished.change().flatMap(change -> in(lsn, change, recordedBefore));
            case Command.TrackedChange tracked -> in(lsn, tracked.change(), recordedBefore);
            case Command.Changes _,
                    Command.ExpiriesChanged _,
                    Command.Prepared _,
                    Command.TableDefined _,
                    Command.TombstonePurged _,
                    Command.RecordsTruncated _,
                    Command.RecordsInLog _,
                    Command.Scrubbed _,
                    Command.TimestampsBounded _,
                    Command.SplitOff _,
                    Command.SplitDeclined _,
                    Command.IndexChanges _ ->
                    Optional.empty();
        };
    }

    /**
     * Reads a row.
     *
     * @throws MalformedEncodingException if it is not a change record, or damaged
     */
    public static ChangeRecord read(byte[] key, byte[] row) {
        BinaryReader reader = new BinaryReader(SealedRow.open(row));
        long recordedBytes = reader.readVarint();
        Command command = CommandCodec.decode(reader.readRaw(reader.remaining()));
        if (command instanceof Command.CollectionChanges collections) {
            command = collections.changes();
        }
        if (!(command instanceof Command.RecordedChanges changes)) {
            throw new MalformedEncodingException("not a change record");
        }
        return new ChangeRecord(StoreKey.lsnOf(key), recordedBytes, changes);
    }
}
