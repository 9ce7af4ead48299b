package dev.stator.api.shapes;

/** The table that a restore has begun to fill. */
public record RestoreTableResponse(TableDescription tableDescription) implements ApiResponse {}
