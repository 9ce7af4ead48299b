package dev.stator.simulator.cluster;

import dev.stator.model.table.TableId;
import dev.stator.protocol.jobs.LoadPort;
import dev.stator.replication.NodeId;
import dev.stator.simulator.engine.NodeClock;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.plant.PlantedBug;
import java.util.List;
import java.util.function.Consumer;

/** The services of a node's process that the archive's threads and the stream consumer use. */
interface ArchiveHost extends ProcessTime {
    NodeId id();

    Simulation simulation();

    PlantedBug bug();

    NodeConditions conditions();

    NodeClock clock();

    long wallClockMillis();

    /** Returns the time of most nodes. */
    long agreedMillis();

    /** Returns the time of the node's leaders. */
    long leaderMillis();

    /** Runs the action when the store has the batches given so far, and no later ones. */
    void afterBatches(Runnable action);

    /** Returns whether a feature level is in force. */
    boolean hasLevel(int level);

    /** Has the node's router write rows of a restore. */
    void load(TableId table, List<LoadPort.Row> rows, Consumer<LoadPort.Outcome> then);
}
