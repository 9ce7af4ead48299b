package dev.stator.router.operations.globaltables;

import dev.stator.model.error.ApiError;
import dev.stator.protocol.globaltables.RemoteAnswer;
import dev.stator.protocol.globaltables.RemoteCall;
import dev.stator.router.operations.context.OperationContext;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Verifies a calling region by calling it back at its configured endpoint. A copy of that cluster
 * can send calls, but does not answer there.
 */
final class CallerVerification {
    /** The timeout, which leaves time to answer the original call. */
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private CallerVerification() {}

    static void describe(
            OperationContext context,
            String fromRegion,
            RemoteCall.Target called,
            Consumer<RemoteAnswer.Description> answered,
            Consumer<ApiError> failed) {
        boolean[] hasEnded = new boolean[1];
        Consumer<Runnable> once =
                outcome -> {
                    if (!hasEnded[0]) {
                        hasEnded[0] = true;
                        outcome.run();
                    }
                };
        Consumer<String> unconfirmed =
                cause ->
                        once.accept(() ->
                                failed.accept(
                                        new ApiError.ServiceUnavailable(
                                                "The region %s must first confirm that the caller is %s, and cannot call it back: %s"
                                                        .formatted(
                                                                context.region(),
                                                                fromRegion,
                                                                cause))));
        context.after(WAIT_NANOS, () -> unconfirmed.accept("no answer"));
        context.remoteRegions()
                .call(
                        fromRegion,
                        new RemoteCall.DescribeReplica(
                                new RemoteCall.Target(
                                        called.accountId(),
                                        called.tableName(),
                                        called.toReplicaId(),
                                        called.fromReplicaId())),
                        description -> once.accept(() -> answered.accept(description)),
                        error -> unconfirmed.accept(error.message()));
    }
}
