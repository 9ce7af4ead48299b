package dev.stator.api.shapes;

/** How much a response says of the capacity that was consumed. */
public enum ReturnConsumedCapacity {
    INDEXES,
    TOTAL,
    NONE
}
