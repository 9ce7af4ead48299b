package dev.stator.server.config;

import dev.stator.protocol.nodes.NodeRoles;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads the key {@code nodes}. The flags of this process win over its own entry. */
final class NodeEntries {
    private static final int NODES_MAX = 300;

    private static final NestedKey<String> NAME =
            NestedKey.text(
                    "name",
                    Parsers::name,
                    "The node's name: up to 40 of a-z, 0-9 and, inside, the hyphen. It is stored in the data directory and cannot change.");
    private static final NestedKey<String> ZONE =
            NestedKey.text(
                    "zone",
                    Parsers::name,
                    "The node's zone, with a name of the same form. It is stored in the data directory too.");
    private static final NestedKey<Endpoint> RPC =
            NestedKey.text(
                    "rpc",
                    Endpoint::parse,
                    "HOST:PORT for the other nodes. Without rpcTls, keep it on a private network.");
    private static final NestedKey<Endpoint> HTTP =
            NestedKey.text(
                    "http",
                    Endpoint::parse,
                    "HOST:PORT for clients. A node without the role router answers only readiness probes there.");
    private static final NestedKey<Path> DATA_DIR =
            NestedKey.of(
                    "dataDir",
                    (section, key) -> DirectorySetting.readData(section, key, false),
                    "The node's data directory.");
    private static final NestedKey<NodeRoles> ROLES =
            NestedKey.words(
                            "roles",
                            Parsers::roles,
                            "The node's roles, out of router, memds, storage and log.")
                    .orElse(NodeRoles.ALL, "router, memds, storage");
    private static final NestedKey<String> RACK =
            NestedKey.text(
                            "rack",
                            Parsers::name,
                            "A name that is shared by the nodes of one zone that fail together.")
                    .orElse("", "");
    private static final NestedKey<String> CLIENT_URL =
            NestedKey.text(
                            "clientUrl",
                            Parsers::clientUrl,
                            "The URL at which clients reach this node, such as https://db1.example.com:8000. It is told to the clients that go straight to the leader.")
                    .orElse("", "");

    static final List<NestedKey<?>> KEYS =
            List.of(NAME, ZONE, RPC, HTTP, CLIENT_URL, DATA_DIR, ROLES, RACK);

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

    static Optional<String> firstName(ConfigSection top, String key) {
        return top.has(key)
                ? top.sections(key, NODES_MAX).stream().findFirst().map(NAME::in)
                : Optional.empty();
    }

    private static NodeEntry entry(ConfigSection section, Settings flags) {
        String name = NAME.in(section);
        boolean isSelf = name.equals(flags.get(Setting.NAME));
        Settings own = isSelf ? flags : Settings.NONE;
        String zone = ZONE.in(section);
        Endpoint rpc = RPC.in(section);
        Endpoint http = HTTP.in(section);
        boolean isUsed = isSelf && !own.has(Setting.NODE_DATA_DIR);
        Path dataDir =
                DirectorySetting.readData(section, DATA_DIR.key(), isUsed)
                        .orElseGet(() -> DATA_DIR.in(section));
        NodeRoles roles = ROLES.in(section);
        String rack = RACK.in(section);
        String clientUrl = CLIENT_URL.in(section);
        NestedKey.refuseOthers(section, KEYS);
        if (rpc.port() == 0) {
            throw section.refuse(
                    RPC.key(),
                    "the port must be between 1 and 65535, the other nodes have to find it");
        }
        return new NodeEntry(
                name,
                zone,
                rpc,
                http,
                own.get(Setting.NODE_DATA_DIR).orElse(dataDir),
                own.get(Setting.ROLES).orElse(roles),
                rack,
                clientUrl);
    }

    private static void refuseClash(ConfigSection section, NodeEntry node, List<NodeEntry> before) {
        for (NodeEntry other : before) {
            if (other.name().equals(node.name())) {
                throw section.refuse(
                        NAME.key(), "'" + node.name() + "' is the name of another node");
            }
            if (other.rpc().equals(node.rpc())) {
                throw section.refuse(
                        RPC.key(), node.rpc() + " is the address of node " + other.name());
            }
            if (!node.clientUrl().isEmpty() && other.clientUrl().equals(node.clientUrl())) {
                throw section.refuse(
                        CLIENT_URL.key(),
                        node.clientUrl()
                                + " is the address of node "
                                + other.name()
                                + ": each node needs its own, not that of a load balancer");
            }
            if (other.rpc().equals(node.http()) || other.http().equals(node.rpc())) {
                throw section.refuse(
                        HTTP.key(), "shares an address with the rpc of node " + other.name());
            }
            // Nodes on different hosts may share it.
            boolean isWildcard = node.http().isAnyAddress();
            if (node.http().port() != 0 && !isWildcard && other.http().equals(node.http())) {
                throw section.refuse(
                        HTTP.key(), node.http() + " is the address of node " + other.name());
            }
        }
        if (node.http().equals(node.rpc())) {
            throw section.refuse(HTTP.key(), node.http() + " is also the node's address for rpc");
        }
    }
}
