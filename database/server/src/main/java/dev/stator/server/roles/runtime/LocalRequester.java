package dev.stator.server.roles.runtime;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.error.ApiError;
import dev.stator.model.policy.AccessRequest;
import dev.stator.model.policy.Decision;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.capacity.ConsumedUnits;
import dev.stator.router.routing.Router;
import dev.stator.router.routing.TimedCall;
import dev.stator.router.routing.UsedRoute;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Receives the outcome of a request that this process issues itself. Such a request has no client,
 * and reserves no memory.
 */
public record LocalRequester(Consumer<ApiResponse> answered, Consumer<ApiError> failed)
        implements Router.Requester {
    @Override
    public void answer(ApiResponse response) {
        answered.accept(response);
    }

    @Override
    public void fail(ApiError error) {
        failed.accept(error);
    }

    @Override
    public void uses(String tableName, @Nullable TableDescriptor found) {}

    @Override
    public boolean reserve(long bytes) {
        return true;
    }

    @Override
    public boolean hasLeft() {
        return false;
    }

    @Override
    public @Nullable Consumer<UsedRoute> routeListener() {
        return null;
    }

    @Override
    public boolean meetsOverload() {
        return false;
    }

    @Override
    public void awaitsLeader() {}

    @Override
    public void decided(AccessRequest request, Decision decision, boolean isEnforced) {}

    @Override
    public boolean isDryRun() {
        return false;
    }

    @Override
    public void consumed(ConsumedUnits units) {}

    @Override
    public void called(TimedCall call) {}

    @Override
    public void charge(long costNanos) {}
}
