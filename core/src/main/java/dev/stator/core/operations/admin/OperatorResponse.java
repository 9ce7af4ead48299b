package dev.stator.core.operations.admin;

import dev.stator.core.operations.api.ApiResponse;
import dev.stator.model.admin.OperatorCall;

/** The answer to an operator's call. The compiler checks that the two are a pair. */
public record OperatorResponse<A>(OperatorCall<A> call, A answer) implements ApiResponse {}
