package dev.stator.tools.poweroff;

import dev.stator.tools.client.Endpoint;
import java.util.List;

/**
 * A member of the cluster. A node that joins takes the number, name and addresses of one that has
 * left.
 *
 * @param number its place in the {@link CuttableNetwork}
 */
record Node(int number, String zone, Endpoint endpoint) {
    static final List<String> NAMES = List.of("alpha", "beta", "gamma", "delta");
    static final List<String> ZONES = List.of("a", "b", "g");

    String name() {
        return NAMES.get(number);
    }
}
