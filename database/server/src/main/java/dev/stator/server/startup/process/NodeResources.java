package dev.stator.server.startup.process;

import dev.stator.protocol.nodes.NodeRole;
import dev.stator.server.config.NodeConfig;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.server.config.memory.MemoryBudget;
import dev.stator.server.monitoring.availability.ProcessMonitor;
import dev.stator.server.roles.archive.ProcessArchive;
import dev.stator.server.roles.buckets.Buckets;
import dev.stator.server.roles.node.ProcessMemory;
import dev.stator.server.roles.triggers.FunctionCatalog;
import dev.stator.server.startup.launch.StartException;
import java.util.Optional;

/**
 * The resources that a node's parts share. They are derived from the configuration before the
 * directory is opened.
 */
record NodeResources(
        NodeConfig config,
        FunctionCatalog functions,
        MemoryBudget memory,
        ProcessMonitor monitor,
        Optional<Buckets> buckets,
        Optional<ProcessArchive> archive) {
    static NodeResources of(NodeConfig config) throws StartException {
        Settings settings = config.settings();
        boolean isRouter = config.self().roles().has(NodeRole.ROUTER);
        // Only a router calls functions, so no other node needs their files.
        var functions = new FunctionCatalog(isRouter ? settings : Settings.NONE);
        MemoryBudget memory =
                ProcessMemory.budget(1, config.self().roles().hostReplicas())
                        .withFunctions(functions.mayHaveFunctions())
                        .withRemoteRegions(isRouter && settings.has(Setting.PEERS));
        return new NodeResources(
                config,
                functions,
                memory,
                new ProcessMonitor(config.name(), settings),
                Buckets.of(config),
                ProcessArchive.ofNode(settings));
    }

    boolean isRouter() {
        return config.self().roles().has(NodeRole.ROUTER);
    }
}
