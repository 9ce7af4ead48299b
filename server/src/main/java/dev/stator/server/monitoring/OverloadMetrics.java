package dev.stator.server.monitoring;

import static dev.stator.server.monitoring.ProcessMetrics.gauge;
import static dev.stator.server.monitoring.ProcessMetrics.point;
import static dev.stator.server.monitoring.TableMetrics.count;
import static dev.stator.server.monitoring.TableMetrics.word;

import dev.stator.core.admission.ClientCalls;
import dev.stator.core.admission.WaitingRequests.Status;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.partition.Bounds;
import dev.stator.core.routing.Overload;
import dev.stator.core.routing.RouterLimits;
import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.server.http.HttpServer;
import dev.stator.server.metrics.RequestMeter;
import dev.stator.server.node.NodeRuntime;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Metrics of the limits that delay or refuse requests, and of the refusals. */
final class OverloadMetrics {
    private OverloadMetrics() {}

    static void addTo(MetricSnapshots.Builder all, HttpServer http, List<NodeRuntime> nodes) {
        addRefusals(all, http.meters(), nodes);
        addQueues(all, http.queues());
        addLimits(all, http, nodes.getFirst());
    }

    private static void addRefusals(
            MetricSnapshots.Builder all, List<RequestMeter> meters, List<NodeRuntime> nodes) {
        CounterSnapshot.Builder requests =
                CounterSnapshot.builder()
                        .name("stator_overload_refusals")
                        .help("Requests that were refused under load, with nothing done.");
        for (Overload cause : Overload.values()) {
            long count = meters.stream().mapToLong(meter -> meter.refusals(cause)).sum();
            requests.dataPoint(count((double) count, Labels.of("cause", word(cause))));
        }
        all.metricSnapshot(requests.build());
        CounterSnapshot.Builder calls =
                CounterSnapshot.builder()
                        .name("stator_overload_dropped_calls")
                        .help(
                                "Calls of routers that waited too long for a node, and were not begun.");
        for (NodeRuntime node : nodes) {
            calls.dataPoint(count((double) node.refusedCalls(), Labels.of("node", node.name())));
        }
        all.metricSnapshot(calls.build());
    }

    private static void addQueues(MetricSnapshots.Builder all, List<Status> queues) {
        var waiting = gauge("stator_router_waiting_requests", "Requests that wait to be begun.");
        var windows = gauge("stator_router_window_requests", "How many requests may be in flight.");
        var waits = gauge("stator_router_wait_limit_seconds", "How long a request may wait.");
        for (Operation operation : Operation.values()) {
            List<Status> own =
                    queues.stream().filter(each -> each.kind().operation() == operation).toList();
            own.stream()
                    .max(
                            Comparator.comparingInt(Status::waiting)
                                    .thenComparingInt(Status::inFlight))
                    .ifPresent(longest -> {
                        Labels labels = Labels.of("operation", operation.wireName());
                        waiting.dataPoint(
                                point(own.stream().mapToInt(Status::waiting).sum(), labels));
                        windows.dataPoint(point(longest.window(), labels));
                        waits.dataPoint(point(longest.waitNanosMax() / 1e9, labels));
                    });
        }
        Stream.of(waiting, windows, waits).forEach(each -> all.metricSnapshot(each.build()));
    }

    private static void addLimits(MetricSnapshots.Builder all, HttpServer http, NodeRuntime node) {
        add(
                all,
                "stator_request_memory_bytes",
                "What requests and answers hold.",
                (double) http.bufferedBytes());
        add(
                all,
                "stator_request_memory_limit_bytes",
                "What they may hold.",
                (double) http.bufferedBytesMax());
        add(
                all,
                "stator_router_retry_limit",
                "Retries that an account may make at once.",
                RouterLimits.RETRIES_AT_ONCE);
        add(
                all,
                "stator_node_wait_limit_seconds",
                "How long a call may wait for a node.",
                RouterLimits.DEFAULT.deadlineMillis() / 1e3 / ClientCalls.WAIT_PART);
        add(
                all,
                "stator_node_window_seconds",
                "The work that an account may have begun beside others.",
                ClientCalls.WINDOW_NANOS / 1e9);
        add(
                all,
                "stator_store_unwritten_limit_bytes",
                "What may wait for a node's store.",
                (double) node.storeLoop().unwrittenBytesMax());
        add(
                all,
                "stator_index_lag_limit_bytes",
                "What an index may lack of one partition.",
                Bounds.RECORD_BYTES_MAX);
        var caps =
                gauge(
                        "stator_partition_limit_units",
                        "The units a second that a partition serves under throttling.");
        for (Access access : Access.values()) {
            caps.dataPoint(
                    point(
                            (double) node.throttling().setting().partitionCaps().units(access),
                            Labels.of("access", word(access))));
        }
        all.metricSnapshot(caps.build());
    }

    private static void add(MetricSnapshots.Builder all, String name, String help, double value) {
        all.metricSnapshot(gauge(name, help).dataPoint(point(value, Labels.EMPTY)).build());
    }
}
