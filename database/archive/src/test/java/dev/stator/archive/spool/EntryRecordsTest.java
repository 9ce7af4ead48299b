package dev.stator.archive.spool;

import static dev.stator.archive.spool.SpoolFixture.GROUP;
import static dev.stator.archive.spool.SpoolFixture.TABLE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.archive.log.ArchiveRecordCodec;
import dev.stator.model.AttributeValue;
import dev.stator.model.Bytes;
import dev.stator.model.Item;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.protocol.format.ArchiveRecord.ItemVersion;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.Command.Change;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.EncodedCommand;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.format.TimeRecord;
import dev.stator.protocol.items.TransactionId;
import dev.stator.protocol.items.TransactionIntent;
import dev.stator.protocol.partitions.FeedPosition;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class EntryRecordsTest {
    private static final AttributeValue NAME = new AttributeValue.S("a");
    private static final PlacementKey KEY = PlacementKey.of(NAME);
    private static final StoredItem ITEM = StoredItem.of(Item.of(Map.of("pk", NAME)), 70, 3);
    private static final List<Change> PUT = List.of(new Change.Put(KEY, ITEM));
    private static final TransactionId TRANSACTION = new TransactionId(1, 2);

    private static List<ItemVersion> versionsOf(Command command) {
        var entry =
                new LogEntry(4, Ballot.NONE, LogEntry.Kind.COMMAND, CommandCodec.encode(command));
        return ((ArchiveRecord.Entry) EntryRecords.of(GROUP, TABLE, entry)).versions();
    }

    private static EncodedCommand encoded(Command command) {
        return EncodedCommand.of(CommandCodec.encode(command));
    }

    @Test
    void everyFormOfAChangeGivesItsVersion() {
        var recorded = new Command.RecordedChanges(PUT, List.of(Optional.empty()));
        var ofCollection =
                new Command.CollectionChanges(
                        recorded, true, List.of(new Command.CollectionEffect(3, 0)));
        var tracked =
                new Command.TrackedChange(
                        encoded(ofCollection), Optional.empty(), new Command.ExpiryMove(0, 9));
        var finished =
                new Command.TransactionFinished(KEY, TRANSACTION, Optional.of(encoded(tracked)), 0);
        for (Command command :
                List.of(new Command.Changes(PUT), recorded, ofCollection, tracked, finished)) {
            assertThat(versionsOf(command))
                    .containsExactly(new ItemVersion(KEY, 70, Bytes.wrap(ITEM.bytes())));
        }
        assertThat(versionsOf(new Command.Changes(List.of(new Change.Delete(KEY, 71)))))
                .containsExactly(new ItemVersion(KEY, 71, null));
    }

    @Test
    void aReplicatedItemIsArchivedAtItsLocalTimeAndAPurgeNotAtAll() {
        StoredItem theirs =
                ITEM.with(new dev.stator.protocol.items.Version(1, "there", false), "here");

        assertThat(versionsOf(new Command.Changes(List.of(new Change.Put(KEY, theirs)))))
                .containsExactly(new ItemVersion(KEY, 70, Bytes.wrap(theirs.bytes())));
        assertThat(versionsOf(new Command.TombstonePurged(KEY, 71))).isEmpty();
    }

    @Test
    void aTimeRecordGivesTheTimeAndHasItsBytes() {
        TimeRecord timeRecord = new TimeRecord(9, new TimeRecord.UncertainInterval(3, 8, true));
        byte[] command =
                CommandCodec.withTimeRecord(
                        CommandCodec.encode(new Command.Changes(PUT)), timeRecord);
        ArchiveRecord record =
                EntryRecords.of(
                        GROUP, TABLE, new LogEntry(4, Ballot.NONE, LogEntry.Kind.COMMAND, command));
        BinaryWriter bytes = new BinaryWriter();
        ArchiveRecordCodec.write(bytes, record);

        assertThat(record)
                .isEqualTo(
                        new ArchiveRecord.Entry(
                                GROUP,
                                TABLE,
                                4,
                                List.of(new ItemVersion(KEY, 9, Bytes.wrap(ITEM.bytes()))),
                                timeRecord));
        assertThat(command).endsWith(9, 3, 8, 1);
        assertThat(bytes.toByteArray()).startsWith(17).containsSequence(4, 9, 3, 8, 1);
    }

    @Test
    void whatChangesNoItemOfATableIsAPlaceholder() {
        var intent = new TransactionIntent(TRANSACTION, "id", 70);
        assertThat(versionsOf(new Command.Prepared(KEY, intent, Optional.of(PUT.getFirst()))))
                .isEmpty();
        assertThat(
                        versionsOf(
                                new Command.TransactionFinished(
                                        KEY, TRANSACTION, Optional.empty(), 70)))
                .isEmpty();
        assertThat(versionsOf(new Command.IndexChanges(GROUP, FeedPosition.START, PUT))).isEmpty();
    }

    @Test
    void aSplitNamesItsChild() {
        GroupId child = new GroupId(9);
        KeyRange upper = KeyRange.segment(1, 2);
        Command split =
                new Command.SplitOff(
                        child,
                        upper,
                        List.of(new Member(new NodeId(1, 2), Member.Role.STORAGE)),
                        Optional.empty(),
                        new TreeMap<>(),
                        List.of());
        LogEntry entry =
                new LogEntry(4, Ballot.NONE, LogEntry.Kind.COMMAND, CommandCodec.encode(split));

        assertThat(EntryRecords.of(GROUP, TABLE, entry))
                .isEqualTo(new ArchiveRecord.Split(GROUP, TABLE, 4, child, upper));
    }
}
