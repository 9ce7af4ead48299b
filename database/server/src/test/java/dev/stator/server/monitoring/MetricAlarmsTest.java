package dev.stator.server.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.server.monitoring.metrics.Metric;
import dev.stator.server.monitoring.metrics.Scrape;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MetricAlarmsTest {
    /** A gauge is written as its name without "stator_", its value, and the kind of a finding. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    replicas_leaderless=2                                | NoLeader
                    replicas_leaderless=2 nodes_unheard=2                | NoLeader
                    members_absent=1 nodes_unheard=1                     | ''
                    members_absent=1 nodes_unheard=0                     | ReplicasMissing
                    members_absent=1 replicas_missing=1                  | ReplicasMissing
                    replicas_incomplete=3 log_replicas=2                 | ReplicasMissing
                    replicas_incomplete=3 log_replicas=3                 | ''
                    replicas_incomplete=1 replicas_damaged=1             | ReplicasDamaged
                    replicas_stopped=1                                   | ReplicasDamaged
                    scrub_findings=1=undecided                           | ScrubFinding
                    scrub_findings=1=wrong                               | ScrubHealed
                    scrub_findings=0=index scrub_damaged_files=0         | ''
                    scrub_damaged_files=1 scrub_overdue_partitions=4     | ScrubFinding ScrubOverdue
                    archive_lag_seconds=301                              | ArchiveBehind
                    archive_lag_seconds=NaN archive_spool_age_seconds=300 | ''
                    archive_spool_age_seconds=301 archive_open_findings=1 | ArchiveBehind ArchiveFinding
                    archive_clock_gap_open=1 | ArchiveClockGap
                    archive_lag_seconds=NaN archive_failing=1            | ArchiveFails
                    disk_size_bytes=100 disk_free_bytes=20               | ''
                    disk_size_bytes=100 disk_free_bytes=19               | DiskLow
                    disk_size_bytes=100 disk_free_bytes=4                | DiskFull
                    disk_size_bytes=100 disk_free_bytes=19 disk_full=1   | DiskFull
                    rpc_certificate_days_left=30                         | ''
                    rpc_certificate_days_left=29 tls_certificate_days_left=-1 | CertificateExpires CertificateExpiresSoon
                    """)
    void gaugesRaiseAlarms(String gauges, String alarms) {
        Scrape all = new Scrape();
        for (String each : gauges.split(" ", -1)) {
            String[] parts = each.split("=", -1);
            Metric gauge = Metric.valueOf(parts[0].toUpperCase(Locale.ROOT));
            String[] labels = {"alpha", parts[parts.length - 1]};
            all.add(
                    gauge,
                    Double.parseDouble(parts[1]),
                    Arrays.copyOf(labels, gauge.labels().size()));
        }
        assertThat(
                        MetricAlarms.of(all).stream()
                                .map(condition -> condition.kind().title())
                                .collect(Collectors.joining(" ")))
                .isEqualTo(alarms);
    }
}
