package dev.stator.controlplane.autoadmin.jobs;

import dev.stator.controlplane.autoadmin.ScriptedParts;
import dev.stator.controlplane.autoadmin.SmallWorld;
import dev.stator.controlplane.autoadmin.context.ArchivePort;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveAssignment;
import dev.stator.protocol.archive.ArchiveOrders;
import dev.stator.protocol.archive.ArchiveReport;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.archive.ArchiveStatus.Window;
import dev.stator.protocol.archive.RestorableSpans;
import dev.stator.protocol.jobs.JobOrder;
import dev.stator.protocol.jobs.JobProgress;
import dev.stator.protocol.jobs.JobWorker;
import dev.stator.protocol.jobs.RestorePoint;
import dev.stator.protocol.workers.PartSourcePort;
import dev.stator.protocol.workers.PartWorkerPort;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The archiver and the worker of one node. */
public final class ScriptedNode implements ArchivePort, JobWorker {
    private final SmallWorld world;
    private final Supplier<Optional<List<Window>>> windows;
    public @Nullable ArchiveAssignment assignment;
    public final List<ArchiveAssignment> assignments = new ArrayList<>();
    public List<JobOrder> orders = List.of();
    public Supplier<RestorableSpans> spans = () -> RestorableSpans.NONE;
    public final ScriptedParts parts = new ScriptedParts();
    public String error = "";
    public String location = "scripted";
    public long checked;
    public boolean archivesAll = true;
    public List<GroupId> wantedFullCopies = List.of();
    public List<GroupId> fullCopiesInProgress = List.of();
    public final List<List<TableId>> spooled = new ArrayList<>();
    public long uploadRequest;
    public ArchiveStatus.Manifest manifest = ArchiveStatus.Manifest.NONE;
    public List<TableId> requestedTables = List.of();
    Optional<JobWorker.Found> found = Optional.empty();
    List<JobWorker.Report> reports = List.of();

    /**
     * @param windows empty while the archive's store is down
     */
    public ScriptedNode(SmallWorld world, Supplier<Optional<List<Window>>> windows) {
        this.world = world;
        this.windows = windows;
    }

    public void report(JobWorker.State state, JobProgress progress, String reason) {
        reports = List.of(new JobWorker.Report(orders.getFirst().id(), state, progress, reason));
    }

    @Override
    public ArchiveReport report() {
        return new ArchiveReport(
                List.of(),
                0,
                fullCopiesInProgress,
                ArchiveReport.Spool.EMPTY,
                ArchiveReport.ScrubRequests.NONE);
    }

    @Override
    public boolean archivesAll() {
        return archivesAll;
    }

    @Override
    public List<String> locations() {
        return List.of(displayLocation());
    }

    @Override
    public String keyId() {
        return "";
    }

    @Override
    public String displayLocation() {
        return location;
    }

    @Override
    public void apply(ArchiveOrders given) {
        spooled.add(given.tables());
        uploadRequest = given.uploadRequest();
        requestedTables = given.requestedTables();
    }

    @Override
    public long newToken() {
        return world.nowMillis + 1;
    }

    @Override
    public void assign(ArchiveAssignment given) {
        assignment = given;
        assignments.add(given);
    }

    @Override
    public void assign(List<JobOrder> given) {
        orders = given;
        reports = given.isEmpty() ? List.of() : reports;
    }

    @Override
    public PartSourcePort partSource() {
        return parts;
    }

    @Override
    public PartWorkerPort partWorker() {
        return parts;
    }

    @Override
    public void stopArchiver() {
        assignment = null;
    }

    @Override
    public Optional<ArchiveStatus> status() {
        return Optional.ofNullable(assignment)
                .filter(_ -> windows.get().isPresent())
                .map(given ->
                        new ArchiveStatus(
                                given.claim().epoch(),
                                given.claim().token(),
                                ArchiveStatus.State.OPEN,
                                error,
                                manifest,
                                windows.get().orElseThrow().stream()
                                        .sorted(Comparator.comparing(ArchiveStatus.Window::table))
                                        .toList(),
                                List.of(),
                                wantedFullCopies,
                                new ArchiveStatus.Check(0, checked),
                                spans.get()));
    }

    @Override
    public List<JobWorker.Report> reports() {
        return reports;
    }

    @Override
    public Supplier<Optional<JobWorker.Found>> find(RestorePoint restorePoint, PlacementKey key) {
        return () -> found;
    }
}
