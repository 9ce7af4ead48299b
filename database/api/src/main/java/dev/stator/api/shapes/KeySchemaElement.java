package dev.stator.api.shapes;

/** One attribute of a key. */
public record KeySchemaElement(String attributeName, KeyType keyType) {}
