package dev.stator.server.monitoring;

import dev.stator.api.catalogue.Operation;
import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.protocol.admission.ClientCalls;
import dev.stator.router.admission.WaitingRequests.QueueStatus;
import dev.stator.router.routing.Overload;
import dev.stator.router.routing.RouterLimits;
import dev.stator.server.endpoint.http.HttpServer;
import dev.stator.server.monitoring.metrics.Metric;
import dev.stator.server.monitoring.metrics.RequestMeter;
import dev.stator.server.monitoring.metrics.Scrape;
import dev.stator.server.roles.node.NodeRuntime;
import dev.stator.storagenode.partition.PartitionLimits;
import java.util.Comparator;
import java.util.List;

/** Metrics of the limits that delay or refuse requests, and of the refusals. */
final class OverloadMetrics {
    private OverloadMetrics() {}

    static void addTo(Scrape all, HttpServer http) {
        addRefusals(all, http.meters());
        addQueues(all, http.queues());
        all.add(Metric.REQUEST_MEMORY_BYTES, http.bufferedBytes());
        all.add(Metric.REQUEST_MEMORY_LIMIT_BYTES, http.bufferedBytesMax());
    }

    static void addTo(Scrape all, List<NodeRuntime> nodes) {
        for (NodeRuntime node : nodes) {
            all.add(Metric.OVERLOAD_DROPPED_CALLS, node.refusedCalls(), node.name());
        }
        addLimits(all, nodes.getFirst());
    }

    private static void addRefusals(Scrape all, List<RequestMeter> meters) {
        for (Overload cause : Overload.values()) {
            long count = meters.stream().mapToLong(meter -> meter.refusals(cause)).sum();
            all.add(Metric.OVERLOAD_REFUSALS, count, Scrape.word(cause));
        }
    }

    private static void addQueues(Scrape all, List<QueueStatus> queues) {
        for (Operation operation : Operation.values()) {
            List<QueueStatus> own =
                    queues.stream().filter(each -> each.kind().operation() == operation).toList();
            own.stream()
                    .max(
                            Comparator.comparingInt(QueueStatus::waiting)
                                    .thenComparingInt(QueueStatus::inFlight))
                    .ifPresent(longest -> {
                        String name = operation.wireName();
                        int waiting = own.stream().mapToInt(QueueStatus::waiting).sum();
                        all.add(Metric.ROUTER_WAITING_REQUESTS, waiting, name);
                        all.add(Metric.ROUTER_WINDOW_REQUESTS, longest.window(), name);
                        all.add(
                                Metric.ROUTER_WAIT_LIMIT_SECONDS,
                                longest.waitNanosMax() / 1e9,
                                name);
                    });
        }
    }

    private static void addLimits(Scrape all, NodeRuntime node) {
        double deadlineSeconds = RouterLimits.DEFAULT.deadlineMillis() / 1e3;
        all.add(Metric.ROUTER_RETRY_LIMIT, RouterLimits.RETRIES_AT_ONCE);
        all.add(Metric.NODE_WAIT_LIMIT_SECONDS, deadlineSeconds / ClientCalls.WAIT_PART);
        all.add(Metric.NODE_WINDOW_SECONDS, ClientCalls.WINDOW_NANOS / 1e9);
        all.add(Metric.STORE_UNWRITTEN_LIMIT_BYTES, node.storeLoop().unwrittenBytesMax());
        all.add(Metric.INDEX_LAG_LIMIT_BYTES, PartitionLimits.RECORD_BYTES_MAX);
        for (Access access : Access.values()) {
            long units = node.throttling().setting().partitionCaps().units(access);
            all.add(Metric.PARTITION_LIMIT_UNITS, units, Scrape.word(access));
        }
    }
}
