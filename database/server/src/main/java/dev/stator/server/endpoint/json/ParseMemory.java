package dev.stator.server.endpoint.json;

import dev.stator.model.error.ApiException;

/** The memory for the objects that reading one request makes. */
@FunctionalInterface
public interface ParseMemory {
    /**
     * Takes so many bytes more.
     *
     * @throws ApiException where they are not there; the request is read no further
     */
    void reserve(long bytes);
}
