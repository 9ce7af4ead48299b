package dev.stator.storagenode.partition;

import static dev.stator.storagenode.partition.Requests.add;
import static dev.stator.storagenode.partition.Requests.delete;
import static dev.stator.storagenode.partition.Requests.item;
import static dev.stator.storagenode.partition.Requests.itemWithText;
import static dev.stator.storagenode.partition.Requests.key;
import static dev.stator.storagenode.partition.Requests.keyItem;
import static dev.stator.storagenode.partition.Requests.put;
import static dev.stator.storagenode.partition.Requests.putIf;
import static dev.stator.storagenode.partition.Requests.remove;
import static dev.stator.storagenode.partition.Requests.update;
import static dev.stator.storagenode.partition.Requests.vIs;
import static dev.stator.storagenode.partition.Requests.write;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeySchema;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.StreamViewType;
import dev.stator.model.table.TableDefinition;
import dev.stator.model.table.TableSchema;
import dev.stator.model.table.TableSettings;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StreamEntry;
import dev.stator.protocol.format.TableMetadata;
import dev.stator.protocol.items.ItemChange;
import dev.stator.protocol.items.PartitionRequest.Change;
import dev.stator.protocol.items.PartitionRequest.Finish;
import dev.stator.protocol.items.PartitionRequest.PageBounds;
import dev.stator.protocol.items.PartitionRequest.Prepare;
import dev.stator.protocol.items.PartitionRequest.ReadChanges;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.PartitionResponse.ChangesRead;
import dev.stator.protocol.items.PartitionResponse.StreamShardEnded;
import dev.stator.protocol.items.TransactionId;
import dev.stator.protocol.items.TransactionIntent;
import dev.stator.protocol.streams.StreamBounds;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What a partition tells the stream of its table. */
class StreamTest {
    private static final TableSettings.Stream DISABLED =
            new TableSettings.Stream(false, StreamViewType.NEW_IMAGE, "label");

    private final TrackedTable table = new TrackedTable();
    private final LeaderFixture leader = table.leader;

    private static Optional<Item> some(String pk, long v) {
        return Optional.of(item(pk, v));
    }

    @Test
    void everyChangeIsReportedOnceAndInOrder() {
        table.stream(StreamViewType.NEW_AND_OLD_IMAGES);
        leader.call(put("a", 1));
        leader.call(update("a", add("v", 2)));
        leader.call(delete("a"));
        assertThat(table.changes())
                .extracting(ItemChange::before)
                .containsExactly(Optional.empty(), some("a", 1), some("a", 3));
        assertThat(table.changes())
                .extracting(ItemChange::after)
                .containsExactly(some("a", 1), some("a", 3), Optional.empty());
        assertThat(table.changes()).extracting(ItemChange::lsn).isSorted().doesNotHaveDuplicates();
    }

    /** For readers of the change log, once the replica is gone. */
    @Test
    void aPartitionSaysUpToWhereItsChangesAreComplete() {
        leader.call(put("a", 1));
        assertThat(leader.partition.committed().endOfChanges()).isEmpty();
        table.stream(StreamViewType.KEYS_ONLY);
        leader.call(put("a", 2));
        leader.call(put("a", 2));
        leader.applyAll();
        LogEntry end = leader.partition.committed().endOfChanges().orElseThrow();
        assertThat(end.lsn()).isEqualTo(leader.partition.appliedLsn());
        assertThat(StreamEntry.in(end)).isEmpty();
    }

    @Test
    void aWriteThatChangesNothingMakesNoRecord() {
        table.stream(StreamViewType.KEYS_ONLY);
        leader.call(put("a", 1));
        leader.call(put("a", 1));
        leader.call(delete("b"));
        leader.call(update("a", remove("none")));
        leader.call(putIf("a", 2, vIs(7)));
        assertThat(table.changes()).hasSize(1);
    }

    @Test
    void onlyTheKeysOfTheOldItemAreKeptWhereNobodyWantsMore() {
        table.stream(StreamViewType.NEW_IMAGE);
        leader.call(put("a", 1));
        leader.call(put("a", 2));
        assertThat(table.changes().getLast().before()).contains(keyItem("a"));
        assertThat(table.changes().getLast().after()).isEqualTo(some("a", 2));
    }

    @Test
    void aTransactionIsReportedWhenItTakesPlace() {
        table.stream(StreamViewType.NEW_AND_OLD_IMAGES);
        TransactionId id = new TransactionId(1, 1);
        TransactionIntent intent = new TransactionIntent(id, "id/1", 1_000_999);
        leader.call(
                new Prepare(
                        key("a"),
                        intent,
                        Optional.of(new Change.Put(item("a", 5))),
                        Optional.empty(),
                        false,
                        false));
        assertThat(table.changes()).isEmpty();
        leader.call(new Finish(key("a"), id, true));
        assertThat(table.changes())
                .singleElement()
                .satisfies(change -> assertThat(change.after()).isEqualTo(some("a", 5)));
    }

    @Test
    void aStreamBeginsAndEndsWhereItWasEnabledAndDisabled() {
        leader.call(put("a", 1));
        table.stream(StreamViewType.NEW_IMAGE);
        leader.call(put("a", 2));
        table.define(DISABLED, null);
        leader.call(put("a", 3));
        StreamBounds bounds = leader.partition.tableMetadata().orElseThrow().stream().orElseThrow();
        assertThat(bounds.isOpen()).isFalse();
        assertThat(table.changes())
                .singleElement()
                .satisfies(change -> {
                    assertThat(change.after()).isEqualTo(some("a", 2));
                    assertThat(change.lsn()).isGreaterThan(bounds.sinceLsn());
                    assertThat(change.lsn()).isLessThanOrEqualTo(bounds.untilLsn());
                });
    }

    /** The next leader assigns their LSNs again. */
    @Test
    void entriesThatWereLostWithALeadershipDoNotDelayTheBeginningOfAStream() {
        for (String pk : List.of("a", "b", "c")) {
            leader.send(put(pk, 1));
        }
        table.host.completeReads();
        leader.partition.metadata().changeRecords(new Command.RecordsTruncated(0, 0));
        leader.partition.stopLeading();
        leader.log.subList(1, leader.log.size()).clear();
        leader.lead();

        table.stream(StreamViewType.NEW_IMAGE);
        leader.call(put("a", 2));

        assertThat(table.changes()).extracting(ItemChange::after).containsExactly(some("a", 2));
    }

    @Test
    void pagesFollowOneAnother() {
        table.stream(StreamViewType.NEW_IMAGE);
        for (int i = 0; i < 5; i++) {
            leader.call(put("a", i));
        }
        PageBounds two = new PageBounds(2, 1 << 20);
        long after = table.shard().orElseThrow().sinceLsn();
        int read = 0;
        int pages = 0;
        ChangesRead page;
        do {
            page = table.read(new ReadChanges(after, Long.MAX_VALUE, two, false));
            assertThat(page.readToLsn()).isGreaterThanOrEqualTo(after);
            after = page.readToLsn();
            read += page.changes().size();
            pages++;
        } while (!page.changes().isEmpty());
        assertThat(read).isEqualTo(5);
        assertThat(pages).isEqualTo(4);
    }

    /** The shard's thread makes them. */
    @Test
    void pagesFromMemoryAreSmallerThanAskedFor() {
        table.stream(StreamViewType.NEW_IMAGE);
        for (int i = 0; i < 30; i++) {
            Change.Put put = new Change.Put(itemWithText("a" + i, 20_000));
            leader.call(write("a" + i, put, Optional.empty()));
        }
        PageBounds large = new PageBounds(1_000, 1 << 20);
        List<ItemChange> read = new ArrayList<>();
        long after = table.shard().orElseThrow().sinceLsn();
        ChangesRead page;
        do {
            page = table.read(new ReadChanges(after, Long.MAX_VALUE, large, false));
            assertThat(page.changes()).hasSizeLessThanOrEqualTo(14);
            read.addAll(page.changes());
            after = page.readToLsn();
        } while (!page.changes().isEmpty());
        assertThat(read).hasSize(30).extracting(ItemChange::lsn).isSorted();
    }

    @Test
    void aShardEndsAndAnotherOneGoesOnFromIt() {
        table.stream(StreamViewType.NEW_IMAGE);
        StreamBounds first = table.shard().orElseThrow();
        leader.call(put("a", 1));
        assertThat(table.endStreamShard(first)).isTrue();
        StreamBounds second = table.shard().orElseThrow();
        leader.call(put("a", 2));

        long end = second.sinceLsn();
        assertThat(leader.call(readingAfter(first.sinceLsn()))).isEqualTo(new StreamShardEnded());
        assertThat(leader.call(readingAfter(end - 1))).isEqualTo(new StreamShardEnded());
        assertThat(table.changes(first.sinceLsn(), end))
                .extracting(ItemChange::after)
                .containsExactly(some("a", 1));
        assertThat(table.changes(end, StreamBounds.OPEN))
                .extracting(ItemChange::after)
                .containsExactly(some("a", 2));
        assertThat(table.read(ReadChanges.OF_END).missingToLsn()).isEqualTo(end);
    }

    @Test
    void aShardEndsOnce() {
        table.stream(StreamViewType.NEW_IMAGE);
        StreamBounds first = table.shard().orElseThrow();
        table.endStreamShard(first);
        StreamBounds second = table.shard().orElseThrow();
        assertThat(table.endStreamShard(first)).isTrue();
        assertThat(table.shard()).contains(second);

        table.define(DISABLED, null);
        StreamBounds last = table.shard().orElseThrow();
        assertThat(last.sinceLsn()).isEqualTo(second.sinceLsn());
        assertThat(table.endStreamShard(second)).isTrue();
        assertThat(table.shard()).contains(last);
    }

    /** The next leader may not have the entry. */
    @Test
    void aShardGoesOnUntilItsEndIsCommitted() {
        table.stream(StreamViewType.NEW_IMAGE);
        StreamBounds first = table.shard().orElseThrow();
        table.endStreamShard(first);
        StreamBounds second = table.shard().orElseThrow();
        leader.call(put("a", 1));
        leader.partition.metadata().endStreamShard(second, leader.log.size() + 1, () -> {});

        assertThat(leader.answer(leader.send(readingAfter(second.sinceLsn()))))
                .isInstanceOfSatisfying(
                        ChangesRead.class, page -> assertThat(page.changes()).hasSize(1));
        assertThat(leader.answer(leader.send(readingAfter(first.sinceLsn()))))
                .isEqualTo(new StreamShardEnded());
        leader.applyAll();
        assertThat(leader.answer(leader.send(readingAfter(second.sinceLsn()))))
                .isEqualTo(new StreamShardEnded());
    }

    private static ReadChanges readingAfter(long lsn) {
        return new ReadChanges(lsn, StreamBounds.OPEN, new PageBounds(1_000, 1 << 20), false);
    }

    @Test
    void aNewLeaderKnowsWhereTheShardBegan() {
        table.stream(StreamViewType.NEW_IMAGE);
        StreamBounds first = table.shard().orElseThrow();
        table.endStreamShard(first);
        StreamBounds second = table.shard().orElseThrow();
        leader.partition.stopLeading();
        leader.lead();
        leader.host.completeScans();

        assertThat(table.shard()).contains(second);
        assertThat(leader.call(readingAfter(first.sinceLsn()))).isEqualTo(new StreamShardEnded());
    }

    /** It knows of it only from its store. */
    @Test
    void aLeaderThatHasJustStartedGoesOnWithTheStream() {
        table.stream(StreamViewType.NEW_IMAGE);
        leader.partition = leader.over(new ItemCache(0));
        leader.lead();
        leader.host.completeScans();
        leader.call(put("a", 1));
        assertThat(table.changes()).hasSize(1);
    }

    /** Else it would never be notified of an index, either. */
    @Test
    void aDefinitionThatWasLostWithItsLeaderMayComeAgain() {
        table.stream(StreamViewType.NEW_IMAGE);
        TableDefinition known = leader.partition.tableMetadata().orElseThrow().definition();
        leader.partition.metadata().defineTable(9, known, () -> {});
        leader.partition.stopLeading();
        leader.log.removeLast();
        leader.lead();
        leader.host.completeScans();
        boolean[] answered = {false};
        leader.partition.metadata().defineTable(9, known, () -> answered[0] = true);
        leader.applyAll();
        assertThat(answered[0]).isTrue();
        answered[0] = false;
        leader.partition.metadata().defineTable(9, known, () -> answered[0] = true);
        assertThat(answered[0]).as("what is known is said at once").isTrue();
    }

    @Test
    void recordsAreTruncatedByOneEntryAtATimeAlsoUnderTheNextLeader() {
        table.stream(StreamViewType.NEW_IMAGE);
        int entries = leader.log.size();
        leader.partition.metadata().changeRecords(new Command.RecordsTruncated(1, 0));
        leader.partition.metadata().changeRecords(new Command.RecordsTruncated(1, 0));
        assertThat(leader.log).hasSize(entries + 1);
        leader.applyAll();
        leader.partition.metadata().changeRecords(new Command.RecordsTruncated(2, 0));
        assertThat(leader.log).hasSize(entries + 2);

        leader.partition.stopLeading();
        leader.log.removeLast();
        leader.lead();
        leader.host.completeScans();
        entries = leader.log.size();
        leader.partition.metadata().changeRecords(new Command.RecordsTruncated(2, 0));
        assertThat(leader.log).hasSize(entries + 1);
    }

    /** Nobody else looks at them, and without them it cannot lead. */
    @Test
    void damageOfWhatAPartitionKeepsForItselfIsReported() {
        table.stream(StreamViewType.NEW_IMAGE);
        byte[] row = StoreKey.metadata(new GroupId(3));
        assertThat(leader.host.store).containsKey(row);
        leader.host.store.put(row, new byte[] {1, 2, 3});
        leader.partition.stopLeading();
        leader.lead();
        leader.host.completeScans();
        assertThat(leader.host.corruptions).hasSize(1);
    }

    @Test
    void theKeysOfAnItemAreBothOfThem() {
        KeyAttribute pk = new KeyAttribute("pk", ScalarType.S);
        KeySchema keys = new KeySchema(pk, new KeyAttribute("v", ScalarType.N));
        var stream = new TableSettings.Stream(true, StreamViewType.KEYS_ONLY, "label");
        leader.partition
                .metadata()
                .defineTable(1, new TableDefinition(TableSchema.of(keys), stream, null), () -> {});
        leader.applyAll();
        leader.call(put("a", 1));
        leader.call(delete("a"));
        assertThat(table.changes().getLast().before()).isEqualTo(some("a", 1));
    }

    @Test
    void everyRequestForChangesIsAnswered() {
        table.stream(StreamViewType.NEW_IMAGE);
        leader.call(put("a", 1));
        leader.host.forgottenLsn = leader.log.size();
        assertThat(leader.call(readingAfter(table.shard().orElseThrow().sinceLsn())))
                .as("whoever reads the log for it")
                .isInstanceOf(ChangesRead.class);
        leader.host.serves = false;
        assertThat(leader.call(readingAfter(1))).isNotInstanceOf(ChangesRead.class);
    }

    /** The change log gets an entry together with the store. */
    @Test
    void aPageFromTheChangeLogEndsWhereTheStoreIs() {
        table.stream(StreamViewType.NEW_IMAGE);
        leader.call(put("a", 1));
        long storedLsn = leader.log.size();
        leader.host.forgottenLsn = storedLsn;
        leader.send(put("b", 1));
        leader.host.completeReads();
        leader.partition.apply(leader.log.getLast());

        assertThat(leader.answer(leader.send(readingAfter(storedLsn - 1))))
                .isInstanceOfSatisfying(
                        ChangesRead.class,
                        page -> assertThat(page.readToLsn()).isEqualTo(storedLsn));
    }

    @Test
    void anyMemberTellsWhatItHas() {
        table.stream(StreamViewType.NEW_IMAGE);
        StreamBounds first = table.shard().orElseThrow();
        leader.call(put("a", 1));
        table.endStreamShard(first);
        leader.partition.stopLeading();

        ReadChanges ofNode = readingAfter(first.sinceLsn()).ofNode(StreamBounds.UNKNOWN_END);

        assertThat(table.read(ofNode).changes()).hasSize(1);
    }

    /** It would make no records, and take the next shard for a part of this one. */
    @Test
    void aLeaderThatHasNotReadItsMetadataNeitherWritesNorReports() {
        table.stream(StreamViewType.NEW_IMAGE);
        StreamBounds shard = table.shard().orElseThrow();
        leader.partition = leader.over(new ItemCache(0));
        leader.lead();
        int entries = leader.log.size();

        leader.send(put("a", 1));
        leader.host.completeReads();

        assertThat(leader.log).hasSize(entries);
        assertThat(leader.answer(leader.send(readingAfter(shard.sinceLsn()))))
                .isInstanceOf(PartitionResponse.Unavailable.class);
    }

    @Test
    void metadataThatWasReadInAnEarlierTermDoesNotCount() {
        table.stream(StreamViewType.NEW_IMAGE);
        leader.partition.stopLeading();
        leader.lead();
        ScriptedHost.Scan early = leader.host.scans.getFirst();
        leader.partition.stopLeading();
        leader.lead();

        while (leader.host.scans.contains(early)) {
            early.step();
        }
        assertThat(table.shard()).isEmpty();
        leader.host.completeScans();
        assertThat(table.shard()).isPresent();
    }

    @Test
    void writesThatAreInFlightWhenAStreamIsDisabledAreInIt() {
        table.stream(StreamViewType.NEW_IMAGE);
        leader.send(put("a", 1));
        leader.host.completeReads();

        table.define(DISABLED, null);

        StreamBounds shard = table.shard().orElseThrow();
        assertThat(table.changes(shard.sinceLsn(), shard.untilLsn())).hasSize(1);
    }

    @Test
    void otherChangesOfTheTableMoveNeitherEndOfAShard() {
        table.stream(StreamViewType.NEW_IMAGE);
        StreamBounds open = table.shard().orElseThrow();
        leader.call(put("a", 1));
        table.stream(StreamViewType.NEW_IMAGE);
        assertThat(table.shard()).contains(open);

        table.define(DISABLED, null);
        StreamBounds closed = table.shard().orElseThrow();
        leader.call(put("a", 2));
        table.define(DISABLED, null);
        assertThat(table.shard()).contains(closed);
    }

    /** As where its table is deleted before it has heard of the stream. */
    @Test
    void aStreamThatIsFirstHeardOfAsDisabledIsClosed() {
        table.define(DISABLED, null);
        assertThat(table.shard().orElseThrow().isOpen()).isFalse();
    }

    @Test
    void aLateDefinitionDoesNotBringAStreamBack() {
        table.stream(StreamViewType.NEW_IMAGE);
        TableMetadata early = leader.partition.tableMetadata().orElseThrow();
        table.define(DISABLED, null);
        int entries = leader.log.size();

        leader.partition.metadata().defineTable(early.version(), early.definition(), () -> {});

        assertThat(leader.log).hasSize(entries);
    }

    /** Auto-admin would note what the next leader may not have. */
    @Test
    void metadataThatIsOnlyProposedIsNotReported() {
        table.stream(StreamViewType.NEW_IMAGE);
        StreamBounds first = table.shard().orElseThrow();
        TableMetadata known = leader.partition.tableMetadata().orElseThrow();
        List<String> answered = new ArrayList<>();

        leader.partition
                .metadata()
                .endStreamShard(first, leader.log.size() + 1, () -> answered.add("ended"));
        leader.partition
                .metadata()
                .endStreamShard(first, leader.log.size() + 1, () -> answered.add("again"));
        leader.partition
                .metadata()
                .defineTable(1, known.definition(), () -> answered.add("defined"));

        assertThat(answered).isEmpty();
        assertThat(table.shard()).isEmpty();
        leader.applyAll();
        assertThat(answered).containsExactly("ended");
    }

    @Test
    void aTransactionThatOnlyChecksAnItemMakesNoRecord() {
        leader.call(put("a", 1));
        table.stream(StreamViewType.NEW_IMAGE);
        TransactionId id = new TransactionId(1, 1);
        TransactionIntent intent = new TransactionIntent(id, "id/1", 1_000_999);
        leader.call(
                new Prepare(key("a"), intent, Optional.empty(), Optional.empty(), false, false));
        leader.call(new Finish(key("a"), id, true));

        assertThat(table.changes()).isEmpty();
    }

    @Test
    void whatATransactionDeletesHasNotExpired() {
        table.stream(StreamViewType.NEW_IMAGE);
        leader.call(put("a", 1));
        TransactionId id = new TransactionId(1, 1);
        TransactionIntent intent = new TransactionIntent(id, "id/1", 1_000_999);
        Optional<Change> delete = Optional.of(new Change.Delete());
        leader.call(new Prepare(key("a"), intent, delete, Optional.empty(), false, false));
        leader.call(new Finish(key("a"), id, true));

        assertThat(table.changes()).hasSize(2).noneMatch(ItemChange::expired);
    }

    @Test
    void anOldImageThatNoEntryHoldsGivesWayToItsKeys() {
        KeySchema key = KeySchema.of(new KeyAttribute("pk", ScalarType.S));
        var tracking = new ChangeTracking(key, StreamViewType.OLD_IMAGE, new ExpiryRule("v"), null);
        var delete = new Command.Changes(List.of(new Command.Change.Delete(key("a"), 1)));
        AttributeValue text = new AttributeValue.S("x".repeat(CommandCodec.COMMAND_BYTES_MAX));
        Item large =
                Item.of(
                        Map.of(
                                "pk",
                                new AttributeValue.S("a"),
                                "v",
                                Requests.number(7),
                                "t",
                                text));

        byte[] command = tracking.command(CommandCodec.encode(delete), large, null, true, null);

        var tracked = (Command.TrackedChange) CommandCodec.decode(command);
        assertThat(tracked.record())
                .contains(new Command.StreamRecord(Optional.of(keyItem("a")), true));
        assertThat(tracked.expiry()).isEqualTo(new Command.ExpiryMove(7, 0));
    }
}
