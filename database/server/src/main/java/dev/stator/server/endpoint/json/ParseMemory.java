package dev.stator.server.endpoint.json;

import dev.stator.model.error.ApiException;

/** The memory budget for the objects that parsing one request creates. */
@FunctionalInterface
public interface ParseMemory {
    /**
     * Reserves more bytes.
     *
     * @throws ApiException if the budget lacks them, which ends the parsing
     */
    void reserve(long bytes);
}
