package dev.stator.storagenode.indexes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.Item;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.IndexEntries;
import dev.stator.model.table.IndexStatus;
import dev.stator.model.table.KeySchema;
import dev.stator.model.table.TableId;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.messages.IndexMessage;
import dev.stator.protocol.tables.SampleTables;
import dev.stator.storagenode.indexes.IndexedTable.Envelope;
import dev.stator.storagenode.indexes.IndexedTable.Group;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A new leader's log in memory lacks change records that the index has not taken. */
class RepairTest {
    /** A page holds three such items. */
    private static final String NOTE = "x".repeat(FeedHost.PAGE_BYTES / 3);

    private static final int ITEMS = 10;

    private final IndexedTable table = new IndexedTable();

    @BeforeEach
    void lag() {
        table.recordsInLog = true;
        table.define(IndexStatus.ACTIVE);
        table.settle();
        for (int i = 0; i < ITEMS; i++) {
            table.put(IndexedTable.item("k" + i, "red", NOTE));
        }
        table.settle();
        for (int i = 1; i < ITEMS; i += 2) {
            table.put(IndexedTable.item("k" + i, "blue", NOTE));
        }
        table.delete("k2");
        table.commit();
        table.wire.clear();
        table.table.electAgain();
    }

    private Replica leader() {
        return table.table.leader();
    }

    /** Delivers one message, or else lets time pass. */
    private void step() {
        if (table.wire.isEmpty()) {
            table.pass(FeedTarget.RETRY_NANOS);
        } else {
            table.deliver(table.wire.getFirst());
        }
        table.commit();
    }

    private void assertWhole(int repairs) {
        table.settle();
        assertThat(table.indexed()).isEqualTo(table.expected()).hasSize(ITEMS - 1);
        assertThat(table.repairsBegun).isEqualTo(repairs);
        assertThat(leader().feedSender.lags().values()).containsOnly(FeedSender.Lag.NONE);
    }

    @Test
    void itsFilesHaveThem() {
        leader().cutLog();
        table.othersKeepAfterLsn = Long.MAX_VALUE;

        assertWhole(0);
    }

    @Test
    void anotherMemberHasThem() {
        leader().loseFiles();

        assertWhole(0);
    }

    /** As where two members answer, or one is asked twice. */
    @Test
    void answersToEarlierQuestionsDoNotCount() {
        leader().loseFiles();
        List<Envelope> answers = new ArrayList<>();

        for (int i = 0; i < 100; i++) {
            List.copyOf(answers).forEach(table::repeat);
            if (!table.wire.isEmpty()
                    && table.wire.getFirst().message() instanceof IndexMessage.LogEntries) {
                answers.add(table.wire.getFirst());
            }
            step();
        }

        assertThat(answers).hasSizeGreaterThan(1);
        assertWhole(0);
    }

    /** The reads of stator start wait for an index that is reported to lack something. */
    @Test
    void anIndexInRepairIsReportedToLackChanges() {
        table.loseRecords();
        for (int i = 0; i < 100; i++) {
            step();
            if (!table.indexed().equals(table.expected())) {
                assertThat(leader().lacksBytes).as("step %d", i).isPositive();
            }
        }
        assertWhole(1);
        assertThat(leader().lacksBytes).isZero();
    }

    @Test
    void nobodyHasThemAndWhatHasNotChangedStaysInTheIndexThroughout() {
        var unchanged = table.indexed();
        unchanged.entrySet().retainAll(table.expected().entrySet());
        table.loseRecords();
        boolean wasShown = false;

        for (int i = 0; i < 200; i++) {
            step();
            assertThat(table.indexed()).containsAllEntriesOf(unchanged);
            wasShown |= leader().feedSender.lags().firstEntry().getValue().isRepairing();
        }

        assertThat(wasShown).isTrue();
        assertWhole(1);
    }

    @Test
    void aMemberThatDoesNotAnswerIsWaitedForAWhile() {
        leader().loseFiles();
        long sinceNanos = table.nowNanos;

        for (int i = 0; i < 2_000 && table.repairsBegun == 0; i++) {
            table.wire.removeIf(sent -> sent.message() instanceof IndexMessage.AskLog);
            step();
        }

        assertThat(table.nowNanos - sinceNanos).isGreaterThanOrEqualTo(RecordFinder.ASK_NANOS_MAX);
        assertWhole(1);
    }

    @Test
    void oneMemberThatLacksThemDoesNotSpeakForAnother() {
        table.otherMembers = List.of(IndexedTable.OTHER_MEMBER, SampleTables.NODE_B);
        table.loseRecords();
        stepWithout(_ -> false);
        assertThat(table.repairsBegun).isZero();

        table.othersKeepAfterLsn = 0;
        assertWhole(0);
    }

    @Test
    void whereAllMembersLackThemNobodyIsWaitedFor() {
        table.loseRecords();
        stepWithout(_ -> false);
        assertThat(table.repairsBegun).isEqualTo(1);
    }

    @Test
    void anIndexInRepairDoesNotCountAsFilled() {
        table.loseRecords();
        for (int i = 0; i < 200; i++) {
            step();
            if (leader().feedSender.isRepairing()) {
                assertThat(leader().feedSender.backfilled()).isEmpty();
            }
        }
        assertWhole(1);
    }

    /** The items of other partitions of the table are not in this store. */
    @Test
    void aCleanupDeletesTheEntriesOfItsOwnKeysOnly() {
        KeySchema key = SampleTables.wanted("t").key();
        KeyRange lower = KeyRange.segment(0, 2);
        IndexedTable.Group empty =
                table.new Group(99, IndexedTable.TABLE_ID, lower, Optional.empty());
        empty.elect();
        Collection<Item> listed = table.indexed().values();
        List<Command.Change> deletes = new ArrayList<>();

        new IndexCleanup(empty.leader(), key, new IndexEntries(key, table.index()))
                .check(listed.iterator(), deletes::addAll);
        empty.leader().completeScans();

        long own = listed.stream().map(key::placementKey).filter(lower::contains).count();
        assertThat(deletes).hasSize((int) own).hasSizeBetween(1, ITEMS - 1);
    }

    @Test
    void aLeaderThatWasCutOffWaitsForItsMembersOnceItIsBack() {
        leader().loseFiles();
        stepWithout(IndexMessage.AskLog.class::isInstance);
        table.leasesLapse = true;
        table.pass(2 * RecordFinder.ASK_NANOS_MAX);
        table.wire.clear();

        table.leasesLapse = false;

        assertWhole(0);
    }

    /** Both have taken the same records, and one has read further in the log. */
    @Test
    void noTruncationDropsWhatAnotherFeedIsAskingFor() {
        table.settle();
        TableId second = table.defineWithSecond(IndexedTable.NOTE).placement().id();
        table.settle();
        table.put(IndexedTable.item("k1", "green", "n"));
        table.commit();
        long recordLsn = table.table.lastLsn();
        for (int i = 0; i < 20; i++) {
            table.table.electAgain(); // Entries that are no records.
        }
        table.put(IndexedTable.item("k3", "green", "n"));
        table.commit();
        table.wire.clear();
        table.table.electAgain();
        leader().loseFiles();

        stepWithout(message ->
                message instanceof IndexMessage.AskLog ask
                        && ask.afterLsn() >= recordLsn + (ask.index().equals(second) ? 0 : 10));
        table.othersKeepAfterLsn = leader().records().truncatedLsn();

        assertThat(table.othersKeepAfterLsn).isGreaterThanOrEqualTo(recordLsn);
        assertWhole(0);
    }

    /** Lets enough time pass for a truncation, in which these messages are lost. */
    private void stepWithout(Predicate<IndexMessage> isLost) {
        long untilNanos = table.nowNanos + 2 * FeedSender.TRUNCATE_NANOS;
        while (table.nowNanos < untilNanos) {
            table.wire.removeIf(sent -> isLost.test(sent.message()));
            step();
        }
    }

    @Test
    void aDeposedLeaderBeginsNoRepair() {
        table.loseRecords();
        Replica deposed = leader();
        table.table.elect();

        List<IndexMessage> sent = goOn(deposed);

        assertThat(sent).anyMatch(IndexMessage.AskLog.class::isInstance);
        assertThat(table.repairsBegun).isZero();
    }

    /** Its successor may have split the partition, and the index knows newer items than it. */
    @Test
    void aDeposedLeaderReadsNoItemsForARepair() {
        table.loseRecords();
        for (int i = 0; i < 100 && table.repairsBegun == 0; i++) {
            step();
        }
        Replica deposed = leader();
        table.table.elect();

        goOn(deposed);

        assertThat(List.of(table.position(0), table.position(1)))
                .allMatch(position -> position.isInRepair() && !position.backfilled());
    }

    /** Delivers only the messages from and to this replica, and returns them. */
    private List<IndexMessage> goOn(Replica replica) {
        List<IndexMessage> delivered = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            for (Envelope sent : List.copyOf(table.wire)) {
                if (replica.equals(sent.from()) || replica.equals(sent.to())) {
                    delivered.add(sent.message());
                    table.deliver(sent);
                }
            }
            table.commit();
            replica.completeScans();
            replica.feedSender.advance();
        }
        return delivered;
    }
}
