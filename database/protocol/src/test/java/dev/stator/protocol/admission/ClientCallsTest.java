package dev.stator.protocol.admission;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.Tenant;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message.PartitionAnswer;
import dev.stator.protocol.messages.Message.PartitionCall;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** How the calls of clients wait for a shard, and what becomes of them. */
class ClientCallsTest {
    private static final Address NODE = Address.storage(new NodeId(0, 1));
    private static final PartitionRequest<?> GET =
            new PartitionRequest.Get(PlacementKey.FIRST, true, Optional.empty());
    private static final PartitionRequest<?> DELETE =
            new PartitionRequest.Write(
                    PlacementKey.FIRST,
                    new PartitionRequest.Change.Delete(),
                    Optional.empty(),
                    false,
                    false,
                    false);

    private final List<PartitionCall> taken = new ArrayList<>();
    private final List<PartitionResponse> answers = new ArrayList<>();
    private final ClientCalls calls =
            new ClientCalls(
                    100_000,
                    envelope -> answers.add(((PartitionAnswer) envelope.message()).response()));
    private long callIds;

    private void add(Tenant tenant, PartitionRequest<?> request, int wireBytes, long atMillis) {
        PartitionCall call = new PartitionCall(++callIds, new GroupId(7), request, tenant);
        calls.add(
                new ClientCalls.Arrival(
                        new Envelope(NODE, NODE, call),
                        call,
                        wireBytes,
                        MILLISECONDS.toNanos(atMillis)));
    }

    private void add(long account, PartitionRequest<?> request, int count) {
        for (int i = 0; i < count; i++) {
            add(new Tenant(account, 5_000), request, 0, 0);
        }
    }

    private void next(long nowMillis) {
        Envelope next = calls.next(MILLISECONDS.toNanos(nowMillis));
        if (next != null) {
            taken.add((PartitionCall) next.message());
        }
    }

    private void take(int timeLeftMillis, long waitedMillis, long nowMillis) {
        add(new Tenant(0, timeLeftMillis), GET, 0, nowMillis - waitedMillis);
        next(nowMillis);
    }

    private void beginAll() {
        while (calls.hasWork()) {
            next(0);
        }
    }

    private void answer(PartitionCall call, int sizeBytes) {
        calls.onSend(
                new Envelope(
                        NODE,
                        NODE,
                        new PartitionAnswer(
                                call.callId(),
                                new PartitionResponse.Got(Optional.empty(), sizeBytes))));
    }

    private long takenOf(long account) {
        return taken.stream().filter(call -> call.tenant().account() == account).count();
    }

    @Test
    void whatPausesHaveLeftIsServedWithTheTimeThatRemains() {
        take(5_000, 2_400, 10_000);
        take(5_000, 2_300, 10_100);
        take(5_000, 2_400, 20_000);

        assertThat(taken)
                .extracting(PartitionCall::timeLeftMillis)
                .containsExactly(2_600, 2_700, 2_600);
        assertThat(answers).isEmpty();
    }

    @Test
    void onlyTheCallThatHasWaitedTooLongIsRefusedForOverload() {
        take(5_000, 2_501, 10_000);
        take(5_000, 2_500, 10_001);
        assertThat(answers).containsExactly(new PartitionResponse.Overloaded());
        assertThat(taken).hasSize(1);
        assertThat(calls.refused()).isEqualTo(1);
    }

    @Test
    void aCallThatHasSpentHalfOfItsTimeIsNotBegun() {
        take(300, 151, 10_000);

        assertThat(taken).isEmpty();
        assertThat(answers).singleElement().isInstanceOf(PartitionResponse.Unavailable.class);
    }

    @Test
    void readsThatWaitForARecordTakeNothingOfTheWindow() {
        add(2, GET, 1);
        add(1, PartitionRequest.ReadChanges.OF_END.from(1, 3_000), 100);
        add(1, PartitionRequest.ReadChanges.OF_END, 100);

        beginAll();

        assertThat(takenOf(1)).isEqualTo(100 + 8);
    }

    @Test
    void anAccountThatIsAloneButForProbesHasNoWindow() {
        add(Tenant.accountOf("canary"), GET, 1);
        add(1, DELETE, 10_000);

        beginAll();

        assertThat(takenOf(1)).isEqualTo(10_000);
        assertThat(calls.measures()).isFalse();
    }

    @Test
    void besideAnotherAccountOnlyAWindowIsBegunUntilItIsAnsweredOrOld() {
        long window = Math.ceilDiv(ClientCalls.WINDOW_NANOS, CallCost.of(DELETE, 0));
        add(1, DELETE, 10_000);
        add(2, GET, 1);

        beginAll();
        assertThat(takenOf(1)).isEqualTo(window);
        assertThat(takenOf(2)).isOne();

        answer(taken.getLast(), 0);
        beginAll();
        assertThat(takenOf(1)).isEqualTo(window + 1);

        calls.onTick(ClientCalls.IN_WINDOW_NANOS_MAX);
        beginAll();
        assertThat(takenOf(1)).isEqualTo(2 * window + 1);
    }

    @Test
    void readsPassTheWritesOfTheirAccountThatWaitForTheWindow() {
        add(2, GET, 1);
        add(1, DELETE, 10_000);
        add(1, GET, 1);

        beginAll();

        assertThat(taken).hasSizeLessThan(1_000);
        assertThat(taken.getLast().request()).isEqualTo(GET);
    }

    @Test
    void fewLongPagesAreBegunAtATimeAndManyShortOnes() {
        PartitionRequest<?> range =
                new PartitionRequest.Range(
                        KeyRange.ALL,
                        true,
                        true,
                        Optional.empty(),
                        Optional.empty(),
                        new PartitionRequest.PageBounds(1_000, 1 << 20),
                        false,
                        List.of());
        add(2, GET, 1);
        add(1, range, 5_000);
        beginAll();
        assertThat(takenOf(1)).isEqualTo(8);

        int answered = 1;
        for (; answered <= 100; answered++) {
            PartitionResponse empty =
                    new PartitionResponse.Page(List.of(), 0, 0, 0, Optional.empty());
            calls.onSend(
                    new Envelope(
                            NODE, NODE, new PartitionAnswer(taken.get(answered).callId(), empty)));
            beginAll();
        }

        assertThat(taken.size() - answered).isGreaterThan(500);
    }

    @Test
    void largeAnswersMeasuredTimeAndJobsMakeCallsDearer() {
        long small = CallCost.of(GET, 0);
        for (long account : new long[] {1, 2, 3, Tenant.JOBS}) {
            add(account, GET, 2_000);
        }

        while (takenOf(1) < 800) {
            next(0);
            long account = taken.getLast().tenant().account();
            calls.took(account == 2 ? 3 * small : 0);
            answer(taken.getLast(), account == 3 ? 17_500 : 0);
        }

        assertThat(takenOf(2)).isBetween(199L, 201L);
        assertThat(takenOf(3)).isBetween(99L, 101L);
        assertThat(takenOf(Tenant.JOBS)).isBetween(49L, 51L);
    }

    @Test
    void anAccountThatFillsTheQueueLeavesSpaceForAnother() {
        for (int i = 0; i < 200; i++) {
            add(new Tenant(1, 5_000), GET, 744, 0);
        }
        assertThat(answers).hasSize(99).containsOnly(ClientCalls.TOO_BUSY);

        for (int i = 0; i < 5; i++) {
            add(new Tenant(2, 5_000), GET, 744, 0);
        }
        beginAll();

        assertThat(takenOf(2)).isEqualTo(5);
        assertThat(calls.waitingBytes()).isZero();
    }
}
