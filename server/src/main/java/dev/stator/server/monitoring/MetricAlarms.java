package dev.stator.server.monitoring;

import dev.stator.core.alarms.AlarmKind;
import dev.stator.core.alarms.Condition;
import dev.stator.core.wire.ScrubFinding;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.DoublePredicate;

/** Finds the threats to durability in the metrics of a process, so that both say the same. */
final class MetricAlarms {
    private static final double BEHIND_SECONDS = 300;
    private static final double DISK_LOW_PART = 0.2;
    private static final double DISK_FULL_PART = 0.05;
    private static final double EXPIRES_DAYS = 30;
    private static final double EXPIRES_SOON_DAYS = 7;
    private static final double BYTES_PER_GIB = 1 << 30;

    /**
     * @param message takes the value of the gauge
     */
    private record Rule(AlarmKind kind, String gauge, DoublePredicate holds, String message) {
        static Rule ofAny(AlarmKind kind, String gauge, String what) {
            return new Rule(kind, gauge, value -> value > 0, what + ": %.0f");
        }
    }

    private static final List<Rule> RULES =
            List.of(
                    Rule.ofAny(
                            AlarmKind.NO_LEADER,
                            "stator_replicas_leaderless",
                            "replicas whose partitions have no leader"),
                    Rule.ofAny(
                            AlarmKind.REPLICAS_MISSING,
                            "stator_replicas_missing",
                            "replicas that the node should have and has not"),
                    Rule.ofAny(
                            AlarmKind.REPLICAS_DAMAGED,
                            "stator_replicas_damaged",
                            "replicas with damage that is not repaired yet"),
                    Rule.ofAny(
                            AlarmKind.REPLICAS_DAMAGED,
                            "stator_replicas_stopped",
                            "replicas that cannot go on"),
                    Rule.ofAny(
                            AlarmKind.SCRUB_FINDING,
                            "stator_scrub_damaged_files",
                            "files that have failed their check"),
                    Rule.ofAny(
                            AlarmKind.SCRUB_OVERDUE,
                            "stator_scrub_overdue_partitions",
                            "partitions that were not verified for two periods"),
                    new Rule(
                            AlarmKind.ARCHIVE_BEHIND,
                            "stator_archive_lag_seconds",
                            seconds -> seconds > BEHIND_SECONDS,
                            "the latest restorable time is %.0f s old"),
                    new Rule(
                            AlarmKind.ARCHIVE_BEHIND,
                            "stator_archive_spool_age_seconds",
                            seconds -> seconds > BEHIND_SECONDS,
                            "changes have waited %.0f s for their upload"),
                    new Rule(
                            AlarmKind.ARCHIVE_FAILS,
                            "stator_archive_failing",
                            value -> value > 0,
                            "the node cannot use the object store"),
                    Rule.ofAny(
                            AlarmKind.ARCHIVE_FINDING,
                            "stator_archive_open_findings",
                            "open findings in the archive"));

    private final MetricSnapshots metrics;

    /** The messages of each kind and subject. */
    private final Map<Condition, List<String>> found = new LinkedHashMap<>();

    private MetricAlarms(MetricSnapshots metrics) {
        this.metrics = metrics;
    }

    static List<Condition> of(MetricSnapshots metrics) {
        MetricAlarms alarms = new MetricAlarms(metrics);
        RULES.forEach(alarms::check);
        alarms.checkIncomplete();
        alarms.checkAbsent();
        alarms.checkFindings();
        alarms.checkDisks();
        alarms.checkCertificate("stator_rpc_certificate_days_left", "between nodes");
        alarms.checkCertificate("stator_tls_certificate_days_left", "for clients");
        List<Condition> all = new ArrayList<>();
        alarms.found.forEach((key, messages) ->
                all.add(new Condition(key.kind(), key.subject(), String.join("; ", messages))));
        return all;
    }

    private void check(Rule rule) {
        for (GaugeDataPointSnapshot point : points(rule.gauge)) {
            if (rule.holds.test(point.getValue())) {
                add(rule.kind, nodeOf(point), rule.message, point.getValue());
            }
        }
    }

    /**
     * The gauge of incomplete replicas also counts those that other rules name, and log replicas.
     */
    private void checkIncomplete() {
        Map<String, Double> waiting = byNode("stator_replicas_incomplete");
        for (String other :
                List.of(
                        "replicas_missing",
                        "replicas_damaged",
                        "replicas_stopped",
                        "log_replicas")) {
            byNode("stator_" + other)
                    .forEach((node, count) -> waiting.merge(node, -count, Double::sum));
        }
        waiting.forEach((node, count) -> {
            if (count > 0) {
                add(
                        AlarmKind.REPLICAS_MISSING,
                        node,
                        "replicas that wait for their items: %.0f",
                        count);
            }
        });
    }

    /** A node that is not heard has an alarm of its own. */
    private void checkAbsent() {
        Map<String, Double> unheard = byNode("stator_nodes_unheard");
        byNode("stator_members_absent")
                .forEach((node, count) -> {
                    if (count > 0 && unheard.getOrDefault(node, 0.0) == 0) {
                        add(
                                AlarmKind.REPLICAS_MISSING,
                                node,
                                "replicas on other nodes that have not caught up: %.0f",
                                count);
                    }
                });
    }

    private void checkFindings() {
        for (GaugeDataPointSnapshot point : points("stator_scrub_findings")) {
            String word = Objects.requireNonNull(point.getLabels().get("kind"));
            boolean isOpen = ScrubFinding.Kind.valueOf(word.toUpperCase(Locale.ROOT)).isOpen();
            if (point.getValue() > 0) {
                add(
                        isOpen ? AlarmKind.SCRUB_FINDING : AlarmKind.SCRUB_HEALED,
                        nodeOf(point),
                        "findings of the kind %s: %.0f",
                        word,
                        point.getValue());
            }
        }
    }

    private void checkDisks() {
        Map<String, Double> sizes = byNode("stator_disk_size_bytes");
        Map<String, Double> full = byNode("stator_disk_full");
        byNode("stator_disk_free_bytes")
                .forEach((node, free) -> {
                    double part = free / sizes.getOrDefault(node, free);
                    // A small disk keeps up to a fifth for what was written.
                    boolean refuses = full.getOrDefault(node, 0.0) > 0;
                    if (refuses || part < DISK_LOW_PART) {
                        add(
                                refuses || part < DISK_FULL_PART
                                        ? AlarmKind.DISK_FULL
                                        : AlarmKind.DISK_LOW,
                                node,
                                "%.1f GiB of the disk are free, which is %.1f %%%s",
                                free / BYTES_PER_GIB,
                                100 * part,
                                refuses ? "; writes are refused" : "");
                    }
                });
    }

    private void checkCertificate(String gauge, String use) {
        for (GaugeDataPointSnapshot point : points(gauge)) {
            double days = point.getValue();
            if (days < EXPIRES_DAYS) {
                add(
                        days < EXPIRES_SOON_DAYS
                                ? AlarmKind.CERTIFICATE_EXPIRES_SOON
                                : AlarmKind.CERTIFICATE_EXPIRES,
                        "certificate " + use,
                        days < 0 ? "it expired %.1f days ago" : "it expires in %.1f days",
                        Math.abs(days));
            }
        }
    }

    @SuppressWarnings("AnnotateFormatMethod") // Rules hold their formats.
    private void add(AlarmKind kind, String subject, String format, Object... values) {
        found.computeIfAbsent(new Condition(kind, subject, ""), _ -> new ArrayList<>())
                .add(String.format(Locale.ROOT, format, values));
    }

    private Map<String, Double> byNode(String gauge) {
        Map<String, Double> values = new HashMap<>();
        points(gauge).forEach(point -> values.put(nodeOf(point), point.getValue()));
        return values;
    }

    private static String nodeOf(GaugeDataPointSnapshot point) {
        return Objects.requireNonNullElse(point.getLabels().get("node"), "");
    }

    private List<GaugeDataPointSnapshot> points(String name) {
        for (MetricSnapshot metric : metrics) {
            if (metric instanceof GaugeSnapshot gauge
                    && gauge.getMetadata().getName().equals(name)) {
                return gauge.getDataPoints();
            }
        }
        return List.of();
    }
}
