package dev.stator.controlplane.autoadmin.disaster;

import dev.stator.api.rules.RestoredPolicies;
import dev.stator.api.rules.RestoredPolicies.Name;
import dev.stator.api.rules.RestoredTables;
import dev.stator.controlplane.autoadmin.backups.BackupAdmin;
import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.context.AdminErrors;
import dev.stator.controlplane.autoadmin.context.OldArchivePort;
import dev.stator.controlplane.autoadmin.context.OldArchivePort.OldTable;
import dev.stator.controlplane.autoadmin.context.OldArchivePort.Plan;
import dev.stator.controlplane.autoadmin.context.OldArchivePort.PlanEntry;
import dev.stator.controlplane.autoadmin.records.ResourcePolicy;
import dev.stator.controlplane.autoadmin.records.StreamResource;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.controlplane.autoadmin.tables.TableAdmin;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.OldEpoch;
import dev.stator.model.table.Restore;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.archive.Backup;
import dev.stator.protocol.archive.ClusterRestore;
import dev.stator.protocol.archive.ClusterRestore.Entry;
import dev.stator.protocol.archive.ClusterRestore.State;
import dev.stator.protocol.archive.ClusterRestore.Summary;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.jobs.Job;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Answers {@code stator admin restore-cluster} during one term. It compares the restore plan of an
 * old archive with this cluster's records, and begins the entries that the command names. A table
 * begins as any restore does, and the jobs do the rest. A backup is only a record.
 *
 * <p>It stores nothing of its own. The records show what is begun and done, so any request can be
 * retried, in any term.
 */
public final class DisasterAdmin {
    private static final ApiError NO_ARCHIVE =
            new ApiError.Validation(
                    "The cluster has no archive: set the key 'archive' in the configuration of its nodes. They read the old archive with the same endpoint, credentials and key file");

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final AdminContext context;
    private final TableAdmin tables;
    private final BackupAdmin backups;

    /** The entries whose record is being written, or was refused, by key. */
    private final SequencedMap<String, Entry> attempts = new LinkedHashMap<>();

    public DisasterAdmin(AdminContext context, TableAdmin tables, BackupAdmin backups) {
        this.context = context;
        this.tables = tables;
        this.backups = backups;
    }

    public void request(AdminRequest.RestoreCluster request, Consumer<AdminResponse> reply) {
        context.answerAsLeader(() -> answer(request), reply);
    }

    private AdminResponse answer(AdminRequest.RestoreCluster request) {
        if (context.records().level() < FeatureLevel.RESTORES) {
            return new AdminResponse.Failed(FeatureLevel.NO_RESTORES_YET);
        }
        OldArchivePort archives = context.host().oldArchives().orElse(null);
        if (archives == null) {
            return new AdminResponse.Failed(NO_ARCHIVE);
        }
        return switch (archives.poll(request.query())) {
            case OldArchivePort.Reading(String progress) ->
                    new AdminResponse.ClusterPlan(new ClusterRestore.Reading(progress));
            case OldArchivePort.Failed(String reason) ->
                    new AdminResponse.Failed(new ApiError.Validation(reason));
            case Plan plan -> {
                begin(plan, new TreeSet<>(request.begin()));
                yield new AdminResponse.ClusterPlan(page(plan, request.first()));
            }
        };
    }

    private ClusterRestore.Page page(Plan plan, int first) {
        return new ClusterRestore.Page(
                plan.summary(),
                plan.entries().size(),
                plan
                        .entries()
                        .subList(Math.clamp(first, 0, plan.entries().size()), plan.entries().size())
                        .stream()
                        .limit(ClusterRestore.PAGE_ENTRIES_MAX)
                        .map(planned -> currentState(planned, plan.summary()))
                        .toList());
    }

    /** Returns the entry in the state that it has in this cluster. */
    private Entry currentState(PlanEntry planned, Summary summary) {
        Entry entry = planned.entry();
        return switch (planned) {
            case OldTable(var _, TableRecord old) ->
                    context.tables()
                            .find(entry.accountId(), entry.tableName())
                            .map(found -> compare(entry, found.table(), restoreOf(old, summary)))
                            .or(() -> attemptOf(entry))
                            .or(() -> failureOf(entry, summary))
                            .orElseGet(() -> withLostStream(entry, old));
            case OldArchivePort.OldBackup(var _, Backup backup) -> currentState(entry, backup);
        };
    }

    private Entry withLostStream(Entry entry, TableRecord old) {
        return entry.state() == State.READY && losesStream(old)
                ? entry.in(
                        State.READY,
                        entry.detail()
                                + "; its stream is turned off, because its tags and policy cannot be restored below feature level "
                                + FeatureLevel.RESTORED_STREAMS)
                : entry;
    }

    /**
     * Returns whether the stream must be disabled because the feature level cannot restore its tags
     * and policy. Without them it could be open to keys that were denied.
     */
    private boolean losesStream(TableRecord old) {
        StreamResource stream = old.ofEnabledStream();
        return context.records().level() < FeatureLevel.RESTORED_STREAMS
                && (!stream.tags().isEmpty()
                        || ResourcePolicy.inEffect(stream.policy()).isPresent());
    }

    private Entry currentState(Entry entry, Backup backup) {
        if (context.records().backups().find(backup.key()).isPresent()) {
            return entry.in(State.DONE, "");
        }
        return backup.expiryMillis().orElse(Long.MAX_VALUE) <= context.wallMillis()
                ? entry.in(State.LEFT_OUT, "it has expired")
                : attemptOf(entry).orElse(entry);
    }

    private Optional<Entry> attemptOf(Entry entry) {
        return Optional.ofNullable(attempts.get(entry.key()))
                .filter(_ -> entry.state() == State.READY)
                .map(attempt -> entry.in(attempt.state(), attempt.detail()));
    }

    private static Restore restoreOf(TableRecord old, Summary summary) {
        return new Restore(
                old.id(),
                old.table().name(),
                summary.atMillis(),
                Restore.Phase.LOADING,
                new Restore.OldCluster(summary.old()));
    }

    /** Compares a table of the entry's name with the restore that the plan wants. */
    private static Entry compare(Entry entry, TableDescriptor table, Restore wanted) {
        TableSettings.Restored restored = table.settings().restored();
        Restore running = table.settings().restore();
        Restore restore = running != null || restored == null ? running : restored.restore();
        if (table.status() == TableStatus.DELETING) {
            return entry.state() == State.READY
                    ? entry.in(State.RUNNING, "a table of this name is being deleted")
                    : entry;
        }
        if (restore == null || !isSameSource(restore, wanted)) {
            return entry.state() == State.READY
                    ? entry.in(State.TAKEN, "this cluster has another table of that name")
                    : entry;
        }
        if (restore.atMillis() != wanted.atMillis()) {
            return entry.in(
                    State.TAKEN,
                    "this cluster has it as of " + Instant.ofEpochMilli(restore.atMillis()));
        }
        return entry.in(running != null ? State.RUNNING : State.DONE, "");
    }

    /**
     * Compares the sources but not their locations, because one archive can be reached by several
     * names.
     */
    private static boolean isSameSource(Restore restore, Restore wanted) {
        return restore.source().equals(wanted.source())
                && restore.origin() instanceof Restore.OldCluster(OldEpoch one)
                && wanted.origin() instanceof Restore.OldCluster(OldEpoch other)
                && one.cluster().equals(other.cluster())
                && one.epoch() == other.epoch();
    }

    /**
     * Returns the entry as failed if its job did not succeed. Such a job has deleted its table, so
     * only the list of jobs shows the failure.
     */
    private Optional<Entry> failureOf(Entry entry, Summary summary) {
        Job.Definition definition =
                new Job.Restoring(
                        entry.accountId(),
                        entry.tableName(),
                        entry.tableName(),
                        summary.atMillis());
        return context.records().jobs().jobs().reversed().stream()
                .filter(job -> job.definition().equals(definition))
                .findFirst()
                .filter(job -> entry.state() == State.READY && job.state() != Job.State.DONE)
                .map(job ->
                        entry.in(
                                State.FAILED,
                                job.state() == Job.State.CANCELLED
                                        ? "its job was cancelled"
                                        : job.detail()));
    }

    private void begin(Plan plan, Set<String> keys) {
        for (PlanEntry planned : keys.isEmpty() ? List.<PlanEntry>of() : plan.entries()) {
            if (keys.contains(planned.entry().key())) {
                State state = currentState(planned, plan.summary()).state();
                if (state == State.READY || state == State.FAILED) {
                    begin(planned, plan.summary());
                }
            }
        }
    }

    private void begin(PlanEntry planned, Summary summary) {
        Entry entry = planned.entry();
        attempts.putLast(entry.key(), entry.in(State.RUNNING, ""));
        if (attempts.size() > ClusterRestore.NAMES_MAX) {
            attempts.pollFirstEntry();
        }
        Consumer<AdminResponse> then =
                response -> {
                    if (response instanceof AdminResponse.Failed(ApiError error)
                            && !isTransient(error)) {
                        attempts.replace(entry.key(), entry.in(State.FAILED, error.message()));
                    } else if (response instanceof AdminResponse.Failed
                            || response instanceof AdminResponse.NotLeader) {
                        // The command begins the entry again when it is ready.
                        context.after(
                                RETRY_NANOS,
                                () -> attempts.replace(entry.key(), entry.in(State.READY, "")));
                    } else {
                        attempts.remove(entry.key());
                    }
                };
        switch (planned) {
            case OldTable(var _, TableRecord old) ->
                    tables.createFromOldCluster(targetOf(old, summary), then);
            case OldArchivePort.OldBackup(var _, Backup backup) -> backups.adopt(backup, then);
        }
    }

    private static boolean isTransient(ApiError error) {
        return error instanceof ApiError.Throttling
                || error instanceof ApiError.InternalServerError
                || error.equals(AdminErrors.TOO_MANY_CHANGING);
    }

    private TableRecord targetOf(TableRecord old, Summary summary) {
        TableDescriptor table = RestoredTables.withAllSettings(old.table(), context.wallMillis());
        TableSettings settings = table.settings().withRestore(restoreOf(old, summary));
        Name name = new Name(table.name(), Optional.empty());
        TableRecord target =
                TableRecord.created(
                        table.withSettings(losesStream(old) ? settings.withStream(null) : settings),
                        restoredPolicy(old.policy(), name, name));
        if (settings.stream() == null
                || context.records().level() < FeatureLevel.RESTORED_STREAMS) {
            return target;
        }
        StreamResource stream = old.ofEnabledStream();
        return target.withNextStream(
                new StreamResource(
                        stream.tags(),
                        restoredPolicy(stream.policy(), streamOf(old.table()), streamOf(table))));
    }

    private static Name streamOf(TableDescriptor table) {
        return new Name(
                table.name(),
                Optional.ofNullable(table.settings().stream()).map(TableSettings.Stream::label));
    }

    /**
     * Returns the policy rewritten for the restored resource. It is evaluated only if the old
     * cluster evaluated it.
     */
    private @Nullable ResourcePolicy restoredPolicy(
            @Nullable ResourcePolicy old, Name from, Name to) {
        String document = old == null ? null : old.document();
        if (old == null || document == null) {
            return null;
        }
        return new ResourcePolicy(
                RestoredPolicies.moved(document, from, to, context.host().region()),
                context.wallMillis(),
                old.isEvaluated() && context.records().level() >= FeatureLevel.POLICIES);
    }
}
