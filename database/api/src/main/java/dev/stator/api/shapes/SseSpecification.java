package dev.stator.api.shapes;

import java.util.Optional;

/** Encryption at rest as a request specifies it. */
public record SseSpecification(
        Optional<Boolean> enabled, Optional<SseType> sseType, Optional<String> kmsMasterKeyId) {}
