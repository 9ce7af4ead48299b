package dev.stator.storagenode.shard.split;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDefinition;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableSchema;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.IndexMessage;
import dev.stator.protocol.messages.IndexMessage.ApplyChanges;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.SnapshotMessage;
import dev.stator.protocol.messages.SplitMessage.FindingsReported;
import dev.stator.protocol.messages.SplitMessage.SplitPartition;
import dev.stator.protocol.partitions.FeedPosition;
import dev.stator.protocol.partitions.SplitFinding;
import dev.stator.protocol.partitions.SplitVerdict;
import dev.stator.protocol.tables.SampleTables;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.LogEntry;
import dev.stator.storagenode.shard.ServingFixture;
import dev.stator.storagenode.shard.replica.IndexMaintenance;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the leader of a partition waits for before it proposes a split. */
class SplitRequestsTest extends ServingFixture {
    private void orderSplit() {
        PlacementKey key = KeyRange.segment(1, 2).from();
        deliver(B, new SplitPartition(GROUP, new GroupId(23), key, A, Optional.empty()));
        shard.flush(0);
    }

    private void defineIndex() {
        List<PartitionDescriptor> partitions = SampleTables.active("index", 2, 1).partitions();
        SecondaryIndex.Global index =
                SampleTables.wantedIndex("color")
                        .withPlacement(new SecondaryIndex.Placement(new TableId(2), partitions));
        TableSchema plain = SampleTables.wanted("t").schema();
        SequencedMap<String, ScalarType> types = new LinkedHashMap<>(plain.attributeDefinitions());
        types.put("color", ScalarType.S);
        var schema = new TableSchema(plain.key(), types, List.of(), List.of(index));
        deliver(B, new IndexMessage.DefineTable(1, GROUP, 1, TableDefinition.of(schema)));
        holdAll(B, C);
    }

    /** The index answers what it was sent last. */
    private void indexIsAt(FeedPosition position) {
        ApplyChanges asked =
                effects.sent.stream()
                        .map(Envelope::message)
                        .filter(ApplyChanges.class::isInstance)
                        .map(ApplyChanges.class::cast)
                        .toList()
                        .getLast();
        deliver(B, new IndexMessage.ChangesApplied(asked.callId(), asked.group(), GROUP, position));
        shard.flush(0);
    }

    private boolean isSplitProposed() {
        return effects.sent.stream()
                .map(Envelope::message)
                .anyMatch(message ->
                        message instanceof Message.Replication(var _, GroupMessage.Accept accept)
                                && accept.entries().stream().anyMatch(SplitRequestsTest::isSplit));
    }

    private static boolean isSplit(LogEntry entry) {
        return entry.kind() == LogEntry.Kind.COMMAND && CommandCodec.isSplit(entry.payload());
    }

    /** Else it might need a snapshot to get to the split. */
    @Test
    void everyMemberHoldsAllThatIsBelowTheSplit() {
        put();
        holdAll(B);

        orderSplit();
        assertThat(isSplitProposed()).isFalse();

        holdAll(C);
        assertThat(isSplitProposed()).isTrue();
    }

    @Test
    void noSplitIsMadeWhileAMemberLacksItsItems() {
        deliver(C, new Message.Replication(GROUP, new GroupMessage.StoreEmpty(led)));

        orderSplit();

        assertThat(isSplitProposed()).isFalse();
    }

    /** Its receiver would count as a second store, and lack the child's keys. */
    @Test
    void theParentSendsNoSnapshotWhileOnlyItsLogHasTheChildTwice() {
        orderSplit();
        shard.onLogSynced(effects.records, 0);
        answer(new GroupMessage.Accepted(led, lastLsn(), 0, 0, 1), 0);
        shard.flush(0);
        shard.onLogSynced(effects.records, 0);
        shard.flush(0);
        assertThat(shard.status(0)).hasSize(2);

        deliver(C, new Message.Replication(GROUP, new GroupMessage.StoreEmpty(led)));

        assertThat(effects.sent)
                .noneMatch(sent -> sent.message() instanceof SnapshotMessage.SnapshotOffer);
    }

    /** The child would not go on with it. */
    @Test
    void noSplitIsMadeWhileAnIndexIsInRepair() {
        defineIndex();
        orderSplit();
        holdAll(B, C);
        assertThat(isSplitProposed()).as("before the index has answered").isFalse();

        indexIsAt(FeedPosition.ofRepair(1, KeyRange.ALL));
        holdAll(B, C);

        assertThat(isSplitProposed()).isFalse();
    }

    /** Else a change by the parent could reach the index after a later one by the child. */
    @Test
    void everyIndexHasTakenAllThatIsBelowTheSplit() {
        defineIndex();
        indexIsAt(FeedPosition.START);
        put();
        holdAll(B, C);

        orderSplit();
        assertThat(isSplitProposed()).isFalse();

        indexIsAt(FeedPosition.START.withLsn(lastLsn()));
        assertThat(isSplitProposed()).isTrue();
    }

    /** An auto-admin of the level before cannot read them. */
    @ParameterizedTest
    @ValueSource(ints = {FeatureLevel.SPLITS - 1, FeatureLevel.SPLITS})
    void findingsAreReportedFromTheLevelOfSplitsOn(int level) {
        effects.featureLevel = level;
        reports()
                .onSplitFinding(
                        new SplitFinding(
                                GROUP, 0, 0, SplitVerdict.SPLIT_FOR_SIZE, Optional.empty()));

        shard.onTick(TimeUnit.MINUTES.toNanos(1));

        assertThat(
                        effects.sent.stream()
                                .anyMatch(sent -> sent.message() instanceof FindingsReported))
                .isEqualTo(level >= FeatureLevel.SPLITS);
    }

    /** Another leader may truncate the log behind where they are. */
    @Test
    void feedsEndWithTheLeadership() {
        defineIndex();
        IndexMaintenance indexes = replicas().member(GROUP).orElseThrow().indexes();
        assertThat(indexes.lags()).hasSize(1);

        answer(new GroupMessage.Accept(led.next(B), lastLsn(), led, List.of(), 0, 0, 1), 0);

        assertThat(indexes.lags()).isEmpty();
    }
}
