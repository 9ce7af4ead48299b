package dev.stator.simulator.check;

import java.util.List;

/**
 * One permission that a request needs.
 *
 * @param action without the prefix {@code dynamodb:}
 * @param resource the ARN of a table, an index or a stream
 * @param partitionKeys of the items that the request names there; none for a scan
 */
public record Permission(String action, String resource, List<String> partitionKeys) {
    /** Returns the ARN whose policy applies. An index has that of its table, a stream its own. */
    String policyHolder() {
        int index = resource.indexOf("/index/");
        return index < 0 ? resource : resource.substring(0, index);
    }

    @Override
    public String toString() {
        return action + " on " + resource + (partitionKeys.isEmpty() ? "" : " " + partitionKeys);
    }
}
