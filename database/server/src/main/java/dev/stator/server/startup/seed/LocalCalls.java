package dev.stator.server.startup.seed;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.api.shapes.TableDescription;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.tables.DescribeTableRequest;
import java.util.Optional;

/** Runs operations of the API within the process, and waits for them. */
public interface LocalCalls {
    /**
     * Runs a request, and waits for its response.
     *
     * @throws dev.stator.model.error.ApiException if it fails
     */
    ApiResponse call(ApiRequest request) throws InterruptedException;

    /** Returns the table, if it exists. */
    default Optional<TableDescription> describe(String table) throws InterruptedException {
        try {
            return call(new DescribeTableRequest(table))
                            instanceof DescribeTableRequest.Response found
                    ? Optional.of(found.table())
                    : Optional.empty();
        } catch (ApiException e) {
            if (e.error() instanceof ApiError.ResourceNotFound) {
                return Optional.empty();
            }
            throw e;
        }
    }
}
