package dev.stator.core.operations.tables;

import dev.stator.core.operations.api.IamAction;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.api.ReplicaUpdate;
import dev.stator.core.operations.context.ControlPlane;
import dev.stator.core.operations.context.IamResource;
import dev.stator.core.operations.context.OperationContext;
import dev.stator.core.operations.context.Refusal;
import dev.stator.core.operations.context.TableReference;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.BillingMode;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.ProvisionedThroughput;
import dev.stator.model.table.ReplicaOverrides;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableSettings;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What UpdateTable's ReplicaUpdates may ask for. The errors are in the words of the service where
 * those are known (observed there, October 2026).
 */
public final class ReplicaRules {
    static final String CONSISTENCY = "MultiRegionConsistency";
    static final String WITNESSES = "GlobalTableWitnessUpdates";
    static final int KEY_ID_LENGTH_MAX = 2048;

    private ReplicaRules() {}

    /** Checks what can be said without knowing the table. */
    static void check(List<ReplicaUpdate> updates, List<String> otherMembers) {
        ReplicaUpdate.Kind kind = updates.getFirst().kind();
        for (ReplicaUpdate update : updates) {
            if (update.kind() == ReplicaUpdate.Kind.UPDATE
                    && update.overrides().equals(ReplicaOverrides.NONE)) {
                throw ApiException.validation(
                        "There are no actions specified in the Replica Update Action of the request.");
            }
            if (update.kind() != kind) {
                throw ApiException.validation(
                        "Update table operation with more than one type of replica actions not allowed.");
            }
        }
        checkOtherMembers(otherMembers);
        if (kind != ReplicaUpdate.Kind.UPDATE && updates.size() > 1) {
            throw ApiException.validation(
                    "Update table operation with more than one create or delete replica actions not allowed");
        }
    }

    private static void checkOtherMembers(List<String> members) {
        if (members.contains(UpdateTableRequest.STRONG) || members.contains(WITNESSES)) {
            throw Refusal.invalid(
                    "MultiRegionConsistency STRONG and witnesses are not supported by this server."
                            + " For strong consistency over regions, run one cluster whose zones are"
                            + " regions: see docs/operate/regions.md");
        }
        for (String member : members) {
            if (!member.equals(CONSISTENCY)) {
                throw Refusal.unsupported(member);
            }
        }
    }

    /**
     * Binds what an update needs besides UpdateTable (developer guide, "Global tables security").
     */
    static void bind(ReplicaUpdate update, String name, OperationContext context) {
        IamResource.Replica replica =
                new IamResource.Replica(
                        update.region(), name, update.kind() == ReplicaUpdate.Kind.CREATE);
        Consumer<IamAction> inItsRegion =
                action -> ControlPlane.bindReplica(context, action, replica);
        switch (update.kind()) {
            case CREATE -> {
                inItsRegion.accept(Operation.CREATE_TABLE.action());
                inItsRegion.accept(IamAction.CREATE_TABLE_REPLICA);
                IamAction.TO_FILL_TABLE.forEach(inItsRegion);
            }
            case DELETE -> {
                inItsRegion.accept(Operation.DELETE_TABLE.action());
                inItsRegion.accept(IamAction.DELETE_TABLE_REPLICA);
            }
            case DISASSOCIATE ->
                    context.bind(IamAction.DISASSOCIATE_TABLE_REPLICA, TableReference.named(name));
            case UPDATE -> {}
        }
    }

    /** Checks that the regions have a replica, or may get one. */
    static void checkRegions(
            List<ReplicaUpdate> updates, TableSettings settings, OperationContext context) {
        GlobalTable global = settings.global();
        ReplicaUpdate first = updates.getFirst();
        boolean isLocal =
                first.region().equals(global == null ? context.region() : global.region());
        if (isLocal
                && (first.kind() == ReplicaUpdate.Kind.CREATE
                        || first.kind() == ReplicaUpdate.Kind.DELETE)) {
            throw ApiException.validation(
                    "Cannot add or delete the local region through ReplicaUpdates. Use CreateTable, DeleteTable, or UpdateTable as required.");
        }
        if (!isLocal && first.kind() == ReplicaUpdate.Kind.DISASSOCIATE) {
            throw Refusal.invalid("Disassociate must name the Region to which the request is sent");
        }
        if (first.kind() == ReplicaUpdate.Kind.CREATE) {
            checkConfigured(first.region(), context);
        } else if (global == null && !settings.former().ids().isEmpty()) {
            // Terraform deletes a table's last replica twice, and goes on only after these words.
            throw ApiException.validation(
                    "Replica specified in the Replica Update or Replica Delete action of the request was not found.");
        } else {
            checkMembers(updates.stream().map(ReplicaUpdate::region).toList(), global);
        }
    }

    /** Checks that the operator lets the caller's account have replicas in a region. */
    public static void checkConfigured(String region, OperationContext context) {
        List<String> regions = context.peers().regionsOf(context.accountId());
        if (regions.isEmpty()) {
            throw Refusal.invalid(
                    "ReplicaUpdates needs other regions, and "
                            + context.region()
                            + " has none for this account. The operator configures them with the keys"
                            + " 'region' and 'peers', or with 'stator start --regions'");
        }
        if (!regions.contains(region)) {
            throw ApiException.validation(
                    "Region "
                            + region
                            + " is not supported. The latest version of global tables are only supported in the following regions: "
                            + regions);
        }
    }

    static void checkMembers(List<String> regions, @Nullable GlobalTable global) {
        List<String> absent =
                regions.stream()
                        .distinct()
                        .filter(region -> global == null || global.replicaIn(region).isEmpty())
                        .toList();
        if (!absent.isEmpty()) {
            throw ApiException.validation(
                    "Update global table operation failed because one or more replicas were not part of the global table."
                            + " Please retry the request without these replicas: "
                            + absent
                            + ".");
        }
    }

    public static ApiException nameTaken(String tableName) {
        return ApiException.validation(
                "Failed to create a the new replica of table with name: \u2018"
                        + tableName
                        + "\u2019 because one or more replicas already existed as tables.");
    }

    public static ApiException unreachable(String region, ApiError cause) {
        if (cause instanceof ApiError.AccessDenied) {
            return ApiException.validation(
                    cause.message() + ". Its operator lists the accounts under the key 'peers'");
        }
        return ApiException.validation(
                "The global table cannot be changed while its Region "
                        + region
                        + " is unreachable. Retry when it is reachable, or ask the operator to remove the Region. Cause: "
                        + cause.message());
    }

    public static ApiException refused(String region) {
        return ApiException.validation(
                "The replica in %s was restored from an old copy, and can change no other. Delete it, and add it again"
                        .formatted(region));
    }

    public static ApiException changing(TableDescriptor table) {
        return ChangeAdmission.inUse(
                "The replicas of the global table " + table.name() + " are being updated.");
    }

    /** Checks that the overrides fit the table. */
    static void checkOverrides(TableDescriptor table, ReplicaOverrides overrides) {
        String keyId = overrides.kmsKeyId();
        if (keyId != null && !SharedSettings.hasKmsKey(table)) {
            throw Refusal.invalid(
                    "KMSMasterKeyId cannot be specified for a replica unless the table is encrypted with a KMS key");
        }
        if (keyId != null && (keyId.isEmpty() || keyId.length() > KEY_ID_LENGTH_MAX)) {
            throw Refusal.invalid(
                    "KMSMasterKeyId must have 1 to " + KEY_ID_LENGTH_MAX + " characters");
        }
        overrides.reads().forEach((name, reads) -> checkReads(table, name, reads));
    }

    private static void checkReads(
            TableDescriptor table, String name, ReplicaOverrides.Reads reads) {
        boolean isOfTable = name.equals(ReplicaOverrides.OF_TABLE);
        if (!isOfTable
                && table.schema().globalSecondaryIndexes().stream()
                        .noneMatch(index -> index.name().equals(name))) {
            throw Refusal.invalid("The table has no global secondary index " + name);
        }
        BillingMode mode = table.settings().billing().mode();
        boolean isProvisioned = mode == BillingMode.PROVISIONED;
        Long units = isProvisioned ? reads.units() : reads.limit();
        if (units == null || (isProvisioned ? reads.limit() : reads.units()) != null) {
            throw Refusal.invalid(
                    (isProvisioned ? "OnDemand" : "Provisioned")
                            + "ThroughputOverride cannot be specified when BillingMode is "
                            + mode);
        }
        String of = isOfTable ? ThroughputRules.OF_TABLE : "for index " + name;
        if (isProvisioned && units < 1) {
            throw Refusal.invalid("ReadCapacityUnits " + of + " must be at least 1");
        } else if (isProvisioned) {
            ThroughputRules.checkBounds(new ProvisionedThroughput(units, 1), " " + of);
        } else if (units < 1 && units != TableChanges.NO_LIMIT) {
            throw ThroughputRules.limitOutOfRange("MaxReadRequestUnits", of);
        }
    }
}
