package dev.stator.simulator.cluster;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.error.ApiError;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A client that waits for the outcome of its request. Exactly one of the three callbacks is called.
 */
public interface ClientCall {
    String ACCOUNT = "000000000000";

    /** Returns a call that fails if it is lost. */
    static ClientCall of(
            String accountId, Consumer<ApiResponse> answered, Consumer<ApiError> failed) {
        return new ClientCall() {
            @Override
            public String accountId() {
                return accountId;
            }

            @Override
            public void answered(ApiResponse response) {
                answered.accept(response);
            }

            @Override
            public void failed(ApiError error) {
                failed.accept(error);
            }

            @Override
            public void lost() {
                failed.accept(new ApiError.InternalServerError("the connection is lost"));
            }
        };
    }

    default String accountId() {
        return ACCOUNT;
    }

    /** Returns nothing for a request with the internal key, which no policy limits. */
    default Optional<SignedRequest> signed() {
        return Optional.empty();
    }

    void answered(ApiResponse response);

    void failed(ApiError error);

    /** Called if the router or the connection to it has ended. The request's outcome is unknown. */
    void lost();
}
