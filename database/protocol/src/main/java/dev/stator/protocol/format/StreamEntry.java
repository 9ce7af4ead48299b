package dev.stator.protocol.format;

import dev.stator.model.Item;
import dev.stator.protocol.items.ItemChange;
import dev.stator.protocol.items.VersionedItem;
import dev.stator.replication.LogEntry;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Extracts the stream record from an entry of a partition's log. */
public final class StreamEntry {
    private StreamEntry() {}

    /**
     * Returns the entry's stream record, or empty if it has none.
     *
     * @throws dev.stator.model.codec.MalformedEncodingException if the entry is damaged
     */
    public static Optional<ItemChange> in(LogEntry entry) {
        Command.TrackedChange tracked = trackedIn(entry);
        return tracked == null
                ? Optional.empty()
                : tracked.record()
                        .map(record -> change(entry.lsn(), record, changeIn(tracked.change())));
    }

    /**
     * Returns what other regions get of the entry; empty unless it is a local write to a global
     * table.
     */
    public static Optional<ItemChange> writeIn(LogEntry entry) {
        Command.TrackedChange tracked = trackedIn(entry);
        return tracked == null
                ? Optional.empty()
                : tracked.stamp()
                        .filter(Command.VersionStamp::isLocal)
                        .map(stamp -> write(entry.lsn(), stamp, changeIn(tracked.change())));
    }

    /** Returns whether stream readers or other regions get the entry. It decodes no item. */
    public static boolean isStreamed(LogEntry entry) {
        Command.TrackedChange tracked = trackedIn(entry);
        return tracked != null && tracked.isKept();
    }

    /**
     * Whether {@link #writeIn}, or else {@link #in}, finds something; its items are not decoded.
     */
    public static boolean isFor(LogEntry entry, boolean ofWrites) {
        Command.TrackedChange tracked = trackedIn(entry);
        return tracked != null
                && (ofWrites
                        ? tracked.stamp().filter(Command.VersionStamp::isLocal).isPresent()
                        : tracked.record().isPresent());
    }

    private static Command.@Nullable TrackedChange trackedIn(LogEntry entry) {
        return entry.kind() == LogEntry.Kind.COMMAND
                ? trackedIn(EncodedCommand.of(entry.payload()))
                : null;
    }

    private static Command.@Nullable TrackedChange trackedIn(EncodedCommand command) {
        if (!CommandCodec.mayBeTracked(command)) {
            return null;
        }
        return switch (CommandCodec.decode(command)) {
            case Command.TrackedChange tracked -> tracked;
            case Command.TransactionFinished finished when finished.change().isPresent() ->
                    trackedIn(finished.change().get());
            default -> null;
        };
    }

    private static ItemChange write(long lsn, Command.VersionStamp stamp, Command.Change change) {
        Optional<Item> item =
                change instanceof Command.Change.Put put
                        ? Optional.of(put.item().itemAsStored())
                        : Optional.empty();
        return ItemChange.ofWrite(
                lsn,
                change.timestampMicros(),
                new VersionedItem(change.key(), stamp.version(), item, stamp.round()));
    }

    private static Command.Change changeIn(EncodedCommand command) {
        return switch (CommandCodec.decode(command)) {
            case Command.Changes(var changes) -> changes.getFirst();
            case Command.RecordedChanges recorded -> recorded.changes().getFirst();
            case Command.CollectionChanges collections ->
                    collections.changes().changes().getFirst();
            case Command other ->
                    throw new IllegalArgumentException(
                            "a stream has no record for " + other.getClass().getSimpleName());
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
