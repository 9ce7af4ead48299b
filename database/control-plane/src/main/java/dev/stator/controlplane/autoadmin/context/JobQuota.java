package dev.stator.controlplane.autoadmin.context;

import dev.stator.model.error.ApiError;
import dev.stator.protocol.encoding.FeatureLevel;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Bounds the unfinished jobs of one kind. Each account has its own quota. All jobs share one item,
 * so the cluster has a bound too. A reserve within that bound is kept for accounts with few jobs,
 * and operators may exceed the bound by one more quota.
 */
public enum JobQuota {
    /** Restores and imports, with the default quota of DynamoDB. */
    RESTORES(50, "restore operations can be performed simultaneously"),
    EXPORTS(16, "exports can be in progress at once");

    /** This many accounts can use their whole quota at once. */
    private static final int FULL_QUOTAS = 4;

    /** An account with fewer jobs than this may use the cluster's reserve. */
    private static final int RESERVE_JOBS_MAX = 2;

    private final int perAccount;
    private final String description;

    JobQuota(int perAccount, String description) {
        this.perAccount = perAccount;
        this.description = description;
    }

    public int perAccount() {
        return perAccount;
    }

    /**
     * Returns why one more job cannot begin.
     *
     * @param unfinished the account of each unfinished job
     * @param requester the account that requests the job; empty for an operator
     */
    public Optional<ApiError> refusal(
            List<String> unfinished, Optional<String> requester, int level) {
        int own =
                level < FeatureLevel.JOB_BOUNDS
                        ? unfinished.size()
                        : requester
                                .map(account -> Collections.frequency(unfinished, account))
                                .orElse(0);
        if (own >= perAccount) {
            return exceeded(perAccount, "");
        }
        int clusterMax =
                perAccount
                        * (FULL_QUOTAS
                                + (own < RESERVE_JOBS_MAX ? 1 : 0)
                                + (requester.isEmpty() ? 1 : 0));
        return unfinished.size() < clusterMax
                ? Optional.empty()
                : exceeded(clusterMax, " in the whole cluster");
    }

    private Optional<ApiError> exceeded(int count, String where) {
        return Optional.of(
                new ApiError.LimitExceeded(
                        "Subscriber limit exceeded: Only " + count + " " + description + where));
    }
}
