package dev.stator.protocol.admission;

import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.admission.LocalBucket.Spec;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.ThrottlingMessage.Peak;
import dev.stator.protocol.messages.ThrottlingMessage.PeaksSeen;
import dev.stator.protocol.messages.TokenMessage.AskTokens;
import dev.stator.protocol.messages.TokenMessage.BucketId;
import dev.stator.protocol.messages.TokenMessage.GrantTokens;
import dev.stator.protocol.scheduling.TaskQueue;
import dev.stator.protocol.tables.SampleTables;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.DoubleSupplier;

/**
 * The local buckets of some routers and three GAC nodes, with one bucket. Time passes in
 * milliseconds, and messages take one to five. A request takes one unit, and learns its cost 5 ms
 * later.
 */
final class TokenWorld {
    private static final long MILLI = 1_000_000;
    private static final TableDescriptor TABLE = SampleTables.active("orders", 7, 1);
    private static final BucketId BUCKET = new BucketId(TABLE.id(), Access.WRITE);

    final SplittableRandom random;

    /** In the order in which routers try them. */
    final List<NodeId> ring = new GacRing(SampleTables.NODES).nodesFor(TABLE.id());

    final List<Peak> peaks = new ArrayList<>();
    RateLimit limit;
    long ageMillis = Long.MAX_VALUE;
    double[] weights;
    DoubleSupplier cost = () -> 1;
    boolean isCrowded;

    /** Whether a message between a router and a node is lost. */
    BiPredicate<Integer, NodeId> loses = (_, _) -> false;

    double servedUnits;
    int throttled;
    long longestWaitMillis;
    int asks;
    double reportedUnits;

    private final TaskQueue taskQueue = new TaskQueue();
    private final LocalBuckets[] routers;
    private final Map<NodeId, Gac> gacs = new TreeMap<>();

    TokenWorld(long seed, int routerCount, RateLimit limit) {
        this.random = new SplittableRandom(seed);
        this.limit = limit;
        // Clocks may begin anywhere.
        taskQueue.begin(random.nextLong() / MILLI / 2 * MILLI);
        routers = new LocalBuckets[routerCount];
        weights = new double[routerCount];
        Arrays.fill(weights, 1);
        for (int i = 0; i < routerCount; i++) {
            restartRouter(i);
        }
        ring.forEach(this::restartGac);
    }

    void restartRouter(int router) {
        Address self = new Address(SampleTables.NODE_A, Address.Role.ROUTER, router);
        LocalBuckets[] run = new LocalBuckets[1];
        run[0] =
                new LocalBuckets(
                        self,
                        taskQueue,
                        envelope -> {
                            if (routers[router] == run[0]) {
                                send(envelope);
                            }
                        },
                        (_, units) -> reportedUnits = units,
                        _ -> {},
                        random.nextLong());
        routers[router] = run[0];
        run[0].setNodes(SampleTables.NODES);
    }

    void restartGac(NodeId node) {
        Gac gac = new Gac(Address.memDs(node), this::send);
        gac.reportTo(Address.admin(SampleTables.NODE_A));
        gacs.put(node, gac);
    }

    int bucketCount() {
        return gacs.values().stream().mapToInt(Gac::bucketCount).sum();
    }

    /** Gives the routers weights from nearly even to nearly all on one. */
    void skew() {
        double steepness = random.nextDouble(0, 8);
        Arrays.setAll(weights, _ -> Math.exp(steepness * random.nextDouble()));
    }

    private void send(Envelope envelope) {
        Address from = envelope.from();
        Address to = envelope.to();
        long delay = random.nextLong(1, 6) * MILLI;
        switch (envelope.message()) {
            case AskTokens ask -> {
                asks++;
                if (!loses.test(from.instance(), to.node())) {
                    taskQueue.after(delay, () -> gac(to.node()).receive(from, ask, now()));
                }
            }
            case GrantTokens grant -> {
                if (!loses.test(to.instance(), from.node())) {
                    taskQueue.after(
                            delay, () -> routers[to.instance()].receive(from.node(), grant));
                }
            }
            case PeaksSeen seen -> peaks.addAll(seen.peaks());
            default -> throw new AssertionError(envelope);
        }
    }

    private Gac gac(NodeId node) {
        return Objects.requireNonNull(gacs.get(node));
    }

    private long now() {
        return taskQueue.nowNanos();
    }

    /** Sends requests at random times. Returns the units that were served meanwhile. */
    double offer(double requestsPerSecond, double seconds) {
        double before = servedUnits;
        double all = Arrays.stream(weights).sum();
        double dueMillis = random.nextExponential() * 1_000 / requestsPerSecond;
        for (int millis = 0; millis < seconds * 1_000; millis++) {
            taskQueue.begin(now() + MILLI);
            for (;
                    dueMillis < millis + 1;
                    dueMillis += random.nextExponential() * 1_000 / requestsPerSecond) {
                double left = random.nextDouble(all);
                int router = 0;
                while (router < routers.length - 1 && left >= weights[router]) {
                    left -= weights[router++];
                }
                request(router);
            }
            taskQueue.finish();
            if (now() % (1_000 * MILLI) == 0) {
                gacs.values().forEach(gac -> gac.tick(now()));
            }
        }
        return servedUnits - before;
    }

    private void request(int router) {
        LocalBucket localBucket = routers[router].of(new Spec(TABLE, BUCKET, limit), ageMillis);
        localBucket.offer(1, now());
        if (isCrowded) {
            localBucket.onOverload(now());
        }
        examine(localBucket, now());
    }

    private void examine(LocalBucket localBucket, long sinceNanos) {
        longestWaitMillis = Math.max(longestWaitMillis, (now() - sinceNanos) / MILLI);
        switch (localBucket.examine(now())) {
            case ADMIT -> {
                double units = cost.getAsDouble();
                servedUnits += units;
                localBucket.take(1, now());
                taskQueue.after(5 * MILLI, () -> localBucket.settle(1, units, now()));
            }
            case THROTTLE -> {
                throttled++;
                localBucket.throttled(1);
            }
            case WAIT ->
                    localBucket.await(
                            1, () -> taskQueue.next(() -> examine(localBucket, sinceNanos)));
        }
    }
}
