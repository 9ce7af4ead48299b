package dev.stator.protocol.clock;

import dev.stator.protocol.clock.ClockMajority.Bounds;
import dev.stator.replication.NodeId;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * Compares a node's wall clock with those of the others. Each node sends its reading to each other
 * one, which answers how far that was ahead of its own clock.
 *
 * <p>A reading that is delayed looks late. So another node's reading proves only a lower bound for
 * its clock, and its answer only an upper bound. No delay makes a right clock wrong. Each bound
 * also limits the earlier ones of the other kind, so a jump counts with the next message.
 *
 * <p>Two nodes alone cannot tell whose clock is wrong. But a node that a majority has found wrong
 * knows it, and follows the one node that is left until their clocks agree, or its own is set.
 */
public final class ClockComparison {
    public static final long SEND_EVERY_MILLIS = 2_000;

    /** The least delayed of this many readings counts, and likewise for answers. */
    private static final int SAMPLES = 5;

    private static final long EXPIRY_MILLIS = 15_000;

    private final Map<NodeId, Peer> peers = new TreeMap<>();

    /** This node's wall clock minus its monotonic clock, at the last reading for each node. */
    private final Map<NodeId, Long> sentOffsets = new TreeMap<>();

    /** The sign of this clock's error at the last comparison, or zero if it was right. */
    private int errorSign;

    /** This node's wall clock minus its monotonic clock, at the last comparison. */
    private long lastOffsetMillis;

    /** The last lower bounds of some value. */
    private static final class LowerBounds {
        private final long[] millis = new long[SAMPLES];
        private long count;

        void add(long bound) {
            millis[(int) (count++ % SAMPLES)] = bound;
        }

        void limitTo(long bound) {
            Arrays.setAll(millis, i -> Math.min(millis[i], bound));
        }

        long best() {
            return Arrays.stream(millis, 0, (int) Math.min(count, SAMPLES))
                    .max()
                    .orElse(-Long.MAX_VALUE);
        }
    }

    /** How far another node's wall clock is above this node's monotonic clock, and below it. */
    private static final class Peer {
        private final LowerBounds above = new LowerBounds();
        private final LowerBounds below = new LowerBounds();
        private long lastContactMillis;

        long lowest() {
            return above.best();
        }

        /** A node that has just returned bounds its clock on one side only. */
        boolean canShow(int errorSign) {
            return errorSign == 0
                    || (errorSign < 0 ? lowest() : negatedHighest()) > -Long.MAX_VALUE;
        }

        long negatedHighest() {
            // Early releases send no answers.
            boolean neverAnswers = below.count == 0 && above.count >= SAMPLES;
            return neverAnswers ? -above.best() : below.best();
        }
    }

    /**
     * Notes the reading that this node sends to another.
     *
     * @param monotonicMillis read before the wall clock
     */
    public void sent(NodeId to, long wallMillis, long monotonicMillis) {
        sentOffsets.put(to, wallMillis - monotonicMillis);
    }

    /** Takes another node's reading. */
    public void onReading(NodeId from, long itsMillis, long monotonicMillis) {
        Peer peer = peerOf(from, monotonicMillis);
        peer.above.add(itsMillis - monotonicMillis);
        peer.below.limitTo(monotonicMillis - itsMillis);
    }

    /** Handles a node's answer: how far this node's last reading was ahead of its clock. */
    public void onAnswer(NodeId from, long aheadMillis, long monotonicMillis) {
        Long sent = sentOffsets.get(from);
        if (sent != null) {
            Peer peer = peerOf(from, monotonicMillis);
            peer.below.add(aheadMillis - sent);
            peer.above.limitTo(sent - aheadMillis);
        }
    }

    private Peer peerOf(NodeId node, long monotonicMillis) {
        peers.values().removeIf(peer -> monotonicMillis - peer.lastContactMillis >= EXPIRY_MILLIS);
        Peer peer = peers.computeIfAbsent(node, _ -> new Peer());
        peer.lastContactMillis = monotonicMillis;
        return peer;
    }

    /** Returns the bounds that the messages so far prove for a majority of the clocks. */
    public ClockMajority majority(long wallMillis, long monotonicMillis) {
        long offsetMillis = wallMillis - monotonicMillis;
        if (Math.abs(offsetMillis - lastOffsetMillis) > ClockMajority.TOLERANCE_MILLIS) {
            errorSign = 0;
        }
        lastOffsetMillis = offsetMillis;
        List<Peer> others =
                peers.values().stream().filter(peer -> peer.canShow(errorSign)).toList();
        int clocks = others.size() + 1;
        boolean isPair = clocks == 2;
        Bounds most = boundsOf(others, isPair && errorSign != 0 ? 1 : clocks / 2 + 1);
        var majority =
                new ClockMajority(
                        most,
                        boundsOf(others, (clocks + 1) / 2),
                        monotonicMillis + EXPIRY_MILLIS,
                        most.offMillis(wallMillis, monotonicMillis),
                        isPair);
        if (!others.isEmpty()) {
            errorSign = majority.isRight() ? 0 : Long.signum(majority.offMillis());
        }
        return majority;
    }

    private static Bounds boundsOf(List<Peer> others, int count) {
        return count > others.size()
                ? Bounds.NONE
                : new Bounds(
                        provedFor(others, count, Peer::lowest),
                        -provedFor(others, count, Peer::negatedHighest));
    }

    /** Returns the highest bound that holds for so many of the other nodes. */
    private static long provedFor(List<Peer> others, int count, ToLongFunction<Peer> bound) {
        return others.stream().mapToLong(bound).sorted().toArray()[others.size() - count];
    }
}
