package dev.stator.controlplane.autoadmin.context;

import dev.stator.controlplane.autoadmin.records.StreamResource;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.protocol.nodes.NodeRoles;
import dev.stator.protocol.streams.StreamName;
import java.util.List;
import java.util.Optional;

/** The errors of the control plane. Clients match on the wording of the messages. */
public final class AdminErrors {
    /** The default quota of DynamoDB (developer guide, "Quotas"). */
    public static final int MAX_TABLES_CHANGING = 500;

    public static final int MAX_ON_DEMAND_SWITCHES_A_DAY = 4;

    public static final ApiError RATE_EXCEEDED = new ApiError.Throttling("Rate exceeded");
    static final ApiError OUTCOME_UNKNOWN =
            new ApiError.InternalServerError(
                    "The outcome of the change is not known: it may have been done, or may still"
                            + " be done.");
    public static final ApiError NO_DRAINING_YET =
            new ApiError.Validation(
                    "Nodes cannot be drained before all nodes of the cluster run a version of Stator"
                            + " that can");
    public static final ApiError NO_NODE_CHANGES_YET =
            new ApiError.Validation(
                    "Nodes cannot join or be removed before all nodes of the cluster run a version of"
                            + " Stator that can");
    public static final ApiError NO_CLIENT_URLS_YET =
            new ApiError.Validation(
                    "A clientUrl cannot be published before all nodes of the cluster run a version of Stator that knows it");

    public static final ApiError NO_RACKS_YET =
            new ApiError.Validation(
                    "Racks cannot be declared before all nodes of the cluster run a version of Stator"
                            + " that knows them");

    public static final ApiError PROTECTED =
            new ApiError.Validation(
                    "Resource cannot be deleted as it is currently protected against deletion."
                            + " Disable deletion protection first.");
    public static final ApiError TOO_MANY_CHANGING =
            new ApiError.LimitExceeded(
                    "Subscriber limit exceeded: Only "
                            + MAX_TABLES_CHANGING
                            + " tables can be created, updated, or deleted simultaneously");

    public static final ApiError TOO_MANY_ON_DEMAND_SWITCHES =
            new ApiError.LimitExceeded(
                    "Subscriber limit exceeded: Update to PayPerRequest mode are limited to "
                            + MAX_ON_DEMAND_SWITCHES_A_DAY
                            + " times in 1 day(s).");

    public static final ApiError STREAM_RESOURCES_TOO_LARGE =
            new ApiError.LimitExceeded(
                    "The tags and policies of all streams of a table may take "
                            + (StreamResource.TABLE_BYTES_MAX >> 10)
                            + " KiB: remove those of a stream that was disabled");

    public static final ApiError STREAM_OF_DELETED_TABLE =
            new ApiError.Validation(
                    "The table of this stream was deleted: the tags and the policy of the stream can only be read");

    private static final String IN_USE =
            "Attempt to change a resource which is still in use: Table";

    public static final ApiError INDEXES_CHANGING =
            new ApiError.ResourceInUse(
                    "Attempt to change a resource which is still in use: Cannot delete table while"
                            + " indexes are being created, updated, or deleted.");

    private AdminErrors() {}

    public static ApiError exists(String tableName) {
        return new ApiError.ResourceInUse(Messages.tableExists(tableName));
    }

    /** As {@link #exists}, for the target of a restore. */
    public static ApiError targetExists(String tableName) {
        return new ApiError.TableAlreadyExists(Messages.tableExists(tableName));
    }

    /** As {@link #notFound}, for the source of a backup, a restore or an export. */
    public static ApiError sourceNotFound(String tableName) {
        return new ApiError.TableNotFound("Table not found: " + tableName);
    }

    public static ApiError sourceBeingDeleted(String tableName) {
        return new ApiError.TableInUse("Table is being deleted: " + tableName);
    }

    /** Terraform retries a call that gets this error. */
    public static ApiError backupsBeingEnabled(String tableName) {
        return new ApiError.ContinuousBackupsUnavailable(
                "Backups are being enabled for the table: " + tableName + ". Please retry later");
    }

    public static ApiError noSuchNode(String name) {
        return new ApiError.Validation(
                "The cluster has no node '" + name + "': 'stator admin nodes' lists its nodes");
    }

    /** Returns the refusal to lose the last node with these roles, which every cluster needs. */
    public static ApiError onlyNodeWithRole(String name, List<NodeRole> roles) {
        return new ApiError.Validation(
                "Node '%s' is the only one with the role %s: start another one with it first"
                        .formatted(name, new NodeRoles(roles)));
    }

    public static ApiError notFound(String tableName) {
        return new ApiError.ResourceNotFound(Messages.tableNotFound(tableName));
    }

    public static ApiError noStream(StreamName stream) {
        return new ApiError.ResourceNotFound(
                Messages.RESOURCE_NOT_FOUND
                        + ": Stream: "
                        + stream.tableName()
                        + "/stream/"
                        + stream.label()
                        + " not found");
    }

    /**
     * Returns the error for a policy whose revision is not the one that the request expects.
     *
     * @param resource the table or stream, such as "table orders"
     * @param expected the revision that the request names
     * @param current the stored revision; empty if the resource has no policy
     */
    static ApiError policyRevisionMismatch(
            String resource, String expected, Optional<String> current) {
        String update = "Requested update for policy with revision id " + expected + ", but ";
        String detail;
        if (current.isEmpty()) {
            detail = update + resource + " has no associated policy.";
        } else if (expected.equals("NO_POLICY")) {
            detail =
                    "Requested policy update expecting none to be present for "
                            + resource
                            + ", but a policy exists with revision id "
                            + current.get()
                            + ".";
        } else {
            detail =
                    update
                            + "the policy associated to target "
                            + resource
                            + " has revision id "
                            + current.get()
                            + ".";
        }
        return new ApiError.PolicyNotFound(
                "Resource-based policy not found for the provided ResourceArn: " + detail);
    }

    /** Throws an {@link ApiException} if the table is being created or deleted. */
    public static void checkEstablished(TableRecord record) {
        if (record.status() == TableStatus.CREATING) {
            throw new ApiException(beingCreated(record.table().name()));
        }
        if (record.status() == TableStatus.DELETING) {
            throw new ApiException(beingDeleted(record.table().name()));
        }
    }

    public static ApiError beingCreated(String tableName) {
        return new ApiError.ResourceInUse(IN_USE + " is being created: " + tableName);
    }

    public static ApiError beingDeleted(String tableName) {
        return new ApiError.ResourceInUse(IN_USE + " is being deleted: " + tableName);
    }

    public static ApiError beingUpdated(String tableName) {
        return new ApiError.ResourceInUse(
                IN_USE + ": " + tableName + " is in the process of being updated.");
    }
}
