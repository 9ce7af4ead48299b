package dev.stator.server.config;

import dev.stator.core.node.port.ScrubLimits;
import dev.stator.core.wire.ThrottlingMode;
import java.util.List;
import java.util.Optional;

/**
 * One node of a cluster of processes.
 *
 * @param name the node that this process is
 * @param nodes all nodes, in the order of the file, which is the same on all hosts
 * @param metrics where operators read metrics of this process; empty for nowhere
 * @param featureLevel that the cluster is not to go beyond; empty for none
 * @param rpcTls how connections between nodes are secured; empty to leave them plain
 * @param whenEmpty what follows where the data directory is empty
 * @param addsZone whether the node may join in a zone that the cluster does not have
 */
public record NodeConfig(
        String name,
        List<NodeEntry> nodes,
        ClientAccess access,
        Optional<Endpoint> metrics,
        Optional<Integer> featureLevel,
        Optional<RpcTlsConfig> rpcTls,
        EmptyDirectory whenEmpty,
        boolean addsZone,
        ScrubLimits scrub,
        ArchiveSettings archive,
        BucketSettings buckets,
        ThrottlingMode throttling,
        AlarmSettings alarms,
        boolean hasCanaries) {
    public NodeConfig {
        nodes = List.copyOf(nodes);
        if (nodes.stream().noneMatch(node -> node.name().equals(name))) {
            List<String> known = nodes.stream().map(NodeEntry::name).toList();
            throw new ConfigException(
                    "no node is called '" + name + "'; the file lists " + String.join(", ", known));
        }
    }

    /** Of a node whose connections with others are plain, in a cluster that is yet to form. */
    public NodeConfig(
            String name,
            List<NodeEntry> nodes,
            ClientAccess access,
            Optional<Endpoint> metrics,
            Optional<Integer> featureLevel) {
        this(
                name,
                nodes,
                access,
                metrics,
                featureLevel,
                Optional.empty(),
                EmptyDirectory.FORMS_CLUSTER,
                false,
                ScrubLimits.DEFAULT,
                ArchiveSettings.NONE,
                BucketSettings.NONE,
                ThrottlingMode.OFF,
                AlarmSettings.NONE,
                true);
    }

    /** Returns the same with the settings that flags can change. */
    public NodeConfig with(
            ScrubLimits scrub,
            ArchiveSettings archive,
            BucketSettings buckets,
            ThrottlingMode throttling) {
        return new NodeConfig(
                name,
                nodes,
                access,
                metrics,
                featureLevel,
                rpcTls,
                whenEmpty,
                addsZone,
                scrub,
                archive,
                buckets,
                throttling,
                alarms,
                hasCanaries);
    }

    /** The node that this process is. */
    public NodeEntry self() {
        return nodes.stream().filter(node -> node.name().equals(name)).findFirst().orElseThrow();
    }
}
