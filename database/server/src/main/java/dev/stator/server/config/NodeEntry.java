package dev.stator.server.config;

import dev.stator.protocol.nodes.NodeRoles;
import java.nio.file.Path;

/**
 * A node as the configuration of a cluster lists it.
 *
 * @param name unique in the cluster
 * @param zone its availability zone
 * @param rpc where the other nodes reach it, and where it listens for them
 * @param http where it answers clients if it is a router, and else probes only
 * @param dataDir its data directory, on its own host
 * @param rack its rack within the zone; empty if none is declared
 * @param clientUrl where clients that route their requests reach it; empty if they are not told
 */
public record NodeEntry(
        String name,
        String zone,
        Endpoint rpc,
        Endpoint http,
        Path dataDir,
        NodeRoles roles,
        String rack,
        String clientUrl) {
    /** Creates an entry with all roles and no rack. */
    public NodeEntry(String name, String zone, Endpoint rpc, Endpoint http, Path dataDir) {
        this(name, zone, rpc, http, dataDir, NodeRoles.ALL, "", "");
    }
}
