package dev.stator.tools.rollout;

import dev.stator.interchange.json.Json;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The latency and the traffic of some nodes over a few intervals. Each latency is the median of the
 * intervals, so one bad moment does not count.
 */
record Figures(double floorMillis, Map<String, OfNode> nodes) {
    static final Figures NONE = new Figures(0, Map.of());

    /** The share by which the way to the cluster may vary. */
    private static final double FLOOR_SLACK = 0.1;

    record OfNode(double requestsPerSecond, Map<Measure, Double> millis) {}

    static Figures of(List<Interval> intervals, Collection<String> names) {
        Map<String, OfNode> nodes = new TreeMap<>();
        for (String name : names) {
            Map<Measure, Double> millis = new EnumMap<>(Measure.class);
            for (Measure measure : Measure.values()) {
                List<Double> values =
                        intervals.stream()
                                .flatMap(interval ->
                                        Stream.ofNullable(interval.of(name).millis().get(measure)))
                                .sorted()
                                .toList();
                if (2 * values.size() > intervals.size()) {
                    millis.put(measure, values.get((values.size() - 1) / 2));
                }
            }
            nodes.put(name, new OfNode(Interval.rate(intervals, name::equals), millis));
        }
        return new Figures(
                intervals.stream().mapToDouble(Interval::floorMillis).min().orElse(0), nodes);
    }

    double rate(String node) {
        return Optional.ofNullable(nodes.get(node)).map(OfNode::requestsPerSecond).orElse(0.0);
    }

    Optional<Double> millis(String node, Measure measure) {
        return Optional.ofNullable(nodes.get(node)).map(own -> own.millis.get(measure));
    }

    /** Returns by which factor a figure has grown since earlier ones, apart from the way there. */
    Optional<Double> growth(Figures before, String node, Measure measure) {
        return net(node, measure)
                .flatMap(now -> before.net(node, measure).map(earlier -> now / earlier));
    }

    private Optional<Double> net(String node, Measure measure) {
        double floor = measure.isOfTests() ? floorMillis : 0;
        return millis(node, measure)
                .map(millis ->
                        Math.max(0, millis - floor) + measure.slackMillis + FLOOR_SLACK * floor);
    }

    Json toJson() {
        List<Json.Member> members = new ArrayList<>();
        nodes.forEach((name, own) -> {
            List<Json.Member> values = new ArrayList<>();
            values.add(Progress.number("Rate", own.requestsPerSecond));
            own.millis.forEach(
                    (measure, millis) -> values.add(Progress.number(measure.name(), millis)));
            members.add(new Json.Member(name, new Json.Obj(values)));
        });
        return new Json.Obj(
                List.of(
                        Progress.number("Floor", floorMillis),
                        new Json.Member("Nodes", new Json.Obj(members))));
    }

    static Figures of(Json json) {
        Map<String, OfNode> nodes = new TreeMap<>();
        for (Json.Member node : Progress.members(json.member("Nodes"))) {
            Map<Measure, Double> millis = new EnumMap<>(Measure.class);
            for (Measure measure : Measure.values()) {
                if (node.value().member(measure.name()).isPresent()) {
                    millis.put(measure, Progress.number(node.value(), measure.name()));
                }
            }
            nodes.put(node.name(), new OfNode(Progress.number(node.value(), "Rate"), millis));
        }
        return new Figures(Progress.number(json, "Floor"), nodes);
    }
}
