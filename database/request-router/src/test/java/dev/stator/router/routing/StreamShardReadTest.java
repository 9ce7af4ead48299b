package dev.stator.router.routing;

import static dev.stator.protocol.tables.SampleTables.NODE_A;
import static dev.stator.protocol.tables.SampleTables.NODE_B;
import static dev.stator.protocol.tables.SampleTables.NODE_C;
import static dev.stator.protocol.tables.SampleTables.active;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.error.ApiError;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.items.ItemChange;
import dev.stator.protocol.items.PartitionRequest.PageBounds;
import dev.stator.protocol.items.PartitionRequest.ReadChanges;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.PartitionResponse.ChangesRead;
import dev.stator.protocol.items.PartitionResponse.NotHere;
import dev.stator.protocol.items.PartitionResponse.NotLeader;
import dev.stator.protocol.items.PartitionResponse.StreamShardEnded;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message.PartitionAnswer;
import dev.stator.protocol.messages.Message.PartitionCall;
import dev.stator.protocol.streams.StreamBounds;
import dev.stator.replication.NodeId;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.OperationContext.Outcome;
import dev.stator.router.operations.context.ShardReadRules;
import dev.stator.router.operations.context.ShardReadRules.MissingTail;
import dev.stator.router.routing.LittleCluster.Client;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A reader has seen everything up to 10; the log goes to 20. */
class StreamShardReadTest {
    private static final long SEEN = 10;
    private static final long END = 20;
    private static final ChangesRead WHOLE = page(0, 11, 15, 20);

    private static final ChangesRead NOTHING = new ChangesRead(List.of(), SEEN, 0);

    /** From 16 on. */
    private static final ChangesRead LATE = page(15, 20);

    private final LittleCluster cluster = new LittleCluster();
    private final Map<NodeId, ChangesRead> logs = new TreeMap<>();
    private final List<ChangesRead> pages = new ArrayList<>();
    private boolean hasEnded;
    private int waitMillis;
    private MissingTail missingTail = MissingTail.PENDING;
    private PartitionDescriptor partition = active("orders", 7, 1).partitions().getFirst();

    private static ChangesRead page(long missingToLsn, long... lsns) {
        return new ChangesRead(
                LongStream.of(lsns)
                        .mapToObj(lsn ->
                                new ItemChange(lsn, Optional.empty(), Optional.empty(), 0, false))
                        .toList(),
                END,
                missingToLsn);
    }

    /** B leads; every node tells what it has when that is asked for. */
    private void ledByB() {
        cluster.replica =
                (node, call) -> {
                    boolean tells = ((ReadChanges) call.request()).ofAnyNode();
                    return tells || node.equals(NODE_B)
                            ? logs.get(node)
                            : new NotLeader(Optional.of(NODE_B));
                };
    }

    /** The table is deleted: no node has a replica. */
    private void dropped() {
        missingTail = MissingTail.LOST;
        cluster.replica =
                (node, call) ->
                        ((ReadChanges) call.request()).ofAnyNode() ? logs.get(node) : new NotHere();
    }

    /** C has left the partition to A and B. */
    private void ledByBWithoutC() {
        ledByB();
        partition =
                new PartitionDescriptor(
                        partition.partitionId(),
                        partition.range(),
                        partition.groupId(),
                        partition.members().stream()
                                .filter(member -> member.nodeHigh() != NODE_C.high())
                                .toList());
    }

    private Client read(long untilLsn, boolean exact) {
        ReadChanges request =
                new ReadChanges(
                        SEEN, untilLsn, new PageBounds(100, 1_000), false, waitMillis, true, false);
        Consumer<OperationContext> operation =
                context ->
                        context.readStreamShard(
                                partition,
                                request,
                                new ShardReadRules(exact, missingTail),
                                outcome -> {
                                    switch (outcome) {
                                        case Outcome.Served(ChangesRead page) -> {
                                            pages.add(page);
                                            context.answer(LittleCluster.DONE);
                                        }
                                        case Outcome.Served(StreamShardEnded _) -> {
                                            hasEnded = true;
                                            context.answer(LittleCluster.DONE);
                                        }
                                        case Outcome.Failed(ApiError error, boolean _) ->
                                                context.fail(error);
                                    }
                                });
        return cluster.start(operation);
    }

    /** B leads and has no record up to the end of its log. Returns the reads that it has parked. */
    private List<Envelope> readAndWait() {
        cluster.replica =
                (node, call) -> {
                    if (!node.equals(NODE_B)) {
                        return new NotLeader(Optional.of(NODE_B));
                    }
                    return ((ReadChanges) call.request()).waits() ? null : page(0);
                };
        waitMillis = 3_000;
        read(StreamBounds.OPEN, true);
        return cluster.sent.stream()
                .filter(sent ->
                        sent.message() instanceof PartitionCall call
                                && ((ReadChanges) call.request()).waits())
                .toList();
    }

    private void answer(Envelope parked, PartitionResponse response) {
        long callId = ((PartitionCall) parked.message()).callId();
        cluster.reply(parked, new PartitionAnswer(callId, response));
        cluster.settle();
    }

    /** B leads, and takes so long for each page. Returns how often it was asked. */
    private int readFromSlowLeader(int millis) {
        Map<Long, Runnable> answers = new TreeMap<>();
        List<PartitionCall> calls = new ArrayList<>();
        ledByB();
        LittleCluster.Replica prompt = cluster.replica;
        cluster.replica =
                (node, call) -> {
                    if (!node.equals(NODE_B)) {
                        return prompt.apply(node, call);
                    }
                    calls.add(call);
                    Envelope sent = cluster.sent.getLast();
                    answers.put(
                            cluster.nowNanos() + TimeUnit.MILLISECONDS.toNanos(millis),
                            () -> answer(sent, Objects.requireNonNull(logs.get(node))));
                    return null;
                };
        Client client = read(StreamBounds.OPEN, true);
        while (client.end() == null) {
            cluster.advance(5);
            Optional.ofNullable(answers.remove(cluster.nowNanos())).ifPresent(Runnable::run);
        }
        return calls.size();
    }

    @Test
    void aSlowLeaderServesItsReadsAndIsThenAskedOnceForEach() {
        logs.put(NODE_B, WHOLE);

        assertThat(readFromSlowLeader(2_000)).isGreaterThan(1);
        assertThat(readFromSlowLeader(2_000)).isOne();

        assertThat(pages).containsExactly(WHOLE, WHOLE);
    }

    @Test
    void latePagesAreGathered() {
        logs.putAll(Map.of(NODE_A, LATE, NODE_B, LATE, NODE_C, LATE));
        readFromSlowLeader(700);
        assertThat(pages).containsExactly(LATE);
    }

    @Test
    void aReadWithoutALeaderBlamesNoMissingRecords() {
        cluster.replica = (_, _) -> new NotLeader(Optional.empty());
        Client client = read(StreamBounds.OPEN, true);
        cluster.advance(RouterLimits.DEFAULT.deadlineMillis() + 100);
        assertThat(client.error().message()).contains("its leader has not answered");
    }

    @Test
    void aReadWaitsAtTheLeaderAloneAndNeedsNoTicks() {
        List<Envelope> parked = readAndWait();
        assertThat(parked).extracting(sent -> sent.to().node()).containsExactly(NODE_B);
        int sent = cluster.sent.size();

        assertThat(cluster.idleMillis()).isGreaterThan(500);
        cluster.advance(3_300);
        assertThat(pages).isEmpty();
        assertThat(cluster.sent).hasSize(sent);
        answer(parked.getFirst(), WHOLE);

        assertThat(pages).containsExactly(WHOLE);
    }

    @Test
    void aWithheldRecordIsNeitherWaitedForNorTakenForTheEnd() {
        ChangesRead withheld = new ChangesRead(List.of(), SEEN, 0, 5_000);
        List.of(NODE_A, NODE_C).forEach(node -> logs.put(node, NOTHING));
        logs.put(NODE_B, withheld);
        waitMillis = 3_000;
        ledByB();
        read(StreamBounds.OPEN, true);
        dropped();
        read(END, true);

        assertThat(pages).containsExactly(withheld, withheld);
        assertThat(cluster.sent)
                .allSatisfy(sent -> {
                    if (sent.message() instanceof PartitionCall call
                            && call.request() instanceof ReadChanges read) {
                        assertThat(read.isStrict()).isTrue();
                        assertThat(read.waits()).isFalse();
                    }
                });
    }

    @Test
    void aWaitEndsWithTheShard() {
        answer(readAndWait().getFirst(), new StreamShardEnded());
        assertThat(hasEnded).isTrue();
    }

    @Test
    void aWaitThatFailsGivesTheEmptyPage() {
        answer(readAndWait().getLast(), new NotLeader(Optional.empty()));
        answer(readAndWait().getLast(), LATE);
        readAndWait();
        cluster.disconnect(NODE_B);
        assertThat(pages).containsExactly(page(0), page(0), page(0));
    }

    @Test
    void aLeaderThatNeverAnswersEndsTheWaitBeforeTheDeadline() {
        readAndWait();
        cluster.advance(4_100);
        assertThat(pages).containsExactly(page(0));
    }

    @Test
    void noWaitIsSentBelowItsFeatureLevel() {
        cluster.featureLevel = FeatureLevel.WAITING_READS - 1;
        assertThat(readAndWait()).isEmpty();
        assertThat(cluster.sent)
                .noneMatch(sent ->
                        sent.message() instanceof PartitionCall call
                                && !((ReadChanges) call.request()).isPlain());
        assertThat(pages).containsExactly(page(0));
    }

    @Test
    void theLeaderIsEnoughWhereItLacksNothing() {
        ledByB();
        logs.put(NODE_B, WHOLE);
        read(StreamBounds.OPEN, true);
        assertThat(pages).containsExactly(WHOLE);
    }

    @Test
    void anotherMemberIsReadWhereTheLeaderLacksSome() {
        ledByB();
        logs.putAll(Map.of(NODE_A, LATE, NODE_B, LATE, NODE_C, WHOLE));
        read(StreamBounds.OPEN, true);
        assertThat(pages).containsExactly(WHOLE);
    }

    @Test
    void anExactReaderWaitsForAnUnresponsiveMemberThatMayHaveWhatTheOthersLack() {
        ledByB();
        logs.putAll(Map.of(NODE_A, LATE, NODE_B, LATE, NODE_C, WHOLE));
        cluster.unresponsive.add(NODE_C);
        read(StreamBounds.OPEN, true);
        cluster.advance(2_000);
        assertThat(pages).isEmpty();

        cluster.unresponsive.clear();
        cluster.advance(2_500);
        assertThat(pages).containsExactly(WHOLE);
    }

    @Test
    void anExactReaderIsAskedToRetryWhileTheMemberIsUnresponsive() {
        ledByB();
        logs.putAll(Map.of(NODE_A, LATE, NODE_B, LATE, NODE_C, WHOLE));
        cluster.unresponsive.add(NODE_C);
        Client client = read(StreamBounds.OPEN, true);
        cluster.advance(RouterLimits.DEFAULT.deadlineMillis() + 100);
        assertThat(client.error()).isInstanceOf(ApiError.ServiceUnavailable.class);
        assertThat(pages).isEmpty();
    }

    @Test
    void aMemberThatIsGoneIsNotWaitedFor() {
        ledByB();
        logs.putAll(Map.of(NODE_A, LATE, NODE_B, LATE));
        cluster.unresponsive.add(NODE_C);
        read(StreamBounds.OPEN, true);
        cluster.advance((int) TimeUnit.MINUTES.toMillis(15));
        read(StreamBounds.OPEN, true);
        cluster.advance(2_000);
        assertThat(pages).containsExactly(LATE);
    }

    @Test
    void aReaderFromTheOldestRecordOnTakesWhatThereIs() {
        ledByB();
        logs.putAll(Map.of(NODE_A, LATE, NODE_B, LATE, NODE_C, WHOLE));
        cluster.unresponsive.add(NODE_C);
        read(StreamBounds.OPEN, false);
        cluster.advance(2_000);
        assertThat(pages).containsExactly(LATE);
    }

    @Test
    void aFormerMemberIsReadWhereItsSuccessorsLackSome() {
        ledByBWithoutC();
        logs.putAll(Map.of(NODE_A, LATE, NODE_B, LATE, NODE_C, WHOLE));
        read(StreamBounds.OPEN, true);
        assertThat(pages).containsExactly(WHOLE);
    }

    @Test
    void aFormerMemberKnowsThatNothingHappened() {
        ledByBWithoutC();
        ChangesRead quiet = new ChangesRead(List.of(), 15, 0);
        logs.putAll(Map.of(NODE_A, LATE, NODE_B, LATE, NODE_C, quiet));
        read(StreamBounds.OPEN, true);
        assertThat(pages).containsExactly(quiet);
    }

    @Test
    void aNodeThatHasNothingOfThePartitionDoesNotSayThatNothingHappened() {
        ledByBWithoutC();
        ChangesRead lacking = page(15);
        logs.putAll(
                Map.of(
                        NODE_A,
                        lacking,
                        NODE_B,
                        lacking,
                        NODE_C,
                        new ChangesRead(List.of(), SEEN, 0)));
        read(StreamBounds.OPEN, true);
        assertThat(pages).containsExactly(lacking);
    }

    @Test
    void anExactReaderWaitsForAnUnresponsiveFormerMember() {
        ledByBWithoutC();
        logs.putAll(Map.of(NODE_A, LATE, NODE_B, LATE, NODE_C, WHOLE));
        cluster.unresponsive.add(NODE_C);
        read(StreamBounds.OPEN, true);
        cluster.advance(2_000);
        assertThat(pages).isEmpty();

        cluster.unresponsive.clear();
        cluster.advance(2_500);
        assertThat(pages).containsExactly(WHOLE);
    }

    /** What comes behind that may be of the next shard. */
    @Test
    void nodesAreAskedForNothingThatTheLeaderHadNotSeen() {
        ledByB();
        logs.putAll(Map.of(NODE_A, LATE, NODE_B, LATE, NODE_C, WHOLE));
        read(StreamBounds.OPEN, true);
        assertThat(cluster.sent)
                .filteredOn(sent ->
                        sent.message() instanceof PartitionCall call
                                && ((ReadChanges) call.request()).ofAnyNode())
                .isNotEmpty()
                .extracting(sent ->
                        ((ReadChanges) ((PartitionCall) sent.message()).request()).untilLsn())
                .containsOnly(END);
    }

    @Test
    void theLeaderSaysThatTheShardHasEnded() {
        cluster.replica =
                (node, _) ->
                        node.equals(NODE_B)
                                ? new StreamShardEnded()
                                : new NotLeader(Optional.of(NODE_B));
        read(StreamBounds.OPEN, true);
        assertThat(hasEnded).isTrue();
        assertThat(pages).isEmpty();
    }

    @Test
    void anOpenShardIsReadFromItsLeaderWhereverThatIs() {
        ledByBWithoutC();
        logs.put(NODE_C, WHOLE);
        cluster.replica = (node, _) -> node.equals(NODE_C) ? logs.get(node) : new NotHere();
        read(StreamBounds.OPEN, true);
        assertThat(pages).containsExactly(WHOLE);
        assertThat(cluster.sent)
                .noneMatch(sent ->
                        sent.message() instanceof PartitionCall call
                                && ((ReadChanges) call.request()).ofAnyNode());
    }

    @Test
    void theLogOutlivesItsTable() {
        dropped();
        logs.putAll(Map.of(NODE_A, page(0), NODE_B, WHOLE, NODE_C, LATE));
        read(END, true);
        assertThat(pages).containsExactly(WHOLE);
    }

    @Test
    void whatNobodyKnowsOfADeletedTableIsMissing() {
        dropped();
        logs.putAll(Map.of(NODE_A, NOTHING, NODE_B, NOTHING, NODE_C, NOTHING));
        read(END, true);
        assertThat(pages).containsExactly(new ChangesRead(List.of(), SEEN, END));
    }

    @Test
    void aKnownGapBeatsANodeThatKnowsNothingOfADeletedTable() {
        dropped();
        ChangesRead lacking = new ChangesRead(List.of(), 16, 15);
        logs.putAll(Map.of(NODE_A, NOTHING, NODE_B, lacking, NODE_C, NOTHING));
        read(END, true);
        assertThat(pages).containsExactly(lacking);
    }

    @Test
    void aNewReaderOfADeletedTableWaitsForAnUnresponsiveMember() {
        dropped();
        logs.putAll(Map.of(NODE_A, NOTHING, NODE_B, NOTHING, NODE_C, WHOLE));
        cluster.unresponsive.add(NODE_C);
        Client client = read(END, false);
        cluster.advance(RouterLimits.DEFAULT.deadlineMillis() + 100);
        assertThat(client.error()).isInstanceOf(ApiError.ServiceUnavailable.class);
    }

    @Test
    void otherNodesAreAskedOnceAllMembersOfADeletedTableAreGone() {
        ledByBWithoutC();
        dropped();
        logs.put(NODE_C, WHOLE);
        cluster.unresponsive.addAll(List.of(NODE_A, NODE_B));
        read(END, true);
        cluster.advance(16 * 60_000);
        assertThat(pages).isEmpty();
        read(END, true);
        cluster.advance(RouterLimits.DEFAULT.deadlineMillis());
        assertThat(pages).containsExactly(WHOLE);
    }

    @Test
    void aClosedShardOfATableThatExistsDoesNotEndBeforeAReplicaHasAppliedIt() {
        dropped();
        missingTail = MissingTail.PENDING;
        logs.putAll(Map.of(NODE_A, NOTHING, NODE_B, NOTHING, NODE_C, NOTHING));
        read(END, true);
        assertThat(pages).containsExactly(NOTHING);
    }

    @Test
    void aShardOfATableDeletedBelowLevel11EndsWhereNobodyHasMore() {
        dropped();
        missingTail = MissingTail.EMPTY;
        logs.putAll(Map.of(NODE_A, NOTHING, NODE_B, NOTHING, NODE_C, NOTHING));
        read(END, true);
        assertThat(pages).containsExactly(new ChangesRead(List.of(), END, 0));
    }

    @Test
    void aClosedShardDoesNotEndWhileAMemberIsUnresponsive() {
        dropped();
        missingTail = MissingTail.EMPTY;
        logs.putAll(Map.of(NODE_A, NOTHING, NODE_B, NOTHING, NODE_C, WHOLE));
        cluster.unresponsive.add(NODE_C);
        read(END, true);
        cluster.advance(2_000);
        assertThat(pages).containsExactly(NOTHING);
    }

    @Test
    void aClosedShardDoesNotEndBeforeFormerMembersAreAsked() {
        ledByBWithoutC();
        dropped();
        logs.putAll(Map.of(NODE_A, NOTHING, NODE_B, NOTHING, NODE_C, WHOLE));
        read(END, true);
        assertThat(pages).containsExactly(WHOLE);
    }

    /** The nodes may have more behind the entries that they have looked at. */
    @Test
    void aClosedShardDoesNotEndWithAnEmptyPageThatGoesOn() {
        dropped();
        ChangesRead quiet = new ChangesRead(List.of(), 15, 0);
        logs.putAll(Map.of(NODE_A, NOTHING, NODE_B, quiet, NODE_C, NOTHING));
        read(END, true);
        assertThat(pages).containsExactly(quiet);
    }

    @Test
    void anOpenShardDoesNotEndWhereNobodyHasMore() {
        ledByB();
        ChangesRead lacking = new ChangesRead(List.of(), SEEN, 15);
        logs.putAll(Map.of(NODE_A, lacking, NODE_B, lacking, NODE_C, lacking));
        read(StreamBounds.OPEN, false);
        assertThat(pages).containsExactly(lacking);
    }

    /** Only a leader knows which of its changes belong to the next shard. */
    @Test
    void anOpenShardIsNotReadWithoutALeader() {
        dropped();
        logs.putAll(Map.of(NODE_A, WHOLE, NODE_B, WHOLE, NODE_C, WHOLE));
        Client client = read(StreamBounds.OPEN, true);
        cluster.advance(RouterLimits.DEFAULT.deadlineMillis() + 100);
        assertThat(client.error()).isInstanceOf(ApiError.ServiceUnavailable.class);

        cluster.sent.clear();
        cluster.advance(5_000);
        assertThat(cluster.called()).as("after the end of the request").isEmpty();
    }

    @Test
    void whereAllLackSomeThePageThatLacksLeastIsTaken() {
        ledByB();
        ChangesRead earlier = page(12, 15, 20);
        logs.putAll(Map.of(NODE_A, LATE, NODE_B, LATE, NODE_C, earlier));
        read(StreamBounds.OPEN, false);
        assertThat(pages).containsExactly(earlier);
    }

    /** A page of a global table ends once it has passed over many writes that have no record. */
    @Test
    void anEmptyPageIsTakenThatEndsBeforeTheOthersBegin() {
        ledByB();
        ChangesRead earlier = new ChangesRead(List.of(), 13, 12);
        logs.putAll(Map.of(NODE_A, LATE, NODE_B, LATE, NODE_C, earlier));
        read(StreamBounds.OPEN, false);
        assertThat(pages).containsExactly(earlier);
    }

    @Test
    void nothingIsLackedWhereTheGapEndsWithWhatTheReaderHasSeen() {
        ledByB();
        ChangesRead fitting = page(SEEN, 11, 20);
        logs.putAll(Map.of(NODE_A, LATE, NODE_B, fitting));
        cluster.unresponsive.add(NODE_C);
        read(StreamBounds.OPEN, true);
        assertThat(pages).containsExactly(fitting);
    }

    @Test
    void aMemberThatLacksTheVeryNextChangeIsNotEnough() {
        ledByB();
        logs.putAll(Map.of(NODE_A, LATE, NODE_B, page(SEEN + 1, 15, 20), NODE_C, WHOLE));
        read(StreamBounds.OPEN, true);
        assertThat(pages).containsExactly(WHOLE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMemberThatWasUnresponsiveJustNowIsAskedWhereTheOthersHaveTooLittle(boolean haveSome) {
        ledByB();
        ChangesRead little = haveSome ? LATE : new ChangesRead(List.of(), 15, 0);
        logs.putAll(Map.of(NODE_A, little, NODE_B, LATE, NODE_C, WHOLE));
        cluster.refusing.add(NODE_C);
        read(END, false);
        cluster.refusing.clear();
        read(END, false);
        assertThat(pages).containsExactly(little, WHOLE);
    }

    @Test
    void unresponsivenessCountsFromTheLastAnswerOn() {
        ledByB();
        logs.putAll(Map.of(NODE_A, LATE, NODE_B, LATE, NODE_C, WHOLE));
        cluster.refusing.add(NODE_C);
        read(StreamBounds.OPEN, false);
        cluster.refusing.clear();
        read(StreamBounds.OPEN, false);
        cluster.advance((int) TimeUnit.MINUTES.toMillis(2));
        cluster.refusing.add(NODE_C);
        read(StreamBounds.OPEN, false);
        cluster.advance((int) TimeUnit.MINUTES.toMillis(14));
        pages.clear();

        read(StreamBounds.OPEN, true);

        assertThat(pages).isEmpty();
    }

    @Test
    void membersThatNameEachOtherAreAskedOnceInARound() {
        cluster.replica =
                (node, _) -> {
                    assertThat(cluster.called()).doesNotHaveDuplicates();
                    return new NotLeader(Optional.of(node.equals(NODE_A) ? NODE_B : NODE_A));
                };
        read(StreamBounds.OPEN, true);
        assertThat(cluster.called()).hasSize(3);
    }
}
