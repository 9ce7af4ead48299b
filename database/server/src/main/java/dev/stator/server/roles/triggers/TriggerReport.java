package dev.stator.server.roles.triggers;

import dev.stator.consumers.triggers.MappingStatus;
import dev.stator.protocol.alarms.AlarmKind;
import dev.stator.protocol.alarms.Condition;
import dev.stator.router.consumertable.Mapping;
import dev.stator.router.consumertable.MappingSettings;
import dev.stator.server.monitoring.metrics.Metric;
import dev.stator.server.monitoring.metrics.Scrape;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The metrics and alarms of the mappings that this process runs. */
record TriggerReport(List<MappingStatus> mappings, long heldBytes) {
    static final int MAPPINGS_MAX = 1_000;

    private static final long BEHIND_SECONDS = 300;
    private static final double MILLIS_PER_SECOND = 1e3;

    /**
     * Adds the metrics. If there are too many mappings, it includes those that are furthest behind.
     */
    void addTo(Scrape all) {
        all.add(Metric.TRIGGER_MEMORY_BYTES, heldBytes);
        mappings.stream()
                .sorted(Comparator.comparingLong(MappingStatus::oldestAgeMillis).reversed())
                .limit(MAPPINGS_MAX)
                .forEach(status -> {
                    Mapping mapping = status.mapping();
                    String[] labels = {
                        mapping.accountId(),
                        mapping.stream().tableName(),
                        mapping.settings().functionName(),
                        mapping.uuid()
                    };
                    all.add(
                            Metric.TRIGGER_AGE_SECONDS,
                            status.oldestAgeMillis() / MILLIS_PER_SECOND,
                            labels);
                    all.add(Metric.TRIGGER_INVOCATIONS, status.invocations(), labels);
                    all.add(Metric.TRIGGER_ERRORS, status.errors(), labels);
                    all.add(Metric.TRIGGER_RECORDS_GIVEN_UP, status.givenUp(), labels);
                    all.add(Metric.TRIGGER_RECORDS_TRIMMED, status.trimmed(), labels);
                });
    }

    List<Condition> conditions() {
        List<Condition> all = new ArrayList<>();
        for (MappingStatus status : mappings) {
            MappingSettings settings = status.mapping().settings();
            long ageSeconds = TimeUnit.MILLISECONDS.toSeconds(status.oldestAgeMillis());
            if (settings.isEnabled()
                    && ageSeconds > BEHIND_SECONDS + settings.batchingWindowSeconds()) {
                all.add(
                        condition(
                                AlarmKind.TRIGGER_BEHIND,
                                status,
                                "the oldest undelivered record is " + ageSeconds + " s old"));
            }
            if (status.isDiscardAlarmDue()) {
                all.add(
                        condition(
                                AlarmKind.TRIGGER_RECORDS_DISCARDED,
                                status,
                                "records were discarded without a failure destination; given up so far: "
                                        + status.givenUp()));
            }
            if (status.isTrimAlarmDue()) {
                all.add(
                        condition(
                                AlarmKind.TRIGGER_RECORDS_TRIMMED,
                                status,
                                "records that were trimmed before their delivery: an estimated "
                                        + status.trimmed()));
            }
        }
        return all;
    }

    private static Condition condition(AlarmKind kind, MappingStatus status, String fact) {
        Mapping mapping = status.mapping();
        return new Condition(
                kind,
                "mapping " + mapping.uuid(),
                "%s (account %s, table %s, function %s)"
                        .formatted(
                                fact,
                                mapping.accountId(),
                                mapping.stream().tableName(),
                                mapping.settings().functionName()));
    }
}
