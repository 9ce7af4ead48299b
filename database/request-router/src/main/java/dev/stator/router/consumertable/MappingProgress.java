package dev.stator.router.consumertable;

import java.util.Optional;

/**
 * A mapping's progress, which only its consumer writes.
 *
 * @param appliedRevision the newest revision of the mapping that the consumer follows
 * @param lastResult the API's LastProcessingResult
 * @param stopReason why nothing will be delivered any more, once the stream has ended
 * @param delivered counts records, as do the other two
 */
public record MappingProgress(
        long appliedRevision,
        String lastResult,
        Optional<String> stopReason,
        long delivered,
        long givenUp,
        long trimmed) {
    public static final MappingProgress NONE =
            new MappingProgress(0, "No records processed", Optional.empty(), 0, 0, 0);
}
