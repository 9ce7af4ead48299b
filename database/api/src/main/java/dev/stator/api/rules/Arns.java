package dev.stator.api.rules;

import dev.stator.model.policy.IamNames;

/** Builds Amazon Resource Names. */
public final class Arns {

    private Arns() {}

    public static String arn(String region, String accountId, String name) {
        return arn("dynamodb", region) + ":" + accountId + ":table/" + name;
    }

    /**
     * The beginning of an ARN. Regions of China and those of the government of the USA are
     * partitions of their own (AWS General Reference, "Amazon Resource Names").
     */
    public static String arn(String service, String region) {
        return arnPrefix(service, region) + region;
    }

    /** What precedes the region in an ARN. */
    public static String arnPrefix(String service, String region) {
        return "arn:" + IamNames.partitionOf(region) + ":" + service + ":";
    }
}
