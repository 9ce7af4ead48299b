package dev.stator.api.shapes;

/** The kind of encryption at rest. */
public enum SseType {
    AES256,
    KMS
}
