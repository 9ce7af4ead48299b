package dev.stator.controlplane.autoadmin.backups;

import dev.stator.controlplane.autoadmin.SmallWorld;
import dev.stator.controlplane.autoadmin.jobs.ArchivedCluster;
import dev.stator.controlplane.autoadmin.jobs.ScriptedNode;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveAssignment;
import dev.stator.protocol.archive.ArchiveAssignment.Pin;
import dev.stator.protocol.archive.ArchiveStatus.Gap;
import dev.stator.protocol.archive.ArchiveStatus.Window;
import dev.stator.protocol.archive.Backup;
import dev.stator.protocol.archive.RestorableSpans;
import dev.stator.protocol.archive.RestorableSpans.TableProgress;
import dev.stator.protocol.format.ArchiveRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The archive of one table and of the system group, each of whose steps can stall by itself. */
final class LaggingArchive {
    private static final long MICROS = 1_000;

    enum Work {
        TABLE_UPLOADS,
        SYSTEM_UPLOADS,
        CHECKS
    }

    private record TableWatermark(TableProgress progress, long closedMicros) {}

    private record SystemWatermark(long uploadRequest, List<Backup> backups) {}

    /** A check of the objects that the pins had when it began. */
    private record Check(long token, long uploadRequest, Set<Pin> pins) {}

    final Set<Work> stalled = EnumSet.noneOf(Work.class);

    /** The records of backups that a cluster would have if it were restored now. */
    List<Backup> records = List.of();

    /** The pins whose objects a check has found. */
    final Set<Pin> checked = new HashSet<>();

    /** The highest timestamp of the writes that were acknowledged. */
    long highestMicros;

    /** Whether the next upload of the table's watermarks follows a hole. */
    boolean hasHole;

    private final ArchivedCluster cluster;
    private final SmallWorld world;
    private final TableId table;
    private final Queue<TableWatermark> tableWatermarks = new ArrayDeque<>();
    private final Queue<SystemWatermark> systemWatermarks = new ArrayDeque<>();
    private final Map<TableId, TableProgress> reaches = new TreeMap<>();
    private final Map<Long, Long> checkedByToken = new TreeMap<>();
    private Optional<Check> running = Optional.empty();
    private long lastUploadRequest;
    private boolean hasLastWatermark;

    LaggingArchive(ArchivedCluster cluster) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.table = cluster.source.id();
        cluster.windows = List.of(new Window(table, 0, nowMicros(), List.of()));
        cluster.nodes.values().forEach(node -> node.spans = () -> spansAt(node));
    }

    private long nowMicros() {
        return world.wallMillis() * MICROS;
    }

    Window window() {
        return cluster.windows.getFirst();
    }

    private Set<Pin> wholePins(ArchiveAssignment assignment) {
        return assignment.pins().stream()
                .filter(pin -> window().contains(pin.micros()))
                .collect(Collectors.toSet());
    }

    private RestorableSpans spansAt(ScriptedNode node) {
        ArchiveAssignment assignment = Objects.requireNonNull(node.assignment);
        return RestorableSpans.NONE
                .withIntactPins(wholePins(assignment))
                .withProgress(reaches::get)
                .withBackupsChecked(checkedByToken.getOrDefault(assignment.claim().token(), 0L));
    }

    void step() {
        cluster.nodes.values().forEach(this::watermark);
        if (!hasLastWatermark && world.store.tables().isEmpty()) {
            hasLastWatermark = true;
            TableProgress last = new TableProgress(ArchiveRecord.Watermark.LAST, highestMicros);
            tableWatermarks.add(
                    new TableWatermark(last, Math.max(nowMicros(), highestMicros + MICROS)));
        }
        while (goesOn(Work.TABLE_UPLOADS) && !tableWatermarks.isEmpty()) {
            upload(tableWatermarks.remove());
        }
        while (goesOn(Work.SYSTEM_UPLOADS) && !systemWatermarks.isEmpty()) {
            SystemWatermark watermark = systemWatermarks.remove();
            reaches.put(TableId.NONE, new TableProgress(watermark.uploadRequest(), 0));
            records = watermark.backups();
        }
        if (goesOn(Work.CHECKS)) {
            check();
        }
    }

    private boolean goesOn(Work work) {
        return !stalled.contains(work) && cluster.random.nextInt(3) != 0;
    }

    private void watermark(ScriptedNode node) {
        if (node.uploadRequest <= lastUploadRequest) {
            return;
        }
        lastUploadRequest = node.uploadRequest;
        systemWatermarks.add(new SystemWatermark(lastUploadRequest, cluster.backups));
        if (!hasLastWatermark
                && (node.requestedTables.isEmpty() || node.requestedTables.contains(table))) {
            tableWatermarks.add(
                    new TableWatermark(
                            new TableProgress(lastUploadRequest, highestMicros), nowMicros()));
        }
    }

    private void upload(TableWatermark watermark) {
        List<Gap> gaps = new ArrayList<>(window().gaps());
        long closedMicros = watermark.closedMicros();
        if (hasHole && closedMicros > window().latestMicros() + 10 * MICROS) {
            gaps.add(new Gap(window().latestMicros() + 1, closedMicros - 5 * MICROS));
        }
        hasHole = false;
        reaches.put(table, watermark.progress());
        cluster.windows = List.of(new Window(table, 0, closedMicros, gaps));
    }

    private void check() {
        running.ifPresent(check -> {
            checked.addAll(check.pins());
            checkedByToken.put(check.token(), check.uploadRequest());
        });
        running =
                Optional.ofNullable(cluster.leader().assignment)
                        .filter(given -> given.newBackups().tables().contains(table))
                        .filter(given ->
                                given.newBackups().request()
                                        > checkedByToken.getOrDefault(given.claim().token(), 0L))
                        .map(given ->
                                new Check(
                                        given.claim().token(),
                                        given.newBackups().request(),
                                        wholePins(given)));
    }
}
