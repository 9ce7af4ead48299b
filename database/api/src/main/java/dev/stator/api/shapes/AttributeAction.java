package dev.stator.api.shapes;

/** What the legacy AttributeUpdates does with an attribute. */
public enum AttributeAction {
    ADD,
    PUT,
    DELETE
}
