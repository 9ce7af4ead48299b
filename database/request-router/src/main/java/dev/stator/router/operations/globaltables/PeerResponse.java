package dev.stator.router.operations.globaltables;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.protocol.globaltables.RemoteAnswer;

/** Answers a {@link PeerRequest}. */
public record PeerResponse(RemoteAnswer answer) implements ApiResponse {}
