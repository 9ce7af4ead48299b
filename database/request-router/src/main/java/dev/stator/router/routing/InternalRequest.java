package dev.stator.router.routing;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.error.ApiError;
import dev.stator.model.policy.AccessRequest;
import dev.stator.model.policy.Decision;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.capacity.ConsumedUnits;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.OperationContext;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A request that another one runs and waits for. The other's client pays for it. */
final class InternalRequest implements ApiRequest, Router.Requester, PendingCall {
    private final Operation operation;
    private final Consumer<OperationContext> start;
    private final Router.Requester client;
    private final Consumer<Runnable> next;
    private final Consumer<ApiResponse> answered;
    private final Consumer<ApiError> failed;
    private boolean ended;

    /**
     * @param next runs a step of the request that waits
     */
    InternalRequest(
            Operation operation,
            Consumer<OperationContext> start,
            Router.Requester client,
            Consumer<Runnable> next,
            Consumer<ApiResponse> answered,
            Consumer<ApiError> failed) {
        this.operation = operation;
        this.start = start;
        this.client = client;
        this.next = next;
        this.answered = answered;
        this.failed = failed;
    }

    @Override
    public Operation operation() {
        return operation;
    }

    @Override
    public void start(OperationContext context) {
        start.accept(context);
    }

    @Override
    public void answer(ApiResponse response) {
        end(() -> answered.accept(response));
    }

    @Override
    public void fail(ApiError error) {
        end(() -> failed.accept(error));
    }

    @Override
    public void expire() {
        fail(RouterErrors.NO_ANSWER_IN_TIME);
    }

    private void end(Runnable step) {
        if (!ended) {
            ended = true;
            next.accept(step);
        }
    }

    @Override
    public void uses(String tableName, @Nullable TableDescriptor found) {}

    @Override
    public boolean reserve(long bytes) {
        return !ended && client.reserve(bytes);
    }

    @Override
    public boolean hasLeft() {
        return ended || client.hasLeft();
    }

    @Override
    public @Nullable Consumer<UsedRoute> routeListener() {
        return null;
    }

    @Override
    public boolean meetsOverload() {
        return client.meetsOverload();
    }

    @Override
    public void awaitsLeader() {
        client.awaitsLeader();
    }

    @Override
    public void decided(AccessRequest request, Decision decision, boolean isEnforced) {}

    @Override
    public boolean isDryRun() {
        return false;
    }

    @Override
    public void consumed(ConsumedUnits units) {}

    @Override
    public void charge(long costNanos) {
        client.charge(costNanos);
    }

    @Override
    public void called(TimedCall call) {
        client.called(call);
    }
}
