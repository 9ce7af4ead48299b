package dev.stator.archive.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.archive.log.LogObjectName;
import dev.stator.archive.manifest.Manifests;
import dev.stator.archive.objects.BlockSeal;
import dev.stator.archive.read.ArchiveReader;
import dev.stator.archive.read.ArchivedItem;
import dev.stator.archive.read.ArchivedItems;
import dev.stator.archive.read.NotRestorableException;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.archive.sortedrun.MergingCursor;
import dev.stator.archive.sortedrun.SortedRunRange;
import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveAssignment;
import dev.stator.protocol.archive.ArchiveAssignment.Pin;
import dev.stator.protocol.archive.ArchiveReport.Contradiction;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.archive.ArchiveStatus.Finding.Kind;
import dev.stator.protocol.archive.ArchiveStatus.Gap;
import dev.stator.protocol.archive.ArchiveStatus.State;
import dev.stator.protocol.archive.ArchiveStatus.Window;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.protocol.format.ArchiveRecord.ItemVersion;
import dev.stator.replication.GroupId;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random histories of tables, replicas, workers and the store against {@link ModelTable}. Whatever
 * a reader gives must be right, and whatever a window or a pin promises it must give. In the end
 * every table is restorable again, and the store has nothing but what the manifest names.
 */
@Tag("slow")
class ArchiveModelTest {
    private static final int SEEDS = Integer.getInteger("stator.seeds", 12);
    private static final int ACTIONS = 1200;
    private static final long SECOND = TestArchive.SECOND;

    @Test
    void theReaderGivesWhatWindowsPromiseAndNothingWrong() {
        Long given = Long.getLong("stator.seed");
        long first = given != null ? given : new Random().nextLong();
        for (int i = 0; i < (given != null ? 1 : SEEDS); i++) {
            try {
                new History(first + i).changingPeriods().run();
            } catch (AssertionError | IOException | RuntimeException e) {
                throw new AssertionError(
                        "replay with -Dtest=ArchiveModelTest -Dstator.seed=" + (first + i), e);
            }
        }
    }

    @Test
    void aSpanThatBeginsInAGapOffersNoTimeBeyondItsLeadersWatermark() throws IOException {
        new History(1232016332404932307L).run();
    }

    @Test
    void theDigestOfAnEntryThatWasJustCompactedIsTheLastToGiveWay() throws IOException {
        new History(1384679400355139289L).run();
    }

    @Test
    void theDigestOfAnEntryThatWasJustCompactedIsNotJoinedToAnEarlierOne() throws IOException {
        new History(1509656041375070201L).changingPeriods().run();
    }

    @Test
    void aParentsLateFullCopyDoesNotShowItsChildsWrongCopy() throws IOException {
        new History(-6359979500469785025L).changingPeriods().run();
    }

    private record Deposed(Archiver archiver, ArchiveAssignment assignment) {}

    /** A read that goes on while the archiver merges and deletes. */
    private record SlowRead(
            ArchivedItems items, Deque<Map.Entry<PlacementKey, Bytes>> expected, Pin pin) {}

    private static final class History {
        private final Random random;
        private final TestArchive archive;
        private long retentionMicros;
        private boolean changesPeriods;

        /** No period that an archiver could know has yet given up this point in time of a table. */
        private final Map<TableId, Long> keptFromMicros = new HashMap<>();

        /** Without losses no entry is lost by all nodes, and no object by the store. */
        private final boolean hasLosses;

        private final List<ModelTable> tables = new ArrayList<>();
        private final List<Deque<List<ArchiveRecord>>> spools = new ArrayList<>();
        private final Map<GroupId, Long> fullCopyOrderedMicros = new HashMap<>();
        private final Map<TableId, Long> latestMicros = new HashMap<>();
        private final Map<String, byte[]> originals = new HashMap<>();
        private long ids = 10;
        private @Nullable Deposed deposed;
        private @Nullable SlowRead slowRead;

        History(long seed) {
            random = new Random(new SplittableRandom(seed).nextLong());
            hasLosses = random.nextInt(4) > 0;
            retentionMicros = (random.nextBoolean() ? 10 : 100) * SECOND;
            long holeWait = hasLosses ? (2 + random.nextInt(10)) * SECOND : TestArchive.DAY;
            archive =
                    new TestArchive(
                            new FaultyStore(random),
                            BlockSeal.PLAIN,
                            new ArchiverOptions(
                                    4096L << random.nextInt(4),
                                    holeWait,
                                    0,
                                    100 * SECOND,
                                    (3 + random.nextInt(40)) * SECOND,
                                    random.nextInt(3) * SECOND,
                                    0,
                                    seed % 3 == 0 ? 1 : Manifests.SECTION_GROUPS,
                                    false));
            archive.workers.count = Math.floorMod(seed >> 8, 4);
            archive.workers.lossRate = Math.floorMod(seed >> 10, 3) * 0.1;
            for (int node = 0; node < TestArchive.NODES; node++) {
                spools.add(new ArrayDeque<>());
            }
        }

        History changingPeriods() {
            changesPeriods = true;
            return this;
        }

        void run() throws IOException {
            createTable();
            archive.store.failureRate = random.nextBoolean() ? 0 : 0.03;
            for (int i = 0; i < ACTIONS; i++) {
                archive.nowMicros += random.nextLong(SECOND / 3);
                act();
            }
            endFaults();
        }

        private <T> T any(List<T> elements) {
            return elements.get(random.nextInt(elements.size()));
        }

        private void act() throws IOException {
            ModelTable table = any(tables.stream().filter(this::isNamed).toList());
            ModelTable.Group group = any(table.groups);
            int node = random.nextInt(TestArchive.NODES);
            int action = random.nextInt(100);
            if (action < 35) {
                table.write(archive.nowMicros);
            } else if (action < 45) {
                spool(node, group);
            } else if (action < 53) {
                emitWatermarks(node, table);
            } else if (action < 68) {
                upload(node, 1 + random.nextInt(30));
            } else if (action < 86) {
                stepArchivers();
            } else if (action < 90) {
                orderFullCopies(node);
            } else if (action < 93) {
                verify(any(tables));
                readOn();
            } else if (action < 98) {
                change(table, group, node);
            } else if (hasLosses) {
                lose(table, group, node);
            }
        }

        private boolean isNamed(ModelTable table) {
            return archive.tables.containsKey(table.id);
        }

        private void name(ModelTable table) {
            notePeriods(archive.assignment());
            if (changesPeriods) {
                retentionMicros = any(List.of(5, 20, 100)) * SECOND;
            }
            archive.name(table.id, retentionMicros, table.partitions());
        }

        private void notePeriods(ArchiveAssignment assignment) {
            assignment
                    .tables()
                    .forEach(table ->
                            keptFromMicros.merge(
                                    table.id(),
                                    archive.nowMicros - table.retentionMillis() * 1_000,
                                    Math::max));
        }

        /** A table may be older than the archive. */
        private void createTable() {
            ModelTable table = new ModelTable(new TableId(tables.size()), random);
            int count = 1 + random.nextInt(2);
            for (int i = 0; i < count; i++) {
                table.groups.add(
                        new ModelTable.Group(new GroupId(ids++), 0, KeyRange.segment(i, count)));
                table.placeholder(table.groups.getLast());
            }
            if (hasLosses && random.nextBoolean()) {
                for (int i = 0; i < 30; i++) {
                    table.write(archive.nowMicros);
                }
                table.groups.forEach(group -> Arrays.fill(group.spooled, group.lsn()));
            }
            tables.add(table);
            name(table);
        }

        private void change(ModelTable table, ModelTable.Group group, int node) {
            switch (random.nextInt(12)) {
                case 0, 1, 2 -> table.split(new GroupId(ids++));
                case 3, 4 -> name(table);
                case 5 -> {
                    if (tables.size() < 3) {
                        createTable();
                    } else if (archive.tables.size() == 3) {
                        archive.tables.remove(table.id);
                    }
                }
                case 6 -> {
                    deposed = new Deposed(archive.archiver, archive.assignment());
                    archive.succeed();
                }
                case 7 -> {
                    archive.restart(node);
                    group.spooled[node] =
                            Math.max(group.firstLsn, group.spooled[node] - random.nextInt(20));
                }
                case 8 -> {
                    // A snapshot has filled the replica. The first node never needs one.
                    if (node > 0) {
                        group.spooled[node] = group.lsn();
                    }
                }
                case 9 -> table.placeholder(group);
                default -> pin(table);
            }
        }

        private void spool(int node, ModelTable.Group group) {
            while (group.spooled[node] < group.lsn()) {
                spools.get(node)
                        .add(
                                List.of(
                                        group.log.get(
                                                (int) (group.spooled[node]++ - group.firstLsn))));
            }
        }

        private void emitWatermarks(int node, ModelTable table) {
            for (ModelTable.Group group : table.groups) {
                int leader = random.nextInt(4) == 0 ? random.nextInt(TestArchive.NODES) : node;
                spool(leader, group);
                spools.get(leader)
                        .add(
                                List.of(
                                        table.watermark(
                                                group,
                                                archive.nowMicros - random.nextLong(2 * SECOND))));
            }
        }

        private void upload(int node, int blocksMax) {
            List<List<ArchiveRecord>> blocks = new ArrayList<>();
            while (blocks.size() < blocksMax && !spools.get(node).isEmpty()) {
                blocks.add(spools.get(node).removeFirst());
            }
            if (!blocks.isEmpty()) {
                archive.upload(node, blocks);
            }
        }

        private void stepArchivers() {
            for (int i = random.nextInt(8); i >= 0; i--) {
                archive.step();
                if (deposed != null && random.nextInt(4) == 0) {
                    long createdBytes = archive.store.createdBytes;
                    deposed.archiver()
                            .step(deposed.assignment(), archive.nowMicros, archive.nowNanos());
                    if (archive.store.createdBytes > createdBytes) {
                        notePeriods(deposed.assignment());
                    }
                }
            }
            ArchiveStatus status = archive.archiver.status();
            assertThat(status.state()).isNotEqualTo(State.FOREIGN);
            if (!hasLosses) {
                assertThat(status.findings()).isEmpty();
                notePeriods(archive.assignment());
                for (Window window : status.windows()) {
                    if (archive.tables.containsKey(window.table())) {
                        assertThat(window.earliestMicros())
                                .as("the earliest moment")
                                .isLessThanOrEqualTo(keptFromMicros.get(window.table()));
                    }
                    assertThat(window.gaps()).allMatch(gap -> gap.toMicros() == Gap.OPEN);
                    assertThat(window.latestMicros())
                            .isGreaterThanOrEqualTo(latestMicros.getOrDefault(window.table(), 0L));
                    latestMicros.put(window.table(), window.latestMicros());
                }
            }
        }

        private void orderFullCopies(int node) {
            List<GroupId> wanted = archive.archiver.status().wantedFullCopies();
            for (ModelTable table : tables) {
                for (ModelTable.Group group : table.groups) {
                    boolean isDue =
                            archive.nowMicros - fullCopyOrderedMicros.getOrDefault(group.id, 0L)
                                    > 8 * SECOND;
                    if (hasLosses
                            && isNamed(table)
                            && isDue
                            && (wanted.contains(group.id) || random.nextInt(60) == 0)) {
                        fullCopyOrderedMicros.put(group.id, archive.nowMicros);
                        fullCopy(node, table, group, random.nextInt(5) > 0);
                    }
                }
            }
        }

        private void fullCopy(
                int node, ModelTable table, ModelTable.Group group, boolean isComplete) {
            spool(node, group);
            List<ArchiveRecord> records = table.fullCopy(group, ids++);
            if (!isComplete) {
                records.remove(random.nextInt(records.size()));
            }
            records.forEach(record -> spools.get(node).add(List.of(record)));
        }

        private void lose(ModelTable table, ModelTable.Group group, int node) throws IOException {
            switch (random.nextInt(10)) {
                case 8 -> {
                    originals.forEach(archive.store::replace);
                    originals.clear();
                }
                case 0, 1 -> Arrays.fill(group.spooled, group.lsn());
                case 2 -> spools.get(node).clear();
                case 3, 4 -> damage(LogObjectName.prefix(TestArchive.CLUSTER));
                case 5, 9 -> {
                    // The check reads only what a manifest names, so no merge may be in flight.
                    quiet();
                    damage(archive.epoch().sortedRunsPrefix());
                    archive.checkRequest++;
                    assertThat(quiet().check().servedRequest()).isEqualTo(archive.checkRequest);
                }
                case 6 -> uploadWrongCopy(table, group, node);
                default -> archive.contradictions.add(new Contradiction(group.id, group.lsn()));
            }
        }

        private void damage(String prefix) throws IOException {
            List<String> names = archive.store.names(prefix);
            if (names.isEmpty()) {
                return;
            }
            String name = any(names);
            originals.putIfAbsent(name, archive.store.objects.read(name));
            if (random.nextBoolean()) {
                archive.store.objects.delete(name);
            } else {
                archive.store.flipBit(name);
            }
        }

        /** Nothing shows that the first copy is wrong before the second one is compacted. */
        private void uploadWrongCopy(ModelTable table, ModelTable.Group group, int node) {
            table.placeholder(group);
            PlacementKey key =
                    table.keys.stream()
                            .filter(group.range()::contains)
                            .findFirst()
                            .orElse(group.range().from());
            ItemVersion wrong =
                    new ItemVersion(
                            key,
                            archive.nowMicros - random.nextLong(20 * SECOND),
                            Bytes.wrap(new byte[] {2}));
            if (!quiet().manifest()
                    .hasCompacted(TestArchive.node(node), archive.uploads.get(node))) {
                return; // The archiver waits for a bad object of this node.
            }
            archive.upload(
                    node,
                    new ArchiveRecord.Entry(group.id, table.id, group.lsn(), List.of(wrong)),
                    group.log.getLast());
            assertThat(quiet().findings())
                    .anyMatch(finding ->
                            finding.kind() == Kind.COPIES_DIFFER
                                    && finding.group().equals(Optional.of(group.id)));
        }

        /** Lets the archiver do all its work with a store that answers. */
        private ArchiveStatus quiet() {
            double rate = archive.store.failureRate;
            archive.store.failureRate = 0;
            ArchiveStatus status = archive.drainAfter(SECOND);
            // The log object of an owed sorted run may be lost.
            for (int reads = 0; reads < Epoch.READS && !status.lastError().isEmpty(); reads++) {
                status = archive.drainAfter(SECOND);
            }
            archive.store.failureRate = rate;
            return status;
        }

        private long timeOf(Window window) {
            List<Long> edges =
                    new ArrayList<>(List.of(window.earliestMicros(), window.latestMicros()));
            for (Gap gap : window.gaps()) {
                edges.add(gap.fromMicros() - 1);
                edges.add(Math.min(gap.toMicros(), window.latestMicros()));
            }
            return random.nextBoolean()
                    ? any(edges)
                    : random.nextLong(window.earliestMicros(), window.latestMicros() + 1);
        }

        private void pin(ModelTable table) {
            Window window = quiet().windowOf(table.id).orElse(null);
            if (window != null) {
                Pin pin = new Pin(table.id, timeOf(window));
                if (archive.pins.size() > 2) {
                    archive.pins.removeFirst();
                }
                if (window.contains(pin.micros())) {
                    archive.pins.add(pin);
                    quiet();
                }
            }
        }

        private void verify(ModelTable table) throws IOException {
            ArchiveReader reader = archive.reader();

            ArchiveStatus status = archive.archiver.status();
            List<Long> numbers =
                    new Manifests(archive.epoch()).numbersAbove(status.manifest().number());
            Window window = status.windowOf(table.id).filter(_ -> numbers.isEmpty()).orElse(null);
            for (int i = 0; i < 3; i++) {
                long micros =
                        window != null && i > 0
                                ? timeOf(window)
                                : archive.nowMicros - random.nextLong(2 * retentionMicros);
                verifyAt(reader, table, micros, window != null && window.contains(micros));
            }
            for (Pin pin : archive.pins) {
                verifyAt(reader, tables.get((int) pin.table().value()), pin.micros(), !hasLosses);
            }
            ModelTable.Group group = any(table.groups);
            reader.refresh(table.id);
            Optional<ArchiveReader.Lsns> lsns = reader.lsnsOf(group.id);
            long lsn = random.nextLong(group.firstLsn, group.lsn() + 1);
            KeyRange range = group.rangeAt(lsn);
            try {
                assertThat(TestArchive.all(reader.atLsn(group.id, range, lsn)))
                        .as("%s at LSN %d", group.id, lsn)
                        .isEqualTo(table.atLsn(range, lsn));
            } catch (NotRestorableException _) {
                boolean isPromised =
                        lsns.filter(span -> span.lowest() <= lsn && lsn <= span.reached())
                                .isPresent();
                assertThat(isPromised && !hasLosses && range.equals(group.range())).isFalse();
            }
        }

        private void verifyAt(
                ArchiveReader reader, ModelTable table, long micros, boolean isPromised)
                throws IOException {
            KeyRange range =
                    random.nextBoolean() ? KeyRange.ALL : new KeyRange(any(table.keys), null);
            try {
                assertThat(TestArchive.all(reader.at(table.id, range, micros)))
                        .as("%s at %d", table.id, micros)
                        .isEqualTo(table.at(range, micros));
            } catch (NotRestorableException e) {
                assertThat(isPromised).as(e.getMessage()).isFalse();
            }
        }

        private void readOn() throws IOException {
            try {
                if (slowRead == null && !archive.pins.isEmpty()) {
                    Pin pin = archive.pins.getLast();
                    Epoch faulty =
                            new Epoch(
                                    archive.store,
                                    archive.seal,
                                    TestArchive.CLUSTER,
                                    archive.epochNumber);
                    var expected =
                            tables.get((int) pin.table().value()).at(KeyRange.ALL, pin.micros());
                    slowRead =
                            new SlowRead(
                                    new ArchiveReader(faulty, 0)
                                            .at(pin.table(), KeyRange.ALL, pin.micros()),
                                    new ArrayDeque<>(expected.entrySet()),
                                    pin);
                }
                for (int i = 0; i < 3 && slowRead != null; i++) {
                    ArchivedItem item = slowRead.items().next();
                    assertThat(item == null ? null : Map.entry(item.key(), item.item()))
                            .isEqualTo(slowRead.expected().poll());
                    slowRead = item == null ? null : slowRead;
                }
            } catch (NotRestorableException e) {
                assertThat(
                                hasLosses
                                        || (slowRead != null
                                                && !archive.pins.contains(slowRead.pin())))
                        .as(e.getMessage())
                        .isTrue();
                slowRead = null;
            } catch (IOException e) {
                assertThat(e).hasMessage("the store is away");
            }
        }

        private void endFaults() throws IOException {
            archive.store.failureRate = 0;
            archive.workers.lossRate = 0;
            archive.pins.clear();
            // The archiver would wait for each of these for longer than the rounds below take.
            originals.keySet().removeIf(name -> !name.contains("/logs/"));
            originals.forEach(archive.store::replace);
            List<ModelTable> named = tables.stream().filter(this::isNamed).toList();
            named.forEach(this::name);
            for (int round = 0;
                    round
                            < 3
                                    + 2
                                            * named.stream()
                                                    .mapToInt(table -> table.groups.size())
                                                    .max()
                                                    .orElseThrow();
                    round++) {
                List<GroupId> wanted = archive.drainAfter(15 * SECOND).wantedFullCopies();
                for (ModelTable table : named) {
                    for (ModelTable.Group group : table.groups) {
                        spool(0, group);
                        if (hasLosses && wanted.contains(group.id)) {
                            fullCopy(0, table, group, true);
                        }
                    }
                    emitWatermarks(0, table);
                }
                for (int node = 0; node < TestArchive.NODES; node++) {
                    upload(node, Integer.MAX_VALUE);
                }
                archive.drain();
            }
            ArchiveStatus status = archive.drain();
            assertThat(status.wantedFullCopies()).as("after %s", status.findings()).isEmpty();
            assertThat(status.findings()).noneMatch(ArchiveStatus.Finding::isOpen);
            for (ModelTable table : named) {
                assertThat(status.windowOf(table.id).orElseThrow().latestMicros())
                        .isGreaterThanOrEqualTo(archive.nowMicros - 2 * SECOND);
                verify(table);
            }
            assertOnlyLiveItemsStay(named);
        }

        private void assertOnlyLiveItemsStay(List<ModelTable> named) throws IOException {
            // The last term holds the pins that it has found for a week, and bad objects stay.
            archive.nowMicros += GarbageCollector.KEPT_MICROS;
            for (int round = 0; round < 3; round++) {
                archive.nowMicros += TestArchive.DAY;
                named.forEach(table -> emitWatermarks(0, table));
                for (int node = 0; node < TestArchive.NODES; node++) {
                    upload(node, Integer.MAX_VALUE);
                }
                archive.drain();
            }
            ArchiveStatus status = archive.drainAfter(2 * SECOND);
            Manifests manifests = new Manifests(archive.epoch());
            assertThat(
                            archive.store.sizeBytes(TestArchive.CLUSTER)
                                    - archive.store.sizeBytes(manifests.prefix()))
                    .isEqualTo(status.manifest().storedBytes());
            assertThat(manifests.numbersAbove(0)).hasSize(2);
            MergingCursor versions =
                    new MergingCursor(
                            archive.epoch(),
                            manifests.read(status.manifest().number()).sortedRuns(),
                            SortedRunRange.ALL.from(),
                            SortedRunRange.ALL.end(),
                            0);
            int count = 0;
            while (versions.next() != null) {
                count++;
            }
            int live = 0;
            for (ModelTable table : named) {
                live += table.at(KeyRange.ALL, Long.MAX_VALUE).size();
                verify(table);
            }
            assertThat(count).as("versions in the layers").isEqualTo(live);
        }
    }
}
