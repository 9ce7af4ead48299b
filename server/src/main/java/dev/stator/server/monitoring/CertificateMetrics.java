package dev.stator.server.monitoring;

import static dev.stator.server.monitoring.ProcessMetrics.gauge;
import static dev.stator.server.monitoring.ProcessMetrics.point;

import dev.stator.server.frontend.ClientListener;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.time.Duration;
import java.time.Instant;

/** The metric of the certificate that clients are offered. */
public final class CertificateMetrics {
    private static final double SECONDS_PER_DAY = 86_400;

    private CertificateMetrics() {}

    public static void addTo(MetricSnapshots.Builder all, ClientListener http) {
        Instant end = http.certificateEnd().orElse(null);
        if (end != null) {
            double days = Duration.between(Instant.now(), end).toSeconds() / SECONDS_PER_DAY;
            all.metricSnapshot(
                    gauge(
                                    "stator_tls_certificate_days_left",
                                    "Until the certificate that clients are offered ends.")
                            .dataPoint(point(days, Labels.EMPTY))
                            .build());
        }
    }
}
