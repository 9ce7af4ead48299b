package dev.stator.api.shapes;

/** Whether a failed condition returns the item. */
public enum ReturnValuesOnConditionCheckFailure {
    ALL_OLD,
    NONE
}
