package dev.stator.simulator.global;

import dev.stator.model.Item;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.globaltables.RemoteAnswer;
import dev.stator.protocol.globaltables.RemoteCall;
import dev.stator.protocol.globaltables.ReplicaProgress;
import dev.stator.protocol.items.KeyVersion;
import dev.stator.protocol.items.Version;
import dev.stator.protocol.items.VersionedItem;
import dev.stator.simulator.check.Property;
import dev.stator.simulator.check.Violations;
import dev.stator.simulator.plant.PlantedBug;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks what regions report about their progress: that writes have arrived, and that they have
 * found no difference. It also applies the planted bugs to the writes that the link carries.
 */
final class LinkChecker implements SimulatedLink.Tap {
    private static final long FAR_ROUND = 1L << 40;
    private static final long LATER_MICROS = 2_000_000;

    private final Violations violations;
    private final VersionChecker checker;
    private final PlantedBug bug;

    /** The regions, by the ids of their replicas. */
    private final Map<String, Region> regions = new HashMap<>();

    private final Map<String, Integer> admitted = new HashMap<>();

    private boolean expectsFindings;
    private Optional<PlacementKey> lost = Optional.empty();
    private Optional<Reconciliation> reconciling = Optional.empty();

    /**
     * A third region gets each of these writes before the reconciling region does, and may report a
     * difference.
     */
    private final Set<ReconciledWrite> reconciled = new HashSet<>();

    record Reconciliation(Region asked, Region removed) {}

    private record ReconciledWrite(String fromReplicaId, String toReplicaId, KeyVersion write) {}

    LinkChecker(Violations violations, VersionChecker checker, PlantedBug bug) {
        this.violations = violations;
        this.checker = checker;
        this.bug = bug;
    }

    /** From now on regions may differ by more than the writes that are in flight. */
    void expectFindings() {
        expectsFindings = true;
    }

    /** Has the writes of a key acknowledged without storing them; empty ends that. */
    void lose(Optional<PlacementKey> key) {
        lost = key;
    }

    /** The writes of a removed region are being applied; empty ends that. */
    void reconciling(Optional<Reconciliation> between) {
        reconciling = between;
    }

    private void noteReconciled(Reconciliation between, RemoteCall.ApplyWrites writes) {
        RemoteCall.Target target = writes.target();
        for (VersionedItem write : writes.items()) {
            if (between.asked().equals(regions.get(target.fromReplicaId()))
                    && write.version().region().equals(between.removed().name)) {
                reconciled.add(
                        new ReconciledWrite(
                                target.fromReplicaId(), target.toReplicaId(), write.keyVersion()));
            }
        }
    }

    private long reconciledWrites(String fromReplicaId, String toReplicaId) {
        return reconciled.stream()
                .filter(it -> it.fromReplicaId().equals(fromReplicaId))
                .filter(it -> it.toReplicaId().equals(toReplicaId))
                .count();
    }

    /** The region's table has been deleted. */
    void forget(Region region) {
        regions.values().removeIf(region::equals);
    }

    @Override
    public RemoteCall<?> arriving(Region region, RemoteCall<?> call) {
        if (!(call instanceof RemoteCall.ApplyWrites writes)) {
            return call;
        }
        reconciling.ifPresent(between -> noteReconciled(between, writes));
        return new RemoteCall.ApplyWrites(
                writes.target(),
                bug == PlantedBug.PASS_THE_FENCE ? FAR_ROUND : writes.round(),
                writes.items().stream()
                        .filter(write -> !isDropped(region, write))
                        .map(this::planted)
                        .toList(),
                writes.replacesEqual(),
                writes.term());
    }

    private boolean isDropped(Region region, VersionedItem write) {
        Optional<Item> present =
                Optional.ofNullable(region.replica.log().rows.get(write.key()))
                        .flatMap(RegionLog.Row::item);
        return lost.equals(Optional.of(write.key()))
                || (bug == PlantedBug.DROP_UNCHANGED_WRITES && present.equals(write.item()));
    }

    private VersionedItem planted(VersionedItem write) {
        Version version = write.version();
        if (bug == PlantedBug.EXPIRE_WITH_NEW_VERSION && checker.isExpiry(write)) {
            version = new Version(version.micros() + LATER_MICROS, version.region(), true);
        }
        return new VersionedItem(
                write.key(),
                version,
                write.item(),
                bug == PlantedBug.PURGE_EARLY ? 0 : write.round());
    }

    @Override
    public RemoteAnswer answered(Region region, RemoteCall<?> call, RemoteAnswer answer) {
        if (answer instanceof RemoteAnswer.Admission admission
                && call instanceof RemoteCall.Introduce introduce) {
            if (admission.verdict() == RemoteAnswer.Verdict.ADMITTED) {
                admitted.merge(introduce.site() + " in " + region.name, 1, Integer::sum);
            }
            return bug == PlantedBug.ADMIT_ANY_TERM
                    ? new RemoteAnswer.Admission(RemoteAnswer.Verdict.ADMITTED, 0)
                    : answer;
        }
        if (!(answer instanceof RemoteAnswer.Replica described)) {
            return answer;
        }
        check(region, call, described);
        ReplicaProgress progress = described.progress();
        return bug != PlantedBug.OVERSTATE_ARRIVALS
                ? answer
                : new RemoteAnswer.Replica(
                        described.table(),
                        progress.withRemotes(
                                progress.remotes().stream()
                                        .map(it -> it.withArrivedUpToSaves(progress.saves()))
                                        .toList()));
    }

    /**
     * Reports the write when it is sent. Rounds are so short here that their fence would usually
     * hide it.
     */
    @Override
    public void secondClusterWrites(String region) {
        violations.add(Property.REPLICAS_OF_REGIONS, "a second cluster sends writes as " + region);
    }

    /** Returns how often a region has admitted the terms of another one. */
    int admissions(Region from, Region in) {
        return admitted.getOrDefault(from.name + " in " + in.name, 0);
    }

    private void check(Region region, RemoteCall<?> call, RemoteAnswer.Replica described) {
        regions.put(call.target().toReplicaId(), region);
        for (ReplicaProgress.ToRemote progress : described.progress().remotes()) {
            Region remote = regions.get(progress.replicaId());
            if (progress.findings()
                            > reconciledWrites(progress.replicaId(), call.target().toReplicaId())
                    && !expectsFindings
                    && !checker.hasUndercutKeys()) {
                violations.add(
                        Property.FINDINGS,
                        region.name + " has found a difference, and none was planted");
            }
            if (remote != null
                    && !remote.isRestored()
                    && !region.isRestored()
                    && region.leasesHold()
                    && remote.leasesHold()) {
                region.replica.checkArrived(
                        remote.replica,
                        progress.replicaId(),
                        progress.arrivedUpToMillis() - region.aheadMillisMax());
            }
        }
    }
}
