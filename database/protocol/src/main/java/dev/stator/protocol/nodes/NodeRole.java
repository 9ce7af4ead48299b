package dev.stator.protocol.nodes;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** What a node of a cluster does, as operators choose it. */
public enum NodeRole {
    /** Takes the requests of clients. */
    ROUTER(1),
    /** Holds the routing metadata in memory, and answers routers. */
    MEMDS(2),
    /** Hosts replicas with their items, and log replicas. */
    STORAGE(4),
    /** Hosts log replicas only. */
    LOG(8);

    /** The role's bit in messages and files, which never changes. */
    final int bit;

    NodeRole(int bit) {
        this.bit = bit;
    }

    /** Returns the name that operators use. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the role with this name, or empty if there is none. */
    public static Optional<NodeRole> of(String word) {
        return Stream.of(values()).filter(role -> role.word().equals(word)).findFirst();
    }
}
