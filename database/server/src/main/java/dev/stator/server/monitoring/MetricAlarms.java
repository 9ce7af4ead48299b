package dev.stator.server.monitoring;

import dev.stator.protocol.alarms.Alarm;
import dev.stator.protocol.alarms.AlarmKind;
import dev.stator.protocol.alarms.Condition;
import dev.stator.protocol.format.TimeRecord;
import dev.stator.protocol.scrub.ScrubFinding;
import dev.stator.server.monitoring.metrics.Metric;
import dev.stator.server.monitoring.metrics.Scrape;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.DoublePredicate;

/**
 * Derives the alarms about durability from the metrics of a process, so that alarms and metrics
 * agree.
 */
final class MetricAlarms {
    private static final double BEHIND_SECONDS = 300;
    private static final double DISK_LOW_FRACTION = 0.2;
    private static final double DISK_FULL_FRACTION = 0.05;
    private static final double EXPIRES_DAYS = 30;
    private static final double EXPIRES_SOON_DAYS = 7;
    private static final double BYTES_PER_GIB = 1 << 30;

    /**
     * Raises an alarm while a gauge meets a condition.
     *
     * @param message a format that receives the gauge's value
     */
    private record GaugeRule(AlarmKind kind, Metric gauge, DoublePredicate holds, String message) {
        static GaugeRule ofAny(AlarmKind kind, Metric gauge, String what) {
            return new GaugeRule(kind, gauge, value -> value > 0, what + ": %.0f");
        }
    }

    private static final List<GaugeRule> RULES =
            List.of(
                    GaugeRule.ofAny(
                            AlarmKind.NO_LEADER,
                            Metric.REPLICAS_LEADERLESS,
                            "replicas whose partitions have no leader"),
                    GaugeRule.ofAny(
                            AlarmKind.REPLICAS_MISSING,
                            Metric.REPLICAS_MISSING,
                            "replicas that are missing on the node"),
                    GaugeRule.ofAny(
                            AlarmKind.REPLICAS_DAMAGED,
                            Metric.REPLICAS_DAMAGED,
                            "replicas with damage that is not repaired yet"),
                    GaugeRule.ofAny(
                            AlarmKind.REPLICAS_DAMAGED,
                            Metric.REPLICAS_STOPPED,
                            "replicas that have stopped after an error"),
                    GaugeRule.ofAny(
                            AlarmKind.SCRUB_FINDING,
                            Metric.SCRUB_DAMAGED_FILES,
                            "files that have failed their checksum"),
                    GaugeRule.ofAny(
                            AlarmKind.SCRUB_OVERDUE,
                            Metric.SCRUB_OVERDUE_PARTITIONS,
                            "partitions that were not verified for two scrub periods"),
                    new GaugeRule(
                            AlarmKind.ARCHIVE_BEHIND,
                            Metric.ARCHIVE_LAG_SECONDS,
                            seconds -> seconds > BEHIND_SECONDS,
                            "the latest restorable time is %.0f s old"),
                    new GaugeRule(
                            AlarmKind.ARCHIVE_BEHIND,
                            Metric.ARCHIVE_SPOOL_AGE_SECONDS,
                            seconds -> seconds > BEHIND_SECONDS,
                            "changes have waited %.0f s for their upload"),
                    new GaugeRule(
                            AlarmKind.NODE_CLOCK_WRONG,
                            Metric.WALL_CLOCK_OFFSET_SECONDS,
                            seconds -> Math.abs(seconds) * 1e6 > TimeRecord.TOLERANCE_MICROS,
                            "the node's clock is %+.1f s off those of the others"),
                    new GaugeRule(
                            AlarmKind.ARCHIVE_FAILS,
                            Metric.ARCHIVE_FAILING,
                            value -> value > 0,
                            "the node cannot use the object store"),
                    new GaugeRule(
                            AlarmKind.ARCHIVE_CLOCK_GAP,
                            Metric.ARCHIVE_CLOCK_GAP_OPEN,
                            value -> value > 0,
                            "there are no new restore points because of a wrong clock; once the clocks are right, run 'stator admin confirm-clock'"),
                    GaugeRule.ofAny(
                            AlarmKind.ARCHIVE_FINDING,
                            Metric.ARCHIVE_OPEN_FINDINGS,
                            "open findings in the archive"));

    private final Scrape metrics;

    /** The messages of each kind and subject. */
    private final Map<Condition, List<String>> found = new LinkedHashMap<>();

    private MetricAlarms(Scrape metrics) {
        this.metrics = metrics;
    }

    static List<Condition> of(Scrape metrics) {
        MetricAlarms alarms = new MetricAlarms(metrics);
        RULES.forEach(alarms::check);
        alarms.checkIncomplete();
        alarms.checkDownMembers();
        alarms.checkFindings();
        alarms.checkDisks();
        alarms.checkCapacity();
        alarms.checkCertificate(Metric.RPC_CERTIFICATE_DAYS_LEFT, "between nodes");
        alarms.checkCertificate(Metric.TLS_CERTIFICATE_DAYS_LEFT, "for clients");
        List<Condition> all = new ArrayList<>();
        alarms.found.forEach((key, messages) ->
                all.add(new Condition(key.kind(), key.subject(), String.join("; ", messages))));
        return all;
    }

    private void check(GaugeRule rule) {
        for (GaugeDataPointSnapshot point : points(rule.gauge)) {
            if (rule.holds.test(point.getValue())) {
                add(rule.kind, nodeOf(point), rule.message, point.getValue());
            }
        }
    }

    /**
     * Reports the replicas that are still being copied. The gauge of incomplete replicas also
     * counts log replicas and those that other rules report, so these are subtracted.
     */
    private void checkIncomplete() {
        Map<String, Double> waiting = byNode(Metric.REPLICAS_INCOMPLETE);
        for (Metric other :
                List.of(
                        Metric.REPLICAS_MISSING,
                        Metric.REPLICAS_DAMAGED,
                        Metric.REPLICAS_STOPPED,
                        Metric.LOG_REPLICAS)) {
            byNode(other).forEach((node, count) -> waiting.merge(node, -count, Double::sum));
        }
        waiting.forEach((node, count) -> {
            if (count > 0) {
                add(
                        AlarmKind.REPLICAS_MISSING,
                        node,
                        "replicas that are still being copied: %.0f",
                        count);
            }
        });
    }

    /**
     * Reports members that are down, but only while all nodes are reachable. An unreachable node
     * has its own alarm.
     */
    private void checkDownMembers() {
        Map<String, Double> unreachable = byNode(Metric.NODES_UNHEARD);
        byNode(Metric.MEMBERS_ABSENT)
                .forEach((node, count) -> {
                    if (count > 0 && unreachable.getOrDefault(node, 0.0) == 0) {
                        add(
                                AlarmKind.REPLICAS_MISSING,
                                node,
                                "replicas on other nodes that have not caught up: %.0f",
                                count);
                    }
                });
    }

    private void checkFindings() {
        for (GaugeDataPointSnapshot point : points(Metric.SCRUB_FINDINGS)) {
            String word = Objects.requireNonNull(point.getLabels().get("kind"));
            boolean isOpen = ScrubFinding.Kind.valueOf(word.toUpperCase(Locale.ROOT)).isOpen();
            if (point.getValue() > 0) {
                add(
                        isOpen ? AlarmKind.SCRUB_FINDING : AlarmKind.SCRUB_REPAIRED,
                        nodeOf(point),
                        "findings of the kind %s: %.0f",
                        word,
                        point.getValue());
            }
        }
    }

    private void checkDisks() {
        Map<String, Double> sizes = byNode(Metric.DISK_SIZE_BYTES);
        Map<String, Double> full = byNode(Metric.DISK_FULL);
        byNode(Metric.DISK_FREE_BYTES)
                .forEach((node, free) -> {
                    double fraction = free / sizes.getOrDefault(node, free);
                    // A small disk reserves up to a fifth for accepted writes, so it may refuse
                    // writes above the thresholds.
                    boolean refuses = full.getOrDefault(node, 0.0) > 0;
                    if (refuses || fraction < DISK_LOW_FRACTION) {
                        add(
                                refuses || fraction < DISK_FULL_FRACTION
                                        ? AlarmKind.DISK_FULL
                                        : AlarmKind.DISK_LOW,
                                node,
                                "%.1f GiB of the disk are free, which is %.1f %%%s",
                                free / BYTES_PER_GIB,
                                100 * fraction,
                                refuses ? "; writes are refused" : "");
                    }
                });
    }

    private void checkCapacity() {
        Map<String, Double> capacities = byNode(Metric.NODE_CAPACITY_UNITS);
        byNode(Metric.NODE_PROVISIONED_UNITS)
                .forEach((node, units) -> {
                    double capacity = capacities.getOrDefault(node, units);
                    if (units > capacity) {
                        add(
                                AlarmKind.CAPACITY_OVERPROVISIONED,
                                node,
                                "tables have provisioned %.0f units on the node, which can serve %.0f; a write unit counts as three",
                                units,
                                capacity);
                    }
                });
    }

    private void checkCertificate(Metric gauge, String use) {
        for (GaugeDataPointSnapshot point : points(gauge)) {
            double days = point.getValue();
            if (days < EXPIRES_DAYS) {
                add(
                        days < EXPIRES_SOON_DAYS
                                ? AlarmKind.CERTIFICATE_EXPIRES_SOON
                                : AlarmKind.CERTIFICATE_EXPIRES,
                        Alarm.OF_CERTIFICATE + use,
                        days < 0 ? "it expired %.1f days ago" : "it expires in %.1f days",
                        Math.abs(days));
            }
        }
    }

    // The formats come from the rules, and are not constants.
    @SuppressWarnings("AnnotateFormatMethod")
    private void add(AlarmKind kind, String subject, String format, Object... values) {
        found.computeIfAbsent(new Condition(kind, subject, ""), _ -> new ArrayList<>())
                .add(String.format(Locale.ROOT, format, values));
    }

    private Map<String, Double> byNode(Metric gauge) {
        Map<String, Double> values = new HashMap<>();
        points(gauge).forEach(point -> values.put(nodeOf(point), point.getValue()));
        return values;
    }

    private static String nodeOf(GaugeDataPointSnapshot point) {
        return Objects.requireNonNullElse(point.getLabels().get("node"), "");
    }

    private List<GaugeDataPointSnapshot> points(Metric gauge) {
        return metrics.samples(gauge, GaugeDataPointSnapshot.class);
    }
}
