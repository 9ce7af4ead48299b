package dev.stator.storagenode.shard.context;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.items.CallTimes;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.replication.GroupMessage;
import dev.stator.storagenode.shard.ServingFixture;
import dev.stator.storagenode.shard.port.TimingPort;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each test slows one stage of a write at its leader. */
class CallTimersTest extends ServingFixture implements TimingPort {
    private static final long SLOW_MICROS = 100_000;
    private static final long SLOW_NANOS = SLOW_MICROS * 1_000;

    private long queuedNanos;

    @BeforeEach
    void time() {
        effects.timing = this;
    }

    @Override
    public long queuedNanos() {
        return queuedNanos;
    }

    @Override
    public long pausedNanos(long callNanos) {
        return 0;
    }

    @Override
    public long reportFromNanos() {
        return SLOW_NANOS;
    }

    @Override
    public void served(long callNanos) {}

    /** The write returns the old item, so it must read the store. */
    private void write(long callId) {
        var key = new AttributeValue.S("a");
        var put = new PartitionRequest.Change.Put(Item.of(Map.of("pk", key)));
        var write =
                new PartitionRequest.Write(
                        PlacementKey.of(key), put, Optional.empty(), true, false, false);
        shard.onMessage(
                new Envelope(
                        new Address(B, Address.Role.ROUTER, 0),
                        Address.storage(A),
                        new Message.PartitionCall(callId, GROUP, write)),
                0);
    }

    private void complete(long readNanos, long syncedNanos, long acceptedNanos) {
        shard.resume(() -> effects.reads.getLast().accept(null), readNanos);
        shard.flush(readNanos);
        shard.onLogSynced(effects.records, syncedNanos);
        long lsn = shard.status(syncedNanos).getFirst().lastLsn();
        answer(new GroupMessage.Accepted(led, lsn, lsn, lsn, 1), acceptedNanos);
        shard.flush(acceptedNanos);
    }

    private List<CallTimes> reported() {
        return effects.sent.stream()
                .flatMap(sent ->
                        sent.message() instanceof Message.CallTimed timed
                                ? Stream.of(timed.times())
                                : Stream.empty())
                .toList();
    }

    @Test
    void aQuickWriteReportsNothing() {
        write(1);
        complete(1, 2, 3);

        assertThat(effects.sent)
                .anyMatch(sent -> sent.message() instanceof Message.PartitionAnswer);
        assertThat(reported()).isEmpty();
    }

    @Test
    void theQueueOfTheShard() {
        queuedNanos = SLOW_NANOS;
        write(1);
        complete(0, 0, 0);

        assertThat(reported()).containsExactly(new CallTimes(SLOW_MICROS, 0, 0, 0, 0));
    }

    @Test
    void theReadOfTheStoreAndTheWriteBehindIt() {
        write(1);
        write(2);
        complete(SLOW_NANOS, SLOW_NANOS, SLOW_NANOS);

        assertThat(reported())
                .containsExactly(
                        new CallTimes(0, 0, SLOW_MICROS, 0, 0),
                        new CallTimes(0, SLOW_MICROS, 0, 0, 0));
    }

    @Test
    void theOwnSync() {
        write(1);
        complete(0, SLOW_NANOS, SLOW_NANOS);

        assertThat(reported()).containsExactly(new CallTimes(0, 0, SLOW_MICROS, 0, 0));
    }

    @Test
    void theFollowers() {
        write(1);
        complete(0, 0, SLOW_NANOS);

        assertThat(reported()).containsExactly(new CallTimes(0, 0, 0, SLOW_MICROS, 0));
    }
}
