package dev.stator.core.operations.api;

import dev.stator.core.wire.ClusterRestore;

/** A page of the plan of an old archive, or how far that is. */
public record RestoreClusterResponse(ClusterRestore.Answer answer) implements ApiResponse {}
