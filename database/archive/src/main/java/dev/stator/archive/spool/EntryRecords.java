package dev.stator.archive.spool;

import dev.stator.model.Bytes;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.table.TableId;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.protocol.format.ArchiveRecord.ItemVersion;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.TimeRecord;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import java.util.ArrayList;
import java.util.List;

/** Reduces an entry of a log to what the archive keeps of it. */
public final class EntryRecords {
    private EntryRecords() {}

    /**
     * @throws dev.stator.model.codec.MalformedEncodingException if the command is not known
     */
    public static ArchiveRecord of(GroupId group, TableId table, LogEntry entry) {
        if (entry.kind() != LogEntry.Kind.COMMAND) {
            return new ArchiveRecord.Entry(group, table, entry.lsn(), List.of());
        }
        BinaryReader reader = new BinaryReader(entry.payload());
        Command command = CommandCodec.read(reader);
        TimeRecord timeRecord = CommandCodec.readTimeRecord(reader);
        if (command instanceof Command.SplitOff split) {
            return new ArchiveRecord.Split(group, table, entry.lsn(), split.child(), split.range());
        }
        List<Command.Change> changes = changesOf(command);
        List<ItemVersion> versions = new ArrayList<>(changes.size());
        for (Command.Change change : changes) {
            ItemVersion version = versionOf(change);
            versions.add(timeRecord.isPresent() ? version.at(timeRecord.micros()) : version);
        }
        return new ArchiveRecord.Entry(group, table, entry.lsn(), versions, timeRecord);
    }

    /** Returns the changes of a table's items. Global indexes are rebuilt, and not archived. */
    private static List<Command.Change> changesOf(Command command) {
        return switch (command) {
            case Command.Changes plain -> plain.changes();
            case Command.RecordedChanges recorded -> recorded.changes();
            case Command.CollectionChanges collection -> collection.changes().changes();
            case Command.TrackedChange tracked -> changesOf(CommandCodec.decode(tracked.change()));
            case Command.TransactionFinished finished ->
                    finished.change()
                            .map(change -> changesOf(CommandCodec.decode(change)))
                            .orElse(List.of());
            case Command.Prepared _,
                    Command.ExpiriesChanged _,
                    Command.TableDefined _,
                    Command.TombstonePurged _,
                    Command.RecordsTruncated _,
                    Command.RecordsInLog _,
                    Command.IndexChanges _,
                    Command.SplitOff _,
                    Command.SplitDeclined _,
                    Command.Scrubbed _,
                    Command.TimestampsBounded _ ->
                    List.of();
        };
    }

    private static ItemVersion versionOf(Command.Change change) {
        return switch (change) {
            case Command.Change.Put(var key, var item) ->
                    new ItemVersion(key, item.timestampMicros(), Bytes.wrap(item.bytes()));
            case Command.Change.Delete(var key, long timestampMicros) ->
                    new ItemVersion(key, timestampMicros, null);
        };
    }
}
