package dev.stator.storagenode.shard.context;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeySchema;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.StreamViewType;
import dev.stator.model.table.TableDefinition;
import dev.stator.model.table.TableSchema;
import dev.stator.model.table.TableSettings;
import dev.stator.protocol.items.PartitionRequest.PageBounds;
import dev.stator.protocol.items.PartitionRequest.ReadChanges;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.PartitionResponse.ChangesRead;
import dev.stator.protocol.messages.IndexMessage;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.streams.StreamBounds;
import dev.stator.storagenode.partition.Partition;
import dev.stator.storagenode.shard.ServingFixture;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reads that wait at the leader of a table with a stream. */
class ParkedReadsTest extends ServingFixture {
    private static final long CALL_ID = 77;

    private long version;

    @BeforeEach
    void enableStream() {
        define(true);
    }

    private void define(boolean isEnabled) {
        TableSchema schema = TableSchema.of(KeySchema.of(new KeyAttribute("pk", ScalarType.S)));
        var stream = new TableSettings.Stream(isEnabled, StreamViewType.KEYS_ONLY, "label");
        var definition = new TableDefinition(schema, stream, null);
        deliver(B, new IndexMessage.DefineTable(1, GROUP, ++version, definition));
        holdAll(B, C);
    }

    private void read(long afterLsn, int waitMillis) {
        var bounds = new PageBounds(10, 1_000);
        var read =
                new ReadChanges(
                        afterLsn, StreamBounds.OPEN, bounds, false, waitMillis, false, false);
        deliver(B, new Message.PartitionCall(CALL_ID, GROUP, read));
        shard.flush(0);
    }

    private List<PartitionResponse> answers() {
        return effects.sent.stream()
                .<PartitionResponse>mapMulti((sent, answers) -> {
                    if (sent.message() instanceof Message.PartitionAnswer answer
                            && answer.callId() == CALL_ID) {
                        answers.accept(answer.response());
                    }
                })
                .toList();
    }

    private Partition partition() {
        return replicas().member(GROUP).orElseThrow().partition();
    }

    private void assertOneRecord() {
        assertThat(answers())
                .singleElement()
                .isInstanceOfSatisfying(
                        ChangesRead.class, page -> assertThat(page.changes()).hasSize(1));
    }

    @Test
    void aReadIsAnsweredWhenTheNextRecordIsCommitted() {
        read(lastLsn(), 3_000);
        put();
        shard.flush(0);
        assertThat(answers()).isEmpty();

        holdAll(B, C);

        assertOneRecord();
    }

    @Test
    void aReadThatFindsARecordDoesNotWait() {
        long before = lastLsn();
        put();
        holdAll(B, C);

        read(before, 3_000);

        assertOneRecord();
    }

    @Test
    void anEntryThatIsNoRecordEndsNoWait() {
        long before = lastLsn();
        read(before, 3_000);

        partition().metadata().proposeScrub(partition().committed().scrub(), () -> {});
        holdAll(B, C);

        assertThat(lastLsn()).isGreaterThan(before);
        assertThat(answers()).isEmpty();
    }

    @Test
    void aWaitEndsWithItsTimeAndWakesNoReplica() {
        shard.onTick(0);
        long idleNanos = context().scheduler().idleNanos(0);
        read(lastLsn(), 300);
        assertThat(context().scheduler().idleNanos(0)).isPositive().isEqualTo(idleNanos);
        assertThat(shard.idleNanos(0)).isLessThanOrEqualTo(ParkedReads.CHECK_EVERY_NANOS);

        shard.onTick(MILLISECONDS.toNanos(250));
        assertThat(answers()).isEmpty();
        shard.onTick(MILLISECONDS.toNanos(500));

        assertThat(answers()).containsExactly(new ChangesRead(List.of(), lastLsn(), 0));
        assertThat(context().parkedReads().idleNanos(0)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aWaitEndsWithTheShard() {
        StreamBounds open = partition().tableMetadata().orElseThrow().stream().orElseThrow();
        read(lastLsn(), 3_000);

        partition().metadata().endStreamShard(open, lastLsn() + 1, () -> {});
        holdAll(B, C);

        assertThat(answers()).containsExactly(new PartitionResponse.StreamShardEnded());
    }

    @Test
    void aWaitEndsWithTheStream() {
        read(lastLsn(), 3_000);
        define(false);
        assertThat(answers()).hasSize(1);
    }

    @Test
    void aWaitEndsWithTheLeadership() {
        read(lastLsn(), 3_000);
        shard.resignAll(0);
        shard.flush(0);
        assertThat(answers()).singleElement().isInstanceOf(PartitionResponse.NotLeader.class);
    }

    @Test
    void aWaitEndsWithTheReplica() {
        read(lastLsn(), 3_000);
        deliver(B, new Message.DropReplica(1, GROUP));
        List.copyOf(effects.logFlushes).forEach(Runnable::run);
        shard.flush(0);
        assertThat(answers()).containsExactly(new PartitionResponse.NotHere());
    }

    @Test
    void atTheBoundAReadIsAnsweredAtOnce() {
        long lsn = lastLsn();
        for (int i = 0; i <= ParkedReads.READS_MAX; i++) {
            read(lsn, 3_000);
        }
        assertThat(answers()).hasSize(1);

        put();
        holdAll(B, C);
        effects.sent.clear();
        read(lastLsn(), 3_000);

        assertThat(answers()).isEmpty();
    }
}
