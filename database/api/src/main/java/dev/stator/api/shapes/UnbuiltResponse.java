package dev.stator.api.shapes;

import dev.stator.api.catalogue.Operation;
import java.util.Optional;

/**
 * Tells that a feature is off, or that there is nothing of the kind.
 *
 * @param tableName of the table that was asked about, if it was one
 */
public record UnbuiltResponse(Operation operation, Optional<String> tableName)
        implements ApiResponse {}
