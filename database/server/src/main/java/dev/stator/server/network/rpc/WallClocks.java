package dev.stator.server.network.rpc;

import dev.stator.protocol.clock.ClockComparison;
import dev.stator.protocol.clock.ClockMajority;
import dev.stator.replication.NodeId;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link ClockComparison} of a process over its connections. Any thread may call it. */
public final class WallClocks {
    private static final Logger LOG = LoggerFactory.getLogger(WallClocks.class);

    /** A reading of both clocks that takes longer was interrupted. */
    private static final long READING_MILLIS_MAX = 100;

    private final LongSupplier wallMillis;
    private final LongSupplier nanos;
    private final ClockComparison comparison = new ClockComparison();
    private volatile ClockMajority majority = ClockMajority.NONE;

    public WallClocks(LongSupplier wallMillis, LongSupplier nanos) {
        this.wallMillis = wallMillis;
        this.nanos = nanos;
    }

    public WallClocks() {
        this(System::currentTimeMillis, System::nanoTime);
    }

    private long monotonicMillis() {
        return TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong());
    }

    /** Returns the encoded clock reading to send to another node. */
    synchronized byte[] readingFor(NodeId to) {
        long monotonic = monotonicMillis();
        long wall = wallMillis.getAsLong();
        comparison.sent(to, wall, monotonic);
        return encode(wall);
    }

    private static byte[] encode(long millis) {
        return ByteBuffer.allocate(Long.BYTES).putLong(millis).array();
    }

    /**
     * Handles another node's clock reading. A plain keep-alive has none.
     *
     * @return the answer, or no bytes
     */
    synchronized byte[] onReading(NodeId node, byte[] reading) {
        if (reading.length != Long.BYTES) {
            return new byte[0];
        }
        long peerMillis = ByteBuffer.wrap(reading).getLong();
        comparison.onReading(node, peerMillis, monotonicMillis());
        updateMajority();
        return encode(peerMillis - wallMillis.getAsLong());
    }

    /** Handles another node's answer to this node's reading. */
    synchronized void onAnswer(NodeId node, byte[] answer) {
        if (answer.length == Long.BYTES) {
            comparison.onAnswer(node, ByteBuffer.wrap(answer).getLong(), monotonicMillis());
            updateMajority();
        }
    }

    private void updateMajority() {
        boolean wasRight = isRight();
        long monotonic = monotonicMillis();
        long wall = wallMillis.getAsLong();
        if (monotonicMillis() - monotonic <= READING_MILLIS_MAX) {
            majority = comparison.majority(wall, monotonic);
        }
        if (wasRight && !isRight()) {
            LOG.error(
                    "the wall clock of this node is {} ms off those of the others: it leads no partitions until the clock is corrected; check NTP",
                    offMillis());
        } else if (!wasRight && isRight()) {
            LOG.info("the wall clock of this node is right again");
        }
    }

    /** Returns this node's clock minus that of most others, or zero if that is unknown. */
    public long offMillis() {
        return majority.offMillis();
    }

    public boolean isRight() {
        return majority.isRight();
    }

    public boolean mayLead() {
        return majority.mayLead();
    }

    public long agreedMillis() {
        return majority.agreedMillis(wallMillis.getAsLong(), monotonicMillis());
    }

    /** Returns the agreed time, as the clock of signatures and sessions. */
    public InstantSource agreed() {
        return () -> Instant.ofEpochMilli(agreedMillis());
    }

    public long leaderMillis(int featureLevel) {
        return majority.leaderMillis(wallMillis.getAsLong(), monotonicMillis(), featureLevel);
    }

    public long disputedMillis(int featureLevel) {
        return majority.disputedMillis(leaderMillis(featureLevel), monotonicMillis());
    }
}
