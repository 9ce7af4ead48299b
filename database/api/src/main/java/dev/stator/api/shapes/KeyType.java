package dev.stator.api.shapes;

/** The part that an attribute plays in a key. */
public enum KeyType {
    HASH,
    RANGE
}
