package dev.stator.tools.cluster;

import dev.stator.tools.client.Endpoint;

/**
 * A member of the cluster. A node that joins takes the number, name and addresses of one that has
 * left.
 *
 * @param number its place in the {@link CuttableNetwork}
 */
public record Node(int number, Place place, Endpoint endpoint) {
    public String name() {
        return place.name();
    }

    public String zone() {
        return place.zone();
    }
}
