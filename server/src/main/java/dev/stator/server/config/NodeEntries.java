package dev.stator.server.config;

import dev.stator.core.wire.NodeRoles;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads the key {@code nodes}. The flags of this process win over its own entry. */
final class NodeEntries {
    private static final int NODES_MAX = 300;

    private NodeEntries() {}

    static Optional<List<NodeEntry>> read(ConfigSection top, String key, Settings flags) {
        List<NodeEntry> nodes = new ArrayList<>();
        for (ConfigSection section : top.sections(key, NODES_MAX)) {
            NodeEntry node = entry(section, flags);
            refuseClash(section, node, nodes);
            nodes.add(node);
        }
        return Optional.of(List.copyOf(nodes));
    }

    private static NodeEntry entry(ConfigSection section, Settings flags) {
        String name = section.requiredParsed("name", Parsers::name);
        boolean isSelf = name.equals(flags.get(Setting.NAME));
        Settings own = isSelf ? flags : Settings.NONE;
        String zone = section.requiredParsed("zone", Parsers::name);
        Endpoint rpc = section.requiredParsed("rpc", Endpoint::parse);
        Endpoint http = section.requiredParsed("http", Endpoint::parse);
        Path dataDir =
                Folder.readData(section, "dataDir", isSelf && !own.has(Setting.NODE_DATA_DIR))
                        .orElseThrow(() -> section.missing("dataDir"));
        NodeRoles roles = section.parsedWords("roles", Parsers::roles).orElse(NodeRoles.ALL);
        String rack = section.parsed("rack", Parsers::name).orElse("");
        section.refuseOtherKeys();
        if (rpc.port() == 0) {
            throw section.refuse(
                    "rpc", "the port must be between 1 and 65535, the other nodes have to find it");
        }
        return new NodeEntry(
                name,
                zone,
                rpc,
                http,
                own.get(Setting.NODE_DATA_DIR).orElse(dataDir),
                own.get(Setting.ROLES).orElse(roles),
                rack);
    }

    private static void refuseClash(ConfigSection section, NodeEntry node, List<NodeEntry> before) {
        for (NodeEntry other : before) {
            if (other.name().equals(node.name())) {
                throw section.refuse("name", "'" + node.name() + "' is the name of another node");
            }
            if (other.rpc().equals(node.rpc())) {
                throw section.refuse("rpc", node.rpc() + " is the address of node " + other.name());
            }
            if (other.rpc().equals(node.http()) || other.http().equals(node.rpc())) {
                throw section.refuse(
                        "http", "shares an address with the rpc of node " + other.name());
            }
            boolean isOnHosts = node.http().isAnyAddress(); // Each host has its own.
            if (node.http().port() != 0 && !isOnHosts && other.http().equals(node.http())) {
                throw section.refuse(
                        "http", node.http() + " is the address of node " + other.name());
            }
        }
        if (node.http().equals(node.rpc())) {
            throw section.refuse("http", node.http() + " is also the node's address for rpc");
        }
    }
}
