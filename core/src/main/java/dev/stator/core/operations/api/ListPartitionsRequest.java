package dev.stator.core.operations.api;

import java.util.List;

/**
 * Asks for the partitions of all tables. No operation of the service: operators' own.
 *
 * @param after the group of the last one that is known; zero for the first
 */
public record ListPartitionsRequest(long after) implements ApiRequest {
    @Override
    public List<String> tableNames() {
        return List.of();
    }
}
