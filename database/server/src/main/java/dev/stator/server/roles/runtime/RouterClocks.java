package dev.stator.server.roles.runtime;

import java.util.function.LongSupplier;

/**
 * The clocks of one router.
 *
 * @param nanos the monotonic clock
 * @param wallMillis the time since 1970, as most nodes of the cluster have it
 */
public record RouterClocks(LongSupplier nanos, LongSupplier wallMillis) {
    /** Returns the clocks of a router that has no other wall clock to compare with. */
    public static RouterClocks of(LongSupplier nanos) {
        return new RouterClocks(nanos, System::currentTimeMillis);
    }
}
