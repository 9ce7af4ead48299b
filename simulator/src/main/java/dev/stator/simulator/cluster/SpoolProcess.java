package dev.stator.simulator.cluster;

import dev.stator.archive.spool.Spool;
import dev.stator.archive.spool.SpoolHost;
import dev.stator.archive.spool.SpoolOptions;
import dev.stator.archive.spool.Uploader;
import dev.stator.protocol.archive.ArchiveOrders;
import dev.stator.protocol.archive.ArchiveReport;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.simulator.plant.ArchiveBugs;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storagenode.shard.port.SnapshotView;
import dev.stator.storagenode.shard.port.SpoolPort;
import dev.stator.storagenode.shard.port.SpoolSink;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The spool and the uploader of a node, with the steps that the server's threads take. */
final class SpoolProcess {
    /** Small files, so that they end by their size too. */
    private static final int FILE_BYTES = 16 << 10;

    private static final long QUEUED_BYTES_MAX = 64L << 20;
    private static final long RETRY_NANOS = 250_000_000;

    private final ArchiveHost process;
    private final NodeFiles files;
    private final long closeLagMicros;
    private final SplittableRandom random;
    private final Spool spool;
    private final Uploader uploader;
    private final StepProcess uploads;

    /**
     * @param shards a live list, which has all shards by the {@link #start}
     */
    SpoolProcess(
            ArchiveHost process,
            NodeFiles files,
            SimulatedArchive archive,
            List<? extends Uploader.Shard> shards) {
        this.process = process;
        this.files = files;
        this.closeLagMicros = TimeUnit.MILLISECONDS.toMicros(archive.closeLagMillis());
        this.uploads = new StepProcess(process, archive);
        this.random = process.simulation().split();
        Host host = new Host();
        this.spool =
                Spool.open(
                        host,
                        new SpoolOptions(
                                archive.archivesAll(),
                                FILE_BYTES,
                                QUEUED_BYTES_MAX,
                                Math.max(FILE_BYTES, archive.spoolBytesMax())));
        Uploader.Setup setup =
                new Uploader.Setup(
                        uploads.store(),
                        archive.seal(),
                        archive.cluster().toString(),
                        process.id(),
                        files.incarnations().name(),
                        TimeUnit.MILLISECONDS.toNanos(archive.uploadPeriodMillis()),
                        closeLagMicros);
        this.uploader = new Uploader(spool, host, setup, shards, process.clockNanos());
    }

    void start() {
        uploads.start(this::step);
    }

    void apply(ArchiveOrders orders) {
        uploader.apply(orders);
    }

    ArchiveReport report() {
        return uploader.report();
    }

    private long step() {
        try {
            return process.clock().realNanos(uploader.step(process.clockNanos()));
        } catch (IOException e) {
            return RETRY_NANOS;
        }
    }

    void flush() {
        spool.flush();
    }

    /**
     * @param view opens a view of the store as it is
     * @param shard runs a completion as an event of the shard
     */
    SpoolPort portOf(Supplier<SnapshotView> view, Executor shard) {
        SpoolSink sink =
                ArchiveBugs.plant(
                        process.bug(),
                        spool,
                        () ->
                                TimeUnit.MILLISECONDS.toMicros(process.leaderMillis())
                                        - closeLagMicros);
        return new SpoolPort() {
            @Override
            public SpoolSink sink() {
                return sink;
            }

            @Override
            public long monotonicMicros() {
                return TimeUnit.NANOSECONDS.toMicros(process.clockNanos());
            }

            @Override
            public long closeLagMicros() {
                return closeLagMicros;
            }

            @Override
            public void flush(Runnable then) {
                afterSync(() -> {
                    spool.flush();
                    shard.execute(then);
                });
            }

            @Override
            public void viewAfterBatches(Consumer<SnapshotView> then) {
                process.afterBatches(() -> {
                    SnapshotView opened = view.get();
                    shard.execute(() -> then.accept(opened));
                });
            }
        };
    }

    private void afterSync(Runnable then) {
        process.after(process.conditions().sync().draw(random), then);
    }

    private final class Host implements SpoolHost {
        @Override
        public Optional<Disk> existingDirectory() throws IOException {
            return files.hasSpool() ? Optional.of(files.openSpool()) : Optional.empty();
        }

        @Override
        public Disk createDirectory() throws IOException {
            return files.openSpool();
        }

        @Override
        public boolean isAllowed() {
            return process.hasLevel(FeatureLevel.ARCHIVE);
        }

        /** A simulated full disk refuses writes of clients, and has space for the rest. */
        @Override
        public long spareBytes() {
            return Long.MAX_VALUE;
        }

        @Override
        public long wallClockMillis() {
            return process.leaderMillis();
        }

        @Override
        public void wantsWrite() {
            afterSync(spool::write);
        }

        @Override
        public void wantsUpload() {
            uploads.wake();
        }

        /** Does nothing, since the spool's report includes the losses. */
        @Override
        public void lost(String what) {}
    }
}
