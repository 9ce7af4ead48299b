package dev.stator.simulator.cluster;

import dev.stator.archive.read.ArchiveReader;
import dev.stator.archive.scrub.ScrubArchiveReader;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.protocol.archive.ArchiveOrders;
import dev.stator.protocol.archive.ArchiveReport;
import dev.stator.replication.GroupId;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import dev.stator.storagenode.partition.PartitionHost.Collector;
import dev.stator.storagenode.shard.port.ArchiveCopy;
import dev.stator.storagenode.shard.port.ArchiveCopy.Outcome;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The thread of one incarnation of a node that reads the archive for its scrub. */
final class ScrubReaderProcess {
    private static final long READ_BYTES = 1 << 20;
    private static final long IDLE_NANOS = TimeUnit.HOURS.toNanos(1);

    private final Simulation simulation;
    private final StepProcess thread;
    private final ScrubArchiveReader reader;
    private final Queue<Runnable> reads = new ArrayDeque<>();
    private boolean isStarted;

    ScrubReaderProcess(ArchiveHost process, SimulatedArchive archive) {
        this.simulation = process.simulation();
        this.thread = new StepProcess(process, archive);
        String cluster = archive.cluster().toString();
        this.reader =
                new ScrubArchiveReader(
                        epoch ->
                                new ArchiveReader(
                                        new Epoch(thread.store(), archive.seal(), cluster, epoch),
                                        READ_BYTES),
                        simulation::nowNanos);
    }

    void apply(ArchiveOrders orders) {
        reader.apply(orders);
    }

    ArchiveReport.ScrubRequests scrubRequests() {
        return reader.scrubRequests();
    }

    /**
     * @param event runs a completion later, as an event of the shard
     */
    ArchiveCopy of(Consumer<Runnable> event) {
        return new ArchiveCopy() {
            @Override
            public void read(Read read, Collector collector, Consumer<Outcome> then) {
                submit(() -> {
                    Outcome outcome = reader.read(read, collector);
                    if (outcome == Outcome.READ) {
                        simulation.happened(RareEvent.SCRUB_READ_ARCHIVE);
                    }
                    event.accept(() -> then.accept(outcome));
                });
            }

            @Override
            public void reportMismatch(GroupId group, long lsn) {
                reader.contradict(group, lsn);
            }
        };
    }

    private void submit(Runnable read) {
        reads.add(read);
        if (isStarted) {
            thread.wake();
        } else {
            isStarted = true;
            thread.start(this::step);
        }
    }

    private long step() {
        if (!reads.isEmpty()) {
            reads.remove().run();
        }
        return reads.isEmpty() ? IDLE_NANOS : 0;
    }
}
