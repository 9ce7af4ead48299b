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
 * Deletes the items of a partition whose time to live has passed, where this replica leads.
 *
 * <pre>
 *  STARTING ──it is known how far──► SEARCHING ──all items──► WAITING ⇄ DELETING
 *             items were searched    for their times          for the next time
 * </pre>
 *
 * <p>The store keeps for each item when it expires, in the order of these times: a change of an
 * item changes that with it. Items that are older than the table's time to live are searched once
 * for theirs. What is kept may be out of date for an item that changed during that search; so an
 * item is deleted only if it has expired when the delete is evaluated, and what was out of date is
 * removed.
 */
final class ExpiryWorker {
    /** Items that are deleted at a time, and how often at most. */
    static final int DELETES_MAX = 128;

    static final long DELETES_EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /**
     * For how many times as long as a round took no other one begins on a busy shard, so that most
     * of the time is the clients'. With less load the pause shrinks by its square.
     */
    static final int PAUSE_FACTOR = 150;

    private static final int PAUSE_FACTOR_MIN = 3;

    /** For each such time that items are late, as much of the time again: a table must keep up. */
    static final long LATE_SECONDS = TimeUnit.MINUTES.toSeconds(30);

    /** A round that took longer counts as one of this time. */
    private static final long ROUND_MILLIS_MAX = 20;

    /** How often it is looked whether a time has passed. */
    static final long CHECK_EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** What is read at a time in search of items that expire. */
    private static final int SEARCHED_BYTES = 256 << 10;

    private static final int SEARCHED_ITEMS = 1_000;
    private static final long SEARCH_EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private ReplicaDescriptor partition;
    private final PartitionHost host;
    private final InternalCommands commands;
    private final Deletions writes;

    private final ExpiryCursor cursor = new ExpiryCursor();
    private final ExpiryBacklog backlog = new ExpiryBacklog();

    /** What was deleted up to this entry is still in the store until that has it. */
    private long awaitedLsn;

    private @Nullable ExpiryRule rule;
    private long enabledAtMillis;

    /** Counts what ends all that is under way. */
    private long generation;

    private boolean busy;
    private @Nullable ExpirySearch search;
    private long nextNanos;

    /** One item that seems to have expired; to be submitted as the write of a client is. */
    record Deletion(PartitionRequest.Expire request, PartitionHost.InternalCaller caller) {}

    /** The writes of the partition, as far as they are needed here. */
    interface Deletions {
        void submit(Deletion deletion);

        /** The last write of this leader. */
        long lastLsn();

        /** Up to where the store has the log. */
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

    /** The partition was split; when the child's items expire is forgotten as it comes up. */
    void narrow(ReplicaDescriptor narrowed) {
        partition = narrowed;
    }

    /** The replica leads no more, or has to begin anew. */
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

    /** An item expires at this time from a committed entry on, in seconds since 1970. */
    void committed(long lsn, long seconds) {
        cursor.committed(lsn, seconds);
    }

    /** The store has the log up to this entry. */
    void applied(long lsn) {
        cursor.applied(lsn);
    }

    /** What has expired and is still there, where this replica leads. */
    ExpiredItems backlog() {
        return backlog.size();
    }

    /**
     * Does what is due.
     *
     * @return for how long nothing is to be done; {@code Long.MAX_VALUE} where items do not expire
     */
    long advance(Optional<TableMetadata> metadata, long nowNanos) {
        if (metadata.isPresent()) {
            applySetting(metadata.get().definition().timeToLive(), nowNanos);
        }
        if (rule == null) {
            return Long.MAX_VALUE;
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
        } else if (timeToLive.changedAtMillis() != enabledAtMillis) {
            stop();
            rule = new ExpiryRule(timeToLive.attributeName());
            enabledAtMillis = timeToLive.changedAtMillis();
            nextNanos = nowNanos;
            backlog.countFrom(nowNanos);
        }
    }

    // ---- How far items were searched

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
                    if (!busy) { // As where the disk is full.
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
        long nowSeconds = TimeUnit.MILLISECONDS.toSeconds(host.wallClockMillis());
        DueItems page = new DueItems();
        scan(
                cursor.begin(partition.group(), nowSeconds, nowNanos),
                page,
                () -> {
                    if (page.due.isEmpty()) {
                        cursor.passed(page.due, false);
                        backlog.clear();
                        return;
                    }
                    backlog.found(page.due, page.due.size() == DELETES_MAX);
                    count(nowSeconds, nowNanos, () -> delete(page.due, nowNanos));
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
            long lateSeconds =
                    TimeUnit.MILLISECONDS.toSeconds(nowMillis) - due.getFirst().seconds();
            double busy = host.load();
            double factor = Math.max(PAUSE_FACTOR_MIN, PAUSE_FACTOR * busy * busy);
            return (long) (TimeUnit.MILLISECONDS.toNanos(tookMillis) * factor)
                    / (1 + Math.max(0, lateSeconds) / LATE_SECONDS);
        }

        /** What was refused is tried again; not at once where that was everything. */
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
                            busy = false; // The next look tries again.
                        }
                    }
                });
    }

    private abstract static class ExpiryPage implements Collector {
        private byte @Nullable [] corruptKey;
        private String corruptDetail = "";

        /** Returns whether the next one is wanted. */
        abstract boolean add(byte[] key, byte[] value);

        @Override
        public boolean collect(byte[] key, byte[] value) {
            try {
                return add(key, value);
            } catch (MalformedEncodingException e) {
                corruptKey = key;
                corruptDetail = String.valueOf(e.getMessage());
                return true; // The items behind it expire all the same.
            }
        }
    }
}
