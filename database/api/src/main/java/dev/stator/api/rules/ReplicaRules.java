package dev.stator.api.rules;

import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.BillingMode;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.ProvisionedThroughput;
import dev.stator.model.table.ReplicaOverrides;
import dev.stator.model.table.TableDescriptor;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rules for the replicas of a global table. The errors are worded as in DynamoDB where those
 * are known (observed there, October 2026).
 */
public final class ReplicaRules {
    public static final int KEY_ID_LENGTH_MAX = 2048;

    private ReplicaRules() {}

    public static void checkMembers(List<String> regions, @Nullable GlobalTable global) {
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
