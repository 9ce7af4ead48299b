package dev.stator.storagenode.shard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.SnapshotMessage;
import dev.stator.protocol.scrub.ScrubFinding;
import dev.stator.protocol.scrub.ScrubFinding.Kind;
import dev.stator.protocol.scrub.ScrubMessage;
import dev.stator.protocol.scrub.ScrubPass;
import dev.stator.protocol.scrub.ScrubState;
import dev.stator.protocol.store.StoreWrite;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The scrub without an archive. */
class ScrubTest extends ScrubFixture {
    @Test
    void writesRestartsAndLostMessagesRaiseNoAlarm() {
        scrub(500, 1 << 30);
        group.hasFaults = true;
        for (int round = 0; round < 6; round++) {
            group.writeFor(2_000);
            group.restart(group.nodes.get(round % 3), 300);
        }
        group.endFaults();
        ScrubState state = afterNextPass();
        assertThat(group.findings).isEmpty();
        assertThat(state.ended().orElseThrow().coverage().copies()).isEqualTo(ModelGroup.NODES);
        assertThat(state.verifiedMillis()).isPositive();
    }

    @Test
    void aFollowersMissingStaleAndExtraRowsAreRepairedWhileItIsWritten() {
        scrub(2_000, 1 << 30);
        ModelNode wrong = followers().getFirst();
        byte[] extra = StoreKey.prepared(ModelGroup.ID, PlacementKey.FIRST);
        spoil(
                wrong,
                new StoreWrite.Delete(key(3)),
                new StoreWrite.Put(key(300), new byte[] {1}),
                new StoreWrite.Put(extra, new byte[] {2}));
        group.writeFor(4_000);
        ScrubState state = afterNextPass();
        group.nodes.forEach(group::check);
        assertThat(state.findings())
                .singleElement()
                .matches(finding ->
                        finding.kind() == Kind.WRONG
                                && finding.node().equals(Optional.of(wrong.id))
                                && finding.rows() == wrong.evidence.size());
        assertThat(wrong.evidence)
                .anyMatch(row -> row instanceof StoreWrite.Put && Arrays.equals(row.key(), extra));
    }

    @Test
    void aRepairDoesNotCopyAWrongRowOfItsSourceThatLiesBetweenItsKeys() {
        scrub(20_000, 1 << 30);
        ModelNode wrong = followers().getFirst();
        List<ModelNode> sources = group.nodes.stream().filter(node -> node != wrong).toList();
        spoil(wrong, new StoreWrite.Delete(key(2)), new StoreWrite.Delete(key(4)));
        spoil(sources.getFirst(), new StoreWrite.Delete(key(3)));
        spoil(wrong, new StoreWrite.Delete(key(6)), new StoreWrite.Delete(key(8)));
        spoil(sources.getLast(), new StoreWrite.Delete(key(7)));
        afterNextPass();
        afterNextPass();
        group.nodes.forEach(group::check);
    }

    @Test
    void aWrongLeaderTransfersLeadershipAndForgetsWhatItHasCached() {
        group.cacheBytes = 1 << 20;
        scrub(20_000, 1 << 30);
        ModelNode wrong = leader();
        spoil(wrong, new StoreWrite.Delete(key(7)));
        assertThat(group.finds(7)).isFalse();
        group.await("the healing", () -> wrong.store.present.rows.containsKey(key(7)));
        assertThat(leader()).isNotSameAs(wrong);
        for (int turn = 0; leader() != wrong; turn++) {
            assertThat(turn).isLessThan(20);
            group.restart(leader(), 1_500);
            group.runFor(5_000);
        }
        assertThat(group.finds(7)).isTrue();
    }

    @Test
    void withoutAMajorityOrWithoutEvidenceNothingIsChanged() {
        scrub(2_000, 1 << 30);
        ModelNode one = followers().getFirst();
        ModelNode other = followers().getLast();
        spoil(one, new StoreWrite.Delete(key(5)), new StoreWrite.Delete(key(200)));
        spoil(other, new StoreWrite.Put(key(5), new byte[] {1}));
        one.hasSpaceForEvidence = false;

        assertThat(afterNextPass().findings())
                .extracting(ScrubFinding::kind)
                .containsExactly(Kind.UNDECIDED, Kind.UNHEALED, Kind.WRONG);
        assertThat(group.counts).doesNotContainKey("repairs");

        one.hasSpaceForEvidence = true;
        assertThat(group.serves(group.put(5))).isTrue();
        assertThat(afterNextPass().findings())
                .extracting(ScrubFinding::kind)
                .containsExactly(Kind.WRONG);
        group.nodes.forEach(group::check);
    }

    @Test
    void twoEqualCopiesThatCannotBeDecodedDoNotReplaceTheIntactOne() {
        scrub(2_000, 1 << 30);
        ModelNode intact = followers().getFirst();
        group.nodes.stream()
                .filter(node -> node != intact)
                .forEach(node -> spoil(node, new StoreWrite.Put(key(5), new byte[] {1})));

        assertThat(afterNextPass().findings())
                .extracting(ScrubFinding::kind)
                .contains(Kind.UNHEALED);
        group.check(intact);
    }

    @Test
    void aMemberThatIsDownLeavesThePartitionNotVerified() {
        scrub(20_000, 1 << 30);
        ModelNode down = followers().getFirst();
        down.crash();
        ScrubState state = afterNextPass();
        assertThat(state.verifiedMillis()).isZero();
        assertThat(state.ended().orElseThrow().coverage().missed()).containsExactly(down.id);
        assertThat(state.findings()).isEmpty();
    }

    @Test
    void aPassKeepsToItsRateAndGoesOnAfterARestartOfAllNodes() {
        scrub(100_000, 16_384);
        group.await(
                "some ranges",
                () ->
                        leader().scrubState()
                                .running()
                                .filter(pass -> pass.bytes() > 5_000)
                                .isPresent());
        ScrubPass before = leader().scrubState().running().orElseThrow();
        assertThat(leader().wallClockMillis() - before.beganMillis()).isGreaterThan(3_000);
        scrub(100_000, 1 << 30);
        group.await("the end", () -> leader().scrubState().ended().isPresent());
        ScrubPass ended = leader().scrubState().ended().orElseThrow();
        assertThat(ended.beganMillis()).isEqualTo(before.beganMillis());
        assertThat(ended.bytes()).isEqualTo(afterNextPass().ended().orElseThrow().bytes());
    }

    @Test
    void theItemCountScanDoesNotCountAnIdleGroupAgain() {
        scrub(500, 1 << 30);
        group.runFor(3_000);
        assertThat(group.counts.remove("scans")).isPositive();
        afterNextPass();
        afterNextPass();
        assertThat(group.counts).doesNotContainKey("scans");
    }

    @Test
    void nothingIsLoggedBelowTheFeatureLevel() {
        group.featureLevel = FeatureLevel.SCRUB - 1;
        scrub(500, 1 << 30);
        group.runFor(5_000);
        assertThat(leader().scrubState()).isEqualTo(ScrubState.NONE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFollowerThatComesToLeadDuringItsRepairIsLeftAlone(boolean hasBegun) {
        scrub(2_000, 1 << 30);
        ModelNode wrong = followers().getFirst();
        spoil(wrong, new StoreWrite.Delete(key(5)));
        group.isHeld =
                message -> {
                    boolean isHeld =
                            hasBegun
                                    ? message instanceof SnapshotMessage.RowsFound
                                    : message instanceof Message.Scrub(ScrubMessage.RepairWanted _);
                    group.count(isHeld ? "held" : "sent");
                    return isHeld;
                };
        group.await("the healing stalls", () -> group.counts.containsKey("held"));
        group.cutOff.add(followers().getLast());
        group.serves(group.put(6));
        leader().after(0, shard -> shard.resignAll(group.nowNanos));
        for (int millis = 0; !wrong.status().orElseThrow().leads(); millis++) {
            assertThat(millis).isLessThan(5_000);
            group.runFor(1);
        }
        group.cutOff.clear();
        group.release();
        group.runFor(50);

        assertThat(group.counts).doesNotContainKey("repairs");
        assertThat(wrong.evidence).hasSize(hasBegun ? 1 : 0);
    }

    @Test
    void aRepairWaitsForItsEvidenceAndIsDurableWhenItIsReported() {
        scrub(2_000, 1 << 30);
        ModelNode wrong = followers().getFirst();
        wrong.evidenceMillis = 3_000;
        wrong.flushesByItself = false;
        spoil(wrong, new StoreWrite.Delete(key(5)));
        group.await("the evidence is written", () -> group.counts.containsKey("evidence"));
        group.runFor(2_900);
        assertThat(group.counts).doesNotContainKey("repairs");

        afterNextPass();
        assertThat(wrong.store.durable.rows).containsKey(key(5));
    }
}
