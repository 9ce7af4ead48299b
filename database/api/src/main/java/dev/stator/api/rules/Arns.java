package dev.stator.api.rules;

import dev.stator.model.policy.IamNames;

/** Builds Amazon Resource Names. */
public final class Arns {

    private Arns() {}

    public static String arn(String region, String accountId, String name) {
        return arn("dynamodb", region) + ":" + accountId + ":table/" + name;
    }

    /**
     * Returns an ARN up to and including its region. China and GovCloud have their own ARN
     * partitions (AWS General Reference, "Amazon Resource Names").
     */
    public static String arn(String service, String region) {
        return arnPrefix(service, region) + region;
    }

    /** Returns the part of an ARN that precedes the region. */
    public static String arnPrefix(String service, String region) {
        return "arn:" + IamNames.partitionOf(region) + ":" + service + ":";
    }
}
