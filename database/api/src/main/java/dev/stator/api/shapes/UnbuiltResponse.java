package dev.stator.api.shapes;

import dev.stator.api.catalogue.Operation;
import java.util.Optional;

/**
 * The answer of a stub operation: the feature is off, or the list is empty.
 *
 * @param tableName the table that the request named, if any
 */
public record UnbuiltResponse(Operation operation, Optional<String> tableName)
        implements ApiResponse {}
