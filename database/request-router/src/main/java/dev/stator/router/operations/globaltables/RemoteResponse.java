package dev.stator.router.operations.globaltables;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.protocol.globaltables.RemoteAnswer;

/** Answers a {@link RemoteRequest}. */
public record RemoteResponse(RemoteAnswer answer) implements ApiResponse {}
