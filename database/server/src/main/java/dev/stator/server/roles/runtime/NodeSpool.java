package dev.stator.server.roles.runtime;

import dev.stator.archive.sortedrun.Epoch;
import dev.stator.archive.spool.LocationCheck;
import dev.stator.archive.spool.Spool;
import dev.stator.archive.spool.SpoolHost;
import dev.stator.archive.spool.SpoolOptions;
import dev.stator.archive.spool.Uploader;
import dev.stator.protocol.archive.ArchiveOrders;
import dev.stator.protocol.archive.ArchiveReport;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.server.roles.archive.ArchiveAccess;
import dev.stator.server.roles.archive.StepThread;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storagenode.shard.port.SpoolSink;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The spool of a node with its threads. One writes the files, and one uploads them, so that an
 * unresponsive object store delays no flush. No failure of these stops the node.
 */
public final class NodeSpool implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeSpool.class);

    /** The smallest spool holds this many files. */
    private static final int FILES_MIN = 8;

    private final String name;
    private final SpoolDirectory directory;
    private final IntSupplier featureLevel;
    private final long closeLagMicros;
    private final Spool spool;
    private final Uploader uploader;
    private final LocationCheck locationCheck;
    private final StepThread uploads;
    private final ClusterContext clusterContext;

    /**
     * Queues at most one write, and one flush for each replica. Its thread starts with the first
     * task.
     */
    private final ExecutorService writer;

    /**
     * @param incarnationName the random name of the node's current incarnation
     * @param shards a live list, which has all shards by the {@link #start}
     */
    public NodeSpool(
            NodePlan plan,
            SpoolDirectory directory,
            long incarnationName,
            IntSupplier featureLevel,
            List<? extends Uploader.Shard> shards) {
        ArchiveAccess archive = plan.archive().orElseThrow();
        this.name = plan.name();
        this.clusterContext = plan.clusterContext();
        this.directory = directory;
        this.featureLevel = featureLevel;
        this.closeLagMicros = TimeUnit.MILLISECONDS.toMicros(archive.closeLagMillis());
        this.writer =
                new ThreadPoolExecutor(
                        1,
                        1,
                        0,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        Thread.ofPlatform().daemon().name(name + "-spool").factory(),
                        new ThreadPoolExecutor.DiscardPolicy());
        this.uploads =
                new StepThread(
                        name + "-upload",
                        this::upload,
                        cause -> LOG.error("{} uploads nothing more to the archive", name, cause));
        NodeSpoolHost host = new NodeSpoolHost();
        this.spool = Spool.open(host, options(plan, archive, directory));
        Uploader.Setup setup =
                new Uploader.Setup(
                        archive.store(),
                        archive.seal(),
                        archive.cluster().toString(),
                        plan.self(),
                        incarnationName,
                        TimeUnit.MILLISECONDS.toNanos(archive.uploadPeriodMillis()),
                        closeLagMicros);
        this.locationCheck =
                new LocationCheck(
                        epoch -> new Epoch(setup.store(), setup.seal(), setup.cluster(), epoch),
                        archive.location());
        this.uploader = new Uploader(spool, host, setup, shards, System.nanoTime());
    }

    private static SpoolOptions options(
            NodePlan plan, ArchiveAccess archive, SpoolDirectory directory) {
        long fileBytes = Math.min(SpoolOptions.FILE_BYTES_MAX, plan.memory().spoolBytes() / 2);
        long bytesMax = archive.spoolBytesMax().orElse(directory.budgetBytes());
        return new SpoolOptions(
                archive.isConfigured(),
                (int) Math.min(fileBytes, bytesMax / FILES_MIN),
                // Entries queue only while the disk is slow. The logs have their own copies.
                plan.memory().replicationLimits(1).allLogsBytes(),
                bytesMax);
    }

    public void start() {
        uploads.start();
    }

    private long upload() throws IOException {
        try {
            return Math.ceilDiv(
                    Math.min(
                            uploader.step(System.nanoTime()),
                            locationCheck.step(System.nanoTime())),
                    TimeUnit.MILLISECONDS.toNanos(1));
        } catch (RuntimeException | OutOfMemoryError e) {
            throw new IOException(e.toString(), e);
        }
    }

    /** Applies the orders of auto-admin. It does not wait. */
    public void apply(ArchiveOrders orders) {
        uploader.apply(orders);
        if (locationCheck.apply(orders)) {
            uploads.wake();
        }
    }

    /** Returns the present state, to any thread. It does not wait. */
    public ArchiveReport report() {
        return locationCheck.withError(uploader.report());
    }

    SpoolSink sink() {
        return spool;
    }

    long closeLagMicros() {
        return closeLagMicros;
    }

    /** Makes durable what the spool was given, on the caller's thread. */
    public void flush() {
        runOrLog(spool::flush);
    }

    /** Flushes on the spool's thread, which then runs the completion. */
    void flush(Runnable then) {
        writer.execute(() -> {
            flush();
            then.run();
        });
    }

    private void runOrLog(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException e) {
            LOG.error(
                    "{}: the archive's upload queue has failed, and may have lost records",
                    name,
                    e);
        }
    }

    /** Stops the threads, and flushes the spool. The next incarnation uploads what is left. */
    @Override
    public void close() {
        uploads.close();

        writer.shutdown();
        runOrLog(spool::close);
    }

    private final class NodeSpoolHost implements SpoolHost {
        @Override
        public Optional<Disk> existingDirectory() throws IOException {
            return directory.openIfPresent();
        }

        @Override
        public Disk createDirectory() throws IOException {
            return directory.create();
        }

        @Override
        public boolean isAllowed() {
            return featureLevel.getAsInt() >= FeatureLevel.ARCHIVE;
        }

        @Override
        public long spareBytes() {
            return directory.spareBytes();
        }

        @Override
        public long wallClockMillis() {
            return clusterContext.leaderMillis();
        }

        @Override
        public void wantsWrite() {
            writer.execute(() -> runOrLog(spool::write));
        }

        @Override
        public void wantsUpload() {
            uploads.wake();
        }

        @Override
        public void lost(String what) {
            LOG.warn("{}: {}", name, what);
        }
    }
}
