package dev.stator.server.startup.background;

import dev.stator.consumers.triggers.FunctionPort;
import dev.stator.server.config.RemoteRegionEntry;
import dev.stator.server.config.memory.MemoryBudget;
import dev.stator.server.endpoint.Routers;
import dev.stator.server.roles.buckets.Buckets;
import dev.stator.server.roles.globaltables.RegionLinks;
import dev.stator.server.roles.globaltables.SiteFingerprint;
import dev.stator.server.roles.triggers.FunctionCatalog;
import dev.stator.server.roles.triggers.Triggers;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.UnaryOperator;

/**
 * The one list of the background parts. {@code stator node} and {@code stator start} start and stop
 * whatever it holds, and {@link Monitors} reads the metrics and alarms of each part.
 *
 * @param all the parts, in the order in which they stop
 * @param link the part that connects the regions, which the client port needs too
 */
public record BackgroundParts(List<BackgroundPart> all, RegionLinks link) {
    /**
     * What the parts use of their process.
     *
     * @param node the node's name; empty if the process is the whole cluster
     * @param featureLevel supplies the level in force
     * @param agreedTime the time of most nodes, by which the streams' records are dated
     * @param functionCalls may stand between the triggers and their functions
     */
    public record Environment(
            Optional<String> node,
            String region,
            SiteFingerprint site,
            List<RemoteRegionEntry> remoteRegions,
            FunctionCatalog functions,
            Optional<Buckets> buckets,
            MemoryBudget memory,
            IntSupplier featureLevel,
            InstantSource agreedTime,
            UnaryOperator<FunctionPort> functionCalls) {}

    /**
     * Creates the parts and connects them to the routers, which must not have had a request yet.
     */
    public static BackgroundParts create(Routers routers, Environment process) {
        var link =
                new RegionLinks(
                        process.region,
                        process.site,
                        process.remoteRegions,
                        process.memory,
                        process.featureLevel,
                        process.agreedTime,
                        routers::linkPorts);
        routers.useRemoteRegions(link::remoteRegionsFor);

        var triggers =
                new Triggers(
                                process.functions,
                                process.buckets,
                                process.memory,
                                process.featureLevel,
                                process.agreedTime,
                                routers::triggerPorts)
                        .calling(process.functionCalls);
        routers.enableTriggers(process.functions, process.buckets, triggers::refreshMappings);

        List<BackgroundPart> all =
                List.of(
                        new BackgroundPart(
                                () -> triggers.start(process.node),
                                triggers::releaseLeases,
                                triggers::close,
                                triggers::addTo,
                                triggers::conditions),
                        new BackgroundPart(
                                link::start,
                                link::releaseLeases,
                                link::close,
                                link::addTo,
                                link::conditions));
        return new BackgroundParts(all, link);
    }
}
