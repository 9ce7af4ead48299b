package dev.stator.core.operations.api;

import java.util.List;

/**
 * Asks for the state of the archive. Only operators have this operation.
 *
 * @param checksObjects whether the archivist is to begin reading all objects now
 */
public record DescribeArchiveRequest(boolean checksObjects) implements ApiRequest {
    @Override
    public List<String> tableNames() {
        return List.of();
    }
}
