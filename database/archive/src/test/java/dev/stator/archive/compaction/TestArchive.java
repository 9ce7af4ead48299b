package dev.stator.archive.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.archive.log.LogObjectName;
import dev.stator.archive.log.LogObjectWriter;
import dev.stator.archive.manifest.Manifests;
import dev.stator.archive.objects.BlockSeal;
import dev.stator.archive.read.ArchiveReader;
import dev.stator.archive.read.ArchivedItem;
import dev.stator.archive.read.ArchivedItems;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveAssignment;
import dev.stator.protocol.archive.ArchiveAssignment.Claim;
import dev.stator.protocol.archive.ArchiveAssignment.ConfirmedUploads;
import dev.stator.protocol.archive.ArchiveAssignment.Partition;
import dev.stator.protocol.archive.ArchiveAssignment.Pin;
import dev.stator.protocol.archive.ArchiveReport.Contradiction;
import dev.stator.protocol.archive.ArchiveReport.Uploaded;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.replication.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** An archiver with what auto-admin and three nodes give it, and a clock that the test moves. */
final class TestArchive {
    static final String CLUSTER = "cluster";
    static final long SECOND = 1_000_000;
    static final long DAY = 86_400 * SECOND;
    static final int NODES = 3;
    private static final int STEPS_MAX = 100_000;

    /** Enough for a turn of each section. A hole may cause a manifest after every pause. */
    private static final int PAUSES_MAX = 64;

    final FaultyStore store;
    final BlockSeal seal;
    ArchiverOptions options;
    final TestWorkers workers;
    Archiver archiver;
    long epochNumber = 7;
    long nowMicros = 1_800_000_000L * SECOND;
    private long jumpedMicros;
    boolean isConfirmed = true;
    long checkRequest;
    long inheritedMillis;
    long confirmedMillis;
    long createdMillis;
    int level = FeatureLevel.HIGHEST;
    List<TableId> acceptedLosses = List.of();
    List<TableId> requestedTables = List.of();
    ArchiveAssignment.NewBackups newBackups = ArchiveAssignment.NewBackups.NONE;
    final List<Long> tokens = new ArrayList<>(List.of(1_000_000L));
    final Map<TableId, ArchiveAssignment.Table> tables = new TreeMap<>();
    final List<Pin> pins = new ArrayList<>();
    final List<ArchiveAssignment.EpochNeed> needs = new ArrayList<>();
    final List<Contradiction> contradictions = new ArrayList<>();
    final List<List<Uploaded>> uploads = new ArrayList<>();

    TestArchive(FaultyStore store, BlockSeal seal, ArchiverOptions options) {
        this.store = store;
        this.seal = seal;
        this.options = options;
        workers = new TestWorkers(this);

        archiver = new Archiver(store, seal, CLUSTER, options, workers.newQueue());
        for (int node = 0; node < NODES; node++) {
            uploads.add(new ArrayList<>(List.of(new Uploaded(1, 0))));
        }
    }

    static NodeId node(int index) {
        return new NodeId(1, index);
    }

    Epoch epoch() {
        return new Epoch(store.objects, seal, CLUSTER, epochNumber);
    }

    void name(TableId table, long retentionMicros, List<Partition> partitions) {
        tables.put(
                table,
                new ArchiveAssignment.Table(
                        table, createdMillis, retentionMicros / 1000, partitions));
    }

    /** Uploads a log object with a block for each list, and confirms it. */
    String upload(int node, List<? extends List<? extends ArchiveRecord>> blocks) {
        Uploaded last = uploads.get(node).removeLast();
        LogObjectName name =
                new LogObjectName(CLUSTER, node(node), last.incarnation(), last.sequence() + 1);
        LogObjectWriter writer = new LogObjectWriter(name, seal);
        blocks.forEach(writer::add);
        store.objects.create(name.toString(), writer.finish());
        uploads.get(node).add(new Uploaded(name.incarnation(), name.sequence()));
        return name.toString();
    }

    String upload(int node, ArchiveRecord... records) {
        return upload(node, List.of(List.of(records)));
    }

    void restart(int node) {
        uploads.get(node).add(new Uploaded(uploads.get(node).getLast().incarnation() + 1, 0));
    }

    /** Begins a term with an archiver of its own. */
    void succeed() {
        tokens.add(tokens.getLast() + 1_000_000);
        archiver = new Archiver(store, seal, CLUSTER, options, workers.newQueue());
    }

    ArchiveAssignment assignment() {
        List<ConfirmedUploads> confirmed = new ArrayList<>();
        for (int node = 0; node < NODES; node++) {
            confirmed.add(new ConfirmedUploads(node(node), uploads.get(node)));
        }
        return new ArchiveAssignment(
                new Claim(epochNumber, tokens.getLast(), tokens, isConfirmed, inheritedMillis),
                confirmed,
                List.copyOf(tables.values()),
                pins,
                contradictions,
                checkRequest,
                level,
                acceptedLosses,
                needs,
                requestedTables,
                confirmedMillis,
                newBackups);
    }

    /** The operator says that the clock is right. */
    void confirmClock() {
        confirmedMillis = nowMicros / 1000;
    }

    /** Moves the wall clock alone. */
    void jump(long micros) {
        nowMicros += micros;
        jumpedMicros += micros;
    }

    long nowNanos() {
        return (nowMicros - jumpedMicros) * 1000;
    }

    boolean step() {
        return step(assignment());
    }

    private boolean step(ArchiveAssignment assignment) {
        workers.announce();
        boolean hasWorked = archiver.step(assignment, nowMicros, nowNanos());
        return workers.step() || hasWorked;
    }

    /** Steps until nothing is left to do at this time, and lets pauses pass. */
    ArchiveStatus drain() {
        ArchiveStatus status = work();
        int pauses = options.sectionGroups() < Manifests.SECTION_GROUPS ? PAUSES_MAX : 0;
        for (int quiet = 0; quiet < 2 && pauses > 0; pauses--) {
            long before = status.manifest().number();
            status = endPause();
            quiet += status.manifest().number() == before ? 1 : 0;
        }
        return status;
    }

    /** Lets one pause pass, and works up to the next. */
    ArchiveStatus endPause() {
        jumpedMicros -= 30 * SECOND;
        return work();
    }

    /** Steps until nothing is left to do before the end of a pause. */
    ArchiveStatus work() {
        ArchiveAssignment assignment = assignment();
        for (int steps = 0; step(assignment); steps++) {
            assertThat(steps).as("steps without an end").isLessThan(STEPS_MAX);
        }
        return archiver.status();
    }

    ArchiveStatus drainAfter(long micros) {
        nowMicros += micros;
        return drain();
    }

    ArchiveReader reader() {
        return new ArchiveReader(epoch(), options.memoryBytes());
    }

    SortedMap<PlacementKey, Bytes> itemsAt(TableId table, long micros) throws IOException {
        return all(reader().at(table, KeyRange.ALL, micros));
    }

    static SortedMap<PlacementKey, Bytes> all(ArchivedItems items) throws IOException {
        SortedMap<PlacementKey, Bytes> all = new TreeMap<>();
        for (ArchivedItem item = items.next(); item != null; item = items.next()) {
            assertThat(all.isEmpty() || all.lastKey().compareTo(item.key()) < 0)
                    .as("keys rise")
                    .isTrue();
            all.put(item.key(), item.item());
        }
        return all;
    }
}
