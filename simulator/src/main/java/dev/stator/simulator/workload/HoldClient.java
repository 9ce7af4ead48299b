package dev.stator.simulator.workload;

import dev.stator.model.error.ApiError;
import dev.stator.model.table.BillingMode;
import dev.stator.model.table.RolloutTable;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.tables.DeleteTableRequest;
import java.util.SplittableRandom;

/** Holds the feature level as a rollout does, by creating its table, and ends the hold. */
public final class HoldClient {
    private static final long RETRY_NANOS = 300_000_000;

    private final Workload workload;
    private final Connection connection;

    public HoldClient(Workload workload, SplittableRandom random) {
        this.workload = workload;
        this.connection = Connection.balanced(workload, random);
    }

    public void hold(Runnable then) {
        ApiRequest create =
                TableCreation.builder(RolloutTable.NAME, false, false)
                        .billingMode(BillingMode.PAY_PER_REQUEST)
                        .build();
        repeat(
                create,
                ApiError.ResourceInUse.class,
                () -> {
                    workload.checkers().levels().setHeld(true);
                    then.run();
                });
    }

    public void release(Runnable then) {
        workload.checkers().levels().setHeld(false);
        repeat(new DeleteTableRequest(RolloutTable.NAME), ApiError.ResourceNotFound.class, then);
    }

    /**
     * @param ifDone the error that shows that an earlier attempt has succeeded
     */
    private void repeat(ApiRequest request, Class<? extends ApiError> ifDone, Runnable then) {
        connection.send(
                "hold",
                request,
                result -> {
                    if (result instanceof Connection.Result.Served
                            || (result instanceof Connection.Result.Refused(var error)
                                    && ifDone.isInstance(error))) {
                        then.run();
                    } else {
                        workload.cluster()
                                .simulation()
                                .after(RETRY_NANOS, () -> repeat(request, ifDone, then));
                    }
                });
    }
}
