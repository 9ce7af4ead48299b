package dev.stator.server.monitoring.availability;

import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.protocol.alarms.Alarm;
import dev.stator.protocol.availability.RequestCounts;
import dev.stator.protocol.availability.Subject;
import dev.stator.server.monitoring.metrics.Metric;
import dev.stator.server.monitoring.metrics.Scrape;
import dev.stator.server.monitoring.slow.Stage;
import java.util.List;

/** Metrics of the availability counts and the alarms of a process. */
public final class AvailabilityMetrics {
    private static final List<Subject.Kind> MEASURES =
            List.of(Subject.Kind.SERVICE, Subject.Kind.CANARY, Subject.Kind.APPLICATION);

    private AvailabilityMetrics() {}

    public static void addTo(Scrape all, ProcessMonitor monitor) {
        for (Subject.Kind kind : MEASURES) {
            String measure = kind == Subject.Kind.SERVICE ? "server" : Scrape.word(kind);
            RequestCounts total = monitor.measurements().total(kind);
            for (Access access : Access.values()) {
                String[] labels = {measure, Scrape.word(access)};
                all.add(Metric.AVAILABILITY_REQUESTS, total.of(access).requests(), labels);
                all.add(Metric.AVAILABILITY_FAILURES, total.of(access).failed(), labels);
            }
        }
        for (Stage stage : Stage.values()) {
            all.add(Metric.SLOW_REQUESTS, monitor.slowRequests().total(stage), Scrape.word(stage));
        }
        for (Alarm alarm : monitor.alarms().all()) {
            if (alarm.fires()) {
                all.add(
                        Metric.ALARM,
                        1,
                        alarm.name(),
                        alarm.severity().word(),
                        alarm.subject(),
                        alarm.page());
            }
        }
    }
}
