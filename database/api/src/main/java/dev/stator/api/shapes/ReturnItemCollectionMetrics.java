package dev.stator.api.shapes;

/** Whether a response tells the size of the item collection. */
public enum ReturnItemCollectionMetrics {
    SIZE,
    NONE
}
