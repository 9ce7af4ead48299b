package dev.stator.api.shapes;

import dev.stator.model.table.ScalarType;

/** The type of a key attribute. */
public record AttributeDefinition(String attributeName, ScalarType attributeType) {}
