package dev.stator.testing;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * A fault to order with {@link StatorAccount#injectFault}. It is immutable.
 *
 * <pre>
 * account.injectFault(Fault.of("error-after").operation("PutItem").table("orders"));
 * </pre>
 */
public final class Fault {
    private final Map<String, Object> members;

    private Fault(Map<String, Object> members) {
        this.members = Map.copyOf(members);
    }

    /** Returns a fault for the next request that it can change. The manual lists the kinds. */
    public static Fault of(String kind) {
        return new Fault(Map.of("Kind", kind));
    }

    /** Returns this fault for the requests of one operation, such as {@code PutItem}. */
    public Fault operation(String name) {
        return with("Operation", name);
    }

    /** Returns this fault for the requests that use a table. */
    public Fault table(String name) {
        return with("TableName", name);
    }

    /** Returns this fault for so many requests. */
    public Fault times(int count) {
        return with("Times", count);
    }

    /** Returns this fault with a duration, for the kinds that are slow or late. */
    public Fault lasting(Duration duration) {
        return with("Millis", duration.toMillis());
    }

    private Fault with(String name, Object value) {
        Map<String, Object> changed = new HashMap<>(members);
        changed.put(name, value);
        return new Fault(changed);
    }

    Map<String, Object> members() {
        return members;
    }
}
