package dev.stator.archive.spool;

import dev.stator.archive.log.ArchiveRecordCodec;
import dev.stator.archive.log.LogObjectName;
import dev.stator.archive.log.LogObjectWriter;
import dev.stator.archive.objects.BlockSeal;
import dev.stator.archive.objects.ObjectStore;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveOrders;
import dev.stator.protocol.archive.ArchiveReport;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.protocol.format.ArchiveRecord.Entry;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.shard.spool.FullCopies;
import dev.stator.storagenode.shard.spool.Watermarks;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Turns the files of a node's spool into log objects, the oldest first, as auto-admin orders. A
 * file is deleted only after its object exists and the spool's state has recorded that. Objects are
 * named by the incarnation that uploads them, so a copy of the directory never takes the original's
 * names.
 *
 * <p>Normally a file's first upload has only the entries of groups that the node led. The file then
 * stays for the rest; see {@link HeldCopies}.
 *
 * <p>A full file is uploaded at once. In addition, each period and each upload request begin a
 * round:
 *
 * <ol>
 *   <li>The shards add their watermarks to the spool.
 *   <li>The open file is sealed.
 *   <li>The files up to that one are uploaded, and the request is reported as served.
 * </ol>
 *
 * <p>While one round waits for the object store, later ones add their watermarks and seal nothing.
 * So an outage leaves large files, and every point in time until the spool was full can be restored
 * afterwards.
 *
 * <p>One thread calls {@link #step}. Any thread may call the other methods, which do not wait.
 */
public final class Uploader {
    /** How long a round waits for the watermarks of a shard. */
    static final long WATERMARKS_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    /**
     * For how many upload periods a file is held after its creation. The leader uploads its last
     * entry within two periods, and the archiver waits four for a hole.
     */
    static final int HOLD_PERIODS = 3;

    /** Leaves time for a report and the orders that answer it, where periods are short. */
    private static final long HOLD_NANOS_MIN = TimeUnit.SECONDS.toNanos(5);

    /**
     * Where and when the node uploads.
     *
     * @param cluster see {@link LogObjectName}
     * @param incarnation the random id of the node's current incarnation
     */
    public record Setup(
            ObjectStore store,
            BlockSeal seal,
            String cluster,
            NodeId node,
            long incarnation,
            long periodNanos,
            long closeLagMicros) {}

    /** A shard of the node. Each call becomes an event on its thread. */
    public interface Shard {
        /** Makes the shard's leaders spool their watermarks, and then runs the completion. */
        void collectWatermarks(Watermarks.Order order, Runnable then);

        void orderFullCopies(
                List<ArchiveOrders.FullCopyOrder> orders, FullCopies.Listener listener);
    }

    private record UploadRequest(long number, List<TableId> tables) {}

    /** A round that waits for watermarks. */
    private record WatermarkRound(long request, long deadlineNanos, AtomicInteger shardsLeft) {}

    /** A round that waits for the upload of the files up to a number. */
    private record SealedRound(
            long request, List<ArchiveOrders.FullCopyOrder> fullCopies, long lastFile) {}

    private interface Upload {
        void run() throws IOException;
    }

    private final Spool spool;
    private final SpoolHost host;
    private final Setup setup;
    private final List<? extends Shard> shards;
    private final FullCopyOrders fullCopies = new FullCopyOrders();
    private final HeldCopies copies;

    private volatile UploadRequest request = new UploadRequest(0, List.of());
    private volatile long servedRequest;
    private volatile String lastError = "";

    private @Nullable WatermarkRound round;
    private @Nullable SealedRound sealed;
    private boolean hasUnsealedWatermarks;
    private long requestCollected;
    private long watermarkAtNanos;
    private long sequence;

    public Uploader(
            Spool spool, SpoolHost host, Setup setup, List<? extends Shard> shards, long nowNanos) {
        this.spool = spool;
        this.host = host;
        this.setup = setup;
        this.shards = shards;
        this.copies = new HeldCopies(spool);
        this.watermarkAtNanos = nowNanos + setup.periodNanos();
    }

    /** Takes the current orders. One thread at a time calls it. */
    public void apply(ArchiveOrders orders) {
        spool.apply(orders);
        if (copies.apply(orders)) {
            host.wantsUpload();
        }
        if (fullCopies.update(orders.fullCopies())) {
            for (int i = 0; i < shards.size(); i++) {
                int index = i;
                List<ArchiveOrders.FullCopyOrder> own =
                        orders.fullCopies().stream()
                                .filter(order -> order.group().shard(shards.size()) == index)
                                .toList();
                shards.get(i).orderFullCopies(own, this::onFullCopyRead);
            }
        }
        if (orders.uploadRequest() != 0 && orders.uploadRequest() != request.number()) {
            request = new UploadRequest(orders.uploadRequest(), orders.requestedTables());
            host.wantsUpload();
        }
    }

    private void onFullCopyRead(ArchiveOrders.FullCopyOrder order, boolean isComplete) {
        fullCopies.read(order, isComplete);
        host.wantsUpload();
    }

    public ArchiveReport report() {
        // These two are read first, so that the reported uploads include their objects.
        long served = servedRequest;
        var inProgress = fullCopies.inProgress();
        SpoolFiles.Status status = spool.status();
        List<GroupId> heldGroups = copies.groups();
        long ageMillis =
                status.bytes() == 0
                        ? 0
                        : Math.max(0, host.wallClockMillis() - status.oldestMillis());
        return new ArchiveReport(
                spool.uploads(),
                served,
                inProgress,
                new ArchiveReport.Spool(status.bytes(), ageMillis, spool.lostBytes(), lastError),
                ArchiveReport.ScrubRequests.NONE,
                heldGroups);
    }

    /**
     * Advances the round, and uploads one file at most.
     *
     * @return the time until the next step, unless {@link SpoolHost#wantsUpload} asks for it sooner
     * @throws IOException if the upload has failed; the caller retries the step after a pause
     */
    public long step(long nowNanos) throws IOException {
        collectWatermarks(nowNanos);
        sealRound();
        copies.dropCompacted();
        Optional<SpoolFile> file = spool.oldestSealed();
        Optional<HeldCopies.DueCopies> due =
                copies.due(nowNanos, file.map(SpoolFile::ledGroups).orElse(Set.of()));
        if (due.isPresent()) {
            tryUpload(() -> upload(due.get()));
            return 0;
        }
        if (sealed != null && file.filter(this::isOfRound).isEmpty()) {
            fullCopies.uploaded(sealed.fullCopies());
            servedRequest = sealed.request();
            sealed = null;
            return 0;
        }
        if (file.isPresent()) {
            tryUpload(() -> upload(file.get(), nowNanos));
            return 0;
        }
        long roundNanos = (round == null ? watermarkAtNanos : round.deadlineNanos()) - nowNanos;
        return Math.max(0, Math.min(roundNanos, copies.nanosUntilDue(nowNanos)));
    }

    private boolean isOfRound(SpoolFile file) {
        return sealed != null && file.number() <= sealed.lastFile();
    }

    private void collectWatermarks(long nowNanos) {
        if (round != null
                && (round.shardsLeft().get() == 0 || nowNanos - round.deadlineNanos() >= 0)) {
            requestCollected = round.request();
            hasUnsealedWatermarks = true;
            round = null;
            spool.write();
        }
        UploadRequest present = request;
        long wanted = present.number();
        boolean isPeriodOver = nowNanos - watermarkAtNanos >= 0;
        if (round != null || (wanted == requestCollected && !isPeriodOver)) {
            return;
        }
        List<TableId> tables = isPeriodOver ? List.of() : present.tables();
        if (tables.isEmpty()) {
            watermarkAtNanos = nowNanos + setup.periodNanos();
        }
        if (!spool.isInUse()) {
            requestCollected = wanted;
            hasUnsealedWatermarks = true;
            return;
        }
        AtomicInteger left = new AtomicInteger(shards.size());
        round = new WatermarkRound(wanted, nowNanos + WATERMARKS_NANOS_MAX, left);
        long wantedMicros =
                TimeUnit.MILLISECONDS.toMicros(host.wallClockMillis()) - setup.closeLagMicros();
        Runnable onCollected =
                () -> {
                    if (left.decrementAndGet() == 0) {
                        host.wantsUpload();
                    }
                };
        shards.forEach(shard ->
                shard.collectWatermarks(
                        new Watermarks.Order(wantedMicros, wanted, tables), onCollected));
    }

    private void sealRound() {
        if (sealed != null) {
            return;
        }
        List<ArchiveOrders.FullCopyOrder> spooled = fullCopies.spooled();
        // The ends of many small full copies share an object.
        boolean areFullCopiesRead =
                !spooled.isEmpty() && spooled.size() == fullCopies.inProgress().size();
        if (hasUnsealedWatermarks || areFullCopiesRead) {
            hasUnsealedWatermarks = false;
            sealed = new SealedRound(requestCollected, spooled, spool.seal());
        }
    }

    private void tryUpload(Upload upload) throws IOException {
        try {
            upload.run();
            lastError = "";
        } catch (IOException e) {
            lastError = e.getMessage() == null ? e.toString() : e.getMessage();
            spool.write(); // An idle node has no other write that would free space on a full disk.
            throw e;
        }
    }

    private void upload(HeldCopies.DueCopies due) throws IOException {
        Predicate<ArchiveRecord> isDue =
                record -> record instanceof Entry && due.groups().contains(record.group());
        if (upload(due.held().file(), isDue).isPresent()) {
            copies.uploaded(due);
        }
    }

    /**
     * Uploads a sealed file. All entries of an earlier incarnation's file are uploaded, since it is
     * not known which groups the node led.
     */
    private void upload(SpoolFile file, long nowNanos) throws IOException {
        long ageMillis = Math.max(0, host.wallClockMillis() - file.createdMillis());
        long leftNanos =
                Math.max(HOLD_NANOS_MIN, HOLD_PERIODS * setup.periodNanos())
                        - TimeUnit.MILLISECONDS.toNanos(ageMillis);
        boolean holds = copies.areAllowed() && !file.isRecovered() && leftNanos > 0;
        HeldCopies.HeldFile held = new HeldCopies.HeldFile(file, nowNanos + leftNanos);
        Predicate<ArchiveRecord> isUploadedNow =
                record -> {
                    if (!(record instanceof Entry)) {
                        // A repeated watermark would seem to set a clock back.
                        return !file.isHeld();
                    }
                    if (!holds || file.ledGroups().contains(record.group())) {
                        return true;
                    }
                    held.add(record);
                    return false;
                };
        OptionalLong readBytes = upload(file, isUploadedNow);
        if (readBytes.isPresent() && held.isEmpty()) {
            spool.delete(file, readBytes.getAsLong());
        } else if (readBytes.isPresent()) {
            copies.add(held);
        }
    }

    /**
     * Creates a log object of the wanted records, if there are any.
     *
     * @return how much of the file could be read, or empty if the upload must be retried
     */
    private OptionalLong upload(SpoolFile file, Predicate<ArchiveRecord> isWanted)
            throws IOException {
        LogObjectName name =
                new LogObjectName(setup.cluster(), setup.node(), setup.incarnation(), sequence + 1);
        LogObjectWriter object = new LogObjectWriter(name, setup.seal());
        boolean hasRecords = false;
        long offset = 0;
        for (byte[] block = spool.read(file, 0); block != null; block = spool.read(file, offset)) {
            offset += SpoolFile.HEAD_BYTES + block.length;
            int length = retain(block, isWanted);
            if (length > 0) {
                object.addEncoded(block, length);
                hasRecords = true;
            }
        }
        if (!hasRecords) {
            return OptionalLong.of(offset);
        }
        // If an earlier attempt has taken the name with other bytes, the file gets the next one.
        boolean hasFile = setup.store().create(name.toString(), object.finish());
        spool.uploaded(new ArchiveReport.Uploaded(name.incarnation(), name.sequence()));
        sequence++;
        return hasFile ? OptionalLong.of(offset) : OptionalLong.empty();
    }

    /** Moves the wanted records to the start of their block, and returns their length. */
    private static int retain(byte[] block, Predicate<ArchiveRecord> isWanted) {
        BinaryReader reader = new BinaryReader(block);
        int length = 0;
        while (reader.remaining() > 0) {
            int from = reader.position();
            if (isWanted.test(ArchiveRecordCodec.read(reader))) {
                System.arraycopy(block, from, block, length, reader.position() - from);
                length += reader.position() - from;
            }
        }
        return length;
    }
}
