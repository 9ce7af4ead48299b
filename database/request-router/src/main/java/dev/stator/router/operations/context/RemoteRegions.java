package dev.stator.router.operations.context;

import dev.stator.model.error.ApiError;
import dev.stator.protocol.globaltables.RemoteAnswer;
import dev.stator.protocol.globaltables.RemoteCall;
import java.util.List;
import java.util.function.Consumer;

/** The other regions that the operator has named, and the link to them. Nothing blocks. */
public interface RemoteRegions {
    RemoteRegions NONE =
            new RemoteRegions() {
                @Override
                public List<String> regionsOf(String accountId) {
                    return List.of();
                }

                @Override
                public String site() {
                    return "";
                }

                @Override
                public void noteDuplicate(
                        String region) { // Without remote regions, no duplicate can occur.
                }

                @Override
                public <R extends RemoteAnswer> void call(
                        String region,
                        RemoteCall<R> call,
                        Consumer<R> answered,
                        Consumer<ApiError> failed) {
                    failed.accept(
                            new ApiError.ServiceUnavailable(
                                    "The region "
                                            + region
                                            + " is not configured for this account"));
                }
            };

    /**
     * Returns the other regions in which an account may have replicas; all for the system account.
     */
    List<String> regionsOf(String accountId);

    /** Returns a digest of this cluster's addresses, which a copy elsewhere does not share. */
    String site();

    /** Reports that two clusters claim to be a region: another one, or this one. */
    void noteDuplicate(String region);

    /**
     * Calls a region. Exactly one of the callbacks runs, within a bounded time and on the caller's
     * owner thread. An unreachable region gives ServiceUnavailable, but may still have executed the
     * call.
     */
    <R extends RemoteAnswer> void call(
            String region, RemoteCall<R> call, Consumer<R> answered, Consumer<ApiError> failed);
}
