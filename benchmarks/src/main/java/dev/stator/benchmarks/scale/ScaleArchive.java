package dev.stator.benchmarks.scale;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import dev.stator.archive.compaction.ArchiverOptions;
import dev.stator.archive.objects.BlockSeal;
import dev.stator.archive.objects.MemoryObjectStore;
import dev.stator.archive.objects.ObjectStore;
import dev.stator.archive.parts.PartWorker;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.archive.spool.Spool;
import dev.stator.archive.spool.SpoolHost;
import dev.stator.archive.spool.SpoolOptions;
import dev.stator.archive.spool.Uploader;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveOrders;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.protocol.format.TimeRecord;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import dev.stator.server.roles.archive.ArchiveAccess;
import dev.stator.server.roles.archive.StepThread;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.MemoryDisk;
import dev.stator.storagenode.shard.spool.FullCopies;
import dev.stator.storagenode.shard.spool.Watermarks;
import java.io.IOException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The archive of a cluster with {@link StubNodes}. Each stub node has a real spool and a real
 * worker, and the object store is on the heap. The groups of stub nodes are empty, and have no
 * entries.
 */
final class ScaleArchive implements AutoCloseable {
    private static final long UPLOAD_MILLIS = 30_000;
    private static final long LAG_MILLIS = 60_000;
    private static final long STEP_MILLIS = 100;
    private static final long MEMORY_BYTES = 64 << 20;

    /** A group that a node leads. */
    record LedGroup(GroupId group, TableId table, KeyRange range) {}

    /**
     * Statistics of the latest manifest.
     *
     * @param windows the tables that can be restored
     * @param slowestMillis the end of the recovery window that is furthest behind
     * @param writtenBytes by its publication, which stores it twice
     * @param publishMillis from the start of the archiver's step until its last object was stored
     */
    record ManifestStats(
            long number,
            long groups,
            long windows,
            long slowestMillis,
            long writtenBytes,
            long publishMillis,
            String error) {}

    private record ManifestWrites(long bytes, long lastMillis) {}

    private final Map<Long, ManifestWrites> manifests = new ConcurrentHashMap<>();
    private final ArchiveAccess access =
            new ArchiveAccess(
                    UUID.randomUUID(),
                    "heap",
                    new Store(),
                    BlockSeal.PLAIN,
                    true,
                    UPLOAD_MILLIS,
                    LAG_MILLIS,
                    OptionalLong.empty(),
                    Long.MAX_VALUE,
                    name -> {
                        throw new IOException("there is no place " + name);
                    },
                    List.of("heap"),
                    _ -> List.of());
    private final List<NodeSpool> nodes = new CopyOnWriteArrayList<>();
    private final List<PartWorker> workers = new CopyOnWriteArrayList<>();
    private final StepThread uploads;
    private final LongAdder requestedWatermarks = new LongAdder();
    private volatile String failure = "";

    ScaleArchive() {
        uploads = new StepThread("uploads", this::upload, cause -> failure = cause.toString());
        uploads.start();
    }

    /** Returns the archive for the real nodes. */
    ArchiveAccess access() {
        return access;
    }

    /**
     * Starts the spool of a stub node.
     *
     * @param led is called by the thread of the uploads
     */
    Uploader add(NodeId id, Supplier<List<LedGroup>> led) {
        NodeSpool node = new NodeSpool(id, led);
        nodes.add(node);
        return node.uploader;
    }

    /** Returns a stub node's worker, which runs on the thread of the uploads. */
    PartWorker addWorker() {
        PartWorker worker =
                new PartWorker(
                        epoch ->
                                new Epoch(
                                        access.store(),
                                        access.seal(),
                                        access.cluster().toString(),
                                        epoch),
                        ArchiverOptions.of(MEMORY_BYTES).partSizes(),
                        uploads::wake);
        workers.add(worker);
        return worker;
    }

    /** Ends the uploads of a stub node. */
    void stop(NodeId id) {
        nodes.removeIf(node -> node.id.equals(id));
    }

    /**
     * Returns the number of watermarks that stub nodes have issued on request since the last call.
     */
    long takeRequestedWatermarks() {
        return requestedWatermarks.sumThenReset();
    }

    /** Returns the number of the last manifest that an archiver has begun to store. */
    long lastManifest() {
        return manifests.keySet().stream().reduce(0L, Math::max);
    }

    ManifestStats statsOf(ArchiveStatus status) {
        ManifestWrites written =
                manifests.getOrDefault(status.manifest().number(), new ManifestWrites(0, 0));
        return new ManifestStats(
                status.manifest().number(),
                status.spans().compactedLsns().size(),
                status.windows().size(),
                status.windows().stream()
                        .mapToLong(window -> window.latestMicros() / 1_000)
                        .min()
                        .orElse(0),
                written.bytes(),
                written.lastMillis() - status.manifest().publishedMillis(),
                failure + status.lastError());
    }

    private long upload() throws IOException {
        long pauseMillis = STEP_MILLIS;
        for (NodeSpool node : nodes) {
            for (Runnable event = node.events.poll(); event != null; event = node.events.poll()) {
                event.run();
            }
            pauseMillis = node.uploader.step(System.nanoTime()) == 0 ? 0 : pauseMillis;
        }
        for (PartWorker worker : workers) {
            pauseMillis = worker.step() ? 0 : pauseMillis;
        }
        return pauseMillis;
    }

    @Override
    public void close() {
        uploads.close();
    }

    private final class NodeSpool implements SpoolHost, Uploader.Shard {
        private final NodeId id;
        private final Supplier<List<LedGroup>> led;
        private final Queue<Runnable> events = new ConcurrentLinkedQueue<>();
        private final Spool spool;
        private final Uploader uploader;

        private List<ArchiveOrders.FullCopyOrder> taken = List.of();
        private long periodicNanos;

        NodeSpool(NodeId id, Supplier<List<LedGroup>> led) {
            this.id = id;
            this.led = led;
            spool =
                    Spool.open(
                            this,
                            new SpoolOptions(
                                    true, SpoolOptions.FILE_BYTES_MAX, MEMORY_BYTES, MEMORY_BYTES));
            long periodNanos = MILLISECONDS.toNanos(UPLOAD_MILLIS);
            SplittableRandom random = new SplittableRandom();
            var setup =
                    new Uploader.Setup(
                            access.store(),
                            access.seal(),
                            access.cluster().toString(),
                            id,
                            random.nextLong(),
                            periodNanos,
                            MILLISECONDS.toMicros(LAG_MILLIS));
            // Real nodes start at different times, so their uploads are spread over the period.
            periodicNanos = System.nanoTime() - random.nextLong(periodNanos);
            uploader = new Uploader(spool, this, setup, List.of(this), periodicNanos);
        }

        @Override
        public void collectWatermarks(Watermarks.Order order, Runnable then) {
            boolean isPeriodic =
                    NANOSECONDS.toMillis(System.nanoTime() - periodicNanos)
                            >= UPLOAD_MILLIS - STEP_MILLIS;
            periodicNanos = order.tables().isEmpty() ? System.nanoTime() : periodicNanos;
            for (LedGroup each : led.get()) {
                if (!order.tables().isEmpty() && !order.tables().contains(each.table())) {
                    continue;
                }
                requestedWatermarks.add(isPeriodic && order.tables().isEmpty() ? 0 : 1);
                TimeRecord now =
                        new TimeRecord(
                                MILLISECONDS.toMicros(wallClockMillis()),
                                TimeRecord.UncertainInterval.NONE);
                spool.submit(
                        new ArchiveRecord.Watermark(
                                each.group(),
                                each.table(),
                                0,
                                each.range(),
                                order.wantedMicros(),
                                order.uploadRequest(),
                                now));
            }
            then.run();
        }

        @Override
        public void orderFullCopies(
                List<ArchiveOrders.FullCopyOrder> orders, FullCopies.Listener listener) {
            events.add(() -> takeFullCopies(orders, listener));
        }

        private void takeFullCopies(
                List<ArchiveOrders.FullCopyOrder> orders, FullCopies.Listener listener) {
            Map<GroupId, ArchiveOrders.FullCopyOrder> left = new HashMap<>();
            orders.stream()
                    .filter(order -> !taken.contains(order))
                    .forEach(order -> left.put(order.group(), order));
            taken = orders;
            for (LedGroup each : left.isEmpty() ? List.<LedGroup>of() : led.get()) {
                ArchiveOrders.FullCopyOrder order = left.remove(each.group());
                if (order != null) {
                    spool.submit(
                            new ArchiveRecord.FullCopyEnd(
                                    each.group(),
                                    each.table(),
                                    0,
                                    order.number(),
                                    0,
                                    each.range(),
                                    0));
                    listener.ended(order, true);
                }
            }
            left.values().forEach(order -> listener.ended(order, false));
        }

        @Override
        public Optional<Disk> existingDirectory() {
            return Optional.empty();
        }

        @Override
        public Disk createDirectory() {
            return new MemoryDisk();
        }

        @Override
        public boolean isAllowed() {
            return true;
        }

        @Override
        public long spareBytes() {
            return Long.MAX_VALUE;
        }

        @Override
        public long wallClockMillis() {
            return System.currentTimeMillis();
        }

        @Override
        public void wantsWrite() {
            events.add(spool::write);
        }

        @Override
        public void wantsUpload() {
            uploads.wake();
        }

        @Override
        public void lost(String what) {
            failure = what;
        }
    }

    /** Counts what is written of each manifest. */
    private final class Store implements ObjectStore {
        private static final Pattern MANIFEST = Pattern.compile("/manifests/([0-9a-f]{16})");

        private final ObjectStore objects = new MemoryObjectStore();

        @Override
        public boolean create(String name, byte[] bytes) throws IOException {
            Matcher number = MANIFEST.matcher(name);
            if (number.find()) {
                manifests.merge(
                        HexFormat.fromHexDigitsToLong(number.group(1)),
                        new ManifestWrites(bytes.length, System.currentTimeMillis()),
                        (before, now) ->
                                new ManifestWrites(before.bytes() + now.bytes(), now.lastMillis()));
            }
            return objects.create(name, bytes);
        }

        @Override
        public byte[] read(String name) throws IOException {
            return objects.read(name);
        }

        @Override
        public byte[] read(String name, long offset, int length) throws IOException {
            return objects.read(name, offset, length);
        }

        @Override
        public List<Listed> list(String prefix, String after, int limit) throws IOException {
            return objects.list(prefix, after, limit);
        }

        @Override
        public void delete(String name) throws IOException {
            objects.delete(name);
        }
    }
}
