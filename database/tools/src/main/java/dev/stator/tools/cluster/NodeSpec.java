package dev.stator.tools.cluster;

import java.util.List;

/**
 * A node's name, location and roles.
 *
 * @param rack empty for none
 * @param roles empty for the default roles
 * @param region empty unless the nodes form one cluster for each region
 */
public record NodeSpec(String name, String zone, String rack, List<String> roles, String region) {
    public NodeSpec {
        roles = List.copyOf(roles);
    }

    public NodeSpec(String name, String zone, String rack, List<String> roles) {
        this(name, zone, rack, roles, "");
    }

    /** A node without a rack, with the default roles. */
    public NodeSpec(String name, String zone) {
        this(name, zone, "", List.of());
    }
}
