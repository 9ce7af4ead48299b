package dev.stator.storagenode.partition;

import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableSettings;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.Command.ExpirySearch;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.SealedRow;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.format.TableMetadata;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.StoreRange;
import dev.stator.storagenode.partition.PartitionHost.Collector;
import dev.stator.storagenode.partition.PartitionHost.ScanEnd;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Deletes a partition's expired items, while this replica leads.
 *
 * <pre>
 *  STARTING ──the search's cursor is read──► SEARCHING ──all items are seen──► WAITING ⇄ DELETING
 * </pre>
 *
 * <p>The store has a row for each item's expiry time, sorted by time, and each write updates it.
 * When time to live is enabled, one search adds the rows of the existing items. A row may be
 * outdated if its item changed during that search. So an item is deleted only if it has expired
 * when the delete is evaluated, and otherwise the outdated row is removed.
 */
final class ExpiryWorker {
    /** The most items that one round deletes. */
    static final int DELETES_MAX = 128;

    static final long DELETES_EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /**
     * On a fully busy shard, the time from one round's start to the next is this many times the
     * round's duration, which leaves most of the time to clients. The factor shrinks with the
     * square of the load.
     */
    static final int PAUSE_FACTOR = 150;

    private static final int PAUSE_FACTOR_MIN = 3;

    /**
     * Each time the deletes fall behind by this much, their share of the time grows by its initial
     * value, so that a table keeps up.
     */
    static final long LATE_SECONDS = TimeUnit.MINUTES.toSeconds(30);

    /** A longer round counts as this long. */
    private static final long ROUND_MILLIS_MAX = 20;

    /** The interval between checks for expired items. */
    static final long CHECK_EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The size of one page of the search for expiry times. */
    private static final int SEARCHED_BYTES = 256 << 10;

    private static final int SEARCHED_ITEMS = 1_000;
    private static final long SEARCH_EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private ReplicaDescriptor partition;
    private final PartitionHost host;
    private final InternalCommands commands;
    private final Deletions writes;

    private final ExpiryCursor cursor = new ExpiryCursor();
    private final ExpiryBacklog backlog = new ExpiryBacklog();

    /**
     * The last LSN of the previous round. The store shows that round's items until it has applied
     * it.
     */
    private long awaitedLsn;

    private @Nullable ExpiryRule rule;
    private long enabledAtMillis;

    /** Rises with each {@link #stop}, so that earlier completions are ignored. */
    private long generation;

    private boolean busy;
    private boolean hasClockMoved;
    private @Nullable ExpirySearch search;
    private long nextNanos;

    /** The delete of an item that seems to have expired. It is submitted like a client's write. */
    record Deletion(PartitionRequest.Expire request, PartitionHost.InternalCaller caller) {}

    /** The part of the partition's write path that expiry needs. */
    interface Deletions {
        void submit(Deletion deletion);

        /** Returns the LSN of this leader's last proposed write. */
        long lastLsn();

        /** Returns the LSN up to which the store has applied the log. */
        long appliedLsn();
    }

    ExpiryWorker(
            ReplicaDescriptor partition,
            PartitionHost host,
            InternalCommands commands,
            Deletions writes) {
        this.partition = partition;
        this.host = host;
        this.commands = commands;
        this.writes = writes;
    }

    /**
     * Takes the range after a split. The expiry times of the child's items are removed as they
     * become due.
     */
    void narrow(ReplicaDescriptor narrowed) {
        partition = narrowed;
    }

    /** Abandons all work, because the leadership has ended or the setting has changed. */
    void stop() {
        generation++;
        busy = false;
        search = null;
        awaitedLsn = 0;
        rule = null;
        enabledAtMillis = 0;
        cursor.restart();
        backlog.clear();
    }

    /** Notes that a committed entry gives an item this expiry time, in seconds since 1970. */
    void committed(long lsn, long seconds) {
        cursor.committed(lsn, seconds);
    }

    /** Notes that the store has applied the log up to this LSN. */
    void applied(long lsn) {
        cursor.applied(lsn);
    }

    /** Makes the next check due at once. */
    void clockMoved() {
        hasClockMoved = true;
    }

    /** Returns the expired items that are not deleted yet. Only the leader knows them. */
    ExpiredItems backlog() {
        return backlog.size();
    }

    /**
     * Does the work that is due.
     *
     * @return the nanoseconds until the next work; {@code Long.MAX_VALUE} if time to live is
     *     disabled
     */
    long advance(Optional<TableMetadata> metadata, long nowNanos) {
        if (metadata.isPresent()) {
            applySetting(metadata.get().definition().timeToLive(), nowNanos);
        }
        if (rule == null) {
            return Long.MAX_VALUE;
        }
        if (hasClockMoved) {
            if (busy) {
                return DELETES_EVERY_NANOS;
            }
            hasClockMoved = false;
            cursor.restart();
            nextNanos = nowNanos;
        }
        if (busy || nextNanos - nowNanos > 0) {
            return busy ? CHECK_EVERY_NANOS : nextNanos - nowNanos;
        }
        if (writes.appliedLsn() < awaitedLsn) {
            host.expediteStore(PartitionHost.Urgency.SOON);
            return DELETES_EVERY_NANOS;
        }
        ExpirySearch known = search;
        if (known == null) {
            start(nowNanos);
        } else if (known.next().isPresent()) {
            nextNanos = nowNanos + SEARCH_EVERY_NANOS;
            searchItems(known.next().get(), nowNanos);
        } else {
            nextNanos = nowNanos + CHECK_EVERY_NANOS;
            deleteExpired(nowNanos);
        }
        return Math.max(0, nextNanos - nowNanos);
    }

    private void applySetting(TableSettings.@Nullable TimeToLive timeToLive, long nowNanos) {
        if (timeToLive == null || !timeToLive.enabled()) {
            if (rule != null) {
                stop();
            }
        } else if (rule == null || timeToLive.changedAtMillis() != enabledAtMillis) {
            stop();
            rule = new ExpiryRule(timeToLive.attributeName());
            enabledAtMillis = timeToLive.changedAtMillis();
            nextNanos = nowNanos;
            backlog.countFrom(nowNanos);
        }
    }

    // ---- The search's cursor

    private void start(long nowNanos) {
        long startedIn = generation;
        busy = true;
        host.read(
                StoreKey.expirySearch(partition.group()),
                row -> {
                    if (startedIn == generation) {
                        busy = false;
                        search = searchIn(row);
                    }
                },
                () -> {
                    if (startedIn == generation) {
                        busy = false;
                        nextNanos = nowNanos + CHECK_EVERY_NANOS;
                    }
                });
    }

    private ExpirySearch searchIn(byte @Nullable [] row) {
        ExpirySearch begin =
                new ExpirySearch(enabledAtMillis, Optional.of(partition.range().from()));
        if (row == null) {
            return begin;
        }
        try {
            ExpirySearch found = SealedRow.expirySearch(row);
            return found.enabledAtMillis() == enabledAtMillis ? found : begin;
        } catch (MalformedEncodingException e) {
            host.corrupt(StoreKey.expirySearch(partition.group()), String.valueOf(e.getMessage()));
            return begin;
        }
    }

    // ---- The search

    private void searchItems(PlacementKey from, long nowNanos) {
        ExpiryRule wanted = rule;
        if (wanted == null) {
            return;
        }
        FoundExpiries page = new FoundExpiries(wanted);
        byte[] end = StoreKey.toExclusive(partition.tableId(), partition.range());
        StoreRange items =
                new StoreRange(
                        partition.range().contains(from)
                                ? StoreKey.of(partition.tableId(), from)
                                : end,
                        end);
        scan(
                items,
                page,
                () -> {
                    Optional<PlacementKey> next = Optional.ofNullable(page.next());
                    propose(page.found, new ExpirySearch(enabledAtMillis, next));
                    if (!busy) { // The log has refused the proposal, for example on a full disk.
                        nextNanos = nowNanos + CHECK_EVERY_NANOS;
                    }
                });
    }

    /** Collects a page of items. Used by one thread at a time. */
    private static final class FoundExpiries extends ExpiryPage {
        private final ExpiryRule rule;
        private final List<Command.Expiry> found = new ArrayList<>();
        private @Nullable PlacementKey last;
        private int items;
        private long bytes;

        FoundExpiries(ExpiryRule rule) {
            this.rule = rule;
        }

        @Override
        boolean add(byte[] key, byte[] value) {
            last = StoreKey.placementKey(key);
            long seconds = rule.secondsOf(StoredItem.parse(value).itemAsStored());
            if (seconds != 0) {
                found.add(new Command.Expiry(seconds, last));
            }
            bytes += value.length;
            return ++items < SEARCHED_ITEMS && bytes < SEARCHED_BYTES;
        }

        @Nullable PlacementKey next() {
            boolean full = items >= SEARCHED_ITEMS || bytes >= SEARCHED_BYTES;
            return full && last != null ? last.next() : null;
        }
    }

    private void propose(List<Command.Expiry> added, ExpirySearch reached) {
        long startedIn = generation;
        busy =
                commands.propose(
                        CommandCodec.encode(
                                new Command.ExpiriesChanged(
                                        added, List.of(), Optional.of(reached))),
                        new InternalCommands.Callback() {
                            @Override
                            public void applied() {
                                if (startedIn == generation) {
                                    busy = false;
                                    search = reached;
                                }
                            }
                        });
    }

    // ---- Deletes

    private void deleteExpired(long nowNanos) {
        ExpiryClock clock = host.expiryClock();
        DueItems page = new DueItems();
        scan(
                cursor.begin(partition.group(), clock, nowNanos),
                page,
                () -> {
                    if (page.due.isEmpty()) {
                        cursor.passed(page.due, false);
                        backlog.clear();
                        return;
                    }
                    backlog.found(page.due, page.due.size() == DELETES_MAX);
                    count(clock.nowSeconds(), nowNanos, () -> delete(page.due, nowNanos));
                });
    }

    private void delete(List<Command.Expiry> due, long nowNanos) {
        busy = true;
        new DeleteRound(due, nowNanos).begin();
    }

    private void count(long nowSeconds, long nowNanos, Runnable then) {
        Optional<StoreRange> uncounted = backlog.uncounted(partition.group(), nowSeconds, nowNanos);
        if (uncounted.isEmpty()) {
            then.run();
            return;
        }
        DueCount page = new DueCount();
        scan(
                uncounted.get(),
                page,
                () -> {
                    if (page.last != null) {
                        backlog.counted(page.items, page.last);
                    }
                    then.run();
                });
    }

    private static final class DueCount extends ExpiryPage {
        private int items;
        private Command.@Nullable Expiry last;

        @Override
        boolean add(byte[] key, byte[] value) {
            last = new Command.Expiry(StoreKey.secondsOfExpiry(key), StoreKey.keyOfExpiry(key));
            return ++items < ExpiryBacklog.COUNTED_MAX;
        }
    }

    private static final class DueItems extends ExpiryPage {
        private final List<Command.Expiry> due = new ArrayList<>();

        @Override
        boolean add(byte[] key, byte[] value) {
            due.add(new Command.Expiry(StoreKey.secondsOfExpiry(key), StoreKey.keyOfExpiry(key)));
            return due.size() < DELETES_MAX;
        }
    }

    /** Items that are deleted together. */
    private final class DeleteRound {
        private final List<Command.Expiry> due;
        private final long beganNanos;
        private final long beganMillis = host.wallClockMillis();
        private final long startedIn = generation;
        private int remaining;
        private int refused;

        DeleteRound(List<Command.Expiry> due, long beganNanos) {
            this.due = due;
            this.beganNanos = beganNanos;
            this.remaining = due.size();
        }

        void begin() {
            List<Command.Expiry> splitOff = new ArrayList<>();
            for (Command.Expiry expiry : due) {
                if (partition.range().contains(expiry.key())) {
                    writes.submit(
                            new Deletion(
                                    new PartitionRequest.Expire(expiry.key(), expiry.seconds()),
                                    this::answered));
                } else {
                    splitOff.add(expiry);
                }
            }
            if (!splitOff.isEmpty()) {
                removeTimes(splitOff);
            }
        }

        private void answered(PartitionResponse response) {
            if (response instanceof PartitionResponse.Written written
                    && written.beforeSizeBytes() > 0) {
                host.itemExpired();
            }
            done(1, response instanceof PartitionResponse.Written);
        }

        private void removeTimes(List<Command.Expiry> gone) {
            boolean taken =
                    commands.propose(
                            CommandCodec.encode(
                                    new Command.ExpiriesChanged(List.of(), gone, Optional.empty())),
                            new InternalCommands.Callback() {
                                @Override
                                public void committed() {
                                    done(gone.size(), true);
                                }
                            });
            if (!taken) {
                done(gone.size(), false);
            }
        }

        private void done(int count, boolean areGone) {
            refused += areGone ? 0 : count;
            remaining -= count;
            if (remaining == 0 && startedIn == generation) {
                busy = false;
                awaitedLsn = Math.max(writes.lastLsn(), commands.lastLsn());
                ended();
            }
        }

        private long pauseNanos() {
            long nowMillis = host.wallClockMillis();
            long tookMillis = Math.clamp(nowMillis - beganMillis, 0, ROUND_MILLIS_MAX);
            long lateSeconds = host.expiryClock().nowSeconds() - due.getFirst().seconds();
            double busy = host.load();
            double factor = Math.max(PAUSE_FACTOR_MIN, PAUSE_FACTOR * busy * busy);
            return (long) (TimeUnit.MILLISECONDS.toNanos(tookMillis) * factor)
                    / (1 + Math.max(0, lateSeconds) / LATE_SECONDS);
        }

        /**
         * Schedules the next round, which retries refused deletes. It comes later if all were
         * refused.
         */
        private void ended() {
            if (refused < due.size()) {
                nextNanos = beganNanos + Math.max(DELETES_EVERY_NANOS, pauseNanos());
            }
            backlog.deleted(due.size() - refused);
            if (refused == 0) {
                cursor.passed(due, due.size() == DELETES_MAX);
            }
        }
    }

    // ---- Reading

    private void scan(StoreRange range, ExpiryPage page, Runnable then) {
        long startedIn = generation;
        busy = true;
        host.scan(
                range.from(),
                range.to(),
                true,
                page,
                new ScanEnd() {
                    @Override
                    public void done() {
                        if (startedIn != generation) {
                            return;
                        }
                        busy = false;
                        byte[] corrupt = page.corruptKey;
                        if (corrupt != null) {
                            host.corrupt(corrupt, page.corruptDetail);
                        }
                        then.run();
                    }

                    @Override
                    public void damaged() {
                        if (startedIn == generation) {
                            busy = false; // The next check retries.
                        }
                    }
                });
    }

    private abstract static class ExpiryPage implements Collector {
        private byte @Nullable [] corruptKey;
        private String corruptDetail = "";

        /** Takes a row, and returns whether the scan should continue. */
        abstract boolean add(byte[] key, byte[] value);

        @Override
        public boolean collect(byte[] key, byte[] value) {
            try {
                return add(key, value);
            } catch (MalformedEncodingException e) {
                corruptKey = key;
                corruptDetail = String.valueOf(e.getMessage());
                return true; // The items after it must still expire.
            }
        }
    }
}
