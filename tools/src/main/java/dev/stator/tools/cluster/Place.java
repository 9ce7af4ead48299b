package dev.stator.tools.cluster;

import java.util.List;

/**
 * Where a node stands and what it does.
 *
 * @param rack empty for none
 * @param roles empty for the default roles
 */
public record Place(String name, String zone, String rack, List<String> roles) {
    public Place {
        roles = List.copyOf(roles);
    }

    /** A node without a rack, with the default roles. */
    public Place(String name, String zone) {
        this(name, zone, "", List.of());
    }
}
