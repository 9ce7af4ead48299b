package dev.stator.server.availability;

import dev.stator.core.alarms.Alarm;
import dev.stator.core.availability.Counts;
import dev.stator.core.availability.Subject;
import dev.stator.model.error.ThrottlingReason.Access;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.List;
import java.util.Locale;

/** Metrics of the measures and the alarms of a process. */
public final class WatchMetrics {
    private static final List<Subject.Kind> MEASURES =
            List.of(Subject.Kind.SERVICE, Subject.Kind.CANARY, Subject.Kind.APPLICATION);

    private WatchMetrics() {}

    public static void addTo(MetricSnapshots.Builder all, Watch watch) {
        CounterSnapshot.Builder requests =
                CounterSnapshot.builder()
                        .name("stator_availability_requests")
                        .help("Requests that count for availability, by who measured them.");
        CounterSnapshot.Builder failures =
                CounterSnapshot.builder()
                        .name("stator_availability_failures")
                        .help("Those of them that failed.");
        for (Subject.Kind kind : MEASURES) {
            Counts total = watch.measures().total(kind);
            for (Access access : Access.values()) {
                String measure = kind == Subject.Kind.SERVICE ? "server" : word(kind);
                Labels labels = Labels.of("measure", measure, "access", word(access));
                requests.dataPoint(point(total.of(access).requests(), labels));
                failures.dataPoint(point(total.of(access).failed(), labels));
            }
        }
        all.metricSnapshot(requests.build());
        all.metricSnapshot(failures.build());
        all.metricSnapshot(firing(watch.alarms().all()));
    }

    private static GaugeSnapshot firing(List<Alarm> alarms) {
        GaugeSnapshot.Builder gauge =
                GaugeSnapshot.builder().name("stator_alarm").help("1 for each alarm that fires.");
        for (Alarm alarm : alarms) {
            if (alarm.fires()) {
                Labels labels =
                        Labels.of("alarm", alarm.name(), "severity", alarm.severity().word())
                                .add("subject", alarm.subject())
                                .add("page", alarm.page());
                gauge.dataPoint(GaugeDataPointSnapshot.builder().value(1).labels(labels).build());
            }
        }
        return gauge.build();
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    private static CounterDataPointSnapshot point(long value, Labels labels) {
        return CounterDataPointSnapshot.builder().value((double) value).labels(labels).build();
    }
}
