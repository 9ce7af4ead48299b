package dev.stator.controlplane.autoadmin.archive;

import dev.stator.controlplane.autoadmin.ScriptedParts;
import dev.stator.controlplane.autoadmin.context.ArchivePort;
import dev.stator.protocol.archive.ArchiveAssignment;
import dev.stator.protocol.archive.ArchiveOrders;
import dev.stator.protocol.archive.ArchiveReport;
import dev.stator.protocol.archive.ArchiveReport.Uploaded;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.archive.ArchiveStatus.CompactedUploads;
import dev.stator.protocol.archive.RestorableSpans;
import dev.stator.protocol.workers.PartSourcePort;
import dev.stator.protocol.workers.PartWorkerPort;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The spool and the archiver of one node, which report what a test has set. */
final class ScriptedArchive implements ArchivePort {
    private final ScriptedParts parts = new ScriptedParts();

    /** What the archivers of all nodes find in the object store. */
    static final class Store {
        private final Random tokens = new Random(1);
        boolean archivesAll = true;
        ArchiveStatus.State state = ArchiveStatus.State.OPEN;

        /** The epoch that the state and the compacted objects belong to; all others are empty. */
        long epoch;

        List<CompactedUploads> compacted = List.of();
        List<GroupId> wantedFullCopies = List.of();
        List<ArchiveStatus.Window> windows = List.of();
        List<ArchiveStatus.Finding> findings = List.of();
        String error = "";
        long manifest = 7;
        long publishedMillis = 1;
        String place = "scripted";
        long checkServed;
        long retentionMillis;
        Map<GroupId, Long> reachedLsns = Map.of();
    }

    private final Store store;
    final List<ArchiveAssignment> assignments = new ArrayList<>();
    @Nullable ArchiveAssignment assignment;
    String keyId = "";
    @Nullable String ownPlace;
    ArchiveOrders orders = ArchiveOrders.NONE;
    List<Uploaded> uploads = List.of();
    List<GroupId> fullCopiesInProgress = List.of();
    List<GroupId> heldGroups = List.of();
    ArchiveReport.Spool spool = ArchiveReport.Spool.EMPTY;
    ArchiveReport.ScrubRequests scrubRequests = ArchiveReport.ScrubRequests.NONE;

    ScriptedArchive(Store store) {
        this.store = store;
    }

    @Override
    public boolean archivesAll() {
        return store.archivesAll;
    }

    @Override
    public List<String> locations() {
        return List.of(displayLocation());
    }

    @Override
    public String keyId() {
        return keyId;
    }

    @Override
    public String displayLocation() {
        return ownPlace == null ? store.place : ownPlace;
    }

    @Override
    public void apply(ArchiveOrders given) {
        orders = given;
    }

    @Override
    public ArchiveReport report() {
        return new ArchiveReport(
                uploads,
                orders.uploadRequest(),
                fullCopiesInProgress,
                spool,
                scrubRequests,
                heldGroups);
    }

    @Override
    public long newToken() {
        return store.tokens.nextLong();
    }

    @Override
    public void assign(ArchiveAssignment given) {
        assignment = given;
        assignments.add(given);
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
        return Optional.ofNullable(assignment).map(given -> statusOf(given.claim()));
    }

    private ArchiveStatus statusOf(ArchiveAssignment.Claim claim) {
        if (claim.epoch() != store.epoch) {
            return ArchiveStatus.without(
                    claim.epoch(), claim.token(), ArchiveStatus.State.OPEN, "");
        }
        return new ArchiveStatus(
                claim.epoch(),
                claim.token(),
                store.state,
                store.error,
                new ArchiveStatus.Manifest(
                        store.manifest, store.publishedMillis, 1, 1, store.compacted),
                store.windows,
                store.findings,
                store.wantedFullCopies,
                new ArchiveStatus.Check(0, store.checkServed),
                new RestorableSpans(
                        Set.of(),
                        _ -> null,
                        Set.of(),
                        false,
                        List.of(),
                        Map.of(),
                        store.retentionMillis * 1000,
                        Map.of(),
                        store.reachedLsns,
                        0,
                        0));
    }
}
