package dev.stator.server.config;

import java.util.List;

/**
 * One node of a cluster of processes.
 *
 * @param name the name of this process's node
 * @param nodes all nodes, in the order of the file, which is the same on all hosts
 */
public record NodeConfig(
        String name, List<NodeEntry> nodes, ClientAccess access, Settings settings) {
    public NodeConfig {
        nodes = List.copyOf(nodes);
    }

    /** Returns whether the node joins the cluster of the others if its directory is empty. */
    public boolean mayJoin() {
        return settings.get(Setting.JOIN);
    }

    /**
     * Returns whether an empty directory may belong to a member, and is then rebuilt from the other
     * nodes.
     */
    public boolean mayBeRebuilt() {
        return settings.get(Setting.DISK_REPLACED);
    }

    /** Returns the entry of this process's node. */
    public NodeEntry self() {
        return nodes.stream().filter(node -> node.name().equals(name)).findFirst().orElseThrow();
    }
}
