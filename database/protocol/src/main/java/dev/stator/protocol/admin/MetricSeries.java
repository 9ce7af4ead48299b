package dev.stator.protocol.admin;

import java.util.List;

/**
 * The values of one metric over time, the oldest first. A step without a value is left out.
 *
 * @param name the receiving node need not know it
 * @param index empty unless the metric is of a global index
 */
public record MetricSeries(String name, String index, List<Datapoint> points) {
    public MetricSeries {
        points = List.copyOf(points);
    }

    /**
     * @param second when its step began, since 1970
     */
    public record Datapoint(long second, double value) {}
}
