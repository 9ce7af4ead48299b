package dev.stator.simulator.fault;

import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.simulator.cluster.NodeConditions;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.engine.Latency;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.engine.WallClock;
import dev.stator.simulator.plant.PlantedBug;
import dev.stator.storageengine.disk.SimulatedDisk;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/** Injects the faults of machines: crashes, pauses, wrong clocks and failing disks. */
final class MachineFaults {
    private static final long MILLIS = 1_000_000;
    private static final double PPM = 1e6;

    /** Twice as much is less than the day for which streams keep their records. */
    private static final int JUMP_HOURS_MAX = 11;

    private final SimulatedCluster cluster;
    private final Simulation simulation;
    private final SplittableRandom random;
    private final Set<SimulatedNode> restarting = new HashSet<>();

    /** The only machine that may lose all its data, so that a quorum stays intact. */
    private final SimulatedNode victim;

    private final StoreDamage stores;

    MachineFaults(SimulatedCluster cluster, SplittableRandom random) {
        this.cluster = cluster;
        this.simulation = cluster.simulation();
        this.random = random;
        this.victim = anyNode();
        this.stores = new StoreDamage(cluster, victim, random);
    }

    private SimulatedNode anyNode() {
        return cluster.nodes().get(random.nextInt(cluster.nodes().size()));
    }

    /** Ends the machines' faults, and starts all nodes. */
    void repair(NodeConditions usual, boolean clocksToo) {
        for (SimulatedNode node : cluster.nodes()) {
            node.setConditions(usual);
            node.disarm();
            node.fillDiskUntil(0);
            node.wallClock().setErrorMillis(0);
            // With an archive, nodes lead only while their clocks agree.
            if (cluster.archive().isPresent()) {
                node.wallClock().setSkewMillis(0);
            }
            if (clocksToo) {
                node.clock().setRate(1);
            }
            node.start();
        }
        stores.reveal();
    }

    // ---- Crashes

    void crash() {
        int dice = random.nextInt(11);
        if (dice == 10) {
            restartGracefully();
            return;
        }
        int count = dice < 6 ? 1 : dice < 8 ? 2 : cluster.nodes().size();
        SimulatedNode.Crash kind =
                random.nextInt(3) == 0 ? SimulatedNode.Crash.PROCESS : SimulatedNode.Crash.POWER;
        List<SimulatedNode> others = new ArrayList<>(cluster.nodes());
        StringBuilder names = new StringBuilder();
        for (int i = 0; i < count; i++) {
            SimulatedNode target = others.remove(random.nextInt(others.size()));
            names.append(names.isEmpty() ? "" : ", ").append(target.name());
            target.crash(kind);
            restartLater(target);
        }
        simulation.happened(
                count == 1
                        ? RareEvent.CRASH_OF_ONE
                        : count == 2 ? RareEvent.CRASH_OF_TWO : RareEvent.CRASH_OF_ALL);
        simulation.note(
                "crash of " + names + (kind == SimulatedNode.Crash.POWER ? " (power)" : ""));
    }

    private void restartGracefully() {
        SimulatedNode node = anyNode();
        simulation.note(node.name() + " is restarted gracefully");
        node.stop(node::start);
    }

    /** One node loses power or is killed, and is started again within the given time. */
    void kill(SimulatedNode node, long millisMax) {
        if (!node.isUp() || !restarting.add(node)) {
            return;
        }
        simulation.note(node.name() + " is killed");
        node.crash(random.nextBoolean() ? SimulatedNode.Crash.PROCESS : SimulatedNode.Crash.POWER);
        startAfter(node, random.nextLong(millisMax));
    }

    /** A node that stopped because of its disk is started again, too. */
    void restartThoseDown() {
        for (SimulatedNode node : cluster.nodes()) {
            if (!node.isUp()) {
                restartLater(node);
            }
        }
    }

    private void restartLater(SimulatedNode node) {
        if (node.lost() || !restarting.add(node)) {
            return;
        }
        long delay =
                switch (random.nextInt(6)) {
                    case 0, 1 -> random.nextLong(100);
                    case 2, 3, 4 -> random.nextLong(5_000);
                    default -> random.nextLong(15_000);
                };
        startAfter(node, delay);
    }

    private void startAfter(SimulatedNode node, long millis) {
        simulation.after(
                (1 + millis) * MILLIS,
                () -> {
                    restarting.remove(node);
                    if (!node.isUp() && !node.isEntering() && !node.lost()) {
                        simulation.note("start of " + node.name());
                        node.start();
                    }
                });
    }

    // ---- Disks

    /**
     * A disk that fails at one of its next writes or syncs; the node stops, and is started again.
     */
    void failDisk() {
        SimulatedNode node = anyNode();
        if (!node.isUp()) {
            return;
        }
        SimulatedDisk.Fault[] faults = SimulatedDisk.Fault.values();
        SimulatedDisk.Fault fault = faults[random.nextInt(faults.length)];
        simulation.note("the disk of " + node.name() + " will fail at a " + fault);
        // Directories are synced for a new segment only.
        boolean seldom = fault == SimulatedDisk.Fault.DIRECTORY_SYNC;
        node.arm(fault, seldom ? 0 : random.nextInt(20));
    }

    /**
     * Fills some disks. Their logs can still be written, as in the reserved space of a real node.
     */
    void fillDisks() {
        List<SimulatedNode> others = new ArrayList<>(cluster.nodes());
        int count = random.nextInt(3) == 0 ? others.size() : 1 + random.nextInt(2);
        for (int i = 0; i < count; i++) {
            SimulatedNode node = others.remove(random.nextInt(others.size()));
            long millis = 200 + random.nextLong(8_000);
            simulation.note("the disk of " + node.name() + " is full for " + millis + " ms");
            node.fillDiskUntil(simulation.nowNanos() + millis * MILLIS);
        }
        simulation.happened(RareEvent.DISK_FULL);
    }

    void damage() {
        victim.copyDisk();
        if (stores.othersHaveDamage()) {
            return; // The victim may have the last intact copy of something.
        }
        // The first level can neither replace nor remove a lost node, so it could never rise.
        if (!cluster.versions().isInForce(FeatureLevel.DISKS_REPLACED)) {
            if (random.nextBoolean()) {
                stores.damageVictim();
            } else {
                loseStore();
            }
            return;
        }
        if (cluster.setup().bug() == PlantedBug.RESTORED_DISK_VOTES) {
            restoreCopy(); // With the other kinds of damage, finding this bug would take minutes.
            return;
        }
        switch (random.nextInt(12)) {
            case 0, 1 -> damageLog();
            case 2, 3 -> stores.damageVictim();
            case 4 -> emptyDirectory();
            case 5, 6 -> restoreCopy();
            case 7 -> loseStore();
            case 8, 9 -> stores.damageTwo();
            default -> {
                if (stores.damageTwo()) {
                    simulation.happened(RareEvent.TWO_DAMAGED_BESIDE_LOST_DISK);
                    emptyDirectory();
                }
            }
        }
    }

    /** Usually also restarts the node, which must then detect the damage from the files alone. */
    void damageChangeLog(SplittableRandom choices) {
        if (choices.nextInt(3) != 0) {
            kill(victim, 1_000);
        }
        victim.changeFiles().inject(choices);
    }

    private void loseStore() {
        simulation.note("the store of " + victim.name() + " is lost");
        victim.crash(SimulatedNode.Crash.PROCESS);
        victim.loseStore();
        restartLater(victim);
    }

    private void emptyDirectory() {
        simulation.note("the directory of " + victim.name() + " is emptied");
        victim.crash(SimulatedNode.Crash.POWER);
        victim.wipe();
        if (random.nextInt(4) != 0 && !victim.lost()) {
            victim.replaceDisk();
            simulation.note(victim.name() + " gets a new disk");
        }
        restartLater(victim);
    }

    /** Often also restarts the node, so that it reads the damaged WAL. */
    private void damageLog() {
        if (!victim.flipBitOfLog()) {
            stores.damageVictim();
            return;
        }
        simulation.note("a bit of the log of " + victim.name() + " flips");
        if (random.nextBoolean()) {
            kill(victim, 1_000);
        }
    }

    /**
     * Restores the disk from a copy. If the peers could not detect that yet, it restarts the node
     * instead, so that they see a later incarnation.
     */
    private void restoreCopy() {
        boolean possible = victim.mayRestoreCopy();
        if (possible) {
            simulation.note("the disk of " + victim.name() + " is restored from an older copy");
            victim.crash(SimulatedNode.Crash.POWER);
            victim.restoreCopy();
            restartLater(victim);
        } else {
            kill(victim, 200);
        }
    }

    void slow(NodeConditions usual) {
        SimulatedNode node = anyNode();
        Latency slow = Latency.micros(5_000, 20_000 + random.nextLong(400_000));
        int part = random.nextInt(3);
        NodeConditions conditions =
                switch (part) {
                    case 0 -> usual.withSync(slow);
                    case 1 -> usual.withApply(slow);
                    default -> usual.withRead(slow);
                };
        RareEvent[] events = {RareEvent.SYNC_SLOW, RareEvent.APPLY_SLOW, RareEvent.READ_SLOW};
        simulation.happened(events[part]);
        String[] parts = {"sync", "apply", "read"};
        simulation.note(
                "node %s is slow: up to %d ms to %s"
                        .formatted(node.name(), slow.maxNanos() / MILLIS, parts[part]));
        node.setConditions(conditions);
        simulation.after((200 + random.nextLong(5_000)) * MILLIS, () -> node.setConditions(usual));
    }

    // ---- Time

    void pause() {
        SimulatedNode node = anyNode();
        long millis = 20 + random.nextLong(random.nextInt(3) == 0 ? 3_000 : 600);
        simulation.note("node " + node.name() + " is paused for " + millis + " ms");
        boolean beyond = millis * MILLIS > cluster.setup().timing().leaseNanos();
        simulation.happened(beyond ? RareEvent.PAUSED_BEYOND_LEASE : RareEvent.PAUSED);
        node.pause(millis * MILLIS);
    }

    void changeClock() {
        SimulatedNode node = anyNode();
        changeRateWithinBound(node);
        if (random.nextInt(3) == 0) {
            long skew = random.nextLong(-WallClock.SKEW_MILLIS_MAX, WallClock.SKEW_MILLIS_MAX);
            simulation.note("the wall clock of " + node.name() + " is off by " + skew + " ms");
            simulation.happened(RareEvent.WALL_CLOCK_JUMPED);
            node.wallClock().setSkewMillis(skew);
        }
    }

    /**
     * Sometimes all clocks jump at once, as they do for the three nodes of the embedded cluster.
     */
    void jumpWallClocks() {
        List<SimulatedNode> targets =
                random.nextInt(3) == 0 ? List.copyOf(cluster.nodes()) : List.of(anyNode());
        int hours = (1 + random.nextInt(JUMP_HOURS_MAX)) * (random.nextBoolean() ? 1 : -1);
        long millis = 200 + random.nextLong(8_000);
        simulation.happened(
                hours > 0 ? RareEvent.WALL_CLOCK_HOURS_AHEAD : RareEvent.WALL_CLOCK_HOURS_BEHIND);
        for (SimulatedNode node : targets) {
            simulation.note(
                    "the wall clock of %s is off by %d hours for %d ms"
                            .formatted(node.name(), hours, millis));
            node.wallClock().setErrorMillis(TimeUnit.HOURS.toMillis(hours));
            simulation.after(millis * MILLIS, () -> node.wallClock().setErrorMillis(0));
        }
    }

    void changeRateWithinBound(SimulatedNode node) {
        double extreme = random.nextInt(3) - 1;
        double drift = random.nextBoolean() ? extreme : random.nextDouble() * 2 - 1;
        if (Math.abs(drift) == 1) {
            simulation.happened(RareEvent.CLOCK_AT_THE_BOUND);
        }
        node.clock().setRate(1 + drift * cluster.setup().timing().driftPpm() / PPM);
    }

    /**
     * A clock that no lease tolerates: it runs at a fifth to five times its rate, or jumps ahead.
     */
    void drift() {
        SimulatedNode node = anyNode();
        if (random.nextInt(3) == 0) {
            long millis = 1 + random.nextLong(5_000);
            simulation.note("the clock of " + node.name() + " jumps by " + millis + " ms");
            simulation.happened(RareEvent.CLOCK_JUMPED);
            node.clock().jump(millis * MILLIS);
            return;
        }
        double rate = StrictMath.pow(5, random.nextDouble() * 2 - 1);
        simulation.note("the clock of %s runs at %.2f".formatted(node.name(), rate));
        simulation.happened(RareEvent.CLOCK_BEYOND_THE_BOUND);
        node.clock().setRate(rate);
    }
}
