package dev.stator.server.roles.globaltables;

import dev.stator.consumers.globaltables.ReplicationStatus;
import dev.stator.model.admin.ReplicationCall;
import dev.stator.model.admin.ReplicationCall.EndedTable;
import dev.stator.protocol.alarms.AlarmKind;
import dev.stator.protocol.alarms.Condition;
import dev.stator.server.monitoring.metrics.Metric;
import dev.stator.server.monitoring.metrics.Scrape;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** The metrics and alarms of the global tables that this process replicates, and of its links. */
record ReplicationReport(
        String region, List<ReplicationStatus> tables, List<EndedTable> ended, long heldBytes) {
    static final int TABLES_MAX = 1_000;
    private static final long CLOCK_OFFSET_MILLIS_MAX = 1_000;
    private static final double MILLIS_PER_SECOND = 1e3;

    /**
     * An older failure is ignored: this process has stopped calling, so the link may work again.
     */
    private static final long PROBLEM_AGE_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    record LinkState(
            String remoteRegion,
            boolean isPaused,
            Optional<RemoteRegionClient.LinkProblem> problem,
            long failures,
            long heldBytes,
            OptionalLong clockOffsetMillis) {}

    /**
     * Adds the metrics. If there are too many tables, it includes those that are furthest behind.
     */
    void addTo(Scrape all, List<LinkState> links) {
        all.add(
                Metric.REPLICATION_MEMORY_BYTES,
                heldBytes + links.stream().mapToLong(LinkState::heldBytes).sum());
        for (LinkState link : links) {
            all.add(Metric.LINK_PAUSED, link.isPaused, link.remoteRegion);
            all.add(Metric.LINK_FAILURES, link.failures, link.remoteRegion);
            link.clockOffsetMillis.ifPresent(millis ->
                    all.add(
                            Metric.LINK_CLOCK_OFFSET_SECONDS,
                            millis / MILLIS_PER_SECOND,
                            link.remoteRegion));
        }
        tables.stream()
                .sorted(Comparator.comparingLong(ReplicationReport::delayMillisOf).reversed())
                .limit(TABLES_MAX)
                .forEach(status -> {
                    String[] labels = {
                        status.accountId(), status.tableName(), status.remoteRegion()
                    };
                    all.add(
                            Metric.REPLICATION_LATENCY_SECONDS,
                            status.latencyMillis() / MILLIS_PER_SECOND,
                            labels);
                    all.add(Metric.REPLICATION_PENDING_RECORDS, status.pendingRecords(), labels);
                    all.add(Metric.REPLICATION_WORKING, status.state().isWorking(), labels);
                    all.add(Metric.REPLICATION_DIFFERENCES, status.findings(), labels);
                    status.lag()
                            .stalenessMillis()
                            .ifPresent(millis ->
                                    all.add(
                                            Metric.REPLICATION_STALENESS_SECONDS,
                                            millis / MILLIS_PER_SECOND,
                                            labels));
                    all.add(Metric.REPLICATION_CAUGHT_UP, status.lag().caughtUp(), labels);
                });
    }

    private static long delayMillisOf(ReplicationStatus status) {
        return Math.max(status.latencyMillis(), status.lag().stalenessMillis().orElse(0L));
    }

    /**
     * Returns the alarm conditions. A link's alarm covers the table alarms that follow from it. A
     * pause is no fault, so a paused link raises no alarms for delays. A region that shares no
     * table, such as a removed one, may be down without an alarm.
     */
    List<Condition> conditions(List<LinkState> links) {
        List<Condition> all = new ArrayList<>();
        Set<String> paused = new HashSet<>();
        Map<String, List<Condition.Key>> covers = new HashMap<>();
        for (LinkState link : links) {
            clockOf(link).ifPresent(all::add);
            Optional<RemoteRegionClient.LinkProblem> problem =
                    link.problem.filter(
                            it -> System.nanoTime() - it.atNanos() < PROBLEM_AGE_NANOS_MAX);
            if (link.isPaused) {
                all.add(ofLink(AlarmKind.REPLICATION_PAUSED, link, "an operator has paused it"));
                paused.add(link.remoteRegion);
            } else if (problem.isPresent()
                    && tables.stream()
                            .anyMatch(it -> it.remoteRegion().equals(link.remoteRegion))) {
                all.add(ofLink(AlarmKind.REGION_UNREACHABLE, link, problem.get().cause()));
                covers.put(link.remoteRegion, List.of(all.getLast().key()));
            }
        }
        for (ReplicationStatus status : tables) {
            if (status.isFindingAlarmDue()) {
                all.add(ofTable(AlarmKind.REGIONS_DIFFERED, status, "items differed"));
            }
            if (!paused.contains(status.remoteRegion())) {
                List<Condition.Key> ofLink = covers.getOrDefault(status.remoteRegion(), List.of());
                all.addAll(delayOf(status, ofLink));
                if (status.lag().stale()) {
                    all.add(staleness(status).coveredBy(ofLink));
                }
            }
        }
        for (EndedTable table : ended) {
            all.add(
                    new Condition(
                            AlarmKind.REPLICATION_ENDED,
                            "table %s/%s".formatted(table.account(), table.table()),
                            table.describe()));
        }
        return all;
    }

    /** Each of a table's delays is covered by the link's alarm, and by the delays before it. */
    private List<Condition> delayOf(ReplicationStatus status, List<Condition.Key> ofLink) {
        List<Condition> delays = new ArrayList<>();
        if (!status.state().isWorking()) {
            delays.add(
                    ofTable(
                            AlarmKind.REPLICATION_STOPPED,
                            status,
                            "the state is " + status.state()));
        }
        if (status.state() != ReplicationCall.State.SEEDING
                && status.latencyMillis() > ReplicationCall.PeerRegion.BEHIND_MILLIS) {
            long seconds = TimeUnit.MILLISECONDS.toSeconds(status.latencyMillis());
            delays.add(
                    ofTable(
                            AlarmKind.REPLICATION_BEHIND,
                            status,
                            "a write waits for " + seconds + " s"));
        }
        if (status.isRoundOverdue()) {
            delays.add(ofTable(AlarmKind.VERIFICATION_OVERDUE, status, "the verification is late"));
        }
        List<Condition.Key> covers = new ArrayList<>(ofLink);
        List<Condition> covered = new ArrayList<>();
        for (Condition delay : delays) {
            covered.add(delay.coveredBy(covers));
            covers.add(delay.key());
        }
        return covered;
    }

    private Optional<Condition> clockOf(LinkState link) {
        long offsetMillis = link.clockOffsetMillis.orElse(0);
        if (Math.abs(offsetMillis) <= CLOCK_OFFSET_MILLIS_MAX) {
            return Optional.empty();
        }
        return Optional.of(
                new Condition(
                        AlarmKind.REGION_CLOCKS_DIFFER,
                        "region " + link.remoteRegion,
                        String.format(
                                Locale.ROOT,
                                "the clock of %s is %.1f s %s that of %s",
                                link.remoteRegion,
                                Math.abs(offsetMillis) / MILLIS_PER_SECOND,
                                offsetMillis > 0 ? "ahead of" : "behind",
                                region)));
    }

    private Condition staleness(ReplicationStatus status) {
        return new Condition(
                AlarmKind.REGION_STALE,
                "table %s/%s from %s"
                        .formatted(status.accountId(), status.tableName(), status.remoteRegion()),
                "%s may lack the writes of %s of the last %d s"
                        .formatted(
                                region,
                                status.remoteRegion(),
                                TimeUnit.MILLISECONDS.toSeconds(
                                        status.lag().stalenessMillis().orElse(0L))));
    }

    private Condition ofLink(AlarmKind kind, LinkState link, String fact) {
        return new Condition(
                kind,
                "region " + link.remoteRegion,
                "the link from %s to %s is down: %s".formatted(region, link.remoteRegion, fact));
    }

    private Condition ofTable(AlarmKind kind, ReplicationStatus status, String fact) {
        return new Condition(
                kind,
                "table %s/%s in %s"
                        .formatted(status.accountId(), status.tableName(), status.remoteRegion()),
                "%s (from %s to %s)".formatted(fact, region, status.remoteRegion()));
    }
}
