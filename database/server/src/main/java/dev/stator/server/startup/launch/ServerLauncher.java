package dev.stator.server.startup.launch;

import dev.stator.server.config.EmbeddedConfig;
import dev.stator.server.config.NodeConfig;

/**
 * Starts servers. A call returns when the server answers clients, or fails and leaves nothing
 * behind.
 */
public interface ServerLauncher {

    /** Starts a cluster of three storage nodes in this process. */
    RunningServer start(EmbeddedConfig config) throws StartException, InterruptedException;

    /**
     * Starts one node of a cluster. If the cluster has not formed yet, it waits for the other nodes
     * until it is interrupted.
     */
    RunningServer start(NodeConfig config) throws StartException, InterruptedException;
}
