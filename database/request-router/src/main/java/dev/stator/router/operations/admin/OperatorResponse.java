package dev.stator.router.operations.admin;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.admin.OperatorCall;

/** The answer to an operator's call. The compiler checks that the two are a pair. */
public record OperatorResponse<A>(OperatorCall<A> call, A answer) implements ApiResponse {}
