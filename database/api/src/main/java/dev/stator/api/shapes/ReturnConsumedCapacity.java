package dev.stator.api.shapes;

/** How much detail a response gives about consumed capacity. */
public enum ReturnConsumedCapacity {
    INDEXES,
    TOTAL,
    NONE
}
