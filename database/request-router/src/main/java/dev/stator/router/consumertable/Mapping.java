package dev.stator.router.consumertable;

import dev.stator.protocol.streams.StreamName;

/**
 * An event source mapping: it delivers the records of a stream to a function.
 *
 * @param region as the mapping's ARNs and events name it
 * @param revision rises with each change by a client
 */
public record Mapping(
        String uuid,
        String accountId,
        String region,
        StreamName stream,
        StartingPosition startingPosition,
        MappingSettings settings,
        long revision) {

    public enum StartingPosition {
        TRIM_HORIZON,
        LATEST
    }
}
