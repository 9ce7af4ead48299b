package dev.stator.controlplane.autoadmin.archive;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.context.ArchivePort;
import dev.stator.controlplane.autoadmin.context.EpochCheck;
import dev.stator.controlplane.autoadmin.records.EpochRecord;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.controlplane.autoadmin.workers.Workers;
import dev.stator.model.admin.ControlCall;
import dev.stator.model.table.PointInTimeRecovery;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveAssignment;
import dev.stator.protocol.archive.ArchiveAssignment.Claim;
import dev.stator.protocol.archive.ArchiveAssignment.NewBackups;
import dev.stator.protocol.archive.ArchiveListing;
import dev.stator.protocol.archive.ArchiveOrders;
import dev.stator.protocol.archive.ArchiveReport;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.archive.ArchiveStatus.Window;
import dev.stator.protocol.archive.RestorableSpans.Loss;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Message.SpoolReported;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Directs the archive for one term, on a node that has one. It polls the nodes' spools
 * periodically, and updates the archiver's assignment.
 *
 * <p>A cluster may have been started from copies of its data directories, and two diverging
 * histories must never be written into one epoch. So the term first {@linkplain EpochClaim claims}
 * the epoch, and confirms the claim only if the latest manifest describes this cluster's history:
 *
 * <ul>
 *   <li>The manifest has a fencing token that the system group knows.
 *   <li>No reachable node reports fewer uploads than the manifest has compacted from it.
 * </ul>
 *
 * <p>Otherwise the directories are copies, and a new epoch begins. A new epoch also begins if the
 * object store lacks the current one, has only a stale copy of it, or its manifest is damaged.
 */
final class ArchiveControl {
    private static final int SCRUB_WATERMARKS_MAX = 16_384;

    /**
     * A repeated confirmation of the clocks within this time keeps the first one's timestamp,
     * because the archiver waits for watermarks from after that timestamp.
     */
    private static final long CONFIRMED_MILLIS = TimeUnit.MINUTES.toMillis(4);

    /**
     * A confirmation of the clocks expires after this time, because a wrong clock may later show
     * its timestamp again.
     */
    private static final long CONFIRMATION_EXPIRY_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final AdminContext context;
    private final ArchivePort port;
    private final ArchivedTables tables;
    private final EpochClaim epoch;
    private final SpoolPoll poll;
    private final UploadRequests uploadRequests;
    private final FullCopyOrders fullCopies;
    private final ArchiverParts parts;
    private final ArchiveEvents events;
    private final OtherEpochs others;
    private final ProtectedTablesUpdater protectedTables;

    /**
     * The tables whose losses in the current epoch an operator has accepted, until the archiver has
     * applied that.
     */
    private final Set<TableId> accepted = new TreeSet<>();

    private @Nullable ArchiveAssignment assigned;
    private long checkRequest;
    private long confirmedMillis;
    private long confirmedNanos;
    private NewBackups newBackups = NewBackups.NONE;
    private boolean hasUpdate;
    private boolean knowsTables;

    /**
     * Whether the check of the current epoch has met an outage, so that it could record no loss.
     */
    private boolean isCheckStalled;

    ArchiveControl(AdminContext context, ArchivePort port, Workers workers, long term) {
        parts = new ArchiverParts(workers, port.partSource());
        this.context = context;
        this.port = port;
        tables = new ArchivedTables(context.tables(), port.archivesAll());
        epoch = new EpochClaim(context, port);
        poll = new SpoolPoll(context, term);
        uploadRequests = new UploadRequests(context, poll, term);
        fullCopies = new FullCopyOrders(context, poll, term);
        events = new ArchiveEvents(context);
        others = new OtherEpochs(context, port.locations(), epoch, poll, tables);
        protectedTables = new ProtectedTablesUpdater(context);
    }

    OtherEpochs others() {
        return others;
    }

    /** Returns the ranges that recovery windows have lost in the current epoch. */
    List<Loss> losses() {
        return confirmed().map(status -> status.spans().losses()).orElse(List.of());
    }

    boolean hasLost(TableId table) {
        return losses().stream().anyMatch(loss -> loss.table().equals(table));
    }

    void accept(TableId table) {
        if (hasLost(table)) {
            accepted.add(table);
        }
    }

    /** Extends a table's recovery window in the current epoch by those in earlier epochs. */
    Optional<Window> restorable(TableId table, Optional<Window> current) {
        return others.history().window(table, current, others.promisedMicros(table));
    }

    /**
     * Returns whether the archive has a restore point of the table, so that its replicas may be
     * dropped; see {@link ArchiveAdmin#hasRestorePoint}.
     */
    boolean hasRestorePoint(TableId id) {
        if (isCheckStalled()) {
            return false;
        }
        Optional<ArchiveStatus> status = confirmed();
        if (status.isPresent()) {
            return hasRestorePoint(id, status.get());
        }
        return epoch.record().seen().location().equals(port.locations().getFirst())
                && context.tables()
                        .find(id)
                        .map(TableRecord::table)
                        .filter(context.records().protectedTables()::has)
                        .isPresent();
    }

    /** Counts the restore points of earlier epochs only while their object stores answer. */
    private boolean hasRestorePoint(TableId id, ArchiveStatus status) {
        Optional<Window> current = status.windowOf(id);
        return isUseful(id, current)
                || (others.awaited().allMatch(check -> check.error().isEmpty())
                        && isUseful(id, restorable(id, current)));
    }

    /**
     * Returns whether the window reaches the time at which the table was filled, and at which its
     * current period of point-in-time recovery began.
     */
    private boolean isUseful(TableId id, Optional<Window> restorable) {
        long sinceMillis =
                context.tables()
                        .find(id)
                        .map(record -> usefulSinceMillis(record.table()))
                        .orElse(0L);
        return restorable
                .filter(window ->
                        window.latestMicros() >= TimeUnit.MILLISECONDS.toMicros(sinceMillis))
                .isPresent();
    }

    private long usefulSinceMillis(TableDescriptor table) {
        PointInTimeRecovery recovery = table.settings().recovery();
        boolean wasFilled =
                !table.isBeingFilled()
                        && table.completeSinceMillis() != table.identity().createdAtMillis();
        return Math.max(
                wasFilled ? context.pastMillis(table.completeSinceMillis()) : 0,
                recovery == null || port.archivesAll()
                        ? 0
                        : context.pastMillis(recovery.sinceMillis()));
    }

    ArchivedTables tables() {
        return tables;
    }

    FullCopyOrders fullCopies() {
        return fullCopies;
    }

    UploadRequests uploadRequests() {
        return uploadRequests;
    }

    Optional<Claim> claim() {
        return epoch.claim();
    }

    void changed(TableRecord record) {
        hasUpdate |= tables.changed(record);
        protectedTables.changed(record);
    }

    void tick() {
        if (context.records().level() < FeatureLevel.ARCHIVE) {
            return;
        }
        hasUpdate |= tables.refreshPins();
        epoch.advance(!tables.isEmpty());
        status().ifPresent(this::validateEpoch);
        Optional<ArchiveStatus> confirmed = confirmed();
        parts.advance(confirmed.isPresent());
        uploadRequests.advance(confirmed);
        others.tick(confirmed, checkRequest);
        confirmed
                .filter(_ -> !others.isReading(0))
                .ifPresent(
                        status -> protectedTables.review(table -> hasRestorePoint(table, status)));
        accepted.removeIf(table -> !hasLost(table));
        confirmed.ifPresent(status -> hasUpdate |= fullCopies.advance(status));
        trackCheck();
        if (context.nowNanos() - confirmedNanos >= CONFIRMATION_EXPIRY_NANOS) {
            confirmedMillis = 0;
        }
        epoch.claim().ifPresent(this::assign);
        knowsTables |= port.archivesAll() || arePinsLoaded();
        if (knowsTables) { // Nodes drop the entries of a table that their orders leave out.
            pollSpools();
        }
    }

    /**
     * Returns whether the records of backups and exports are loaded. A term reads them after the
     * tables, and their pins keep tables archived.
     */
    private boolean arePinsLoaded() {
        return context.records().backups().isLoaded()
                && (context.records().importExports().isLoaded() || !context.host().hasBuckets());
    }

    /**
     * Records whether an outage has stalled the check of the objects, and restarts a check that an
     * earlier term left stalled.
     */
    private void trackCheck() {
        if (!epoch.isLoaded()) {
            return;
        }
        if (checkRequest == 0 && isCheckStalled()) {
            check();
        }
        isCheckStalled = isCheckingPresentEpoch() && (isCheckStalled() || outage().isPresent());
        protectedTables.recordCheck(isCheckStalled);
    }

    /** Returns the archiver's latest status under the current claim. */
    private Optional<ArchiveStatus> status() {
        return epoch.claim()
                .flatMap(claim ->
                        port.status().filter(reported -> reported.token() == claim.token()));
    }

    private Optional<ArchiveStatus> open() {
        return status().filter(status -> status.state() == ArchiveStatus.State.OPEN);
    }

    /** Returns the status once the epoch is known to hold this cluster's history. */
    Optional<ArchiveStatus> confirmed() {
        return epoch.claim().filter(Claim::isConfirmed).flatMap(_ -> open());
    }

    private void validateEpoch(ArchiveStatus status) {
        if (status.state() == ArchiveStatus.State.FOREIGN) {
            leave(status.lastError(), false);
            return;
        }
        if (isStaleCopy(status)) {
            leave("the object store has only an old copy of it", true);
            return;
        }
        if (status.manifest().number() > 0) {
            epoch.recordManifest();
        } else if (status.state() == ArchiveStatus.State.OPEN && epoch.record().hasManifest()) {
            leave("it is not in the place that 'archive' now names", true);
            return;
        }
        events.observe(status);
        if (status.state() == ArchiveStatus.State.OPEN
                && confirmed().isEmpty()
                && (status.manifest().number() == 0 || haveAllAnswered(status))) {
            epoch.confirm();
            hasUpdate = true;
        }
    }

    private boolean haveAllAnswered(ArchiveStatus status) {
        List<NodeId> reachable = poll.reachableNodes();
        return !reachable.isEmpty()
                && reachable.stream()
                        .allMatch(node ->
                                poll.answerOf(node)
                                        .flatMap(SpoolPoll.SpoolAnswer::statusBefore)
                                        .filter(before -> before.token() == status.token())
                                        .isPresent());
    }

    /**
     * Returns whether the store's manifest is older than one that the cluster has seen. Continuing
     * from it would create two epochs of one name, and delete the later objects.
     */
    private boolean isStaleCopy(ArchiveStatus status) {

        return status.manifest().number() > 0
                && status.manifest().number() < epoch.record().seen().manifest();
    }

    private void leave(String cause, boolean isMissing) {
        epoch.leave(cause, isMissing);
        fullCopies.clear();
    }

    private void assign(Claim claim) {
        hasUpdate |= tables.refreshPins();
        ArchiveAssignment assignment =
                new ArchiveAssignment(
                        claim,
                        poll.confirmedUploads(),
                        tables.all(),
                        tables.pins(),
                        poll.contradictions(),
                        checkRequest,
                        context.records().level(),
                        List.copyOf(accepted),
                        others.needs(),
                        uploadRequests.awaited(),
                        confirmedMillis,
                        newBackups);
        if (!assignment.equals(assigned)) {
            assigned = assignment;
            port.assign(assignment);
        }
    }

    private void pollSpools() {
        long confirmedEpoch = confirmed().map(ArchiveStatus::epoch).orElse(0L);
        Optional<ArchiveStatus> open = open();
        boolean isUrgent =
                hasUpdate
                        || uploadRequests.isInProgress()
                        || (open.isPresent() && confirmedEpoch == 0);
        hasUpdate = false;
        poll.ask(
                isUrgent,
                open,
                node ->
                        new ArchiveOrders(
                                confirmedEpoch,
                                port.archivesAll(),
                                tables.ids(context.records().level()),
                                fullCopies.of(node.node()),
                                uploadRequests.requestId(),
                                detailFor(node)));
    }

    private Optional<ArchiveOrders.Detail> detailFor(ClusterNode node) {
        return context.records().level() < FeatureLevel.HELD_COPIES || tables.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new ArchiveOrders.Detail(compactedFor(node), uploadRequests.ordered()));
    }

    /**
     * Returns how far the archive has compacted the groups whose entries the node holds back. A
     * drained node gets no such order: its disk is about to leave, so it must hold nothing back.
     */
    private Optional<ArchiveOrders.CompactedLogs> compactedFor(ClusterNode node) {
        if (node.isDraining()) {
            return Optional.empty();
        }
        Map<GroupId, Long> compactedLsns =
                confirmed().map(status -> status.spans().compactedLsns()).orElse(Map.of());
        List<ArchiveOrders.CompactedLsn> groups = new ArrayList<>();
        for (GroupId group :
                poll.answerOf(node.node())
                        .map(reported -> reported.report().heldGroups())
                        .orElse(List.of())) {
            Long lsn = compactedLsns.get(group);
            if (lsn != null || tables.isNeverArchived(group)) {
                groups.add(
                        new ArchiveOrders.CompactedLsn(group, lsn != null ? lsn : Long.MAX_VALUE));
            }
        }
        return Optional.of(new ArchiveOrders.CompactedLogs(groups));
    }

    void reported(NodeId node, SpoolReported reported) {
        long wantedBefore =
                poll.answerOf(node)
                        .map(known -> known.report().scrubRequests().uploadsWanted())
                        .orElse(0L);
        Optional<SpoolPoll.SpoolAnswer> answer = poll.onResponse(node, reported);
        if (answer.isEmpty()) {
            return;
        }
        events.observe(node, reported.report().spool());
        long wanted = reported.report().scrubRequests().uploadsWanted();
        if (wanted != 0 && wanted != wantedBefore) {
            serveScrub();
        }
        epoch.claim().ifPresent(claim -> checkReport(node, answer.get(), claim));
    }

    /**
     * Requests uploads for a scrub, which names no table. In a large archive the nodes upload at
     * once, but the tables' watermarks come on their regular schedule.
     */
    private void serveScrub() {
        if (confirmed().map(status -> status.spans().compactedLsns().size()).orElse(0)
                <= SCRUB_WATERMARKS_MAX) {
            uploadRequests.requestAll();
        } else {
            uploadRequests.request(TableId.NONE);
        }
    }

    private void checkReport(NodeId node, SpoolPoll.SpoolAnswer answer, Claim claim) {
        boolean isBehind =
                answer.statusBefore()
                        .filter(before -> before.token() == claim.token())
                        .filter(before ->
                                before.manifest().isAheadOf(node, answer.report().uploads()))
                        .isPresent();
        if (isBehind) {
            leave(
                    "it holds log objects of node '%s' that the node's directory has not written, so that directory is a copy"
                            .formatted(context.name(node)),
                    false);
        } else {
            assign(claim);
        }
    }

    /** Returns the last error of the archiver, or of the uploads of a node that is not down. */
    Optional<String> outage() {
        return Stream.concat(
                        status().map(ArchiveStatus::lastError).stream(),
                        poll.reachableNodes().stream()
                                .flatMap(node -> reportOf(node).stream())
                                .map(report -> report.spool().lastError()))
                .filter(error -> !error.isEmpty())
                .findFirst();
    }

    /** Returns whether no caller waits for the archive, and the epoch is confirmed. */
    boolean isIdle() {
        return tables.isEmpty() || (confirmed().isPresent() && uploadRequests.isIdle());
    }

    /**
     * Tells the archiver that the clocks are right now, and asks for the watermarks that it needs.
     */
    void confirmClock() {
        long ageMillis = context.wallMillis() - confirmedMillis;
        if (ageMillis < 0 || ageMillis >= CONFIRMED_MILLIS) {
            confirmedMillis = context.wallMillis();
            confirmedNanos = context.nowNanos();
        }
        uploadRequests.requestAll();
    }

    /** Asks the archiver to read all objects now. */
    void check() {
        checkRequest = context.newCallId();
    }

    /** Returns whether objects remain to be read for the last {@link #check}. */
    boolean isChecking() {
        return isCheckingPresentEpoch()
                || (checkRequest != 0
                        && others.awaited()
                                .anyMatch(check -> check.servedRequest() != checkRequest));
    }

    private boolean isCheckingPresentEpoch() {
        long served = status().map(reported -> reported.check().servedRequest()).orElse(0L);
        return checkRequest != 0 && epoch.record().exists() && served != checkRequest;
    }

    boolean isCheckStalled() {
        return isCheckStalled || context.records().protectedTables().isCheckStalled();
    }

    /** Returns whether the records of the epoch and of the backups are read. */
    boolean isLoaded() {
        return epoch.isLoaded();
    }

    List<ClusterNode> storageNodes() {
        return poll.storageNodes();
    }

    /**
     * Asks the archiver to check the objects of a new backup, and returns the request's number. The
     * request also names the tables of earlier requests that are not served yet.
     */
    long checkForBackup(TableId table) {
        Set<TableId> wanted = new TreeSet<>(Set.of(table));
        if (confirmed().map(status -> status.spans().backupsChecked()).orElse(0L)
                < newBackups.request()) {
            wanted.addAll(newBackups.tables());
        }
        newBackups = new NewBackups(newBackups.request() + 1, wanted);
        return newBackups.request();
    }

    /** Returns whether a node that is not down has entries that are not compacted yet. */
    boolean hasUncompacted(NodeId node) {
        Optional<ArchiveStatus> status = confirmed();
        return reportOf(node)
                .filter(report ->
                        report.spool().bytes() > 0
                                || !report.heldGroups().isEmpty()
                                || (status.isPresent()
                                        && !status.get()
                                                .manifest()
                                                .hasCompacted(node, report.uploads())))
                .isPresent();
    }

    /** Returns how many log objects of each node that has reported are not compacted yet. */
    List<ControlCall.Backlog> backlog() {
        return confirmed().stream()
                .flatMap(status ->
                        poll.confirmedUploads().stream()
                                .map(node ->
                                        new ControlCall.Backlog(
                                                context.name(node.node()),
                                                status.manifest()
                                                        .uncompacted(
                                                                node.node(), node.incarnations()))))
                .toList();
    }

    /** Returns the error that keeps such entries from being compacted. */
    Optional<String> obstacleOf(NodeId node) {
        return Stream.concat(
                        reportOf(node).map(report -> report.spool().lastError()).stream(),
                        status().map(ArchiveStatus::lastError).stream())
                .filter(error -> !error.isEmpty() && hasUncompacted(node))
                .findFirst();
    }

    private Optional<ArchiveReport> reportOf(NodeId node) {
        return poll.answerOf(node)
                .filter(_ -> !context.failures().isDown(node))
                .map(SpoolPoll.SpoolAnswer::report);
    }

    void end() {
        others.end();
        if (assigned != null) {
            port.stopArchiver();
        }
    }

    ArchiveListing list(Optional<Long> startAfter) {
        EpochRecord record = epoch.record();
        Optional<ArchiveStatus> status = status();
        Optional<ArchiveStatus> confirmed = confirmed();
        List<ArchiveAssignment.Table> rest =
                startAfter
                        .filter(id -> id != 0)
                        .map(TableId::new)
                        .map(tables.all()::after)
                        .orElse(tables.all());
        int tablesMax =
                startAfter.isPresent()
                        ? ArchiveListing.TABLES_MAX
                        : ArchiveListing.UNPAGED_TABLES_MAX;
        boolean hasMore =
                context.records().level() >= FeatureLevel.LARGE_ARCHIVES && rest.size() > tablesMax;
        List<ArchiveAssignment.Table> page = hasMore ? rest.subList(0, tablesMax) : rest;
        return new ArchiveListing(
                port.displayLocation(),
                context.wallMillis(),
                Optional.of(
                                new ArchiveListing.Epoch(
                                        record.epoch(), record.sinceMillis(), record.cause()))
                        .filter(_ -> record.exists()),
                status.map(this::listed),
                isChecking(),
                page.stream().map(table -> list(table, confirmed)).toList(),
                poll.storageNodes().stream()
                        .map(node ->
                                new ArchiveListing.Node(
                                        node.name(),
                                        reportOf(node.node()).map(ArchiveReport::spool)))
                        .toList(),
                hasMore ? Optional.of(page.getLast().id().value()) : Optional.empty());
    }

    /** Returns the status without windows, and with the error of another epoch's store. */
    private ArchiveStatus listed(ArchiveStatus status) {
        return status.withoutWindows(
                Stream.concat(
                                Stream.of(status.lastError()),
                                others.awaited().map(EpochCheck::error))
                        .filter(error -> !error.isEmpty())
                        .findFirst()
                        .orElse(""));
    }

    private ArchiveListing.Table list(
            ArchiveAssignment.Table table, Optional<ArchiveStatus> status) {
        Optional<TableDescriptor> described =
                context.tables().find(table.id()).map(TableRecord::table);
        long createdMillis = described.map(known -> known.identity().createdAtMillis()).orElse(0L);
        long filledMillis =
                described
                        .map(TableDescriptor::completeSinceMillis)
                        .filter(millis -> millis != createdMillis)
                        .map(context::pastMillis)
                        .orElse(0L);
        return new ArchiveListing.Table(
                table.id(),
                described.map(TableDescriptor::accountId).orElse(""),
                described.map(TableDescriptor::name).orElse(""),
                table.retentionMillis(),
                status.flatMap(reported -> reported.windowOf(table.id()))
                        .flatMap(current -> restorable(table.id(), Optional.of(current)))
                        .filter(known ->
                                described.filter(TableDescriptor::isBeingFilled).isEmpty()
                                        && known.latestMicros()
                                                >= TimeUnit.MILLISECONDS.toMicros(filledMillis))
                        .map(known -> since(known, Math.max(createdMillis, filledMillis))));
    }

    /**
     * Clips a window to the table's creation. The archive treats a table as empty before its
     * creation, so the window can begin earlier.
     */
    private Window since(Window window, long createdMillis) {
        long created =
                Math.min(
                        TimeUnit.MILLISECONDS.toMicros(context.pastMillis(createdMillis)),
                        window.latestMicros());
        return new Window(
                window.table(),
                Math.max(window.earliestMicros(), created),
                window.latestMicros(),
                window.gaps());
    }
}
