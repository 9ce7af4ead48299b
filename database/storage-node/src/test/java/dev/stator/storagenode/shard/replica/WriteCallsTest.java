package dev.stator.storagenode.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.DocumentPath;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.ProvisionedThroughput;
import dev.stator.model.table.TableDefinition;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admission.Throttling;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.items.IndexUnits;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionRequest.Change;
import dev.stator.protocol.items.PartitionRequest.Get;
import dev.stator.protocol.items.PartitionRequest.Write;
import dev.stator.protocol.items.PartitionRequest.WriteBatch;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.PartitionResponse.BatchAnswered;
import dev.stator.protocol.items.PartitionResponse.ConditionFailed;
import dev.stator.protocol.items.PartitionResponse.Got;
import dev.stator.protocol.items.PartitionResponse.Indeterminate;
import dev.stator.protocol.items.PartitionResponse.Refused;
import dev.stator.protocol.items.PartitionResponse.Written;
import dev.stator.protocol.items.Tenant;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.Message.PartitionAnswer;
import dev.stator.protocol.messages.Message.PartitionCall;
import dev.stator.protocol.tables.SampleTables;
import dev.stator.protocol.throttling.ThrottlingMode;
import dev.stator.protocol.throttling.ThrottlingSetting;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.partition.Partition;
import dev.stator.storagenode.partition.PartitionHost;
import dev.stator.storagenode.shard.ServingFixture;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The way of a call with several writes through a shard, with each of its steps stalled in turn.
 */
class WriteCallsTest extends ServingFixture {
    private static final long MILLI = 1_000_000;
    private static final Tenant CLIENT = new Tenant(1, 100);
    private static final PartitionResponse TOO_LATE =
            new PartitionResponse.Unavailable("the request waited until its deadline");
    private static final PartitionResponse FAILED = new ConditionFailed(Optional.empty(), 0);

    private long nowNanos;

    private static Item item(String pk) {
        return Item.of(Map.of("pk", new AttributeValue.S(pk)));
    }

    private static PlacementKey key(String pk) {
        return PlacementKey.of(new AttributeValue.S(pk));
    }

    private static Write put(String pk) {
        return Write.blind(key(pk), new Change.Put(item(pk)));
    }

    private static Write failing(String pk) {
        var exists = new Condition.AttributeExists(DocumentPath.of("pk"));
        return new Write(key(pk), new Change.Delete(), Optional.of(exists), false, false, false);
    }

    private static Written written(int sizeBytes) {
        return new Written(Optional.empty(), Optional.empty(), 0, sizeBytes);
    }

    private void call(PartitionRequest<?> request) {
        var call = new PartitionCall(1, GROUP, request, CLIENT);
        shard.onMessage(new Envelope(Address.storage(B), Address.storage(A), call), nowNanos);
        shard.flush(nowNanos);
    }

    private void batch(Write... writes) {
        call(new WriteBatch(List.of(writes)));
    }

    /** Finds no item for one of the reads that wait. */
    private void read(int index) {
        var read = effects.reads.remove(index);
        shard.resume(() -> read.accept(null), nowNanos);
        shard.flush(nowNanos);
    }

    private void readAll() {
        while (!effects.reads.isEmpty()) {
            read(0);
        }
    }

    private void accepts(NodeId member, long lsn) {
        var accepted = new GroupMessage.Accepted(led, lsn, lsn, 0, 1);
        shard.onMessage(
                new Envelope(
                        Address.storage(member),
                        Address.storage(A),
                        new Message.Replication(GROUP, accepted)),
                nowNanos);
        shard.flush(nowNanos);
    }

    private void commit() {
        long lsn = shard.status(nowNanos).getFirst().lastLsn();
        shard.onLogSynced(effects.records, nowNanos);
        accepts(B, lsn);
    }

    private List<PartitionResponse> answers() {
        return effects.sent.stream()
                .<PartitionResponse>flatMap(envelope ->
                        envelope.message() instanceof PartitionAnswer answer
                                ? Stream.of(answer.response())
                                : Stream.empty())
                .toList();
    }

    private void assertAnswered(PartitionResponse... each) {
        assertThat(answers()).containsExactly(new BatchAnswered(List.of(each)));
    }

    private List<PlacementKey> stored() {
        return effects.batches.stream()
                .flatMap(batch -> batch.writes().stream())
                .map(write -> StoreKey.placementKey(write.key()))
                .toList();
    }

    @Test
    void answersKeepThePlacesOfTheirWritesAndLeaveWithTheLast() {
        batch(put("a"), failing("b"), put("ccc"));
        read(2);
        commit();
        read(1);
        read(0);
        assertThat(answers()).isEmpty();

        commit();

        assertAnswered(written(3), FAILED, written(5));
        assertThat(stored()).containsExactly(key("ccc"), key("a"));
    }

    @Test
    void oneFollowerCommitsNothingBeforeTheLeaderHasSynced() {
        batch(put("a"), put("b"));
        readAll();
        accepts(B, lastLsn());
        assertThat(answers()).isEmpty();
        assertThat(stored()).isEmpty();

        shard.onLogSynced(effects.records - 1, 0);
        assertThat(answers()).as("while the second write is not synced").isEmpty();
        assertThat(stored()).containsExactly(key("a"));

        shard.onLogSynced(effects.records, 0);
        assertAnswered(written(3), written(3));
    }

    @Test
    void theLeadersSyncCommitsNothingBeforeAFollowerHasTheEntry() {
        batch(put("a"), put("b"));
        readAll();
        shard.onLogSynced(effects.records, 0);
        assertThat(stored()).isEmpty();

        accepts(C, lastLsn() - 1);
        assertThat(answers()).isEmpty();

        accepts(C, lastLsn());
        assertAnswered(written(3), written(3));
    }

    @Test
    void anItemStaysInMemoryUntilTheStoreReportsItsEntry() {
        batch(put("a"), put("b"));
        readAll();
        commit();
        shard.onStoreApplied(GROUP, lastLsn() - 1, 0);
        effects.sent.clear();

        call(new Get(key("b"), true, Optional.empty()));
        assertThat(answers()).containsExactly(new Got(Optional.of(item("b")), 3));

        call(new Get(key("a"), true, Optional.empty()));
        assertThat(effects.reads).as("of an item that the store has").hasSize(1);
    }

    @Test
    void aWriteThatIsReadAtItsDeadlineFailsAlone() {
        batch(put("a"), put("b"));
        nowNanos = 100 * MILLI - 1;
        read(1);
        nowNanos = 100 * MILLI;
        read(0);
        commit();

        assertAnswered(TOO_LATE, written(3));
        assertThat(stored()).containsExactly(key("b"));
    }

    @Test
    void aDiskThatFillsRefusesOnlyTheLaterWrites() {
        batch(put("a"), put("b"));
        read(0);
        effects.diskIsFull = true;
        read(0);
        commit();

        assertAnswered(written(3), PartitionHost.DISK_FULL);
        assertThat(stored()).containsExactly(key("a"));
    }

    @Test
    void eachWriteIsThrottledByItself() {
        var caps = ThrottlingSetting.DEFAULT.withPartitionCaps(new ProvisionedThroughput(2, 2));
        effects.throttling = Throttling.of(ThrottlingMode.PROVISIONED, caps);
        batch(put("a"), put("b"), put("c"), put("d"));
        readAll();
        commit();

        assertAnswered(written(3), written(3), Refused.THROTTLED, Refused.THROTTLED);
        assertThat(stored()).containsExactly(key("a"), key("b"));
    }

    @Test
    void eachWriteIsAnsweredWithItsIndexUnits() {
        var table = SampleTables.indexed(SampleTables.active("orders", 1, 1), 9, 1);
        Partition partition = replicas().member(GROUP).orElseThrow().partition();
        partition.metadata().defineTable(1, TableDefinition.of(table), () -> {});
        holdAll(B, C);
        batch(put("a"), failing("b"));
        readAll();
        commit();

        assertAnswered(
                written(3).withIndexes(List.of(new IndexUnits("pk", new TableId(9), 1))), FAILED);
    }

    @Test
    void aLostLeadershipLeavesOpenOnlyWhatIsProposed() {
        batch(put("a"), put("b"));
        read(1);

        shard.resignAll(0);

        assertAnswered(
                new PartitionResponse.Unavailable(
                        "the leader lost its leadership before it could answer"),
                new Indeterminate());
    }

    @Test
    void theSameRefusalOfAllWritesIsOneOfTheCall() {
        batch(put("a"), put("b"));
        nowNanos = 100 * MILLI;
        readAll();

        assertThat(answers()).containsExactly(TOO_LATE);
    }

    @Test
    void equalAnswersOfServedWritesStayApart() {
        batch(failing("a"), failing("b"));
        readAll();

        assertAnswered(FAILED, FAILED);
    }

    @Test
    void equalAnswersBeyondAReportedCapStayApart() {
        var answers = new BatchAnswers(2);
        var over = new PartitionResponse.OverCap(written(3), 0);

        assertThat(new BatchAnswers.Slot(answers, 1).fill(over)).isNull();
        assertThat(new BatchAnswers.Slot(answers, 0).fill(over))
                .isEqualTo(new BatchAnswered(List.of(over, over)));
    }
}
