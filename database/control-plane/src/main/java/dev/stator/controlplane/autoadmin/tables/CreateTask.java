package dev.stator.controlplane.autoadmin.tables;

import dev.stator.api.rules.TableQuota;
import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.context.AdminErrors;
import dev.stator.controlplane.autoadmin.context.JobQuota;
import dev.stator.controlplane.autoadmin.records.Commit;
import dev.stator.controlplane.autoadmin.records.ResourcePolicy;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.controlplane.autoadmin.records.TableRecords.Trait;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.Restore;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableIdentity;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.admin.AdminRequest.CreateTable;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Creates a table (API reference, CreateTable). It allocates identifiers for the table and its
 * groups, and then writes the table's record with the initial members of every group. The
 * identifiers of a failed creation are never used again.
 */
final class CreateTask extends TableTask {
    /** Who asks for the table. An account's quota of jobs does not bound an operator. */
    enum Origin {
        CLIENT,
        OPERATOR
    }

    private final TableDescriptor wanted;
    private final Function<TableDescriptor, TableRecord> recordOf;
    private final Origin origin;

    CreateTask(
            AdminContext context,
            TableWorkflows workflows,
            CreateTable request,
            Origin origin,
            Consumer<AdminResponse> reply) {
        super(context, workflows, reply);
        this.wanted = request.table();
        this.recordOf =
                placed ->
                        TableRecord.created(
                                placed, request.policy().map(this::newPolicy).orElse(null));
        this.origin = origin;
    }

    /**
     * Creates a table of an old cluster, with the policies and the stream's tags of this record.
     */
    CreateTask(
            AdminContext context,
            TableWorkflows workflows,
            TableRecord restored,
            Consumer<AdminResponse> reply) {
        super(context, workflows, reply);
        this.wanted = restored.table();
        this.recordOf =
                placed ->
                        TableRecord.created(placed, restored.policy())
                                .withNextStream(restored.ofNextStream());
        this.origin = Origin.OPERATOR;
    }

    private ResourcePolicy newPolicy(String document) {
        return new ResourcePolicy(
                document, context().wallMillis(), records().level() >= FeatureLevel.POLICIES);
    }

    @Override
    public void start() {
        Optional<ApiError> refusal = refusal();
        if (refusal.isPresent()) {
            fail(refusal.get());
            return;
        }
        TableLayout layout = new TableLayout(context());
        TableDescriptor placed = placed(layout);
        records().allocate(layout.countersAfter(), commit -> allocated(commit, placed));
    }

    /** An import's job begins only after this answer, so it must not wait for the items. */
    @Override
    boolean takesEffectLater() {
        Restore restore = wanted.settings().restore();
        return restore == null || !restore.isImport();
    }

    private Optional<ApiError> refusal() {
        Optional<TableRecord> existing = tables().find(wanted.accountId(), wanted.name());
        if (existing.isPresent()) {
            return Optional.of(nameTaken(existing.get()));
        }
        Optional<ApiError> tooMany = wanted.isRestoring() ? tooManyRestores() : Optional.empty();
        if (tooMany.isPresent()) {
            return tooMany;
        }
        int level = wanted.levelToCreate();
        if (records().level() < level) {
            return Optional.of(FeatureLevel.notYet(level));
        }
        if (tables().tablesOf(wanted.accountId()).size() >= TableQuota.TABLES_MAX) {
            return Optional.of(TableQuota.EXCEEDED);
        }
        if (!mayChangeOneMore()) {
            return Optional.of(AdminErrors.TOO_MANY_CHANGING);
        }
        // The region that decides has applied its quotas to a global table's throughput.
        return wanted.settings().global() == null ? aboveQuota(wanted) : Optional.empty();
    }

    private ApiError nameTaken(TableRecord existing) {
        Restore running = existing.table().settings().restore();
        Restore asked = wanted.settings().restore();
        if (asked != null && asked.isImport()) {
            return AdminErrors.exists(wanted.name());
        }
        if (asked != null) {
            return running == null || running.isImport()
                    ? AdminErrors.targetExists(wanted.name())
                    : new ApiError.TableInUse(
                            "Table: "
                                    + wanted.name()
                                    + " is already being restored from "
                                    + running.backupId()
                                            .map(id -> "backup: " + id)
                                            .orElse("table: " + running.sourceName()));
        }
        return existing.status() == TableStatus.CREATING || running != null
                ? AdminErrors.beingCreated(wanted.name())
                : AdminErrors.exists(wanted.name());
    }

    private Optional<ApiError> tooManyRestores() {
        return JobQuota.RESTORES.refusal(
                tables().with(Trait.RESTORING).values().stream()
                        .map(record -> record.table().accountId())
                        .toList(),
                origin != Origin.CLIENT ? Optional.empty() : Optional.of(wanted.accountId()),
                records().level());
    }

    private void allocated(Commit commit, TableDescriptor placed) {
        if (commit != Commit.DONE) {
            notCommitted(commit);
            return;
        }
        if (!beginWriting()) {
            return;
        }
        TableRecord record = recordOf.apply(placed);
        tables().create(record, created -> committed(created, record));
    }

    private TableDescriptor placed(TableLayout layout) {
        TableIdentity identity =
                new TableIdentity(
                        wanted.accountId(),
                        wanted.name(),
                        layout.newTableId(),
                        context().wallMillis());
        TableDescriptor table =
                wanted.withIdentity(identity)
                        .withStatus(TableStatus.CREATING)
                        .withPartitions(layout.partitions(wanted.settings()));
        return layout.withIndexes(table);
    }
}
