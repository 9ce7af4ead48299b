package dev.stator.api.shapes;

/** The answer to an UpdateTable. */
public record UpdateTableResponse(TableDescription tableDescription) implements ApiResponse {}
