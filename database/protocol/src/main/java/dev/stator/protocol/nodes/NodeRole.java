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

    /** Of its own in messages and files; never changed. */
    final int bit;

    NodeRole(int bit) {
        this.bit = bit;
    }

    /** As operators write it. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The one of a word; empty where no role is called so. */
    public static Optional<NodeRole> of(String word) {
        return Stream.of(values()).filter(role -> role.word().equals(word)).findFirst();
    }
}
