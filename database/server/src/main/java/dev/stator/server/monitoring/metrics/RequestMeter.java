package dev.stator.server.monitoring.metrics;

import dev.stator.api.catalogue.Operation;
import dev.stator.router.metering.RequestOutcome;
import dev.stator.router.routing.Overload;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * The latency histograms of the requests that one event loop answers. Only that loop writes, so a
 * request costs two plain additions. Any thread may read.
 */
public final class RequestMeter {
    /** The first bucket ends at 2^16 ns, and each further one doubles the bound. */
    private static final int FIRST_BUCKET_BITS = 16;

    /** The last bucket is unbounded. The one before it ends at 17 s. */
    private static final int BUCKETS = 20;

    private static final int SUM_NANOS = BUCKETS;
    private static final double NANOS_PER_SECOND = 1e9;

    /** The constructor creates all entries, so any thread may read these maps. */
    private final Map<Operation, Map<RequestOutcome, AtomicLongArray>> counts =
            new EnumMap<>(Operation.class);

    private final Map<Overload, AtomicLong> refusals = new EnumMap<>(Overload.class);

    public RequestMeter() {
        for (Overload cause : Overload.values()) {
            refusals.put(cause, new AtomicLong());
        }
        for (Operation operation : Operation.values()) {
            Map<RequestOutcome, AtomicLongArray> ofOperation = new EnumMap<>(RequestOutcome.class);
            for (RequestOutcome outcome : RequestOutcome.values()) {
                ofOperation.put(outcome, new AtomicLongArray(BUCKETS + 1));
            }
            counts.put(operation, ofOperation);
        }
    }

    private AtomicLongArray counts(Operation operation, RequestOutcome outcome) {
        return Objects.requireNonNull(Objects.requireNonNull(counts.get(operation)).get(outcome));
    }

    /** Counts a request. Only the owning loop may call it. */
    public void record(Operation operation, RequestOutcome outcome, long nanos) {
        AtomicLongArray ofKind = counts(operation, outcome);
        add(ofKind, bucket(nanos), 1);
        add(ofKind, SUM_NANOS, nanos);
    }

    /** Counts a request that was refused under load. */
    public void refused(Overload cause) {
        Objects.requireNonNull(refusals.get(cause)).incrementAndGet();
    }

    public long refusals(Overload cause) {
        return Objects.requireNonNull(refusals.get(cause)).get();
    }

    private static void add(AtomicLongArray counts, int at, long amount) {
        counts.setOpaque(at, counts.getPlain(at) + amount);
    }

    private static int bucket(long nanos) {
        long above = Math.max(nanos - 1, 0) >>> FIRST_BUCKET_BITS;
        return Math.min(Long.SIZE - Long.numberOfLeadingZeros(above), BUCKETS - 1);
    }

    /** Adds the sum of all loops' histograms to a scrape. */
    public static void addTo(Scrape all, List<RequestMeter> meters) {
        for (Operation operation : Operation.values()) {
            for (RequestOutcome outcome : RequestOutcome.values()) {
                long[] sum = sum(meters, operation, outcome);
                if (sum[SUM_NANOS] > 0) {
                    all.addHistogram(
                            Metric.REQUEST_DURATION_SECONDS,
                            buckets(sum),
                            sum[SUM_NANOS] / NANOS_PER_SECOND,
                            operation.wireName(),
                            Scrape.word(outcome));
                }
            }
        }
    }

    private static long[] sum(
            List<RequestMeter> meters, Operation operation, RequestOutcome outcome) {
        long[] sum = new long[BUCKETS + 1];
        for (RequestMeter meter : meters) {
            AtomicLongArray counted = meter.counts(operation, outcome);
            for (int i = 0; i < sum.length; i++) {
                sum[i] += counted.getOpaque(i);
            }
        }
        return sum;
    }

    private static ClassicHistogramBuckets buckets(long[] counts) {
        ClassicHistogramBuckets.Builder buckets = ClassicHistogramBuckets.builder();
        for (int i = 0; i < BUCKETS; i++) {
            double bound =
                    i == BUCKETS - 1
                            ? Double.POSITIVE_INFINITY
                            : (1L << (FIRST_BUCKET_BITS + i)) / NANOS_PER_SECOND;
            buckets.bucket(bound, counts[i]);
        }
        return buckets.build();
    }
}
