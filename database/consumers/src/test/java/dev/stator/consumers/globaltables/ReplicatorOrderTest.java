package dev.stator.consumers.globaltables;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.consumers.streams.ModelStream;
import dev.stator.model.admin.ReplicationCall;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.GlobalTable;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.globaltables.RemoteCall;
import dev.stator.protocol.globaltables.ReplicaProgress;
import dev.stator.protocol.items.Version;
import dev.stator.protocol.items.VersionedItem;
import dev.stator.router.consumertable.ConsumerTable;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.TestItems;
import dev.stator.router.operations.globaltables.ProgressStore;
import dev.stator.router.operations.globaltables.ReadItemsRequest;
import dev.stator.router.operations.globaltables.ShardEndRequest;
import dev.stator.router.operations.items.UpdateItemRequest;
import dev.stator.router.operations.streams.DescribeStreamRequest;
import dev.stator.router.operations.streams.GetShardIteratorRequest;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each test stalls one step of the replication, and shows that the next one waits for it. */
class ReplicatorOrderTest extends ReplicatorFixture {
    ReplicatorOrderTest() {
        featureLevel = FeatureLevel.HIGHEST;
    }

    private List<VersionedItem> sent() {
        return calls.stream().flatMap(call -> call.writes().stream()).toList();
    }

    private static boolean savesLinkOfA(ApiRequest request) {
        return request instanceof UpdateItemRequest write
                && ConsumerTable.ItemKey.of(write.key())
                        .equals(ProgressStore.linkKey("id-a", "id-b"))
                && request.toString().contains(":state");
    }

    private boolean isSeeded(String from, String to) {
        return region(from)
                .progress()
                .toRemote("id-" + to)
                .filter(ReplicaProgress.ToRemote::isSeeded)
                .isPresent();
    }

    private void restart(String name) {
        kill(name);
        start(name);
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                DescribeStreamRequest.class,
                GetShardIteratorRequest.class,
                ShardEndRequest.class
            })
    void aPassBeginsOnlyWhenAllCursorsAreFoundAndChecked(Class<?> stalled) {
        fails =
                request ->
                        stalled.isInstance(request)
                                && !(request instanceof ShardEndRequest end && end.groupId() > 1);
        begin("a", "b");
        put("a", 20);
        pass(2);
        assertThat(requests).noneMatch(ReadItemsRequest.class::isInstance);

        fails = _ -> false;
        passUntil(10, () -> isSeeded("a", "b"));
        assertConverged("b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"read", "list", "send"})
    void aPassEndsOnlyWhenEachOfItsPagesHasArrivedAlsoInTheNextTerm(String stalled) {
        create("a", "b");
        put("a", 100);
        PlacementKey key = put("a", "stalled").key();
        fails =
                request ->
                        stalled.equals("read")
                                && request instanceof ReadItemsRequest read
                                && read.range().contains(key);
        isCut =
                call ->
                        stalled.equals("list")
                                ? call.call() instanceof RemoteCall.ListVersions list
                                        && list.range().contains(key)
                                : call.writes().stream().anyMatch(write -> write.key().equals(key));
        start("a");
        start("b");
        pass(6);
        assertThat(region("b").items).isNotEmpty();
        assertThat(isSeeded("a", "b")).isFalse();
        assertThat(shown("a", "b").arrivedUpTo()).isEmpty();
        assertThat(shown("b", "a").receivedUpTo()).isEmpty();

        restart("a");
        fails = _ -> false;
        isCut = _ -> false;
        passUntil(20, () -> isSeeded("a", "b"));
        assertConverged("b");
    }

    @Test
    void aSavedCursorPassesNoBatchWhoseSuccessorAloneWasAcknowledged() {
        begin("a", "b");
        VersionedItem first = put("a", "first");
        hangs = call -> call.writes().contains(first);
        pass(0.1);
        put("a", 30);
        pass(4);
        assertThat(region("b").items).hasSize(30);

        restart("a");
        hangs = _ -> false;
        passUntil(20, () -> has("b", first));
    }

    @Test
    void writesCarryANewRoundOnlyOnceTheCursorsAreSavedWithIt() {
        begin("a", "b");
        fails = ReplicatorOrderTest::savesLinkOfA;
        region("a").global = region("a").global.withRound(1);
        pass(2);
        calls.clear();
        put("a", "before the save");
        pass(1);
        fails = _ -> false;
        pass(2);
        put("a", "after the save");
        pass(1);

        assertThat(calls)
                .filteredOn(call -> !call.writes().isEmpty())
                .map(call -> ((RemoteCall.ApplyWrites) call.call()).round())
                .containsExactly(0L, 1L);
    }

    @Test
    void aPassCountsForItsRoundOnlyOnceItsEndIsSaved() {
        begin("a", "b");
        fails = ReplicatorOrderTest::savesLinkOfA;
        regions.values().forEach(region -> region.global = region.global.withRound(1));
        BooleanSupplier isVerified = requestVerification("a");
        pass(8);
        assertThat(region("a").progress().completed().map(ReplicaProgress.Round::number))
                .isNotEqualTo(Optional.of(1L));
        assertThat(isVerified.getAsBoolean()).isFalse();

        fails = _ -> false;
        passUntil(10, isVerified);
    }

    @ParameterizedTest
    @CsvSource({"a, b", "b, a", "b, c"})
    void aRoundEndsOnlyAfterThePassOfEachRegionToEachOther(String from, String to) {
        roundMillis = 1_000;
        create("a", "b", "c");
        put("a", "key");
        regions.keySet().forEach(this::start);
        passUntil(10, () -> region("a").global.round() > 0);
        isCut =
                call ->
                        call.from().equals(from)
                                && call.to().equals(to)
                                && call.call() instanceof RemoteCall.ListVersions;
        long round =
                regions.values().stream()
                        .mapToLong(region -> region.global.round())
                        .max()
                        .orElseThrow();
        pass(10);

        assertThat(regions.values()).allMatch(region -> region.global.round() <= round + 1);
    }

    @Test
    void aTombstoneIsPurgedOnlyAfterItHasReplacedThePeersItem() {
        create("a", "b");
        VersionedItem item = put("a", "key");
        start("a");
        start("b");
        passUntil(10, () -> isSeeded("a", "b") && isSeeded("b", "a"));
        Version deleted = new Version(item.version().micros() + 1, "a", true);
        region("a")
                .items
                .put(item.key(), new VersionedItem(item.key(), deleted, Optional.empty(), 0));
        isCut = call -> !call.writes().isEmpty();
        regions.values().forEach(region -> region.global = region.global.withRound(7));
        pass(2);
        BooleanSupplier isVerified = requestVerification("a");
        pass(5);
        assertThat(region("a").items).containsKey(item.key());

        isCut = _ -> false;
        passUntil(20, isVerified);
        assertThat(regions.values())
                .allMatch(region ->
                        region.items.values().stream().allMatch(it -> it.item().isEmpty()));
    }

    @Test
    void theWritesOfShardsThatHaveLeftTheStreamComeByAPass() {
        begin("a", "b");
        kill("a");
        ModelStream stream = region("a").stream;
        stream.endShard(key("key"), true);
        VersionedItem write = put("a", "key");
        stream.endShard(key("key"), false);
        stream.expireEndedShards();
        start("a");

        passUntil(20, () -> has("b", write));
        assertThat(findings()).isZero();
    }

    /** Gives region a the write of a region that is gone, and tells region b of the removal. */
    private VersionedItem strand(PlacementKey key) {
        VersionedItem write =
                new VersionedItem(
                        key,
                        new Version(1, "c", false),
                        Optional.of(TestItems.item("a", "key")),
                        0);
        region("a").items.put(key, write);
        region("b").former = GlobalTable.FormerReplicas.NONE.with("id-c", 0);
        return write;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRegionThatCameAndWentUnseenMakesTheOthersExchangeItsWrites(boolean isBetweenTerms) {
        begin("a", "b");
        if (isBetweenTerms) {
            restart("b");
        }
        VersionedItem write = strand(key("key"));

        passUntil(20, () -> has("b", write));
        assertThat(findings()).isZero();
    }

    /** Leaves a verification of region a with only the page of its one item to do. */
    private BooleanSupplier stallVerification() {
        begin("a", "b");
        put("a", "stalled");
        pass(1);
        isCut = call -> call.from().equals("a") && call.call() instanceof RemoteCall.ListVersions;
        BooleanSupplier isVerified = requestVerification("a");
        pass(5);
        return isVerified;
    }

    @Test
    void aNewEpochBeginsAPassAgain() {
        var _ = stallVerification();
        VersionedItem write = strand(PlacementKey.atHash(key("stalled").hash() + Long.MIN_VALUE));
        pass(5);
        isCut = _ -> false;

        passUntil(10, () -> has("b", write));
    }

    @Test
    void aPassCountsOnlyForTheRoundInWhichItBeganAlsoInTheNextTerm() {
        BooleanSupplier isVerified = stallVerification();
        regions.values().forEach(region -> region.global = region.global.withRound(1));
        restart("a");
        isCut = _ -> false;
        passUntil(20, isVerified);

        assertThat(region("a").progress().completed()).isEmpty();
    }

    @Test
    void aRoundEndsOnlyOnceEachPeerHasSeenThePresentTerm() {
        roundMillis = 30_000;
        begin("a", "b");
        passUntil(
                20,
                () ->
                        regions.values().stream()
                                .allMatch(it -> it.progress().completed().isPresent()));
        isCut =
                call ->
                        call.from().equals("a")
                                && call.call() instanceof RemoteCall.DescribeReplica;
        restart("b");
        pass(35);
        assertThat(region("b").global.round()).isZero();

        isCut = _ -> false;
        passUntil(10, () -> region("b").global.round() == 1);
    }

    @Test
    void aRegionFollowsItsPeerIntoARoundOnlyOnceThatHasCaughtItUp() {
        begin("a", "b");
        isCut = call -> call.from().equals("a") && call.call() instanceof RemoteCall.ListVersions;
        VersionedItem write = strand(key("key"));
        pass(3);
        region("a").global = region("a").global.withRound(1);
        pass(15);
        assertThat(region("b").global.round()).isZero();

        isCut = _ -> false;
        passUntil(15, () -> region("b").global.round() == 1);
        assertThat(has("b", write)).isTrue();
    }

    @Test
    void aNewTermSendsOnlyOnceThePeerHasAdmittedIt() {
        begin("a", "b");
        isCut = call -> call.call() instanceof RemoteCall.Introduce;
        restart("a");
        VersionedItem write = put("a", "key");
        pass(14);
        assertThat(status("a"))
                .singleElement()
                .matches(it -> it.state() != ReplicationCall.State.NOT_RUNNING);
        assertThat(sent()).isEmpty();

        isCut = _ -> false;
        passUntil(5, () -> has("b", write));
        assertThat(calls)
                .filteredOn(call -> !call.writes().isEmpty())
                .allMatch(call -> ((RemoteCall.ApplyWrites) call.call()).term().isPresent());
    }

    @Test
    void aCopyThatRunsBesideItsRegionSendsNothing() {
        begin("a", "b");
        ModelRegion copy = new ModelRegion(region("a").global);
        copy.featureLevel = featureLevel;
        copy.restore(region("a").copy());
        new Host(copy, true);
        copy.write(key("key"), Optional.empty(), nowMillis());
        pass(15);

        assertThat(warnings).contains("a is duplicated");
        assertThat(sent()).isEmpty();
    }

    @Test
    void aRestoreThatNoPollHasSeenIsNoticedByTheIntroduction() {
        begin("a", "b");
        isCut = call -> call.from().equals("b");
        pass(1);
        ModelRegion.Copy copy = region("a").copy();
        VersionedItem lost = put("a", "lost");
        pass(5);
        assertThat(has("b", lost)).isTrue();

        kill("a");
        region("a").restore(copy);
        start("a");
        pass(13);
        isCut = _ -> false;

        passUntil(15, () -> has("a", lost));
        assertThat(findings()).isZero();
    }
}
