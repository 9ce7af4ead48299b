package dev.stator.storagenode.shard.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.ItemSize;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.messages.MetadataMessage.GroupContents;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.tables.Contents;
import dev.stator.replication.GroupId;
import dev.stator.storagenode.partition.PartitionHost.Collector;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ItemCountScanTest {
    private static final StoreRange EVERYTHING =
            new StoreRange(new byte[0], new byte[] {(byte) 0xFF});

    private static final byte[] ENTRIES = {(byte) 0xFF, 1};
    private static final byte[] ENTRIES_END = {(byte) 0xFF, 2};

    private final TreeMap<byte[], byte[]> store = new TreeMap<>(Arrays::compareUnsigned);
    private final TreeMap<GroupId, Group> groups = new TreeMap<>();
    private final Pages pages = new Pages();
    private long sizeBytesMax = Long.MAX_VALUE;
    private final ItemCountScan scan = new ItemCountScan(pages, () -> sizeBytesMax, 0);
    private long now;

    /** Scans wait until they are let go on. */
    private final class Pages implements ItemCountScan.Scanner {
        private final List<Runnable> waiting = new ArrayList<>();
        private int scans;
        private boolean damaged;

        @Override
        public void scan(
                StoreRange range, Collector collector, Runnable done, Consumer<String> failed) {
            scans++;
            waiting.add(() -> {
                if (damaged) {
                    failed.accept("a bad block");
                    return;
                }
                for (Map.Entry<byte[], byte[]> each :
                        store.subMap(range.from(), range.to()).entrySet()) {
                    if (!collector.collect(each.getKey(), each.getValue())) {
                        break;
                    }
                }
                done.run();
            });
        }
    }

    private static final class Group implements ItemCountScan.Countable {
        private final GroupId id;
        private boolean leads = true;
        private long ballotRound = 1;
        private long appliedLsn = 1;
        private final SequencedMap<String, StoreRange> indexes = new LinkedHashMap<>();
        private final List<String> damage = new ArrayList<>();

        Group(long id) {
            this.id = new GroupId(id);
        }

        @Override
        public GroupId id() {
            return id;
        }

        @Override
        public boolean countable() {
            return leads;
        }

        @Override
        public long ballotRound() {
            return ballotRound;
        }

        @Override
        public long appliedLsn() {
            return appliedLsn;
        }

        @Override
        public StoreRange items() {
            return EVERYTHING;
        }

        @Override
        public SequencedMap<String, StoreRange> localIndexes() {
            return indexes;
        }

        @Override
        public void damaged(String detail) {
            damage.add(detail);
        }

        @Override
        public void corrupt(byte[] key, String detail) {
            damage.add(detail);
        }
    }

    private Group group(long id) {
        Group group = new Group(id);
        groups.put(group.id, group);
        return group;
    }

    private static Item item(int number, int bytes) {
        return Item.of(
                Map.of(
                        "k", new AttributeValue.S("key" + number),
                        "v", new AttributeValue.S("x".repeat(bytes))));
    }

    private void put(int number, Item item) {
        byte[] key = "key%06d".formatted(number).getBytes(StandardCharsets.UTF_8);
        store.put(key, StoredItem.of(item, 1, ItemSize.of(item)).bytes());
    }

    private void tick() {
        now += ItemCountScan.PAGE_EVERY_NANOS;
        scan.onTick(groups, each -> each, now);
    }

    private void endScans() {
        List<Runnable> ready = List.copyOf(pages.waiting);
        pages.waiting.clear();
        ready.forEach(Runnable::run);
    }

    private void pass(int ticks) {
        for (int i = 0; i < ticks; i++) {
            tick();
            endScans();
        }
    }

    @Test
    void countsOverManyPages() {
        Group group = group(7);
        long bytes = 0;
        for (int i = 0; i < 300; i++) {
            Item item = item(i, 5_000);
            bytes += ItemSize.of(item);
            put(i, item);
        }
        pass(2);
        assertThat(counted()).as("not counted to the end yet").isEmpty();
        pass(2);
        assertThat(counted())
                .containsExactly(
                        new GroupContents(
                                group.id, 1, new Contents(300, bytes), new LinkedHashMap<>()));
    }

    @Test
    void aGroupThatKeepsChangingRestsBetweenItsCounts() {
        Group group = group(7);
        put(1, item(1, 5 * ItemCountScan.BYTES_OF_A_SECOND_OF_REST));
        pass(1);
        group.appliedLsn++;
        pass(20);
        assertThat(pages.scans).as("in five seconds").isEqualTo(1);
        pass(1);
        assertThat(pages.scans).isEqualTo(2);
    }

    @Test
    void readsOnePageInItsTimeAndNoMore() {
        Group group = group(7);
        put(1, item(1, 10));
        tick();
        scan.onTick(groups, each -> each, now);
        scan.onTick(groups, each -> each, now + ItemCountScan.PAGE_EVERY_NANOS);
        assertThat(pages.scans).as("the first page is still being read").isEqualTo(1);
        endScans();
        group.appliedLsn++;
        scan.onTick(groups, each -> each, now + 2 * ItemCountScan.PAGE_EVERY_NANOS);
        scan.onTick(groups, each -> each, now + 3 * ItemCountScan.PAGE_EVERY_NANOS - 1);
        assertThat(pages.scans).isEqualTo(2);
    }

    @Test
    void countsAgainOnlyWhatHasChanged() {
        Group changed = group(3);
        group(4);
        pass(5);
        assertThat(pages.scans).as("one page for each").isEqualTo(2);
        changed.appliedLsn++;
        put(1, item(1, 10));
        pass(5);
        assertThat(pages.scans).isEqualTo(3);
        assertThat(counted().getFirst().items().itemCount()).isEqualTo(1);
    }

    @Test
    void aLeaderThatIsNoMoreTellsNothing() {
        Group group = group(3);
        put(1, item(1, 10));
        tick();
        group.leads = false;
        endScans();
        assertThat(counted()).isEmpty();
        group.leads = true;
        group.ballotRound = 2;
        pass(2);
        assertThat(counted().getFirst().ballotRound()).isEqualTo(2);
        scan.forget(group.id);
        assertThat(counted()).isEmpty();
    }

    @Test
    void whatIsUndecodableOrDamagedIsReported() {
        Group group = group(3);
        store.put(new byte[] {1}, new byte[] {1, 2, 3});
        pass(1);
        assertThat(group.damage).hasSize(1);
        assertThat(counted()).as("the count goes on").hasSize(1);
        scan.forget(group.id);
        store.clear();
        pages.damaged = true;
        group.appliedLsn++;
        pass(1);
        assertThat(group.damage).hasSize(2).contains("a bad block");
        assertThat(counted()).isEmpty();
        pages.damaged = false;
        pass(1);
        assertThat(counted()).hasSize(1);
    }

    @Test
    void countsTheEntriesOfLocalIndexes() {
        Group group = group(3);
        group.indexes.put("by-v", new StoreRange(ENTRIES, ENTRIES_END));
        group.indexes.put("by-w", new StoreRange(ENTRIES_END, StoreRange.after(ENTRIES_END)));
        put(1, item(1, 10));
        put(2, item(2, 10));
        Item entry = item(1, 2);
        byte[] value = StoredItem.of(entry, 1, ItemSize.of(entry)).bytes();
        store.put(StoreRange.after(ENTRIES), value);
        pass(1);
        assertThat(counted()).isEmpty();
        pass(2);
        GroupContents counted = counted().getFirst();
        assertThat(counted.items().itemCount()).isEqualTo(2);
        assertThat(counted.localIndexes())
                .containsExactly(
                        Map.entry("by-v", new Contents(1, ItemSize.of(entry))),
                        Map.entry("by-w", Contents.NONE));
    }

    @Test
    void aGroupThatIsTooLargeIsToBeSplitBehindHalfOfWhatItMayHave() {
        Group group = group(7);
        byte[] stored = StoredItem.of(item(100, 5_000), 1, ItemSize.of(item(100, 5_000))).bytes();
        IntStream.range(0, 300)
                .forEach(i -> store.put(StoreKey.of(1, PlacementKey.atHash(i)), stored));
        sizeBytesMax = 200L * ItemSize.of(item(100, 5_000));
        pass(1);
        assertThat(scan.oversized()).isEmpty();
        pass(1);
        assertThat(scan.oversized())
                .singleElement()
                .satisfies(finding -> assertThat(finding.key()).contains(PlacementKey.atHash(100)));
        scan.forget(group.id);
        assertThat(scan.oversized()).isEmpty();
    }

    private List<GroupContents> counted() {
        return groups.keySet().stream().flatMap(id -> scan.contents(id).stream()).toList();
    }
}
