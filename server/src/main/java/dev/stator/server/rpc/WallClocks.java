package dev.stator.server.rpc;

import dev.stator.core.partition.ClockDispute;
import dev.stator.replication.NodeId;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How far the wall clock of this node is off those of the others, which tell theirs over their
 * connections. Items get their timestamps from the leaders' clocks, so a node whose clock is wrong
 * is not to lead. By any thread.
 *
 * <p>A word that is held up on its way makes its sender's clock look late. So the words of another
 * node prove only how far that one is ahead; how far it is behind is proved by its answers, which
 * say how the words of this node looked there. No delay makes a right clock wrong. Each proof also
 * bounds the earlier ones of the other direction, so a correction counts with the next words.
 */
public final class WallClocks {
    private static final Logger LOG = LoggerFactory.getLogger(WallClocks.class);

    static final long TELL_EVERY_MILLIS = 2_000;

    /** From the clocks in the middle. */
    static final long OFF_MILLIS_MAX = 500;

    /** A clock that moves by more between two words was set. */
    private static final long SLEWED_MICROS_MAX = 250_000;

    /** Of so many words, and of so many answers, the one counts that was held up least. */
    private static final int WORDS = 5;

    private static final long FORGOTTEN_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final LongSupplier wallMillis;
    private final LongSupplier nanos;
    private final Map<NodeId, Words> heard = new HashMap<>();
    private volatile long offMillis;
    private volatile ClockDispute dispute = ClockDispute.NONE;

    /** Whether most clocks have been against this one in the present dispute. */
    private boolean wasOutvoted;

    /** The last differences between the clock of a sender and that of a receiver. */
    private static final class Leads {
        private final long[] millis = new long[WORDS];
        private long count;

        void add(long leadMillis) {
            millis[(int) (count++ % WORDS)] = leadMillis;
        }

        /** Lowers those that were measured before one of the two clocks was set. */
        void limitTo(long leadMillis) {
            Arrays.setAll(millis, i -> Math.min(millis[i], leadMillis));
        }

        long best() {
            return Arrays.stream(millis, 0, (int) Math.min(count, WORDS)).max().orElse(0);
        }
    }

    /** What one node has said lately. */
    private static final class Words {
        private final Leads its = new Leads();
        private final Leads own = new Leads();
        private long lastNanos;

        /** Its clock minus the own one. */
        long offset() {
            if (own.count == 0 && its.count >= WORDS) {
                return its.best(); // An earlier version does not answer.
            }
            return its.best() >= own.best() ? Math.max(its.best(), 0) : -Math.max(own.best(), 0);
        }
    }

    public WallClocks(LongSupplier wallMillis, LongSupplier nanos) {
        this.wallMillis = wallMillis;
        this.nanos = nanos;
    }

    public WallClocks() {
        this(System::currentTimeMillis, System::nanoTime);
    }

    /** What this node says. */
    byte[] word() {
        return encode(wallMillis.getAsLong());
    }

    private static byte[] encode(long millis) {
        return ByteBuffer.allocate(Long.BYTES).putLong(millis).array();
    }

    /**
     * What another node says; a mere sign of life says nothing.
     *
     * @return the answer, or no bytes
     */
    synchronized byte[] hear(NodeId node, byte[] word) {
        if (word.length != Long.BYTES) {
            return new byte[0];
        }
        long leadMillis = ByteBuffer.wrap(word).getLong() - wallMillis.getAsLong();
        Words words = wordsOf(node);
        words.its.add(leadMillis);
        words.own.limitTo(-leadMillis);
        judge();
        return encode(leadMillis);
    }

    /** What another node answers to a word of this one. */
    synchronized void hearAnswer(NodeId node, byte[] answer) {
        if (answer.length == Long.BYTES) {
            long leadMillis = ByteBuffer.wrap(answer).getLong();
            Words words = wordsOf(node);
            words.own.add(leadMillis);
            words.its.limitTo(-leadMillis);
            judge();
        }
    }

    private Words wordsOf(NodeId node) {
        Words words = heard.computeIfAbsent(node, _ -> new Words());
        words.lastNanos = nanos.getAsLong();
        return words;
    }

    private void judge() {
        long now = nanos.getAsLong();
        heard.values().removeIf(words -> now - words.lastNanos >= FORGOTTEN_NANOS);
        boolean wasRight = isRight();
        long[] middle = middle();
        offMillis = heard.size() < 2 ? 0 : -middle[0];
        judgeDispute(-middle[1]);
        if (wasRight && !isRight()) {
            LOG.error(
                    "the wall clock of this node is {} ms off those of the others: it leads no partitions until the clock is corrected; check NTP",
                    offMillis);
        } else if (!wasRight && isRight()) {
            LOG.info("the wall clock of this node is right again");
        }
    }

    private void judgeDispute(long millis) {
        long micros = TimeUnit.MILLISECONDS.toMicros(millis);
        long nowMicros = TimeUnit.MILLISECONDS.toMicros(wallMillis.getAsLong());
        if (Math.abs(millis) > OFF_MILLIS_MAX) {
            dispute = dispute.goesOn(micros, nowMicros);
            wasOutvoted |= !isRight();
        } else if (dispute.lasts()) {
            boolean wasSet = Math.abs(dispute.offMicros() - micros) > SLEWED_MICROS_MAX;
            dispute = wasOutvoted && wasSet ? dispute.endedAt(nowMicros) : ClockDispute.NONE;
            wasOutvoted = false;
        }
    }

    /** The two in the middle of all clocks, this one included, with the nearer one first. */
    private long[] middle() {
        long[] offsets = new long[heard.size() + 1];
        int i = 0;
        for (Words words : heard.values()) {
            offsets[i++] = words.offset();
        }
        Arrays.sort(offsets);
        long lower = offsets[(offsets.length - 1) / 2];
        long upper = offsets[offsets.length / 2];
        return Math.abs(lower) < Math.abs(upper)
                ? new long[] {lower, upper}
                : new long[] {upper, lower};
    }

    /**
     * Where as many clocks differ as agree, this node may lead, but cannot know that it is right.
     */
    public ClockDispute dispute() {
        return dispute;
    }

    /** The own clock minus the one in the middle of all; zero where fewer than two others talk. */
    public long offMillis() {
        return offMillis;
    }

    /** Returns the time of this node's clock, or that of the others while this one is wrong. */
    public long agreedMillis() {
        long off = offMillis;
        return wallMillis.getAsLong() - (Math.abs(off) <= OFF_MILLIS_MAX ? 0 : off);
    }

    public boolean isRight() {
        return Math.abs(offMillis) <= OFF_MILLIS_MAX;
    }
}
