package dev.stator.router.routing;

import dev.stator.model.policy.AccessRequest;
import dev.stator.model.policy.Decision;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.capacity.ConsumedUnits;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A client that waits, and has memory for every answer. */
public interface PlainRequester extends Router.Requester {
    @Override
    default void uses(String tableName, @Nullable TableDescriptor found) {}

    @Override
    default boolean reserve(long bytes) {
        return true;
    }

    @Override
    default boolean hasLeft() {
        return false;
    }

    @Override
    default boolean meetsOverload() {
        return false;
    }

    @Override
    default void awaitsLeader() {}

    @Override
    default @Nullable Consumer<UsedRoute> routeListener() {
        return null;
    }

    @Override
    default void decided(AccessRequest request, Decision decision, boolean isEnforced) {}

    @Override
    default boolean isDryRun() {
        return false;
    }

    @Override
    default void consumed(ConsumedUnits units) {}

    @Override
    default void charge(long costNanos) {}

    @Override
    default void called(TimedCall call) {}
}
