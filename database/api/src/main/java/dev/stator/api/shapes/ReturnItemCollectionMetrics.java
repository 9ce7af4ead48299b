package dev.stator.api.shapes;

/** Whether a response reports the size of the item collection. */
public enum ReturnItemCollectionMetrics {
    SIZE,
    NONE
}
