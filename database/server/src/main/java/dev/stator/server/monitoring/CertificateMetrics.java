package dev.stator.server.monitoring;

import dev.stator.server.endpoint.ClientListener;
import dev.stator.server.monitoring.metrics.Metric;
import dev.stator.server.monitoring.metrics.Scrape;
import java.time.Duration;
import java.time.Instant;

/** The metric of the certificate that clients are offered. */
public final class CertificateMetrics {
    private static final double SECONDS_PER_DAY = 86_400;

    private CertificateMetrics() {}

    public static void addTo(Scrape all, ClientListener http) {
        Instant end = http.certificateExpiry().orElse(null);
        if (end != null) {
            double days = Duration.between(Instant.now(), end).toSeconds() / SECONDS_PER_DAY;
            all.add(Metric.TLS_CERTIFICATE_DAYS_LEFT, days);
        }
    }
}
