package dev.stator.server.startup.process;

import dev.stator.server.config.EmbeddedConfig;
import dev.stator.server.config.JavaProperty;
import dev.stator.server.config.NodeConfig;
import dev.stator.server.roles.globaltables.RegionLinks;
import dev.stator.server.startup.embedded.EmbeddedCluster;
import dev.stator.server.startup.launch.RunningServer;
import dev.stator.server.startup.launch.ServerLauncher;
import dev.stator.server.startup.launch.StartException;
import dev.stator.server.startup.launch.StartFailure;
import java.util.Optional;

/** Starts clusters: all nodes in this process, or this process as one node. */
public final class ClusterLauncher implements ServerLauncher {
    @Override
    public RunningServer start(EmbeddedConfig config) throws StartException, InterruptedException {
        checkProperties();
        RegionLinks.checkAuthorities(config.settings());
        return new EmbeddedCluster(config);
    }

    @Override
    public RunningServer start(NodeConfig config) throws StartException, InterruptedException {
        checkProperties();
        RegionLinks.checkAuthorities(config.settings());
        return new NodeProcess(config, Runtime.getRuntime().availableProcessors());
    }

    /** Rejects invalid system properties before anything is opened. */
    private static void checkProperties() throws StartException {
        for (JavaProperty property : JavaProperty.values()) {
            Optional<String> problem = property.problem();
            if (problem.isPresent()) {
                throw new StartException(new StartFailure.Other(problem.get()));
            }
        }
    }
}
