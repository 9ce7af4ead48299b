package dev.stator.server.recover;

import static dev.stator.server.recover.WrittenDirectory.MEMBERS;
import static dev.stator.server.recover.WrittenDirectory.SILENT;
import static dev.stator.server.recover.WrittenDirectory.entry;
import static dev.stator.server.recover.WrittenDirectory.item;
import static dev.stator.server.recover.WrittenDirectory.key;
import static dev.stator.server.recover.WrittenDirectory.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.Item;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import dev.stator.server.recover.RecoveryFinding.Kind;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Random histories of a table with splits and changes of leader. One node has every entry. The
 * other lags anywhere, also before a split, and may have a longer log that a later leader has
 * replaced.
 */
class TableItemsTest {
    private static final long TABLE = 7;

    @TempDir private Path root;
    private final List<Group> groups = new ArrayList<>();
    private final SortedMap<PlacementKey, Item> expected = new TreeMap<>();
    private final List<RecoveryFinding> findings = new ArrayList<>();

    private static final class Group {
        private final ReplicaDescriptor origin;
        private final long baseLsn;
        private final List<LogEntry> log = new ArrayList<>();
        private final Map<Integer, Group> children = new TreeMap<>();
        private KeyRange range;
        private long round = 1;

        Group(long id, KeyRange range, long baseLsn) {
            this.origin = new ReplicaDescriptor(new GroupId(id), TABLE, range, MEMBERS);
            this.range = range;
            this.baseLsn = baseLsn;
        }

        void add(Command command) {
            log.add(entry(baseLsn + log.size() + 1, round, command));
        }
    }

    private void writeHistory(Random random) {
        groups.add(new Group(2, KeyRange.ALL, 0));
        for (int i = 1; i <= 900; i++) {
            String name = "key" + random.nextInt(300);
            PlacementKey key = key(name);
            Group group =
                    groups.stream().filter(it -> it.range.contains(key)).findAny().orElseThrow();
            group.round += random.nextInt(15) == 0 ? 1 : 0;
            if (i % 250 == 0 && !key.equals(group.range.from())) {
                split(group, key);
            } else if (random.nextInt(5) == 0) {
                group.add(new Command.Changes(List.of(new Command.Change.Delete(key, i))));
                expected.remove(key);
            } else {
                Item item = item(name, new BigInteger(1_500, random).toString(36));
                group.add(new Command.Changes(List.of(put(key, item, i))));
                expected.put(key, item);
            }
        }
    }

    private void split(Group parent, PlacementKey at) {
        KeyRange upper = new KeyRange(at, parent.range.to());
        Group child = new Group(2L + groups.size(), upper, parent.baseLsn + parent.log.size() + 1);
        parent.add(
                new Command.SplitOff(
                        child.origin.group(),
                        upper,
                        MEMBERS,
                        Optional.empty(),
                        new TreeMap<>(),
                        List.of()));
        parent.children.put(parent.log.size(), child);
        parent.range = new KeyRange(parent.range.from(), at);
        groups.add(child);
    }

    /**
     * @param keepsLog whether the first node keeps the entries that the second lacks
     */
    private void writeNodes(Random random, boolean keepsLog) throws IOException {
        Map<Group, Integer> reached = new HashMap<>();
        try (WrittenDirectory lagging = new WrittenDirectory(root.resolve("lagging"), 1)) {
            hostLagging(lagging, groups.getFirst(), random, reached);
        }
        try (WrittenDirectory ahead = new WrittenDirectory(root.resolve("ahead"), 0)) {
            for (Group group : groups) {
                int least =
                        group.children.keySet().stream().reduce(group.log.size() / 2, Math::max);
                int applied = random.nextInt(least, group.log.size() + 1);
                int cut = keepsLog ? Math.min(applied, reached.getOrDefault(group, 0)) : applied;
                ahead.host(group.origin, group.baseLsn, group.log, applied, cut);
            }
        }
    }

    private static void hostLagging(
            WrittenDirectory node, Group group, Random random, Map<Group, Integer> reached)
            throws IOException {
        int end = random.nextInt(group.log.size() * 9 / 10 + 1);
        int applied = random.nextInt(end + 1);
        List<LogEntry> log = new ArrayList<>(group.log.subList(0, end));
        long round = end == 0 ? 0 : log.getLast().ballot().round();
        while (end < group.log.size() && group.log.get(end).ballot().round() == round) {
            log.add(group.log.get(end++));
        }
        reached.put(group, end);
        // It has gone on alone under a deposed leader, further than the group ever got.
        while (0 < end && end < group.log.size() && log.size() < group.log.size() + 5) {
            Command.Change never = put(group.origin.range().from().next(), item("never", ""), 1);
            log.add(
                    entry(
                            group.baseLsn + log.size() + 1,
                            round,
                            new Command.Changes(List.of(never))));
        }
        node.host(group.origin, group.baseLsn, log, applied, random.nextInt(applied + 1));
        for (Map.Entry<Integer, Group> child : group.children.entrySet()) {
            if (child.getKey() <= applied) {
                hostLagging(node, child.getValue(), random, reached);
            }
        }
    }

    private SortedMap<PlacementKey, Item> read(String... nodes) throws Exception {
        SortedMap<PlacementKey, Item> found = new TreeMap<>();
        try (StoppedNodes open =
                StoppedNodes.open(Stream.of(nodes).map(root::resolve).toList(), SILENT)) {
            List<KeySpan> spans = new KnownGroups(open.all()).keySpansOf(TABLE);
            TableItems items = new TableItems(spans);
            items.read((key, item) -> found.put(StoreKey.placementKey(key), item), SILENT);
            assertThat(items.count()).isEqualTo(found.size());
            assertThat(readWithSmallOverlays(spans)).isEqualTo(found);
            findings.clear();
            open.all().forEach(node -> findings.addAll(node.findings()));
            findings.addAll(items.findings());
        }
        return found;
    }

    private static SortedMap<PlacementKey, Item> readWithSmallOverlays(List<KeySpan> spans)
            throws IOException {
        SortedMap<PlacementKey, Item> found = new TreeMap<>();
        for (KeySpan span : spans) {
            KeySpanReader reader = new KeySpanReader(span, new KeyCoverage(), 16 << 10);
            for (var page = reader.next(); page.isPresent(); page = reader.next()) {
                page.get()
                        .rows()
                        .forEach((key, value) ->
                                found.put(
                                        StoreKey.placementKey(key),
                                        StoredItem.parse(value).item()));
            }
        }
        return found;
    }

    private Random begin(long seed, boolean keepsLog) throws IOException {
        Random random = new Random(seed);
        writeHistory(random);
        writeNodes(random, keepsLog);
        return random;
    }

    private void damageStore(Random random) throws IOException {
        for (int i = 0; i < 4; i++) {
            WrittenDirectory.damage(root.resolve("ahead/store"), ".sst", random.nextDouble(0.8));
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void aLaggingNodeFillsTheDamageOfTheFurthest(long seed) throws Exception {
        damageStore(begin(seed, true));
        assertThat(read("lagging", "ahead")).isEqualTo(expected);
        assertThat(findings).extracting(RecoveryFinding::kind).containsExactly(Kind.NOTE);
    }

    @Test
    void oneNodeIsUnconfirmedAndItsDamageIsMissing() throws Exception {
        Random random = begin(7, false);
        assertThat(read("ahead")).isEqualTo(expected);
        assertThat(findings).extracting(RecoveryFinding::kind).containsExactly(Kind.UNCONFIRMED);

        damageStore(random);
        SortedMap<PlacementKey, Item> left = read("ahead");
        assertThat(expected).containsAllEntriesOf(left);
        assertThat(left.size()).isBetween(expected.size() - 60, expected.size() - 1);
        assertThat(findings)
                .extracting(RecoveryFinding::kind)
                .containsExactly(Kind.MISSING, Kind.UNCONFIRMED);
    }

    @Test
    void aFillerThatTheLogsCannotReachIsStale() throws Exception {
        damageStore(begin(8, false));
        assertThat(read("ahead", "lagging")).isNotEqualTo(expected);
        assertThat(findings).extracting(RecoveryFinding::kind).contains(Kind.STALE);
    }

    @Test
    void theWalIsReadPastDamageAndAnotherNodeHasTheLostEntries() throws Exception {
        writeHistory(new Random(9));
        for (int node = 0; node < 2; node++) {
            try (WrittenDirectory directory =
                    new WrittenDirectory(root.resolve("n" + node), node)) {
                for (Group group : groups) {
                    directory.host(group.origin, group.baseLsn, group.log, 0, 0);
                }
            }
            WrittenDirectory.damage(root.resolve("n" + node + "/wal"), ".wal", 0.3 + 0.4 * node);
        }
        SortedMap<PlacementKey, Item> alone = read("n0");
        assertThat(alone.entrySet().stream().filter(expected.entrySet()::contains))
                .hasSizeGreaterThan(expected.size() - 4);
        assertThat(findings).extracting(RecoveryFinding::kind).contains(Kind.DAMAGED, Kind.MISSING);

        assertThat(read("n0", "n1")).isEqualTo(expected);
        assertThat(findings).extracting(RecoveryFinding::kind).doesNotContain(Kind.MISSING);
    }
}
