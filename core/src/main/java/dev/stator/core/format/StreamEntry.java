package dev.stator.core.format;

import dev.stator.core.wire.ItemChange;
import dev.stator.model.Item;
import dev.stator.replication.LogEntry;
import java.util.Optional;

/** What a stream tells of an entry of a partition's log. */
public final class StreamEntry {
    private StreamEntry() {}

    /**
     * @return empty where the stream tells nothing of it
     * @throws dev.stator.model.codec.MalformedEncodingException if the entry is damaged
     */
    public static Optional<ItemChange> in(LogEntry entry) {
        return entry.kind() == LogEntry.Kind.COMMAND
                ? in(entry.lsn(), EncodedCommand.of(entry.payload()))
                : Optional.empty();
    }

    /** Whether a stream tells of the entry; its items are not decoded. */
    public static boolean isTold(LogEntry entry) {
        return entry.kind() == LogEntry.Kind.COMMAND && isTold(EncodedCommand.of(entry.payload()));
    }

    private static boolean isTold(EncodedCommand command) {
        if (!CommandCodec.mayBeTracked(command)) {
            return false;
        }
        return switch (CommandCodec.decode(command)) {
            case Command.TrackedChange tracked -> tracked.record().isPresent();
            case Command.TransactionFinished finished ->
                    finished.change().filter(StreamEntry::isTold).isPresent();
            default -> false;
        };
    }

    private static Optional<ItemChange> in(long lsn, EncodedCommand command) {
        if (!CommandCodec.mayBeTracked(command)) {
            return Optional.empty();
        }
        return switch (CommandCodec.decode(command)) {
            case Command.TrackedChange tracked ->
                    tracked.record().map(record -> change(lsn, record, changeIn(tracked.change())));
            case Command.TransactionFinished finished ->
                    finished.change().flatMap(change -> in(lsn, change));
            default -> Optional.empty();
        };
    }

    private static Command.Change changeIn(EncodedCommand command) {
        return switch (CommandCodec.decode(command)) {
            case Command.Changes(var changes) -> changes.getFirst();
            case Command.RecordedChanges recorded -> recorded.changes().getFirst();
            case Command.CollectionChanges collections ->
                    collections.changes().changes().getFirst();
            case Command other ->
                    throw new IllegalArgumentException(
                            "a stream tells of no " + other.getClass().getSimpleName());
        };
    }

    private static ItemChange change(long lsn, Command.StreamRecord record, Command.Change change) {
        return switch (change) {
            case Command.Change.Put(var _, StoredItem item) ->
                    new ItemChange(
                            lsn,
                            record.before(),
                            Optional.of(item.item()),
                            item.timestampMicros(),
                            record.expired());
            case Command.Change.Delete(var _, long timestampMicros) ->
                    new ItemChange(
                            lsn,
                            record.before(),
                            Optional.<Item>empty(),
                            timestampMicros,
                            record.expired());
        };
    }
}
