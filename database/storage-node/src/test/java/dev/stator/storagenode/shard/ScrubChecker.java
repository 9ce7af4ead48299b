package dev.stator.storagenode.shard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.Bytes;
import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.scrub.ScrubFinding;
import dev.stator.protocol.scrub.ScrubFinding.Kind;
import dev.stator.protocol.scrub.ScrubPass;
import dev.stator.protocol.scrub.ScrubPass.ArchiveCoverage;
import dev.stator.protocol.scrub.ScrubState;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreWrite;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Judges each state that a scrub logs by the differences that a test has planted. The next leader
 * may go on from any of these states, so each must hold all that its cursor has passed, whether or
 * not the leader changes there.
 */
final class ScrubChecker {
    /** Whether the archive may have had no copy, so that two wrong replicas outvote the third. */
    boolean mayOutvote;

    private final ModelGroup group;
    private final ModelArchive archive;

    /** The right value at each key that was spoilt in a replica. No client writes these keys. */
    private final NavigableMap<byte[], Optional<Bytes>> right =
            new TreeMap<>(Arrays::compareUnsigned);

    private ScrubState logged = ScrubState.NONE;

    /** The last pass that may have compared a range before the differences were planted. */
    private long earlierPass;

    /** The keys that were spoilt in a replica or in the archive. */
    private final Set<Bytes> planted = new TreeSet<>();

    ScrubChecker(ModelGroup group, ModelArchive archive) {
        this.group = group;
        this.archive = archive;
        group.hasWrongRows = true;
        group.whenCommitted = this::onCommitted;
        group.whenRepairing = this::checkRepair;
        archive.whenContradicted = this::checkFullCopy;
    }

    ScrubState logged() {
        return logged;
    }

    void spoil(ModelNode node, StoreWrite write) {
        right.putIfAbsent(write.key(), rowOf(node, write.key()));
        ScrubFixture.spoil(node, write);
        note(write);
    }

    void spoilArchive(StoreWrite write) {
        archive.wrong.add(write);
        note(write);
    }

    private void note(StoreWrite write) {
        earlierPass = logged.lastPass();
        planted.add(Bytes.wrap(write.key()));
    }

    private static Optional<Bytes> rowOf(ModelNode node, byte[] key) {
        return Optional.ofNullable(node.store.present.rows.get(key)).map(Bytes::wrap);
    }

    /** Leaves out the replicas that are receiving a snapshot. */
    private Stream<ModelNode> whole() {
        return group.nodes.stream().filter(node -> !node.store.present.position.isNoStore());
    }

    private long wrongCopies(byte[] key) {
        return whole().filter(node -> !rowOf(node, key).equals(right.get(key))).count();
    }

    /** Returns whether no row is wrong in more than one replica. */
    boolean canBeRepaired() {
        return right.keySet().stream().allMatch(key -> wrongCopies(key) <= 1);
    }

    /** Puts the right rows back, as an operator would. */
    void repairAll() {
        right.forEach((key, row) -> {
            StoreWrite write =
                    row.<StoreWrite>map(value -> new StoreWrite.Put(key, value.unsafeArray()))
                            .orElse(new StoreWrite.Delete(key));
            group.nodes.forEach(node -> ScrubFixture.spoil(node, write));
        });
        archive.wrong.clear();
    }

    /** Forgets the planted differences, of which none may be left. */
    void forget() {
        right.clear();
        planted.clear();
        group.findings.clear();
        group.nodes.forEach(node -> node.evidence.clear());
    }

    private void onCommitted(StoreBatch batch) {
        ScrubState before = logged;
        logged = PartitionState.decode(batch.state()).scrub();
        if (logged.equals(before)) {
            return;
        }
        assertThat(logged.lastPass()).isGreaterThanOrEqualTo(before.lastPass());
        group.findings.forEach(this::checkIsTrue);
        ScrubPass pass = logged.running().or(logged::ended).orElseThrow();
        if (logged.running().isPresent() || !hasComparedAll(pass)) {
            checkNothingIsCleared(before);
        } else {
            assertThat(logged.verifiedMillis()).isEqualTo(pass.beganMillis());
        }
        if (pass.number() > earlierPass && !pass.coverage().copies().isEmpty()) {
            checkReplicas(pass);
            checkArchive(pass);
        }
    }

    /** A finding of the archive without rows names the start of a range. */
    private void checkIsTrue(ScrubFinding finding) {
        boolean isOfRange = finding.kind() == Kind.ARCHIVE && finding.rows() == 0;
        assertThat(isOfRange ? !planted.isEmpty() : planted.contains(finding.key()))
                .as("%s is about a wrong row", finding)
                .isTrue();
    }

    private boolean hasComparedAll(ScrubPass pass) {
        return pass.coverage().copies().containsAll(ModelGroup.NODES)
                && (group.archive == null || pass.coverage().archive() == ArchiveCoverage.COMPARED);
    }

    private void checkNothingIsCleared(ScrubState before) {
        assertThat(logged.verifiedMillis())
                .as("the time of verification, without a complete pass")
                .isEqualTo(before.verifiedMillis());
        List<Kind> open =
                before.findings().stream().map(ScrubFinding::kind).filter(Kind::isOpen).toList();
        if (logged.findings().size() < 8) {
            assertThat(
                            logged.findings().stream()
                                    .map(ScrubFinding::kind)
                                    .toList()
                                    .containsAll(open))
                    .as("%s keeps the open findings %s", logged, open)
                    .isTrue();
        }
    }

    private boolean isPassed(byte[] key) {
        return logged.running()
                .map(pass -> Bytes.wrap(key).compareTo(pass.cursor().key()) < 0)
                .orElse(true);
    }

    private Stream<ScrubFinding> findingsOf(ScrubPass pass) {
        return logged.findings().stream().filter(finding -> finding.pass() == pass.number());
    }

    private void checkReplicas(ScrubPass pass) {
        List<ModelNode> compared =
                whole().filter(node -> pass.coverage().copies().contains(node.id)).toList();
        long different =
                right.keySet().stream()
                        .filter(key -> isPassed(key) && differ(compared, key))
                        .count();
        assertThat(
                        findingsOf(pass)
                                .filter(finding -> isAboutReplicas(finding.kind()))
                                .mapToLong(ScrubFinding::rows)
                                .sum())
                .as("reported rows, of those that differ behind the cursor of %s", logged)
                .isGreaterThanOrEqualTo(different);
    }

    private static boolean isAboutReplicas(Kind kind) {
        return kind != Kind.WRONG && kind != Kind.ARCHIVE;
    }

    private static boolean differ(List<ModelNode> nodes, byte[] key) {
        return nodes.stream().map(node -> rowOf(node, key)).distinct().count() > 1;
    }

    private void checkArchive(ScrubPass pass) {
        if (pass.coverage().archive() == ArchiveCoverage.COMPARED) {
            assertThat(
                            findingsOf(pass)
                                    .filter(finding -> finding.kind() == Kind.ARCHIVE)
                                    .mapToLong(ScrubFinding::rows)
                                    .sum())
                    .as(
                            "reported rows, of the archive's wrong ones behind the cursor of %s",
                            logged)
                    .isGreaterThanOrEqualTo(
                            archive.wrong.stream().filter(row -> isPassed(row.key())).count());
        }
    }

    /** A full copy is read from one replica, and replaces the archive's evidence. */
    private void checkFullCopy() {
        assertThat(group.findings).extracting(ScrubFinding::kind).contains(Kind.ARCHIVE);
        if (logged.lastPass() > earlierPass) {
            assertThat(right.keySet())
                    .as("keys at which the replicas differ when a base is asked for")
                    .noneMatch(key -> differ(whole().toList(), key));
        }
    }

    private void checkRepair(ModelNode node, StoreBatch batch) {
        assertThat(node.status().orElseThrow().leads()).as("a leader is healed").isFalse();
        ModelStore.State repaired = node.store.present.copy();
        repaired.apply(batch);
        right.forEach((key, row) -> {
            Optional<Bytes> before = rowOf(node, key);
            if (before.equals(Optional.ofNullable(repaired.rows.get(key)).map(Bytes::wrap))) {
                return;
            }
            assertThat(node.evidence)
                    .as("the evidence of a row that is replaced")
                    .anyMatch(kept -> Arrays.equals(kept.key(), key));
            assertThat(!before.equals(row) || (mayOutvote && wrongCopies(key) == 2))
                    .as("%s keeps its right row", node.id)
                    .isTrue();
        });
    }
}
