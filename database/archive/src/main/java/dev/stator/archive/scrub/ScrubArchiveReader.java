package dev.stator.archive.scrub;

import dev.stator.archive.objects.DamagedObjectException;
import dev.stator.archive.objects.MissingObjectException;
import dev.stator.archive.read.ArchiveReader;
import dev.stator.archive.read.ArchivedItem;
import dev.stator.archive.read.ArchivedItems;
import dev.stator.archive.read.NotRestorableException;
import dev.stator.protocol.archive.ArchiveOrders;
import dev.stator.protocol.archive.ArchiveReport.Contradiction;
import dev.stator.protocol.archive.ArchiveReport.ScrubRequests;
import dev.stator.protocol.format.StoreKey;
import dev.stator.replication.GroupId;
import dev.stator.storagenode.partition.PartitionHost.Collector;
import dev.stator.storagenode.shard.port.ArchiveCopy.Outcome;
import dev.stator.storagenode.shard.port.ArchiveCopy.Read;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the archive for the scrub of one node, and keeps what that scrub asks of the archive.
 * {@link #read} blocks, and one thread calls it. Any thread may call the other methods.
 */
public final class ScrubArchiveReader {
    /**
     * Beyond this bound the oldest contradiction is dropped. The next scrub of its partition finds
     * it again.
     */
    static final int CONTRADICTIONS_MAX = 256;

    /** A manifest is used for this long, so that its requests do not grow with the groups. */
    static final long MANIFEST_NANOS = TimeUnit.SECONDS.toNanos(5);

    static final long URGENT_MANIFEST_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** After a failure, the reads that have queued up meanwhile fail without a request. */
    static final long DOWN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long UPLOAD_REQUEST_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final LongFunction<ArchiveReader> readers;
    private final LongSupplier clock;
    private final ScrubOrders orders = new ScrubOrders();

    /** The LSN of each contradiction, until a read sees its full copy. Guarded by this object. */
    private final SequencedMap<GroupId, Long> contradictions = new LinkedHashMap<>();

    /** The epoch that the contradictions are about. Guarded by this object. */
    private long contradictedEpoch;

    /** Guarded by this object. */
    private long uploadsWanted;

    private @Nullable ArchiveReader reader;
    private volatile long readEpoch;
    private long refreshedNanos;
    private long downUntilNanos;
    private long nextRequestNanos;

    /**
     * @param readers opens an epoch
     * @param clock monotonic, in nanoseconds
     */
    public ScrubArchiveReader(LongFunction<ArchiveReader> readers, LongSupplier clock) {
        this.readers = readers;
        this.clock = clock;
        this.downUntilNanos = clock.getAsLong();
        this.nextRequestNanos = downUntilNanos;
    }

    public void apply(ArchiveOrders next) {
        orders.take(next);
    }

    public synchronized ScrubRequests scrubRequests() {
        return new ScrubRequests(
                uploadsWanted,
                contradictions.entrySet().stream()
                        .filter(_ -> contradictedEpoch == orders.epoch())
                        .map(each -> new Contradiction(each.getKey(), each.getValue()))
                        .toList());
    }

    /** Notes that what was read of a group differs from all its replicas at an LSN. */
    public synchronized void contradict(GroupId group, long lsn) {
        if (contradictedEpoch != readEpoch) {
            contradictedEpoch = readEpoch;
            contradictions.clear();
        }
        contradictions.putLast(group, lsn);
        if (contradictions.size() > CONTRADICTIONS_MAX) {
            contradictions.pollFirstEntry();
        }
    }

    /**
     * Returns whether the group's copy is contradicted, and forgets that once it has a full copy.
     */
    private synchronized boolean isContradicted(GroupId group, long lowestLsn) {
        Long lsn = contradictions.get(group);
        if (lsn != null && (lsn <= lowestLsn || contradictedEpoch != readEpoch)) {
            contradictions.remove(group);
        }
        return contradictions.containsKey(group);
    }

    /** Gives the items to the collector under their store keys, in order. */
    public Outcome read(Read read, Collector collector) {
        long epoch = orders.epoch();
        if (orders.excludes(read.table())) {
            return Outcome.NOT_ARCHIVED;
        } else if (epoch == 0 || !(orders.names(read.table()) || orders.omits(read.table()))) {
            return Outcome.BEHIND;
        } else if (downUntilNanos - clock.getAsLong() > 0) {
            return Outcome.UNAVAILABLE;
        }
        try {
            ArchiveReader from = refreshed(epoch, read);
            return orders.omits(read.table()) && from.excerpt().skips(read.table())
                    ? Outcome.NOT_ARCHIVED
                    : read(from, read, collector);
        } catch (NotRestorableException e) {
            return Outcome.SUPERSEDED;
        } catch (MissingObjectException | DamagedObjectException e) {
            return Outcome.DAMAGED;
        } catch (IOException e) {
            downUntilNanos = clock.getAsLong() + DOWN_NANOS;
            return Outcome.UNAVAILABLE;
        }
    }

    private ArchiveReader refreshed(long epoch, Read read) throws IOException {
        if (reader == null || readEpoch != epoch) {
            reader = readers.apply(epoch);
            readEpoch = epoch;
            refreshedNanos = clock.getAsLong() - MANIFEST_NANOS;
        }
        ArchiveReader present = reader;
        long keptNanos = read.isUrgent() ? URGENT_MANIFEST_NANOS : MANIFEST_NANOS;
        if (clock.getAsLong() - refreshedNanos >= keptNanos
                || !present.excerpt().covers(read.table())) {
            present.refresh(read.table());
            refreshedNanos = clock.getAsLong();
        }
        return present;
    }

    private Outcome read(ArchiveReader from, Read read, Collector collector) throws IOException {
        Optional<ArchiveReader.Lsns> lsns = from.lsnsOf(read.group());
        boolean isLost =
                lsns.map(known -> isContradicted(read.group(), known.lowest()))
                        .orElseGet(() -> from.hasLost(read.table(), read.group()));
        if (isLost || lsns.isEmpty() || lsns.get().reached() < read.unchangedSinceLsn()) {
            if (read.isUrgent() && clock.getAsLong() - nextRequestNanos >= 0) {
                nextRequestNanos = clock.getAsLong() + UPLOAD_REQUEST_NANOS;
                wantUploads();
            }
            return isLost ? Outcome.GAP : Outcome.BEHIND;
        }
        long lsn = Math.min(lsns.get().reached(), read.lsn());
        ArchivedItems items = from.atLsn(read.group(), read.range(), lsn);
        for (ArchivedItem item = items.next(); item != null; item = items.next()) {
            byte[] key = StoreKey.of(read.table().value(), item.key());
            if (!collector.collect(key, item.item().unsafeArray())) {
                break;
            }
        }
        return Outcome.READ;
    }

    private synchronized void wantUploads() {
        uploadsWanted++;
    }
}
