package dev.stator.controlplane.autoadmin.archive;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.context.ArchivePort;
import dev.stator.controlplane.autoadmin.context.EpochCheck;
import dev.stator.model.admin.ControlCall.ArchiveChecked;
import dev.stator.model.admin.ControlCall.CheckArchive;
import dev.stator.model.table.OldEpoch;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveAssignment;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.archive.Backup;
import dev.stator.protocol.archive.RestorableSpans;
import dev.stator.protocol.jobs.RestorePoint;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Message.ArchiveSettingsReported;
import dev.stator.protocol.messages.Message.AskArchiveSettings;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Answers {@code stator admin archive-check} during one term. The check passes if one location has
 * everything that the cluster can restore, and an operator then deletes the other locations. So it
 * uses only evidence from after the request, and does not pass while anything is unknown.
 */
final class ArchiveCheck {
    private static final int RUNS_MAX = 16;
    private static final int REASONS_MAX = 20;

    private final AdminContext context;
    private final ArchivePort port;
    private final ArchiveControl control;
    private final Function<RestorePoint, RestorePointVerdict> verdicts;

    /** The commands that share the current check, which began after the first call of each. */
    private final SequencedSet<Integer> runs = new LinkedHashSet<>();

    private final Map<NodeId, ArchiveSettingsReported> settings = new TreeMap<>();
    private long callId;
    private long sinceMillis;

    ArchiveCheck(
            AdminContext context,
            ArchivePort port,
            ArchiveControl control,
            Function<RestorePoint, RestorePointVerdict> verdicts) {
        this.verdicts = verdicts;
        this.context = context;
        this.port = port;
        this.control = control;
    }

    void onSettings(NodeId node, ArchiveSettingsReported reported) {
        if (reported.callId() == callId) {
            settings.put(node, reported);
        }
    }

    ArchiveChecked answer(CheckArchive call) {
        String location = port.locations().getFirst();
        if (!normalize(call.place()).equals(normalize(location))) {
            return ArchiveChecked.failed(
                    "the cluster archives in %s, and not in %s".formatted(location, call.place()));
        }
        if (runs.add(call.run())) {
            begin();
        }
        CheckFindings reasons = new CheckFindings();
        compareNodes(location, reasons);
        if (!control.isLoaded()) {
            reasons.unknown.add("the archive is not read yet");
        } else if (context.records().epoch().exists() || !control.tables().isEmpty()) {
            checkArchive(location, reasons);
        }
        context.records().jobs().jobs().stream()
                .filter(job -> !job.hasEnded())
                .forEach(job -> reasons.unknown.add("job " + job.id() + " may read another place"));
        return new ArchiveChecked(
                first(reasons.problems), first(reasons.unknown), reasons.isReading);
    }

    private static final class CheckFindings {
        final List<String> problems = new ArrayList<>();
        final List<String> unknown = new ArrayList<>();
        boolean isReading;
    }

    private static List<String> first(List<String> reasons) {
        return reasons.stream().distinct().limit(REASONS_MAX).toList();
    }

    /**
     * Returns a form for comparison that ignores a trailing slash in the bucket's prefix and in its
     * endpoint.
     */
    private static String normalize(String location) {
        return (location + OldEpoch.AT).replace("/" + OldEpoch.AT, OldEpoch.AT);
    }

    private void begin() {
        if (runs.size() > RUNS_MAX) {
            runs.removeFirst();
        }
        callId = context.newCallId();
        sinceMillis = context.wallMillis();
        settings.clear();
        control.check();
        control.uploadRequests().requestAll();
    }

    /** Any storage node can become the archiver, and then writes where its own setting says. */
    private void compareNodes(String location, CheckFindings reasons) {
        for (ClusterNode node : control.storageNodes()) {
            ArchiveSettingsReported reported = settings.get(node.node());
            String name = "node '" + node.name() + "'";
            if (reported == null) {
                context.send(Address.admin(node.node()), new AskArchiveSettings(callId));
                reasons.unknown.add(name + " has not answered");
            } else if (reported.location().isEmpty()) {
                reasons.problems.add(name + " has no archive");
            } else if (!normalize(reported.location()).equals(normalize(location))) {
                reasons.problems.add(name + " archives in " + reported.location());
            } else if (!reported.keyId().equals(port.keyId())) {
                reasons.problems.add(
                        name + " and the archiver differ in the first key of archiveKeyFile");
            }
        }
    }

    private void checkArchive(String location, CheckFindings reasons) {
        ArchiveStatus status = control.confirmed().orElse(null);
        List<String> errors =
                Stream.concat(
                                control.outage().stream(),
                                control.others().awaited().map(EpochCheck::error))
                        .filter(error -> !error.isEmpty())
                        .toList();
        reasons.unknown.addAll(errors);
        if (status == null) {
            reasons.unknown.add("the archive is not read yet");
        } else if (control.isChecking()) {
            reasons.unknown.add("not all objects are read yet");
            reasons.isReading = errors.isEmpty();
        } else {
            control.others().orders().forEach(order -> checkEpoch(order, location, reasons));
            checkLosses(status, reasons);
            status.findings().stream()
                    .filter(ArchiveStatus.Finding::isOpen)
                    .forEach(finding -> reasons.unknown.add(finding.detail()));
            for (ArchiveAssignment.Table table : control.tables().all()) {
                if (table.createdMillis() <= sinceMillis && !hasCaughtUp(status, table.id())) {
                    reasons.unknown.add(
                            nameOf(table.id()) + " has no restore point since the check began");
                }
            }
        }
    }

    private boolean hasCaughtUp(ArchiveStatus status, TableId table) {
        return status.windowOf(table)
                .filter(window ->
                        TimeUnit.MICROSECONDS.toMillis(window.latestMicros()) >= sinceMillis)
                .isPresent();
    }

    /**
     * Checks one of the other epochs. An epoch in another location is a problem until it expires.
     * An unreadable epoch normally shows up as lost backups and recovery windows, but no loss is
     * listed for a deleted table. So it is also a problem in itself while a deleted table must
     * still be restorable from it, unless an operator has accepted a loss in it.
     */
    private void checkEpoch(EpochCheck.Order order, String location, CheckFindings reasons) {
        EpochCheck check = control.others().history().checkOf(order.id());
        long promisedMillis = sinceMillis - TimeUnit.DAYS.toMillis(ArchivedTables.DAYS_MIN);
        boolean mustBeIntact =
                context.records().epoch().earlier().stream()
                        .anyMatch(earlier ->
                                order.id().equals(new EpochCheck.Id("", earlier.epoch()))
                                        && earlier.leftMillis() >= promisedMillis
                                        && earlier.damage().accepted().isEmpty());
        String epoch = "epoch %016x".formatted(order.id().epoch());
        switch (check.contents().orElse(null)) {
            case EpochCheck.Found found when !found.where().location().equals(location) ->
                    reasons.problems.add(
                            "%s is still needed: it has %s, with %s"
                                    .formatted(
                                            found.where().location(),
                                            epoch,
                                            order.pins().isEmpty() ? "restore points" : "backups"));
            case EpochCheck.Found found when mustBeIntact ->
                    found.losses().forEach(loss -> reasons.problems.add(describe(loss)));
            case EpochCheck.Missing(String cause) when mustBeIntact ->
                    reasons.problems.add(
                            epoch
                                    + " may have tables that were deleted in the last 24 hours: "
                                    + cause);
            case null, default -> {}
        }
        // An epoch with some damage may still have the restore points of other tables.
        boolean mayHaveRestorePoints =
                !(check.contents().orElse(null) instanceof EpochCheck.Missing)
                        && context.records().epoch().earlier().stream()
                                .anyMatch(earlier ->
                                        order.id().equals(new EpochCheck.Id("", earlier.epoch()))
                                                && !earlier.damage().isAccepted(TableId.NONE)
                                                && !control.others()
                                                        .history()
                                                        .isBriefMisconfiguration(earlier));
        if ((!check.isComplete() || !check.error().isEmpty())
                && (mustBeIntact || mayHaveRestorePoints)) {
            reasons.unknown.add(epoch + " is not read");
        }
    }

    private void checkLosses(ArchiveStatus status, CheckFindings reasons) {
        for (Backup backup : context.records().backups().all()) {
            String name =
                    "the backup '%s' of table '%s'".formatted(backup.name(), backup.table().name());
            if (backup.isCreating()) {
                reasons.unknown.add(name + " is being created");
            } else if (backup.state() instanceof Backup.Lost(var restorePoint, String cause)
                    && restorePoint.isEmpty()) {
                reasons.problems.add(name + " is lost: " + cause);
            } else if (!backup.isGone()) {
                switch (verdicts.apply(backup.restorePoint().orElseThrow())) {
                    case RestorePointVerdict.Intact _ -> {}
                    case RestorePointVerdict.Unchecked _ ->
                            reasons.unknown.add(name + " is not read");
                    case RestorePointVerdict.Lost(String cause) ->
                            reasons.problems.add(name + " is lost: " + cause);
                }
            }
        }
        Stream.concat(control.others().losses(), status.spans().losses().stream())
                .forEach(loss -> reasons.problems.add(describe(loss)));
    }

    private String describe(RestorableSpans.Loss loss) {
        return "restore points of %s are lost: %s".formatted(nameOf(loss.table()), loss.cause());
    }

    private String nameOf(TableId table) {
        return context.tables()
                .find(table)
                .map(record -> "table '" + record.table().name() + "'")
                .orElse(table.equals(TableId.NONE) ? "the list of tables" : "a deleted table");
    }
}
