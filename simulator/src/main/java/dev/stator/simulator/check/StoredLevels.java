package dev.stator.simulator.check;

import dev.stator.controlplane.autoadmin.records.BackupRecords;
import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.codec.BinaryReader;
import dev.stator.protocol.archive.Backup;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.format.SplitHistory;
import dev.stator.protocol.scrub.ScrubState;
import dev.stator.replication.GroupRecord;
import dev.stator.replication.LogEntry;
import java.util.List;
import java.util.OptionalInt;

/**
 * States the feature level that brought each kind of record, log entry and stored state. The
 * switches over kinds have no default, so a new kind does not compile until it has a level.
 */
final class StoredLevels {
    private StoredLevels() {}

    /** Returns the level of a record of the WAL, with the entries in it. */
    static int ofRecord(ReplicaRecord record) {
        return switch (record) {
            case ReplicaRecord.Hosted hosted ->
                    hosted.changeLogLsn() > 0 ? 11 : ofProgress(hosted.state());
            case ReplicaRecord.Progress progress -> ofProgress(progress.record());
            case ReplicaRecord.Dropped dropped -> dropped.removal().isPresent() ? 3 : 1;
            case ReplicaRecord.Ended _, ReplicaRecord.Forgotten _ -> 7;
        };
    }

    private static int ofProgress(GroupRecord record) {
        List<LogEntry> entries =
                switch (record) {
                    case GroupRecord.Promised _ -> List.of();
                    case GroupRecord.Appended appended -> appended.entries();
                    case GroupRecord.Checkpoint checkpoint -> checkpoint.entries();
                };
        return entries.stream().mapToInt(StoredLevels::ofEntry).max().orElse(1);
    }

    private static int ofEntry(LogEntry entry) {
        return switch (entry.kind()) {
            case BALLOT_START -> 1;
            case CONFIGURATION -> 3;
            case COMMAND -> {
                BinaryReader reader = new BinaryReader(entry.payload());
                int level = ofCommand(CommandCodec.read(reader));
                yield CommandCodec.readTimeRecord(reader).isPresent() ? 10 : level;
            }
        };
    }

    private static int ofCommand(Command command) {
        return switch (command) {
            case Command.Changes _,
                    Command.RecordedChanges _,
                    Command.CollectionChanges _,
                    Command.Prepared _,
                    Command.RecordsTruncated _ ->
                    1;
            case Command.TransactionFinished finished ->
                    finished.change()
                            .map(change -> ofCommand(CommandCodec.decode(change)))
                            .orElse(1);
            case Command.TableDefined(var metadata, boolean drops)
                    when drops
                            || metadata.definition().global() != null
                            || !metadata.schema().vectorIndexes().isEmpty() ->
                    10;
            case Command.TableDefined(var metadata, var _) ->
                    metadata.stream().isPresent() || metadata.definition().timeToLive() != null
                            ? 2
                            : 1;
            case Command.IndexChanges changes -> changes.position().isInRepair() ? 8 : 1;
            case Command.TrackedChange tracked -> tracked.stamp().isPresent() ? 10 : 2;
            case Command.ExpiriesChanged _ -> 2;
            case Command.SplitOff _, Command.SplitDeclined _ -> 6;
            case Command.RecordsInLog _ -> 8;
            case Command.Scrubbed _ -> 9;
            case Command.TimestampsBounded _, Command.TombstonePurged _ -> 10;
        };
    }

    /** Returns the level of a replica's state in the store. The pattern names every field. */
    static int ofState(PartitionState state) {
        return switch (state) {
            case PartitionState(
                            var _,
                            var _,
                            var records,
                            var configuration,
                            var splits,
                            var scrub,
                            long bound) -> {
                if (bound != PartitionState.UNBOUNDED) {
                    yield 10;
                }
                if (!scrub.equals(ScrubState.NONE)) {
                    yield 9;
                }
                if (records.areInLog()) {
                    yield 8;
                }
                if (!splits.equals(SplitHistory.NONE)) {
                    yield 6;
                }
                yield configuration.isPresent() ? 3 : 1;
            }
        };
    }

    /**
     * Returns the level of an item of the system group; empty for a kind without a stated level.
     */
    static OptionalInt ofSystemItem(Item item) {
        String kind = item.get("pk") instanceof AttributeValue.S(String text) ? text : "";
        return switch (kind) {
            case "counter", "level" -> OptionalInt.of(1);
            case "table" -> OptionalInt.of(ofTable(item));
            case "dropped" -> OptionalInt.of(Math.max(2, ofTable(item)));
            case "nodes" -> OptionalInt.of(3);
            case "events" -> OptionalInt.of(4);
            case "archive" ->
                    OptionalInt.of(
                            item.get("Tables") != null ? 11 : item.get("History") == null ? 9 : 10);
            case "backup" ->
                    OptionalInt.of(Math.max(ofFormat(item), ofBackup(BackupRecords.decode(item))));
            case "part" -> OptionalInt.of(6);
            case "jobs" ->
                    OptionalInt.of(
                            item.get("Parts") != null
                                    ? 11
                                    : item.get("Attempts") == null ? ofFormat(item) : 10);
            case "transfer" -> OptionalInt.of(ofFormat(item));
            case "throttling" -> OptionalInt.of(9);
            default -> OptionalInt.empty();
        };
    }

    private static int ofFormat(Item item) {
        return item.get("FormatVersion") == null ? 9 : 10;
    }

    private static int ofBackup(Backup backup) {
        return switch (backup.state()) {
            case Backup.Creating _, Backup.Available _, Backup.Failed _ -> 9;
            case Backup.Lost _, Backup.LossAccepted _ -> 10;
        };
    }

    private static int ofTable(Item item) {
        if (item.get("PointInTimeRecovery") != null
                || item.get("Restore") != null
                || item.get("Restored") != null) {
            return 9;
        }
        if (item.get("Pages") != null || item.get("Splits") != null) {
            return 6;
        }
        return item.get("Streams") != null ? 2 : 1;
    }
}
