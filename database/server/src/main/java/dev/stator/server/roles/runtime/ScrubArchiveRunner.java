package dev.stator.server.roles.runtime;

import dev.stator.archive.read.ArchiveReader;
import dev.stator.archive.scrub.ScrubArchiveReader;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.protocol.archive.ArchiveOrders;
import dev.stator.protocol.archive.ArchiveReport;
import dev.stator.replication.GroupId;
import dev.stator.server.roles.archive.ArchiveAccess;
import dev.stator.storageengine.background.BackgroundWork;
import dev.stator.storagenode.partition.PartitionHost.Collector;
import dev.stator.storagenode.shard.port.ArchiveCopy;
import dev.stator.storagenode.shard.port.ArchiveCopy.Outcome;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the archive for the scrubs of a node's shards. It has a thread of its own while there is
 * work, so that an unresponsive object store holds up no snapshot. No failure of it stops the node.
 */
public final class ScrubArchiveRunner implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ScrubArchiveRunner.class);

    /**
     * The most queued reads. A further read gets the outcome that the archive is behind, and is
     * retried.
     */
    private static final int WAITING_MAX = 1_024;

    private static final long IDLE_SECONDS = 60;

    private final String name;
    private final ScrubArchiveReader archiveReader;
    private final ThreadPoolExecutor thread;

    /** Returns empty if the node has no archive. */
    public static Optional<ScrubArchiveRunner> of(NodePlan plan) {
        return plan.archive()
                .map(archive ->
                        new ScrubArchiveRunner(
                                plan.name(), archive, plan.memory().scrubArchiveBytes()));
    }

    private ScrubArchiveRunner(String name, ArchiveAccess archive, long memoryBytes) {
        this.name = name;
        String cluster = archive.cluster().toString();
        this.archiveReader =
                new ScrubArchiveReader(
                        epoch ->
                                new ArchiveReader(
                                        new Epoch(archive.store(), archive.seal(), cluster, epoch),
                                        memoryBytes),
                        System::nanoTime);
        this.thread =
                new ThreadPoolExecutor(
                        0,
                        1,
                        IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        BackgroundWork.threads(
                                Thread.ofPlatform().daemon().name(name + "-witness").factory()),
                        new ThreadPoolExecutor.DiscardPolicy());
    }

    public void apply(ArchiveOrders orders) {
        archiveReader.apply(orders);
    }

    public ArchiveReport.ScrubRequests scrubRequests() {
        return archiveReader.scrubRequests();
    }

    /**
     * @param shard runs a completion as an event of the shard
     */
    ArchiveCopy copyFor(Executor shard) {
        return new ArchiveCopy() {
            @Override
            public void read(Read read, Collector collector, Consumer<Outcome> then) {
                if (thread.getQueue().size() >= WAITING_MAX) {
                    shard.execute(() -> then.accept(Outcome.BEHIND));
                    return;
                }
                thread.execute(() -> {
                    Outcome outcome = readOrLog(read, collector);
                    shard.execute(() -> then.accept(outcome));
                });
            }

            @Override
            public void reportMismatch(GroupId group, long lsn) {
                archiveReader.contradict(group, lsn);
            }
        };
    }

    private Outcome readOrLog(ArchiveCopy.Read read, Collector collector) {
        try {
            return archiveReader.read(read, collector);
        } catch (RuntimeException | OutOfMemoryError e) {
            LOG.error(
                    "{}: the scrub of partition {} cannot read the archive",
                    name,
                    read.group().value(),
                    e);
            return Outcome.UNAVAILABLE;
        }
    }

    /** Does not wait for a read: it uses none of the node's files. */
    @Override
    public void close() {
        thread.shutdown();
        thread.getQueue().clear();
    }
}
