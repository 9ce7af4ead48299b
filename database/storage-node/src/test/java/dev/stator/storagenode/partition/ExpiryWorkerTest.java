package dev.stator.storagenode.partition;

import static dev.stator.storagenode.partition.Requests.delete;
import static dev.stator.storagenode.partition.Requests.get;
import static dev.stator.storagenode.partition.Requests.key;
import static dev.stator.storagenode.partition.Requests.keyItem;
import static dev.stator.storagenode.partition.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.AttributeValue;
import dev.stator.model.DecimalNumber;
import dev.stator.model.Item;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.StreamViewType;
import dev.stator.model.table.TableDefinition;
import dev.stator.model.table.TableSettings;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.items.ItemChange;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionRequest.Change;
import dev.stator.protocol.items.PartitionRequest.Finish;
import dev.stator.protocol.items.PartitionRequest.Prepare;
import dev.stator.protocol.items.PartitionResponse.Got;
import dev.stator.protocol.items.TransactionId;
import dev.stator.protocol.items.TransactionIntent;
import dev.stator.protocol.messages.SplitMessage.SplitPartition;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Items whose time to live has passed. */
class ExpiryWorkerTest {
    private static final TableSettings.Stream STREAM =
            new TableSettings.Stream(true, StreamViewType.KEYS_ONLY, "label");
    private static final long FIVE_YEARS_SECONDS = TimeUnit.DAYS.toSeconds(5 * 365);

    private final TrackedTable table = new TrackedTable();
    private final LeaderFixture leader = table.leader;
    private final ScriptedHost host = table.host;

    /** A monotonic clock begins anywhere, also below zero. */
    private long nowNanos = -TimeUnit.DAYS.toNanos(1);

    ExpiryWorkerTest() {
        host.wallClockMillis = 2_000_000_000_000L;
    }

    private long nowSeconds() {
        return host.wallClockMillis / 1_000;
    }

    private void enable(long atMillis) {
        table.define(STREAM, new TableSettings.TimeToLive(true, "v", atMillis));
    }

    private void run(int seconds) {
        run(seconds, 0);
    }

    /**
     * @param busyMillis that pass until what is written is committed
     */
    private void run(int seconds, int busyMillis) {
        for (int i = 0; i < seconds * 50; i++) {
            nowNanos += TimeUnit.MILLISECONDS.toNanos(20);
            host.wallClockMillis += 20;
            leader.partition.expireItems(nowNanos);
            host.completeReads();
            host.completeScans();
            host.completeReads();
            host.wallClockMillis += busyMillis;
            leader.applyAll();
        }
    }

    private boolean exists(String pk) {
        return ((Got) leader.call(get(pk, true))).item().isPresent();
    }

    private long rows() {
        var all = StoreKey.allExpiries(group());
        return host.store.subMap(all.from(), all.to()).size();
    }

    @Test
    void aReplicaThatWasCreatedWithTimeToLiveExpiresItems() {
        enable(0);
        leader.call(put("a", nowSeconds() + 2));
        run(6);
        assertThat(exists("a")).isFalse();
    }

    @Test
    void anItemGoesWhenItsTimeHasPassed() {
        enable(1);
        leader.call(put("a", nowSeconds() + 10));
        leader.call(put("b", nowSeconds() + 1_000));
        run(8);
        assertThat(exists("a")).isTrue();
        run(6);
        assertThat(exists("a")).isFalse();
        assertThat(exists("b")).isTrue();
        assertThat(table.changes().getLast())
                .satisfies(change -> {
                    assertThat(change.expired()).isTrue();
                    assertThat(change.before()).contains(keyItem("a"));
                });
        assertThat(table.changes()).filteredOn(ItemChange::expired).hasSize(1);
    }

    @Test
    void itemsThatWereThereBeforeExpireToo() {
        for (int i = 0; i < 2_500; i++) {
            leader.call(put("old" + i, nowSeconds() - 5));
        }
        leader.call(put("never", 0));
        leader.call(put("ancient", nowSeconds() - FIVE_YEARS_SECONDS - 100));
        enable(1);
        run(5);
        assertThat(exists("old0")).isFalse();
        assertThat(exists("old2499")).isFalse();
        assertThat(exists("never")).isTrue();
        assertThat(exists("ancient")).isTrue();
    }

    @Test
    void soDoLargeOnesOfWhichFewFillAPage() {
        AttributeValue note = new AttributeValue.S("x".repeat(100_000));
        for (int i = 0; i < 10; i++) {
            AttributeValue pk = new AttributeValue.S("old" + i);
            Item item = Item.of(Map.of("pk", pk, "v", Requests.number(nowSeconds()), "note", note));
            leader.call(Requests.write("old" + i, new Change.Put(item), Optional.empty()));
        }
        enable(1);
        run(5);
        assertThat(table.changes()).filteredOn(ItemChange::expired).hasSize(10);
    }

    /** Null stands for an item without the attribute. */
    @ParameterizedTest
    @NullSource
    @ValueSource(longs = {-1, 0, 1, 3_000_000_000L, Long.MAX_VALUE})
    void anItemThatWasFoundAndThenWrittenStaysUnlessItHasExpired(@Nullable Long seconds) {
        enable(1);
        leader.call(put("a", nowSeconds() + 2));
        run(1);
        nowNanos += TimeUnit.SECONDS.toNanos(3);
        host.wallClockMillis += 3_000;
        leader.partition.expireItems(nowNanos);
        assertThat(host.scans).hasSize(1);

        Item item = seconds == null ? keyItem("a") : Requests.item("a", seconds);
        leader.send(Requests.write("a", new Change.Put(item), Optional.empty()));
        host.completeReads();
        run(5);

        assertThat(exists("a")).isTrue();
        assertThat(table.changes()).noneMatch(ItemChange::expired);
    }

    @Test
    void aShardWithFewCallsDeletesWithoutLongPauses() {
        enable(1);
        run(1);
        for (int i = 0; i < 10 * ExpiryWorker.DELETES_MAX; i++) {
            leader.call(put("old" + i, nowSeconds() - 5));
        }
        host.load = 0.1;
        run(3, 10);
        assertThat(rows()).as("only the state of the search is left").isEqualTo(1);
    }

    @Test
    void mostOfTheTimeIsLeftToClients() {
        enable(1);
        run(1);
        int rounds = 10;
        for (int i = 0; i < rounds * ExpiryWorker.DELETES_MAX; i++) {
            leader.call(put("old" + i, nowSeconds() - 5));
        }
        host.load = 1;
        long rowsBefore = rows();
        run(3, 10);
        assertThat(rowsBefore - rows())
                .isBetween(2L * ExpiryWorker.DELETES_MAX, 4L * ExpiryWorker.DELETES_MAX);
        run(10);
        assertThat(rows()).as("only the state of the search is left").isEqualTo(1);
    }

    @Test
    void aWriteThatMovesTheTimeWins() {
        enable(1);
        leader.call(put("a", nowSeconds() + 2));
        leader.call(put("a", nowSeconds() + 100));
        run(20);
        assertThat(exists("a")).isTrue();
        leader.call(delete("a"));
        assertThat(rows()).as("only the state of the search is left").isEqualTo(1);
    }

    @Test
    void nothingExpiresAfterItWasDisabled() {
        enable(1);
        leader.call(put("a", nowSeconds() + 2));
        table.define(STREAM, new TableSettings.TimeToLive(false, "v", 2));
        assertThat(rows()).isZero();
        run(5);
        assertThat(exists("a")).isTrue();
        enable(3);
        run(3);
        assertThat(exists("a")).isFalse();
    }

    @Test
    void aLookBeginsWhereTheLastOneEndedAndOnceAMinuteWithTheOldest() {
        enable(1);
        for (int i = 0; i < 300; i++) {
            leader.call(put("a" + i, nowSeconds() + 2));
        }
        run(10);
        assertThat(rows()).isEqualTo(1);
        host.scannedFrom.clear();
        long longAgo = nowSeconds() - 10;
        run(120);
        assertThat(host.scannedFrom)
                .hasSizeBetween(100, 121)
                .filteredOn(from -> StoreKey.secondsOfExpiry(from) < longAgo)
                .hasSize(2);
    }

    @Test
    void anItemThatIsWrittenAfterItsTimeGoesSoonToo() {
        enable(1);
        run(10);
        leader.call(put("a", nowSeconds() - 1_000));
        run(2);
        assertThat(exists("a")).isFalse();
    }

    @Test
    void aTimeThatPassesBeforeTheStoreHasItIsNotMissed() {
        enable(1);
        run(10);
        leader.send(put("a", nowSeconds() + 1));
        host.completeReads();
        StoreBatch late = leader.partition.apply(leader.log.getLast());
        for (int i = 0; i < 5; i++) {
            nowNanos += TimeUnit.SECONDS.toNanos(1);
            host.wallClockMillis += 1_000;
            leader.partition.expireItems(nowNanos);
            host.completeScans();
        }
        host.store(late);
        leader.partition.applied(late.appliedLsn());
        run(2);
        assertThat(exists("a")).isFalse();
    }

    @Test
    void whatTheLogDoesNotTakeIsTriedAgainOnceASecond() {
        leader.call(put("old", nowSeconds() + 1));
        enable(1);
        Function<byte[], OptionalLong> log = host.log;
        int[] refused = {0};
        host.log =
                command -> {
                    refused[0]++;
                    return OptionalLong.empty();
                };
        run(10);
        assertThat(refused[0]).as("searches").isBetween(8, 11);
        host.log = log;
        run(1);
        leader.call(put("new", nowSeconds() - 1));
        refused[0] = 0;
        host.log =
                command -> {
                    refused[0]++;
                    return OptionalLong.empty();
                };
        run(10);
        assertThat(refused[0]).as("deletes").isBetween(8, 22);
        host.log = log;
        run(2);
        assertThat(exists("old")).isFalse();
        assertThat(exists("new")).isFalse();
    }

    @Test
    void theNextLeaderGoesOn() {
        enable(1);
        leader.call(put("a", nowSeconds() + 2));
        run(1);
        leader.partition.stopLeading();
        leader.lead();
        run(5);
        assertThat(exists("a")).isFalse();
    }

    /** Work that was in flight then does not report its end. */
    @Test
    void aReelectedLeaderGoesOnWhateverWasInFlight() {
        enable(1);
        leader.call(put("a", nowSeconds() + 2));
        run(1);
        nowNanos += TimeUnit.SECONDS.toNanos(1);
        leader.partition.expireItems(nowNanos);
        leader.partition.expireItems(nowNanos + TimeUnit.SECONDS.toNanos(5));
        assertThat(host.scans).as("one look at a time").hasSize(1);
        leader.partition.stopLeading();
        host.completeScans();
        leader.lead();
        run(5);
        assertThat(exists("a")).isFalse();
    }

    @Test
    void enablingItAgainHasAllItemsSearched() {
        enable(1);
        leader.call(put("a", nowSeconds() + 10));
        run(2);
        table.define(STREAM, new TableSettings.TimeToLive(false, "v", 2));
        enable(3);
        run(15);
        assertThat(exists("a")).isFalse();
    }

    /** Its last page follows the end of the time to live in the log, and so stays in the store. */
    @Test
    void aSearchOfAnEarlierTimeToLiveDoesNotCount() {
        enable(1);
        run(1);
        byte[] key = StoreKey.expirySearch(group());
        byte[] searchedAll = host.store.get(key);
        table.define(STREAM, new TableSettings.TimeToLive(false, "v", 2));
        host.store.put(key, searchedAll);
        leader.call(put("a", nowSeconds() + 2));

        enable(3);
        run(5);

        assertThat(exists("a")).isFalse();
    }

    /** Nor does it keep the others of its table. */
    @Test
    void anItemThatATransactionHoldsGoesAfterwards() {
        enable(1);
        leader.call(put("a", nowSeconds() + 2));
        run(1);
        TransactionId id = new TransactionId(1, 1);
        var intent = new TransactionIntent(id, "id/1", host.wallClockMillis * 1_000 + 999);
        leader.call(
                new Prepare(key("a"), intent, Optional.empty(), Optional.empty(), false, false));
        run(5);
        assertThat(exists("a")).isTrue();
        leader.call(new Finish(key("a"), id, false));
        run(2);
        assertThat(exists("a")).isFalse();
    }

    @Test
    void anItemThatAClockFoundTooEarlyGoesLater() {
        enable(1);
        leader.call(put("a", nowSeconds() + 2));
        run(1);
        nowNanos += TimeUnit.SECONDS.toNanos(2);
        host.wallClockMillis += 2_000;
        leader.partition.expireItems(nowNanos);
        host.wallClockMillis -= 2_000; // It is found, and has not expired when that is looked at.
        host.completeScans();
        host.completeReads();
        leader.applyAll();
        assertThat(exists("a")).isTrue();
        run(5);
        assertThat(exists("a")).isFalse();
    }

    /** Nothing behind it would ever expire. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void damageThatIsMetIsReported(boolean ofAnItem) {
        byte[] row =
                ofAnItem
                        ? StoreKey.of(LeaderFixture.TABLE_ID, key("a"))
                        : StoreKey.expirySearch(group());
        host.store.put(row, new byte[] {1, 2, 3});
        enable(1);
        run(1);
        assertThat(host.corruptions).isNotEmpty();
    }

    @Test
    void whatIsLeftIsCounted() {
        enable(1);
        run(1);
        assertThat(leader.partition.expiredItems()).isEqualTo(ExpiredItems.NONE);
        long expiredSeconds = nowSeconds() - 5;
        for (int i = 0; i < 10 * ExpiryWorker.DELETES_MAX; i++) {
            leader.call(put("old" + i, expiredSeconds));
        }
        host.load = 1;
        run(3, 10);
        assertThat(leader.partition.expiredItems())
                .isEqualTo(new ExpiredItems(rows() - 1, expiredSeconds));
        run(20);
        assertThat(leader.partition.expiredItems()).isEqualTo(ExpiredItems.NONE);
    }

    @ParameterizedTest
    @CsvSource({
        "2000000000, false",
        "1999999999, true",
        "1999999999.5, true",
        "1842320000, true", // Five years before.
        "1842319999, false",
        "1999999999000, false", // Milliseconds.
        "18446744075709551615, false", // The lower 64 bits are a time that has passed.
        "-18446744071709551617, false"
    })
    void aTimeCountsFromTheNextSecondOnAndForFiveYears(String seconds, boolean isExpired) {
        Item item =
                Item.of(
                        Map.of(
                                "v",
                                new AttributeValue.N(new DecimalNumber(new BigDecimal(seconds)))));
        ExpiryRule rule = new ExpiryRule("v");

        assertThat(rule.isExpired(item, ExpiryClock.at(2_000_000_000))).isEqualTo(isExpired);
        assertThat(rule.secondsOf(Item.of(Map.of("v", new AttributeValue.S(seconds))))).isZero();
    }

    @Test
    void anItemStaysThroughoutTheSecondOfItsTime() {
        enable(1);
        leader.call(put("a", nowSeconds()));
        host.wallClockMillis += 999;

        leader.call(new PartitionRequest.Expire(key("a"), nowSeconds()));

        assertThat(exists("a")).isTrue();
    }

    @Test
    void itemsExpireWithoutAStreamAndThroughOtherChangesOfTheTable() {
        var timeToLive = new TableSettings.TimeToLive(true, "v", 1);
        table.define(null, timeToLive);
        run(3);
        leader.call(put("a", nowSeconds() - 1_000));
        table.define(null, timeToLive);
        run(5);

        assertThat(exists("a")).isFalse();
    }

    /** A partition need not hear of every version of its table. */
    @Test
    void anotherAttributeTakesThePlaceOfTheFirst() {
        enable(1);
        leader.call(put("a", nowSeconds() + 3));
        Item other = Requests.itemBy("b", 0, nowSeconds() + 3);
        leader.call(Requests.write("b", new Change.Put(other), Optional.empty()));
        run(1);
        table.define(STREAM, new TableSettings.TimeToLive(true, "by", 3));
        run(5);

        assertThat(exists("a")).isTrue();
        assertThat(exists("b")).isFalse();
        assertThat(rows()).as("only the state of the search is left").isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPageThatWasReadForAnEarlierAttributeDoesNotEndTheSearch(boolean isProposed) {
        leader.call(put("a", nowSeconds() + 2));
        table.define(STREAM, new TableSettings.TimeToLive(true, "by", 1));
        leader.partition.expireItems(nowNanos);
        host.completeReads();
        leader.partition.expireItems(nowNanos);
        assertThat(host.scans).hasSize(1);

        var schema = leader.partition.tableMetadata().orElseThrow().definition().schema();
        var timeToLive = new TableSettings.TimeToLive(true, "v", 3);
        leader.partition
                .metadata()
                .defineTable(9, new TableDefinition(schema, STREAM, timeToLive), () -> {});
        if (isProposed) {
            host.completeScans();
        }
        leader.applyNext();
        run(5);

        assertThat(exists("a")).isFalse();
    }

    @Test
    void anItemThatWasFoundStaysWhereItsTimeToLiveIsDisabledMeanwhile() {
        enable(1);
        leader.call(put("a", nowSeconds() + 2));
        run(1);
        findExpired();

        table.define(STREAM, new TableSettings.TimeToLive(false, "v", 2));
        run(1);

        assertThat(exists("a")).isTrue();
    }

    /** Three seconds pass; the deletes of what has expired wait for their items. */
    private void findExpired() {
        nowNanos += TimeUnit.SECONDS.toNanos(3);
        host.wallClockMillis += 3_000;
        leader.partition.expireItems(nowNanos);
        host.completeScans();
        assertThat(host.reads).isNotEmpty();
    }

    @Test
    void noLookBeginsBeforeTheStoreHasTheLastDeletes() {
        enable(1);
        leader.call(put("a", nowSeconds() + 2));
        run(1);
        findExpired();
        host.completeReads();
        leader.partition.apply(leader.log.getLast());
        host.storeHastened = 0;

        long idleNanos = leader.partition.expireItems(nowNanos + ExpiryWorker.CHECK_EVERY_NANOS);

        assertThat(host.scans).isEmpty();
        assertThat(host.storeHastened).isPositive();
        assertThat(idleNanos).isLessThanOrEqualTo(ExpiryWorker.CHECK_EVERY_NANOS);
    }

    @Test
    void entriesThatWereLostWithALeadershipAreNotWaitedFor() {
        enable(1);
        leader.call(put("a", nowSeconds() + 2));
        leader.call(put("b", nowSeconds() + 6));
        run(1);
        findExpired();
        for (int i = 0; i < 10; i++) {
            leader.send(put("lost" + i, 0));
        }
        host.completeReads();
        leader.applyNext();
        leader.partition.stopLeading();
        leader.log.subList((int) host.storedLsn, leader.log.size()).clear();

        leader.lead();
        run(5);

        assertThat(exists("b")).isFalse();
    }

    @Test
    void whoLeadsAgainFindsWhatWasCommittedMeanwhile() {
        enable(1);
        run(3);
        leader.send(put("a", nowSeconds() - 1_000));
        host.completeReads();
        leader.partition.stopLeading();
        leader.applyAll();

        leader.lead();
        run(2);

        assertThat(exists("a")).isFalse();
    }

    @Test
    void theEarliestOfTheTimesThatWereWrittenCounts() {
        enable(1);
        run(3);
        leader.call(put("a", nowSeconds() - 1_000));
        leader.call(put("b", nowSeconds() + 1_000));
        run(2);

        assertThat(exists("a")).isFalse();
    }

    @Test
    void aClockThatWasYearsAheadLeavesNothingBehind() {
        enable(1);
        leader.call(put("a", nowSeconds() + 5));
        long aheadMillis = TimeUnit.SECONDS.toMillis(FIVE_YEARS_SECONDS + 100);
        host.wallClockMillis += aheadMillis;
        run(2);
        host.wallClockMillis -= aheadMillis;
        assertThat(exists("a")).isTrue();

        run(6);

        assertThat(exists("a")).isFalse();
    }

    /** Nothing else wakes a partition that nobody writes to. */
    @Test
    void aLeaderAsksToBeWokenWithinASecondWhateverItWaitsFor() {
        enable(1);
        run(1);
        List<Long> idleNanos = new ArrayList<>();
        idleNanos.add(leader.partition.expireItems(nowNanos));
        nowNanos += ExpiryWorker.CHECK_EVERY_NANOS;
        idleNanos.add(leader.partition.expireItems(nowNanos));
        idleNanos.add(leader.partition.expireItems(nowNanos));
        host.serves = false;
        idleNanos.add(leader.partition.expireItems(nowNanos));

        assertThat(idleNanos)
                .allMatch(nanos -> nanos > 0 && nanos <= ExpiryWorker.CHECK_EVERY_NANOS);
    }

    @Test
    void aParentForgetsWhenTheItemsOfItsChildExpire() {
        table.define(null, new TableSettings.TimeToLive(true, "v", 1));
        run(1);
        for (int i = 0; i < 4 * ExpiryWorker.DELETES_MAX; i++) {
            leader.call(put("k" + i, nowSeconds() + 2));
        }
        PlacementKey middle = KeyRange.segment(1, 2).from();
        var order =
                new SplitPartition(
                        group(), new GroupId(23), middle, LeaderFixture.SELF, Optional.empty());
        var members = List.of(new Member(LeaderFixture.SELF, Member.Role.STORAGE));
        var group = new SplittingGroup(leader.log, members, Optional.empty());
        leader.partition.splitProposer().advance(order, group, 0);
        leader.applyAll();
        leader.partition.splitProposer().advance(order, group, 0);

        run(5);

        assertThat(rows()).as("only the state of the search is left").isEqualTo(1);
        assertThat(host.store.keySet())
                .filteredOn(StoreKey::isItem)
                .isNotEmpty()
                .allMatch(key -> StoreKey.placementKey(key).compareTo(middle) >= 0);
    }

    private static GroupId group() {
        return new GroupId(3);
    }
}
