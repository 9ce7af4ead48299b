package dev.stator.protocol.speed;

import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.SpeedMessage;
import dev.stator.protocol.messages.SpeedMessage.SpeedAnswer;
import dev.stator.protocol.messages.SpeedMessage.SpeedReport;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeSpeed;
import dev.stator.protocol.nodes.Slowness;
import dev.stator.replication.NodeId;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/**
 * Compares the own node with the others, and keeps the {@link NodeSpeeds} of one process.
 *
 * <p>Each node that hosts replicas reports its {@link NodeSpeed}, and judges only itself, so all
 * nodes act on one verdict. A figure is too high if it is {@link #FACTOR} times the median of the
 * other nodes, and {@link #EXCESS_MICROS} above it. Of two others the slower counts. So nobody is
 * slow where all are, or where half of them are. While fewer than two others report, no node
 * becomes slow, and a slow one is compared with their last median, or with the one that is left if
 * that is higher.
 *
 * <p>The figures do not grow with a node's share of the requests. Otherwise a hot partition would
 * make one node after the other seem slow.
 *
 * <p>No guarantee depends on a verdict. It only causes transfers of leaderships and changes of
 * members, which are safe at any time. One thread at a time may use this class.
 */
public final class SpeedMonitor {
    public static final long TICK_MILLIS = 250;

    static final int FACTOR = 4;

    /** Smaller differences are usual between healthy machines, and between zones. */
    static final long EXCESS_MICROS = 2_000;

    /** A report goes to this many nodes in turn, and to all if its verdict has changed. */
    static final int RECEIVERS_MAX = 8;

    /** A report counts for this long, plus the time in which its sender reaches all nodes twice. */
    static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A process is not judged for this long after its start, while its code is interpreted. */
    private static final long START_TICKS = 10_000 / TICK_MILLIS;

    private static final int OTHERS_MIN = 2;

    /** A cold node's latency holds up to this multiple of the others', plus the next constant. */
    private static final int COLD_FACTOR = 2;

    private static final long COLD_EXCESS_MICROS = 1_000;

    /**
     * @param roundTripNanos the longest round trip between two zones that is only distance
     * @param maySlow false if the own node is never to count as slow
     */
    public record Setup(NodeId self, long roundTripNanos, boolean maySlow) {}

    /**
     * The means of what a process has measured since the last tick; zero where there was nothing.
     * See {@link NodeSpeed}.
     *
     * @param turnNanos until the thread of the connections begins a task, its other work included
     * @param stallNanos not a mean, but the longest wait for a processor
     */
    public record Sample(
            long processorNanos, long turnNanos, long syncNanos, long callNanos, long stallNanos) {}

    private record Received(SpeedReport report, long atNanos) {}

    private final Setup setup;

    private final Consumer<Envelope> send;
    private final Map<NodeId, ClusterNode> nodes = new TreeMap<>();
    private final Map<NodeId, Received> reports = new TreeMap<>();
    private final RecentMedian processor = new RecentMedian();
    private final RecentMedian turn = new RecentMedian();
    private final RecentMedian disk = new RecentMedian();
    private final RecentMedian network = new RecentMedian();
    private final RecentMedian calls = new RecentMedian();
    private final RecentStalls processorStalls = new RecentStalls();
    private final RecentStalls diskStalls = new RecentStalls();
    private final RecentStalls networkStalls = new RecentStalls();
    private final SlowState state = new SlowState();
    private final ReturnSteps steps;
    private List<NodeId> others = List.of();
    private int nextReceiver;
    private long ticks;

    /** The shortest round trip to another zone since the last tick, or zero. */
    private long roundTripNanos;

    private NodeSpeed speed = NodeSpeed.UNKNOWN;
    private NodeSpeeds speeds = NodeSpeeds.ALL_FAST;

    /**
     * @param send sends over the direct link
     */
    public SpeedMonitor(Setup setup, Consumer<Envelope> send, long nowNanos) {
        this.setup = setup;

        this.send = send;

        this.steps = new ReturnSteps(nowNanos);
    }

    public NodeSpeeds speeds() {
        return speeds;
    }

    /** Returns the own node's figures. */
    public NodeSpeed speed() {
        return speed;
    }

    public void setNodes(List<ClusterNode> present) {
        nodes.clear();
        present.forEach(node -> nodes.put(node.node(), node));
        others = nodes.keySet().stream().filter(node -> !node.equals(setup.self())).toList();
        reports.keySet().retainAll(nodes.keySet());
    }

    public void receive(NodeId from, SpeedMessage message, long nowNanos) {
        ClusterNode sender = nodes.get(from);
        ClusterNode own = nodes.get(setup.self());
        if (sender == null || own == null || sender.equals(own)) {
            return;
        }
        switch (message) {
            case SpeedReport report -> {
                sendTo(from, new SpeedAnswer(report.sentNanos()));
                reports.put(from, new Received(report, nowNanos));
                if (isNews(from, report)) {
                    publish();
                }
            }
            case SpeedAnswer(long sentNanos) -> {
                long nanos = nowNanos - sentNanos;
                if (!sender.zone().equals(own.zone())
                        && nanos > 0
                        && (roundTripNanos == 0 || nanos < roundTripNanos)) {
                    roundTripNanos = nanos;
                }
            }
        }
    }

    /** Returns whether a report changes what the nodes are to do. */
    private boolean isNews(NodeId node, SpeedReport report) {
        return speeds.isSlow(node) != report.slowness().isPresent()
                || speeds.returnPercents().getOrDefault(node, NodeSpeeds.ALL_PERCENT)
                        != report.returnPercent();
    }

    /** Call it every {@link #TICK_MILLIS}, once the feature level allows the messages. */
    public void tick(Sample sample, long nowNanos) {
        ticks++;
        long roundNanos =
                TimeUnit.MILLISECONDS.toNanos(TICK_MILLIS) * others.size() / RECEIVERS_MAX;
        reports.values().removeIf(it -> nowNanos - it.atNanos() >= FRESH_NANOS + 2 * roundNanos);
        if (hostsReplicas()) {
            judge(sample, nowNanos);
            report(nowNanos);
        }
        publish();
    }

    private boolean hostsReplicas() {
        ClusterNode own = nodes.get(setup.self());
        return own != null && own.roles().hostReplicas();
    }

    private void judge(Sample sample, long nowNanos) {
        long stallMicros = add(processorStalls, sample.stallNanos(), nowNanos);
        speed =
                new NodeSpeed(
                        processor.add(sample.processorNanos(), nowNanos) + stallMicros,
                        disk.add(sample.syncNanos(), nowNanos)
                                + add(diskStalls, sample.syncNanos(), nowNanos),
                        network.add(roundTripNanos, nowNanos)
                                + add(networkStalls, roundTripNanos, nowNanos),
                        calls.add(sample.callNanos(), nowNanos));
        roundTripNanos = 0;
        long turnMicros = turn.add(sample.turnNanos(), nowNanos) + stallMicros;
        state.update(
                Arrays.stream(Slowness.Cause.values())
                        .flatMap(cause -> slowness(cause, turnMicros).stream())
                        .filter(_ -> setup.maySlow() && ticks >= START_TICKS)
                        .findFirst(),
                nowNanos);
        if (state.slowness().isPresent()) {
            steps.reset(nowNanos);
            return;
        }
        long[] ofOthers = figuresOfOthers(NodeSpeed::callMicros);
        boolean holds =
                ofOthers.length == 0
                        || speed.callMicros()
                                <= COLD_FACTOR * median(ofOthers) + COLD_EXCESS_MICROS;
        boolean isIdle = ofOthers.length == 0 && speed.callMicros() == 0;
        steps.advance(holds && !state.isSuspect(), isIdle, nowNanos);
    }

    /** The stalls of a process that starts do not count against it later. */
    private long add(RecentStalls stalls, long nanos, long nowNanos) {
        return ticks < START_TICKS ? 0 : stalls.add(nanos, nowNanos);
    }

    /** A sync and a round trip include waits of the own threads, which the cause must exceed. */
    private Optional<Slowness> slowness(Slowness.Cause cause, long turnMicros) {
        long[] ofOthers = figuresOfOthers(other -> other.micros(cause));
        long usual = ofOthers.length == 0 ? 0 : median(ofOthers);
        if (ofOthers.length < OTHERS_MIN) {
            Optional<Slowness> verdict = state.slowness().filter(it -> it.cause() == cause);
            if (verdict.isEmpty()) {
                return Optional.empty();
            }
            usual = Math.max(usual, verdict.get().usualMicros());
        }
        long explained =
                switch (cause) {
                    case PROCESSOR -> 0;
                    case DISK -> speed.processorMicros() / 2;
                    case NETWORK -> turnMicros;
                };
        long distance = cause == Slowness.Cause.NETWORK ? setup.roundTripNanos() / 1_000 : 0;
        long micros = speed.micros(cause);
        return micros > FACTOR * Math.max(usual, explained)
                        && micros > Math.max(usual, distance) + EXCESS_MICROS
                ? Optional.of(new Slowness(cause, micros, usual))
                : Optional.empty();
    }

    /** Returns the figures that other nodes have measured, in ascending order. */
    private long[] figuresOfOthers(ToLongFunction<NodeSpeed> figure) {
        return reports.values().stream()
                .map(received -> received.report().speed())
                .mapToLong(figure)
                .filter(micros -> micros > 0)
                .sorted()
                .toArray();
    }

    /** Returns the upper median of all nodes, if the own figure were the highest. */
    private static long median(long[] ofOthers) {
        return ofOthers[Math.min((ofOthers.length + 1) / 2, ofOthers.length - 1)];
    }

    private void report(long nowNanos) {
        SpeedReport report = new SpeedReport(nowNanos, speed, state.slowness(), steps.percent());
        int count =
                isNews(setup.self(), report)
                        ? others.size()
                        : Math.min(others.size(), RECEIVERS_MAX);
        for (int i = 0; i < count; i++) {
            nextReceiver = (nextReceiver + 1) % others.size();
            sendTo(others.get(nextReceiver), report);
        }
    }

    private void sendTo(NodeId node, SpeedMessage message) {
        send.accept(new Envelope(Address.storage(setup.self()), Address.storage(node), message));
    }

    private void publish() {
        SortedMap<NodeId, Slowness> slow = new TreeMap<>();
        SortedMap<NodeId, Integer> percents = new TreeMap<>();
        reports.forEach((node, received) -> {
            received.report().slowness().ifPresent(slowness -> slow.put(node, slowness));
            percents.put(node, received.report().returnPercent());
        });
        if (hostsReplicas()) {
            state.slowness().ifPresent(slowness -> slow.put(setup.self(), slowness));
            percents.put(setup.self(), steps.percent());
        }
        percents.values().removeIf(percent -> percent >= NodeSpeeds.ALL_PERCENT);
        speeds = new NodeSpeeds(slow, percents);
    }
}
