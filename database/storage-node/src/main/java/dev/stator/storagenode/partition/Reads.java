package dev.stator.storagenode.partition;

import dev.stator.model.Item;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.GlobalTable;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.items.PartitionRequest.Get;
import dev.stator.protocol.items.PartitionRequest.PageBounds;
import dev.stator.protocol.items.PartitionRequest.Range;
import dev.stator.protocol.items.PartitionRequest.ReadVersion;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.PartitionResponse.Got;
import dev.stator.protocol.items.PartitionResponse.GotVersion;
import dev.stator.protocol.items.PartitionResponse.Page;
import dev.stator.protocol.items.PartitionResponse.Unavailable;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreValue;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.storagenode.partition.PartitionHost.Caller;
import dev.stator.storagenode.vector.SearchPage;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves a replica's reads, from committed state only. A consistent read is admitted on arrival;
 * {@link Partition} explains why that is enough.
 */
final class Reads {
    private static final Got NOTHING = new Got(Optional.empty(), 0);
    private static final Page EMPTY_PAGE = new Page(List.of(), 0, 0, 0, Optional.empty());

    private final PartitionHost host;
    private final ServingState serving;
    private final CommittedItems items;
    private final LocalIndexes indexes;
    private final long tableId;
    private KeyRange ownRange;
    private int gets;
    private int scans;

    /**
     * The scans that wait until the store has applied what was committed at their arrival.
     * Eventually consistent scans wait too, or clients would rarely see what they have just
     * written.
     */
    private final ArrayDeque<WaitingScan> waitingScans = new ArrayDeque<>();

    private boolean closed;

    /** Null until the replica is searched. */
    private @Nullable CachedVectors vectors;

    private record WaitingScan(long lsn, Caller caller, Runnable scan) {}

    Reads(
            PartitionHost host,
            ServingState serving,
            CommittedItems items,
            LocalIndexes indexes,
            ReplicaDescriptor partition) {
        this.host = host;
        this.serving = serving;
        this.items = items;
        this.indexes = indexes;
        this.tableId = partition.tableId();
        this.ownRange = partition.range();
    }

    /**
     * Takes the range after a split. Reads in flight of other keys are refused, since the store may
     * drop these.
     */
    void narrow(KeyRange narrowed) {
        ownRange = narrowed;
        dropVectors();
    }

    void committed(long lsn, List<StoreWrite> writes) {
        if (vectors != null) {
            vectors.committed(lsn, writes);
        }
    }

    void dropVectors() {
        if (vectors != null) {
            vectors.dropAll();
        }
    }

    /** Returns the refusal of a read that a close or a split has overtaken, or null. */
    private @Nullable PartitionResponse refusalAfterRead(boolean isInRange) {
        if (closed) {
            return Refusals.CLOSED;
        }
        return isInRange ? null : Refusals.SPLIT_WHILE_READ;
    }

    void get(Caller caller, Get get) {
        PartitionResponse refusal = refusal(get.consistent());
        if (refusal != null) {
            host.answer(caller, refusal);
            return;
        }
        if (gets >= PartitionLimits.GETS_MAX) {
            host.answer(caller, Refusals.TOO_MANY_READS);
            return;
        }
        gets++;
        byte[] key = StoreKey.of(tableId, get.key());
        items.read(
                key,
                value -> {
                    gets--;
                    PartitionResponse outdated = refusalAfterRead(ownRange.contains(get.key()));
                    host.answer(caller, outdated != null ? outdated : got(get, key, value));
                },
                () -> {
                    gets--;
                    host.answer(caller, Refusals.DAMAGED);
                });
    }

    /**
     * Reads an item for a transaction. This replica must serve, and the item must have no intent.
     *
     * @param maxDeleteMicros supplies the latest timestamp of a committed delete
     */
    void version(Caller caller, ReadVersion read, LongSupplier maxDeleteMicros) {
        if (closed) {
            host.answer(caller, Refusals.CLOSED);
            return;
        }
        if (gets >= PartitionLimits.GETS_MAX) {
            host.answer(caller, Refusals.TOO_MANY_READS);
            return;
        }
        gets++;
        long deletedMicros = maxDeleteMicros.getAsLong();
        byte[] key = StoreKey.of(tableId, read.key());
        items.read(
                key,
                value -> {
                    gets--;
                    boolean nothingDeleted = deletedMicros == maxDeleteMicros.getAsLong();
                    PartitionResponse outdated = refusalAfterRead(ownRange.contains(read.key()));
                    host.answer(
                            caller,
                            outdated != null
                                    ? outdated
                                    : version(read, key, value, nothingDeleted, deletedMicros));
                },
                () -> {
                    gets--;
                    host.answer(caller, Refusals.DAMAGED);
                });
    }

    private PartitionResponse version(
            ReadVersion read,
            byte[] key,
            @Nullable StoreValue value,
            boolean nothingDeleted,
            long deletedMicros) {
        if (value == null) {
            // An item that was created and deleted during the read must not appear never to have
            // existed.
            return nothingDeleted
                    ? new GotVersion(Optional.empty(), false, 0, deletedMicros)
                    : Refusals.CHANGED_WHILE_READ;
        }
        PartitionResponse got = got(new Get(read.key(), true, read.projection()), key, value);
        return got instanceof Got(Optional<Item> item, int sizeBytes)
                ? new GotVersion(item, true, sizeBytes, StoredItem.parse(value).timestampMicros())
                : got;
    }

    /**
     * Refuses all reads, including those in flight, because the replica's rows may now be replaced.
     */
    void close() {
        closed = true;
        dropVectors();
        for (WaitingScan scan : waitingScans) {
            scans--;
            host.answer(scan.caller(), Refusals.CLOSED);
        }
        waitingScans.clear();
    }

    /** Starts the scans that have waited for the store to apply this LSN. */
    void applied(long lsn) {
        WaitingScan next = waitingScans.peek();
        while (next != null && next.lsn() <= lsn) {
            waitingScans.remove();
            next.scan().run();
            next = waitingScans.peek();
        }
    }

    private @Nullable PartitionResponse refusal(boolean consistent) {
        if (closed) {
            return Refusals.CLOSED;
        }
        if (consistent) {
            return serving.refusal();
        }
        return host.servesEventualReads() ? null : Unavailable.TOO_FAR_BEHIND;
    }

    private PartitionResponse got(Get get, byte[] key, @Nullable StoreValue value) {
        if (value == null) {
            return NOTHING;
        }
        try {
            StoredItem stored = StoredItem.parse(value);
            Item answered =
                    get.projection().isPresent()
                            ? get.projection().get().apply(stored.item())
                            : stored.itemAsStored();
            return new Got(Optional.of(answered), stored.sizeBytes());
        } catch (MalformedEncodingException e) {
            host.corrupt(key, String.valueOf(e.getMessage()));
            return Refusals.UNDECODABLE;
        } catch (RuntimeException | StackOverflowError e) {
            host.evaluationFailed(e);
            return Refusals.EVALUATION_FAILED;
        }
    }

    /**
     * Reads a page.
     *
     * @param part the part of the requested range that lies in this partition
     */
    void range(Caller caller, Range range, KeyRange part) {
        PartitionResponse refusal = refusal(range.consistent());
        if (refusal != null) {
            host.answer(caller, refusal);
            return;
        }
        if (storePrefix(range).isEmpty()) {
            host.answer(caller, Refusals.NOT_HERE);
            return;
        }
        if (part.isEmpty()) {
            host.answer(caller, EMPTY_PAGE);
            return;
        }
        whenApplied(
                caller,
                range.search().isPresent()
                        ? () -> search(caller, range, part)
                        : () -> scan(caller, range, part));
    }

    private void search(Caller caller, Range range, KeyRange part) {
        if (vectors == null) {
            vectors =
                    new CachedVectors(
                            host.vectorCache(), items, StoreKey.itemsOf(tableId, KeyRange.ALL));
        }
        CachedVectors cached = vectors;
        cached.schedule(
                StoreKey.itemsOf(tableId, part),
                range.bounds().maxItems(),
                entries ->
                        search(
                                caller,
                                range.of(part, new PageBounds(entries, range.bounds().maxBytes())),
                                part,
                                cached));
    }

    private void search(Caller caller, Range range, KeyRange part, CachedVectors cached) {
        SearchPage page;
        try {
            page = cached.begin(range, StoreKey.itemsOf(tableId, part));
        } catch (RuntimeException e) {
            scans--;
            host.evaluationFailed(e);
            host.answer(caller, Refusals.EVALUATION_FAILED);
            return;
        }
        Consumer<PartitionResponse> end =
                answer -> {
                    scans--;
                    cached.end(page, answer instanceof Page);
                    host.answer(caller, answer);
                };
        host.read(
                page,
                caller,
                () ->
                        end.accept(
                                Objects.requireNonNullElseGet(
                                        refusalAfterRead(holds(part)), () -> page(page))),
                () -> end.accept(Refusals.DAMAGED));
    }

    private void whenApplied(Caller caller, Runnable scan) {
        if (scans >= PartitionLimits.SCANS_MAX) {
            host.answer(caller, Refusals.TOO_MANY_READS);
            return;
        }
        scans++;
        if (!items.allApplied()) {
            waitingScans.add(new WaitingScan(items.committedLsn(), caller, scan));
            host.expediteStore(PartitionHost.Urgency.NOW);
        } else {
            scan.run();
        }
    }

    /**
     * Reads a page of items and tombstones from a key of this partition on.
     *
     * @param global the definition that this replica knows, or null
     */
    void versioned(Caller caller, KeyRange requested, GlobalTable.@Nullable Definition global) {
        PartitionResponse refusal = closed ? Refusals.CLOSED : serving.refusalUntilLoaded();
        if (refusal != null) {
            host.answer(caller, refusal);
            return;
        }
        KeyRange part = ownRange.intersect(requested).orElse(requested);
        VersionedPage page = new VersionedPage(global == null ? "" : global.region(), part);
        Runnable answer =
                () -> {
                    scans--;
                    PartitionResponse outdated = refusalAfterRead(holds(part));
                    host.answer(caller, outdated != null ? outdated : page(page, requested));
                };
        Runnable tombstones = () -> scan(caller, StoreKey.tombstones(tableId), page, answer);
        whenApplied(caller, () -> scan(caller, tableId, page, tombstones));
    }

    private void scan(Caller caller, long prefix, VersionedPage page, Runnable then) {
        StoreRange keys = StoreKey.itemsOf(prefix, page.beginScan());
        host.scan(keys.from(), keys.to(), true, page, endOf(caller, then));
    }

    private PartitionHost.ScanEnd endOf(Caller caller, Runnable then) {
        return new PartitionHost.ScanEnd() {
            @Override
            public long account() {
                return caller.account();
            }

            @Override
            public void done() {
                then.run();
            }

            @Override
            public void damaged() {
                scans--;
                host.answer(caller, Refusals.DAMAGED);
            }
        };
    }

    /** Returns the prefix of the store keys to read; empty if the index does not exist. */
    private OptionalLong storePrefix(Range range) {
        return range.index().isPresent()
                ? indexes.storePrefix(range.index().get().name())
                : OptionalLong.of(tableId);
    }

    private void scan(Caller caller, Range range, KeyRange part) {
        long prefix = storePrefix(range).orElseThrow();
        boolean fetch = range.index().isPresent() && range.index().get().fetch();
        PageCollector collector = new PageCollector(fetch ? ItemFetch.entriesOf(range) : range);
        host.scan(
                StoreKey.from(prefix, part),
                StoreKey.toExclusive(prefix, part),
                range.forward(),
                collector,
                endOf(
                        caller,
                        () -> {
                            PartitionResponse outdated = refusalAfterRead(holds(part));
                            PartitionResponse answer =
                                    outdated != null ? outdated : page(collector);
                            if (fetch && answer instanceof Page entries) {
                                fetch(caller, range, part, entries);
                            } else {
                                scans--;
                                host.answer(caller, answer);
                            }
                        }));
    }

    private boolean holds(KeyRange part) {
        return ownRange.contains(part);
    }

    private void fetch(Caller caller, Range range, KeyRange part, Page entries) {
        new ItemFetch(host, items, indexes, range, entries)
                .start(answer -> {
                    scans--;
                    host.answer(
                            caller,
                            Objects.requireNonNullElse(refusalAfterRead(holds(part)), answer));
                });
    }

    private PartitionResponse page(PageCollector collector) {
        Throwable failure = collector.failure();
        if (failure != null) {
            host.evaluationFailed(failure);
            return Refusals.EVALUATION_FAILED;
        }
        PageCollector.CorruptRow corrupt = collector.corrupt();
        return corrupt == null ? collector.page() : undecodable(corrupt);
    }

    private PartitionResponse page(VersionedPage page, KeyRange requested) {
        PageCollector.CorruptRow corrupt = page.corrupt();
        return corrupt == null ? page.of(requested) : undecodable(corrupt);
    }

    private PartitionResponse page(SearchPage page) {
        SearchPage.Failure failure = page.failure();
        if (failure == null) {
            return page.isFinished() ? page.page() : Refusals.TOO_LATE;
        }
        if (failure.cause() instanceof MalformedEncodingException e) {
            return undecodable(
                    new PageCollector.CorruptRow(failure.key(), String.valueOf(e.getMessage())));
        }
        host.evaluationFailed(failure.cause());
        return Refusals.EVALUATION_FAILED;
    }

    private PartitionResponse undecodable(PageCollector.CorruptRow corrupt) {
        host.corrupt(corrupt.key(), corrupt.detail());
        return Refusals.UNDECODABLE;
    }
}
