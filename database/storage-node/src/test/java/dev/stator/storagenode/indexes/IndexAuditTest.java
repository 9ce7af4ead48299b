package dev.stator.storagenode.indexes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.IndexStatus;
import dev.stator.model.table.TableId;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.messages.IndexMessage.EntriesListed;
import dev.stator.protocol.messages.IndexMessage.FindEntries;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.storagenode.indexes.IndexAudit.Result;
import dev.stator.storagenode.indexes.IndexAudit.Side;
import dev.stator.storagenode.indexes.IndexedTable.Envelope;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Audits an index with missing, stale and leftover entries, while other items are written, the
 * stores and the index lag, messages are lost, and leaders change on both sides. The pages together
 * must name exactly the wrong entries.
 */
class IndexAuditTest {
    private static final int QUIET_ITEMS = 16;
    private static final int BUSY_ITEMS = 4;
    private static final int ACTIONS_MAX = 200_000;

    static LongStream seeds() {
        long first = Long.getLong("stator.seed", 1);
        return LongStream.range(first, first + Long.getLong("stator.seeds", 48));
    }

    @ParameterizedTest(name = "-Dstator.seed={0} -Dstator.seeds=1")
    @MethodSource("seeds")
    void thePagesNameTheWrongEntriesAndNoneThatOnlyLags(long seed) {
        History history = new History(seed);
        assertThat(history.audit(Side.ITEMS)).isEqualTo(history.missingOrStale);
        assertThat(history.audit(Side.ENTRIES)).isEqualTo(history.leftOver);
    }

    private static final class History {
        private final IndexedTable table = new IndexedTable();
        private final SplittableRandom random;
        private final Set<PlacementKey> missingOrStale = new TreeSet<>();
        private final Set<PlacementKey> leftOver = new TreeSet<>();

        /** The wrong rows of the index; empty for a missing one. */
        private final Map<PlacementKey, Optional<byte[]>> wrongRows = new TreeMap<>();

        /** A follower, which yields the batches that the leader's shard would give the audit. */
        private final Replica follower = new Replica(table, table.table);

        private final String padding;
        private final int storeOneIn;
        private long followedLsn;
        private int actions;

        History(long seed) {
            random = new SplittableRandom(seed);
            // A page holds few of the large items.
            padding = seed % 3 == 0 ? "x".repeat(30_000) : "";
            storeOneIn = random.nextBoolean() ? 1 : 12;
            table.recordsInLog = random.nextBoolean();
            table.define(IndexStatus.ACTIVE);
            for (int item = 0; item < QUIET_ITEMS; item++) {
                put("quiet" + item, "old" + item);
            }
            table.settle();
            Map<PlacementKey, byte[]> before = rows();
            for (int item = 0; item < QUIET_ITEMS; item++) {
                switch (random.nextInt(4)) {
                    case 0 -> table.delete("quiet" + item);
                    case 1 -> put("quiet" + item, "new" + item);
                    default -> put("quiet" + item, "old" + item);
                }
            }
            table.settle();
            chooseWrongRows(before, rows());
            spoil();
            table.storesLag = random.nextInt(3) != 0;
        }

        private void put(String pk, String color) {
            String note = (pk.startsWith("quiet") ? padding : "") + random.nextLong();
            table.put(IndexedTable.item(pk, color, note));
        }

        private Map<PlacementKey, byte[]> rows() {
            Map<PlacementKey, byte[]> rows = new TreeMap<>();
            for (int target = 0; target < 2; target++) {
                table.target(target)
                        .leader()
                        .store
                        .forEach((key, value) -> {
                            if (StoreKey.isItem(key)) {
                                rows.put(StoreKey.placementKey(key), value);
                            }
                        });
            }
            return rows;
        }

        private void chooseWrongRows(
                Map<PlacementKey, byte[]> before, Map<PlacementKey, byte[]> now) {
            before.forEach((key, value) -> {
                if (random.nextBoolean()) {
                    wrongRows.put(key, Optional.of(value));
                    (now.containsKey(key) ? missingOrStale : leftOver).add(key);
                }
            });
            for (PlacementKey key : now.keySet()) {
                if (random.nextInt(4) == 0) {
                    wrongRows.put(key, Optional.empty());
                    missingOrStale.add(key);
                }
            }
        }

        private void spoil() {
            wrongRows.forEach((key, row) -> {
                IndexedTable.Group group =
                        table.target(table.target(0).descriptor.range().contains(key) ? 0 : 1);
                byte[] storeKey = StoreKey.of(group.descriptor.tableId(), key);
                group.leader().store.compute(storeKey, (_, _) -> row.orElse(null));
            });
        }

        /** Goes through all pages of a side, and repeats a page that has failed. */
        Set<PlacementKey> audit(Side side) {
            Set<PlacementKey> wrong = new TreeSet<>();
            Optional<PlacementKey> from = Optional.of(PlacementKey.FIRST);
            while (from.isPresent()) {
                for (int left = random.nextInt(30); left > 0; left--) {
                    act();
                }
                Optional<Result> result = auditPage(side, new KeyRange(from.get(), null));
                if (result.isPresent()) {
                    wrong.addAll(result.get().wrong());
                    from = result.get().next();
                }
            }
            return wrong;
        }

        private Optional<Result> auditPage(Side side, KeyRange range) {
            Replica leader = table.table.leader();
            TableId index = table.index().placement().id();
            assertThat(leader.feedSender.auditable()).contains(index);
            follow(leader);
            IndexAudit audit = leader.feedSender.audit(index, side, range);
            int lease = 100;
            while (!audit.advance()) {
                act();
                follow(leader).forEach(audit::onBatch);
                if (leader != table.table.leader()) {
                    // The deposed leader reads on, and does not see what its successor writes.
                    leader.completeScans();
                    if (--lease == 0) {
                        leader.stopLeading();
                    }
                }
            }
            leader.feedSender.endAudit();
            return audit.result();
        }

        private List<StoreBatch> follow(Replica leader) {
            List<StoreBatch> batches = new ArrayList<>();
            while (followedLsn < leader.takenLsn()) {
                batches.add(follower.partition.apply(table.table.log.get((int) followedLsn++)));
            }
            return batches;
        }

        private void act() {
            assertThat(++actions).isLessThan(ACTIONS_MAX);
            switch (random.nextInt(18)) {
                case 0 -> put("busy" + random.nextInt(BUSY_ITEMS), "c" + random.nextInt(6));
                case 1 -> {
                    if (random.nextInt(3) == 0) {
                        table.delete("busy" + random.nextInt(BUSY_ITEMS));
                    }
                }
                case 2, 3 -> table.table.commitNext();
                case 4 -> {
                    if (random.nextInt(storeOneIn) == 0) {
                        table.table.store();
                    }
                }
                case 5, 6 -> table.target(random.nextInt(2)).commitNext();
                case 7 -> table.target(random.nextInt(2)).store();
                case 8, 9, 10, 11 -> deliver();
                case 12, 13 -> table.table.leader().completeScans();
                case 14 -> table.pass(random.nextLong(FeedTarget.RESEND_NANOS / 2));
                case 15, 16 -> completeReads(table.target(random.nextInt(2)).leader());
                default -> elect();
            }
        }

        private void deliver() {
            if (!table.wire.isEmpty()) {
                Envelope envelope = table.wire.get(random.nextInt(table.wire.size()));
                switch (random.nextInt(12)) {
                    case 0 -> table.wire.remove(envelope);
                    case 1 -> repeat(envelope);
                    default -> {
                        table.wire.remove(envelope);
                        repeat(envelope);
                    }
                }
            }
        }

        private void repeat(Envelope envelope) {
            if (envelope.message() instanceof FindEntries find) {
                Replica target = Objects.requireNonNull(table.groups.get(find.group())).leader();
                Consumer<EntriesListed> send =
                        page -> table.wire.add(new Envelope(page, target, envelope.from()));
                new EntryLookup(target.partition, target, find, found -> found.ifPresent(send))
                        .begin();
            } else {
                table.repeat(envelope);
            }
        }

        private void completeReads(Replica target) {
            target.completeScans();
            target.completeReads();
        }

        private void feedIndex() {
            for (int turn = 0; turn < 4; turn++) {
                table.commit();
                for (Envelope envelope : List.copyOf(table.wire)) {
                    if (envelope.from() == table.table.leader()
                            || envelope.to() == table.table.leader()) {
                        table.deliver(envelope);
                    }
                }
            }
        }

        private void elect() {
            switch (random.nextInt(20)) {
                case 0 -> {
                    table.table.elect();
                    table.table.leader().completeScans();
                    // The index takes a change that the deposed leader does not know.
                    for (int item = 0; item < BUSY_ITEMS; item++) {
                        put("busy" + item, "c" + random.nextInt(6));
                    }
                    feedIndex();
                }
                case 1 -> {
                    table.target(random.nextInt(2)).elect();
                    spoil();
                }
                default -> {}
            }
        }
    }
}
