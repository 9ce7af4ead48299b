package dev.stator.server.startup.background;

import dev.stator.server.config.Endpoint;
import dev.stator.server.config.memory.MemoryBudget;
import dev.stator.server.endpoint.ClientListener;
import dev.stator.server.endpoint.Routers;
import dev.stator.server.monitoring.ArchiveMetrics;
import dev.stator.server.monitoring.CapacityMetrics;
import dev.stator.server.monitoring.CertificateMetrics;
import dev.stator.server.monitoring.FaultMonitor;
import dev.stator.server.monitoring.HealthMonitor;
import dev.stator.server.monitoring.MetricRecorder;
import dev.stator.server.monitoring.ProcessMetrics;
import dev.stator.server.monitoring.ScrubMetrics;
import dev.stator.server.monitoring.StoreMetrics;
import dev.stator.server.monitoring.availability.AvailabilityMetrics;
import dev.stator.server.monitoring.availability.ProcessMonitor;
import dev.stator.server.monitoring.metrics.Scrape;
import dev.stator.server.roles.archive.ProcessArchive;
import dev.stator.server.roles.node.NodeRuntime;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Lists the sources of the metrics and alarms that both {@code stator node} and each region of
 * {@code stator start} have.
 */
public final class Monitors {
    /**
     * What the metrics and alarms are about.
     *
     * @param nodes a live view of the nodes in this process
     * @param networkFaults adds the metrics of the connections between nodes, if there are any
     */
    public record Monitored(
            List<NodeRuntime> nodes,
            Routers routers,
            ClientListener http,
            List<BackgroundPart> parts,
            Optional<ProcessArchive> archive,
            MemoryBudget memory,
            Consumer<Scrape> networkFaults) {}

    private final ProcessMonitor monitor;
    private final HealthMonitor health;
    private final Monitored monitored;

    public Monitors(ProcessMonitor monitor, HealthMonitor health, Monitored monitored) {
        this.monitor = monitor;
        this.health = health;
        this.monitored = monitored;
    }

    /**
     * Registers the sources of alarms. The check for faults also records the history of the
     * metrics.
     *
     * @param bound where the process listens for clients
     * @param startedNanos when the process began to start
     * @param loop runs the router that reads the stored policies
     */
    public void registerAlarms(Endpoint bound, long startedNanos, EventLoop loop) {
        MetricRecorder recorder = new MetricRecorder(health, bound, monitored.memory, startedNanos);
        monitor.answerMetricsWith(recorder::answer);
        monitored.parts.forEach(part -> monitor.alarms().add(part.alarms()));
        monitor.alarms().add(monitored.http.audit()::conditions);
        monitor.alarms().add(monitored.http.keys()::conditions);
        monitor.alarms().add(() -> monitored.routers.checkPolicies(loop));
        monitor.alarms().add(new FaultMonitor(health, this::addFaults, recorder));
    }

    /**
     * Adds the metrics to a scrape.
     *
     * @param lostZones the zones that have no node because their directories are lost
     */
    public void addTo(Scrape all, List<String> lostZones) {
        ProcessMetrics.addNodes(all, health, lostZones);
        StoreMetrics.addTo(all, monitored.nodes, monitored.memory);
        AvailabilityMetrics.addTo(all, monitor);
        monitored.parts.forEach(part -> part.metrics().accept(all));
        addFaults(all);
    }

    /** Adds the metrics that the rules of the alarms read too. */
    private void addFaults(Scrape all) {
        ScrubMetrics.addTo(all, monitored.nodes);
        CapacityMetrics.addTo(all, monitored.nodes);
        monitored.archive.ifPresent(
                archive -> ArchiveMetrics.addTo(all, monitored.nodes, archive.counts()));
        monitored.networkFaults.accept(all);
        CertificateMetrics.addTo(all, monitored.http);
    }
}
