package dev.stator.router.operations.tables;

import dev.stator.api.catalogue.IamAction;
import dev.stator.api.catalogue.Operation;
import dev.stator.api.rules.Refusal;
import dev.stator.api.rules.ReplicaRules;
import dev.stator.api.shapes.ReplicaUpdate;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.ReplicaOverrides;
import dev.stator.model.table.TableSettings;
import dev.stator.router.operations.context.ControlPlane;
import dev.stator.router.operations.context.IamResource;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.TableReference;
import java.util.List;
import java.util.function.Consumer;

/**
 * Checks and authorizes the ReplicaUpdates of an UpdateTable request. The errors are worded as in
 * DynamoDB where those are known (observed there, October 2026).
 */
public final class ReplicaUpdates {
    static final String CONSISTENCY = "MultiRegionConsistency";

    static final String WITNESSES = "GlobalTableWitnessUpdates";

    private ReplicaUpdates() {}

    /** Runs the checks that do not need the table. */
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
     * Authorizes what an update needs besides UpdateTable (developer guide, "Global tables
     * security").
     */
    static void authorize(ReplicaUpdate update, String name, OperationContext context) {
        IamResource.Replica replica =
                new IamResource.Replica(
                        update.region(), name, update.kind() == ReplicaUpdate.Kind.CREATE);
        Consumer<IamAction> inItsRegion =
                action -> ControlPlane.authorizeReplica(context, action, replica);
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
                    context.authorize(
                            IamAction.DISASSOCIATE_TABLE_REPLICA, TableReference.named(name));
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
            // Terraform deletes a table's last replica twice, and continues only after this exact
            // message.
            throw ApiException.validation(
                    "Replica specified in the Replica Update or Replica Delete action of the request was not found.");
        } else {
            ReplicaRules.checkMembers(updates.stream().map(ReplicaUpdate::region).toList(), global);
        }
    }

    /** Checks that the operator lets the caller's account have replicas in a region. */
    public static void checkConfigured(String region, OperationContext context) {
        List<String> regions = context.remoteRegions().regionsOf(context.accountId());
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
}
