package dev.stator.server.monitoring.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.catalogue.Operation;
import dev.stator.router.metering.RequestOutcome;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RequestMeterTest {
    @Test
    void allLoopsAreAddedUp() {
        RequestMeter one = new RequestMeter();
        RequestMeter other = new RequestMeter();
        one.record(Operation.GET_ITEM, RequestOutcome.SUCCESS, 1 << 16);
        one.record(Operation.GET_ITEM, RequestOutcome.SUCCESS, (1 << 16) + 1);
        other.record(Operation.GET_ITEM, RequestOutcome.SUCCESS, TimeUnit.MINUTES.toNanos(1));
        other.record(Operation.GET_ITEM, RequestOutcome.THROTTLED, 1);

        Scrape scrape = new Scrape();
        RequestMeter.addTo(scrape, List.of(one, other));
        List<HistogramDataPointSnapshot> points =
                scrape.samples(Metric.REQUEST_DURATION_SECONDS, HistogramDataPointSnapshot.class);

        assertThat(points).hasSize(2);
        HistogramDataPointSnapshot got =
                points.stream()
                        .filter(point ->
                                point.getLabels()
                                        .equals(
                                                Labels.of(
                                                        "operation",
                                                        "GetItem",
                                                        "outcome",
                                                        "success")))
                        .findFirst()
                        .orElseThrow();
        assertThat(got.getCount()).isEqualTo(3);
        assertThat(got.getSum()).isBetween(60.0, 60.001);
        assertThat(got.getClassicBuckets().getUpperBound(0)).isEqualTo(65_536e-9);
        assertThat(got.getClassicBuckets().getCount(0)).isEqualTo(1);
        assertThat(got.getClassicBuckets().getCount(1)).isEqualTo(1);
        assertThat(got.getClassicBuckets().getCount(got.getClassicBuckets().size() - 1))
                .isEqualTo(1);
    }
}
