package dev.stator.router.operations.globaltables;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.protocol.globaltables.PeerAnswer;

/** Answers a {@link PeerRequest}. */
public record PeerResponse(PeerAnswer answer) implements ApiResponse {}
