package dev.stator.api.shapes;

/** The answer to a CreateTable. */
public record CreateTableResponse(TableDescription tableDescription) implements ApiResponse {}
