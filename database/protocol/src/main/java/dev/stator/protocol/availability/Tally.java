package dev.stator.protocol.availability;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import java.util.Arrays;

/**
 * Counts requests, how many of them failed or were throttled, and how long they took. The histogram
 * has four buckets for each doubling, from 16 µs to 34 s. A tally has one owner at a time.
 */
public final class Tally {
    private static final int UNIT_BITS = 14;
    private static final int PER_DOUBLING = 4;
    private static final int BUCKETS = 80;
    private static final long[] NO_BUCKETS = {};
    private static final double NANOS_PER_MILLI = 1e6;

    private long requests;
    private long failed;
    private long throttled;

    /** Empty until the first request. */
    private long[] buckets = NO_BUCKETS;

    /** Counts requests that each took the given time. The failed and throttled are among them. */
    public void add(long requests, long failed, long throttled, long nanosEach) {
        this.requests += requests;
        this.failed += failed;
        this.throttled += throttled;
        buckets()[bucketOf(nanosEach)] += requests;
    }

    public void add(Tally other) {
        if (other.requests == 0) {
            return;
        }
        requests += other.requests;
        failed += other.failed;
        throttled += other.throttled;
        long[] own = buckets();
        for (int i = 0; i < BUCKETS; i++) {
            own[i] += other.buckets[i];
        }
    }

    /** Sets all counts to zero, and keeps the memory. */
    void clear() {
        if (requests != 0) {
            Arrays.fill(buckets, 0);
        }
        requests = 0;
        failed = 0;
        throttled = 0;
    }

    private long[] buckets() {
        if (buckets.length == 0) {
            buckets = new long[BUCKETS];
        }
        return buckets;
    }

    private static int bucketOf(long nanos) {
        long units = Math.max(nanos, 0) >>> UNIT_BITS;
        if (units < PER_DOUBLING) {
            return (int) units;
        }
        int shift = Long.SIZE - Long.numberOfLeadingZeros(units) - 3;
        return Math.min(shift * PER_DOUBLING + (int) (units >>> shift), BUCKETS - 1);
    }

    private static long lowestNanos(int bucket) {
        long units =
                bucket < PER_DOUBLING
                        ? bucket
                        : (long) (PER_DOUBLING + bucket % PER_DOUBLING)
                                << (bucket / PER_DOUBLING - 1);
        return units << UNIT_BITS;
    }

    public long requests() {
        return requests;
    }

    public long failed() {
        return failed;
    }

    public long throttled() {
        return throttled;
    }

    /** Returns the part of the requests that did not fail; 1 without requests. */
    public double availability() {
        return requests == 0 ? 1 : (double) (requests - failed) / requests;
    }

    /** Returns the time within which the given part of the requests ended; 0 without requests. */
    public double percentileMillis(double part) {
        double rank = part * (double) requests;
        for (int i = 0; i < buckets.length; i++) {
            double count = (double) buckets[i];
            if (count > 0 && rank <= count) {
                double width = (double) (lowestNanos(i + 1) - lowestNanos(i));
                return ((double) lowestNanos(i) + width * rank / count) / NANOS_PER_MILLI;
            }
            rank -= count;
        }
        return 0;
    }

    /** Writes the buckets that are in use, each after its number, and then the other counts. */
    void write(BinaryWriter writer) {
        for (int i = 0; i < buckets.length; i++) {
            if (buckets[i] != 0) {
                writer.writeByte(i + 1);
                writer.writeVarint(buckets[i]);
            }
        }
        writer.writeByte(0);
        if (requests != 0) {
            writer.writeVarint(failed);
            writer.writeVarint(throttled);
        }
    }

    /** Adds what {@link #write} has written. */
    void addFrom(BinaryReader reader) {
        int number = reader.readByte();
        if (number == 0) {
            return;
        }
        for (; number != 0; number = reader.readByte()) {
            if (number < 0 || number > BUCKETS) {
                throw new MalformedEncodingException("unknown bucket: " + number);
            }
            long count = reader.readVarint();
            buckets()[number - 1] += count;
            requests += count;
        }
        failed += reader.readVarint();
        throttled += reader.readVarint();
    }
}
