package dev.stator.simulator;

import dev.stator.model.table.InitialPartitions;
import dev.stator.model.table.ProvisionedThroughput;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admission.Throttling;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.protocol.throttling.ThrottlingChange;
import dev.stator.protocol.throttling.ThrottlingChange.Parameter;
import dev.stator.protocol.throttling.ThrottlingChange.Value;
import dev.stator.protocol.throttling.ThrottlingMode;
import dev.stator.protocol.throttling.ThrottlingSetting;
import dev.stator.simulator.check.ProgressChecker;
import dev.stator.simulator.check.ThrottlingChecker;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.engine.Simulation;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * The throttling of one history, and the operator who sets it.
 *
 * <pre>
 * FAULTS  the mode, the caps of partitions and the quota of tables change every few seconds
 * RECOVER the last setting stays; in half of the histories throttling is turned off
 * QUIET   tables and partitions get one write unit a second
 * </pre>
 *
 * So the checks at rest show that transactions end, indexes follow, items expire and jobs load
 * without write capacity.
 */
final class ThrottledHistory {
    private static final long SECOND = 1_000_000_000L;
    private static final long CHANGE_NANOS_MAX = 6 * SECOND;

    /** The clients of a history want some hundred units a second of a table. */
    private static final List<Long> UNITS = List.of(5L, 20L, 60L, 150L, 1_000L);

    private static final long AMPLE_UNITS = 1_000_000;

    private final SimulatedCluster cluster;
    private final Simulation simulation;
    private final ThrottlingChecker checker;
    private final SplittableRandom random;

    /** Counts the phases. The changes of a phase end with it. */
    private int phase;

    /** Must be created before any node starts. */
    ThrottledHistory(SimulatedCluster cluster, ThrottlingChecker checker, int widePartitions) {
        this.cluster = cluster;
        this.simulation = cluster.simulation();
        this.checker = checker;
        this.random = simulation.split();
        checker.turnOn();
        // With throttling on, CreateTable refuses a table above the quota.
        boolean fitsQuota =
                (long) widePartitions * InitialPartitions.READ_UNITS_EACH
                        <= ThrottlingSetting.DEFAULT.quotas().table().readUnits();
        // A node uses this after each start, until auto-admin has sent it the stored setting.
        cluster.throttle(
                Throttling.of(
                        random.nextBoolean() && fitsQuota
                                ? ThrottlingMode.PROVISIONED
                                : ThrottlingMode.OFF,
                        ThrottlingSetting.DEFAULT.withPartitionCaps(
                                new ProvisionedThroughput(anyUnits(), anyUnits()))));
    }

    private long anyUnits() {
        return UNITS.get(random.nextInt(UNITS.size()));
    }

    void start() {
        if (phase == 0) {
            ThrottlingMode mode =
                    switch (random.nextInt(8)) {
                        case 0 -> ThrottlingMode.OFF;
                        case 1 -> ThrottlingMode.REPORT;
                        default -> ThrottlingMode.PROVISIONED;
                    };
            set(mode, limits(anyUnits(), anyUnits(), anyUnits(), anyUnits()));
            simulation.after(random.nextLong(CHANGE_NANOS_MAX), this::start);
        }
    }

    void stopFaults() {
        phase++;
        if (random.nextBoolean()) {
            checker.expectOffFrom(simulation.nowNanos() + ProgressChecker.RECOVERY_NANOS);
            keepSetting(phase, ThrottlingMode.OFF, List.of());
        }
    }

    /** Lets the clients of a global table go on, and change its limits. */
    void relax() {
        phase++;
        checker.expectOffFrom(Long.MAX_VALUE);
        keepSetting(
                phase,
                ThrottlingMode.PROVISIONED,
                limits(AMPLE_UNITS, AMPLE_UNITS, AMPLE_UNITS, AMPLE_UNITS));
    }

    void stopClients() {
        phase++;
        checker.expectOffFrom(Long.MAX_VALUE);
        keepSetting(phase, ThrottlingMode.PROVISIONED, limits(AMPLE_UNITS, 1, AMPLE_UNITS, 1));
    }

    /** Stops sending settings, so that the routers become idle. */
    void end() {
        phase++;
    }

    /**
     * Sends the setting every second of a phase, since a request may be lost or overtaken by an
     * earlier one.
     */
    private void keepSetting(int ofPhase, ThrottlingMode mode, List<Value> values) {
        if (ofPhase == phase) {
            set(mode, values);
            simulation.after(SECOND, () -> keepSetting(ofPhase, mode, values));
        }
    }

    private static List<Value> limits(
            long partitionReads, long partitionWrites, long tableReads, long tableWrites) {
        return List.of(
                new Value(Parameter.PARTITION_READ_UNITS, partitionReads),
                new Value(Parameter.PARTITION_WRITE_UNITS, partitionWrites),
                new Value(Parameter.TABLE_READ_UNITS, tableReads),
                new Value(Parameter.TABLE_WRITE_UNITS, tableWrites));
    }

    private void set(ThrottlingMode mode, List<Value> values) {
        List<SimulatedNode> routers =
                cluster.nodes().stream()
                        .filter(node -> node.isRunning() && node.descriptor().has(NodeRole.ROUTER))
                        .toList();
        if (routers.isEmpty()) {
            return;
        }
        simulation.note(
                "throttling is to be %s, with units %s"
                        .formatted(mode, values.stream().map(Value::number).toList()));
        ThrottlingChange change =
                new ThrottlingChange(Optional.of(mode), Optional.empty(), false, values);
        routers.get(random.nextInt(routers.size()))
                .administer(new AdminRequest.ChangeThrottling(change), _ -> {});
    }
}
