package dev.stator.api.shapes;

import java.util.List;
import java.util.Optional;

/**
 * A page of streams.
 *
 * @param lastEvaluatedStreamArn present if more follow
 */
public record ListStreamsResponse(List<Stream> streams, Optional<String> lastEvaluatedStreamArn)
        implements ApiResponse {
    public ListStreamsResponse {
        streams = List.copyOf(streams);
    }

    /** A stream of an existing or deleted table. */
    public record Stream(String streamArn, String tableName, String streamLabel) {}
}
