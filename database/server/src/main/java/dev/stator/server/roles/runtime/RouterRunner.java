package dev.stator.server.roles.runtime;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import dev.stator.model.table.TableId;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.jobs.LoadPort;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.replication.NodeId;
import dev.stator.router.metering.MeterReading;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.RemoteRegions;
import dev.stator.router.operations.context.TriggerRules;
import dev.stator.router.routing.Authorizer;
import dev.stator.router.routing.Caller;
import dev.stator.router.routing.Router;
import dev.stator.router.routing.RouterEnvironment;
import dev.stator.router.routing.RouterLimits;
import dev.stator.server.config.JavaProperty;
import dev.stator.server.network.transport.Transport;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the request router of one event loop of HTTP: requests are parsed, routed and answered on
 * one thread.
 */
public final class RouterRunner {
    private static final Logger LOG = LoggerFactory.getLogger(RouterRunner.class);
    private static final long TICK_NANOS = MILLISECONDS.toNanos(10);

    /** At least as often as that: some work behind the scenes begins by itself. */
    private static final long IDLE_TICK_NANOS = MILLISECONDS.toNanos(1_000);

    private static final long LATE_FLUSH_NANOS = MILLISECONDS.toNanos(2_000);
    private static final long PUBLISH_NANOS = MILLISECONDS.toNanos(900);

    private final EventLoop loop;
    private final LongSupplier clock;
    private final LongSupplier wallMillis;
    private final Router router;
    private final Consumer<List<MeterReading>> meter;
    private long publishedAtNanos;

    /** Messages for the router; from any thread. */
    private final Queue<Envelope> received = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean receiveScheduled = new AtomicBoolean();
    private final Runnable receive = this::receive;

    private final Runnable flush = this::flush;
    private boolean flushScheduled;
    private long flushWantedAtNanos;

    /** The thread was paused, so the unsent calls have less time left than they say. */
    private boolean isFlushLate;

    private @Nullable ScheduledFuture<?> tick;
    private long tickAtNanos;

    /** The next tick is later than one that comes while something is under way. */
    private boolean idle;

    /**
     * To be made on the event loop or before it runs.
     *
     * @param meter takes what the router has counted, about once a second
     */
    public RouterRunner(
            RouterEnvironment place,
            RouterLimits limits,
            Authorizer authorizer,
            Transport transport,
            EventLoop loop,
            RouterClocks clocks,
            Consumer<List<MeterReading>> meter) {
        this.meter = meter;
        this.loop = loop;
        this.clock = clocks.nanos();
        this.wallMillis = clocks.wallMillis();
        this.publishedAtNanos = clock.getAsLong();
        this.router =
                new Router(
                        place,
                        limits,
                        ThreadLocalRandom.current().nextLong(),
                        authorizer,
                        envelope -> {
                            if (isFlushLate
                                    && envelope.message() instanceof Message.PartitionCall call
                                    && call.hasDeadline()) {
                                undelivered(envelope);
                            } else {
                                transport.send(envelope);
                            }
                        });
        JavaProperty.ROUTER_FLUSH_MILLIS
                .givenNumber()
                .map(MILLISECONDS::toNanos)
                .ifPresent(router::flushCachesEvery);
        scheduleTick();
    }

    /** To be called before the first request. */
    public RouterRunner using(TriggerRules rules, Function<Executor, RemoteRegions> link) {
        router.use(rules);
        router.use(link.apply(answer -> execute(() -> runGuarded(answer))));
        return this;
    }

    private void scheduleTick() {
        long now = clock.getAsLong();
        long nanos = tickNanos(now);
        idle = nanos > TICK_NANOS;
        tickAtNanos = now + nanos;
        tick = loop.schedule(this::tick, nanos, NANOSECONDS);
    }

    private long tickNanos(long now) {
        return Math.clamp(router.idleNanos(now), TICK_NANOS, IDLE_TICK_NANOS);
    }

    /** Something has happened that wants time to pass earlier. */
    private boolean ticksTooLate() {
        long now = clock.getAsLong();
        return tickAtNanos - now > tickNanos(now);
    }

    private void tick() {
        idle = false;
        runGuarded(() -> router.tick(clock.getAsLong(), wallMillis.getAsLong()));
        if (clock.getAsLong() - publishedAtNanos >= PUBLISH_NANOS) {
            runGuarded(this::publishReadings);
        }
        scheduleTick();
    }

    private void publishReadings() {
        publishedAtNanos = clock.getAsLong();
        List<MeterReading> readings = router.collectReadings();
        if (!readings.isEmpty()) {
            meter.accept(readings);
        }
    }

    /** Has the router hand its readings over now; from any thread. */
    CompletableFuture<Boolean> requestReadings() {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        execute(() -> {
            runGuarded(this::publishReadings);
            done.complete(true);
        });
        return done;
    }

    /**
     * Lets no mistake end the clock of the router, or the thread's work for other connections. What
     * the router sends leaves at the end of this turn of the event loop, with all else that the
     * turn sends.
     */
    private void runGuarded(Runnable event) {
        try {
            event.run();
        } catch (RuntimeException e) {
            LOG.error("an event of a request router failed: {}", e, e);
        }
        if (idle && tick != null && ticksTooLate()) {
            tick.cancel(false);
            scheduleTick();
        }
        if (!flushScheduled && router.hasUnsent()) {
            flushScheduled = true;
            flushWantedAtNanos = router.nowNanos();
            execute(flush);
        }
    }

    private void flush() {
        flushScheduled = false;
        isFlushLate = clock.getAsLong() - flushWantedAtNanos > LATE_FLUSH_NANOS;
        runGuarded(router::flush);
    }

    private void execute(Runnable event) {
        try {
            loop.execute(event);
        } catch (RejectedExecutionException ended) {
            LOG.debug("a request router has ended with its event loop"); // Nobody waits any more.
        }
    }

    /** A message for this router; from any thread. All that come meanwhile are taken together. */
    public void deliver(Envelope envelope) {
        received.add(envelope);
        if (!receiveScheduled.get() && receiveScheduled.compareAndSet(false, true)) {
            execute(receive);
        }
    }

    private void receive() {
        receiveScheduled.set(false);
        long nowNanos = clock.getAsLong();
        for (Envelope next = received.poll(); next != null; next = received.poll()) {
            Envelope envelope = next;
            runGuarded(() -> router.receive(envelope, nowNanos));
        }
    }

    /** A message of this router will certainly not arrive; from any thread. */
    public void undelivered(Envelope envelope) {
        execute(() -> runGuarded(() -> router.undelivered(envelope, clock.getAsLong())));
    }

    /** The connection to a node was lost; from any thread. */
    public void disconnected(NodeId node) {
        execute(() -> runGuarded(() -> router.disconnected(node, clock.getAsLong())));
    }

    /** See {@link Router#giveUp}; from any thread. */
    public void giveUp(NodeId node, long ageNanos) {
        execute(() -> runGuarded(() -> router.giveUp(node, ageNanos, clock.getAsLong())));
    }

    /** The cluster has these nodes from now on; from any thread. */
    public void setNodes(List<ClusterNode> nodes) {
        execute(() -> runGuarded(() -> router.onNodes(nodes)));
    }

    /** Asks the control plane; from any thread. */
    public void administer(AdminRequest request, Consumer<AdminResponse> then) {
        execute(() ->
                runGuarded(() ->
                        router.administer(
                                request, then, clock.getAsLong(), wallMillis.getAsLong())));
    }

    /** Writes a batch of a loader; from any thread. */
    public void load(TableId table, List<LoadPort.Row> rows, Consumer<LoadPort.Outcome> then) {
        execute(() ->
                runGuarded(() ->
                        router.load(table, rows, then, clock.getAsLong(), wallMillis.getAsLong())));
    }

    /** Tells whether a MemDS node answers; from any thread. */
    public void askMemDs(Consumer<Boolean> then) {
        execute(() -> runGuarded(() -> router.probeMemDs(then, clock.getAsLong())));
    }

    /** Runs a request; to be called on the event loop. */
    public void run(ApiRequest request, Caller caller, Router.Requester requester) {
        runGuarded(() ->
                router.start(
                        requester, request, caller, clock.getAsLong(), wallMillis.getAsLong()));
    }
}
