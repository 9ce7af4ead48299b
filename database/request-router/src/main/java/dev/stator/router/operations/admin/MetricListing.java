package dev.stator.router.operations.admin;

import dev.stator.model.admin.MonitorCall;
import dev.stator.model.admin.MonitorCall.AskedNode;
import dev.stator.model.admin.MonitorCall.Datapoint;
import dev.stator.model.admin.MonitorCall.MeteringNode;
import dev.stator.model.admin.MonitorCall.MetricData;
import dev.stator.model.admin.MonitorCall.RunningProcess;
import dev.stator.model.admin.MonitorCall.Series;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.admin.MetricSeries;
import dev.stator.protocol.availability.QueryOutcome;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.router.metering.MetricHistory;
import dev.stator.router.metering.MetricHistory.Resolution;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.OperationContext.NodeAnswer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Answers DescribeNodeMetrics and DescribeTableMetrics, from what each process has in memory. */
final class MetricListing {
    private static final int NAME_LENGTH_MAX = 255;

    private record Label(String index, String name) {}

    private final Resolution resolution;
    private final long nowSecond;

    /** The sums over the processes, by the second in which a step began. */
    private final SortedMap<Label, SortedMap<Long, Double>> sums =
            new TreeMap<>(Comparator.comparing(Label::index).thenComparing(Label::name));

    private MetricListing(int seconds, OperationContext context) {
        this.resolution =
                Resolution.reaching(
                        CallMembers.within("Seconds", seconds, 1, MetricHistory.SECONDS_MAX));
        this.nowSecond = TimeUnit.MILLISECONDS.toSeconds(context.arrivedAtMillis());
    }

    static void describe(MonitorCall.DescribeNodeMetrics call, OperationContext context) {
        String name = CallMembers.bounded("NodeName", call.nodeName(), NAME_LENGTH_MAX);
        MetricListing listing = new MetricListing(call.seconds(), context);
        context.askEachNode(
                new AdminRequest.ForwardedToMonitor(call),
                answers ->
                        context.answer(
                                new OperatorResponse<>(call, listing.ofNode(name, answers))));
    }

    static void describe(MonitorCall.DescribeTableMetrics call, OperationContext context) {
        MetricListing listing = new MetricListing(call.seconds(), context);
        CallMembers.bounded("Account", call.account(), NAME_LENGTH_MAX);
        CallMembers.bounded("Table", call.table(), NAME_LENGTH_MAX);
        context.askEachNode(
                new AdminRequest.ForwardedToMonitor(call),
                answers -> context.answer(new OperatorResponse<>(call, listing.ofTable(answers))));
    }

    private MonitorCall.NodeMetrics ofNode(String name, List<NodeAnswer> answers) {
        CallMembers.require(!name.isEmpty(), "NodeName must not be empty");
        NodeAnswer answer = answers.getFirst();
        Optional<RunningProcess> process = Optional.empty();
        if (answer.response().orElse(null) instanceof AdminResponse.NodeMetrics reported) {
            CallMembers.require(reported.process().isPresent(), "No node is called '" + name + "'");
            process = reported.process();
            reported.series().forEach(this::add);
        }
        return new MonitorCall.NodeMetrics(
                askedNode(name, answer, process.isPresent()), answer.node().rpc(), process, data());
    }

    /**
     * Sums a table's metrics. Only routers count requests, so only they are listed, whether they
     * answered or not.
     */
    private MonitorCall.TableMetrics ofTable(List<NodeAnswer> answers) {
        List<MeteringNode> nodes = new ArrayList<>();
        for (NodeAnswer answer : answers) {
            String name = answer.node().name();
            if (answer.response().orElse(null) instanceof AdminResponse.TableMetrics reported) {
                reported.series().forEach(this::add);
                if (answer.node().has(NodeRole.ROUTER)) {
                    Optional<Long> since = Optional.of(nowSecond - reported.uptimeSeconds());
                    nodes.add(
                            new MeteringNode(
                                    askedNode(name, answer, true), since, reported.isFull()));
                }
            } else if (answer.node().has(NodeRole.ROUTER)) {
                nodes.add(
                        new MeteringNode(askedNode(name, answer, false), Optional.empty(), false));
            }
        }
        return new MonitorCall.TableMetrics(data(), nodes);
    }

    private static AskedNode askedNode(String name, NodeAnswer answer, boolean hasAnswered) {
        return new AskedNode(
                name,
                (hasAnswered ? QueryOutcome.ANSWERED : MonitorOperations.missing(answer)).name());
    }

    private void add(MetricSeries series) {
        SortedMap<Long, Double> steps =
                sums.computeIfAbsent(
                        new Label(series.index(), series.name()), _ -> new TreeMap<>());
        series.points().forEach(point -> steps.merge(point.second(), point.value(), Double::sum));
    }

    private MetricData data() {
        List<Series> series = new ArrayList<>();
        sums.forEach((label, steps) -> {
            List<Datapoint> points = new ArrayList<>();
            steps.forEach((second, sum) -> points.add(new Datapoint(second, sum)));
            series.add(new Series(label.name(), CallMembers.unlessEmpty(label.index()), points));
        });
        return new MetricData(
                resolution.fromSecond(nowSecond), nowSecond, resolution.stepSeconds(), series);
    }
}
