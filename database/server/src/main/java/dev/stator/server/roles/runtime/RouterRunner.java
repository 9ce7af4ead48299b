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

    /** The longest time between ticks. Even an idle router starts background work. */
    private static final long IDLE_TICK_NANOS = MILLISECONDS.toNanos(1_000);

    private static final long LATE_FLUSH_NANOS = MILLISECONDS.toNanos(2_000);
    private static final long PUBLISH_NANOS = MILLISECONDS.toNanos(900);

    private final EventLoop loop;
    private final LongSupplier clock;
    private final LongSupplier wallMillis;
    private final Router router;
    private final Consumer<List<MeterReading>> meter;
    private long publishedAtNanos;

    /** The messages for the router. Any thread may add one. */
    private final Queue<Envelope> received = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean receiveScheduled = new AtomicBoolean();
    private final Runnable receive = this::receive;

    private final Runnable flush = this::flush;
    private boolean flushScheduled;
    private long flushWantedAtNanos;

    /**
     * Whether the thread was paused before the flush. The unsent calls then have less time left
     * than they state.
     */
    private boolean isFlushLate;

    private @Nullable ScheduledFuture<?> tick;
    private long tickAtNanos;

    /** Whether the next tick is further away than it would be with requests in flight. */
    private boolean idle;

    /**
     * Call it on the event loop, or before the loop runs.
     *
     * @param meter receives the router's counts, about once a second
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

    /**
     * Sets the rules for triggers and the link to remote regions. Call it before the first request.
     */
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

    /** Returns whether the router now needs a tick before the scheduled one. */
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

    /** Asks the router to publish its readings now. Any thread may call it. */
    CompletableFuture<Boolean> requestReadings() {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        execute(() -> {
            runGuarded(this::publishReadings);
            done.complete(true);
        });
        return done;
    }

    /**
     * Runs an event of the router and logs its exception, so that a bug stops neither the ticks nor
     * the thread's other connections. The router's messages are sent together, at the end of this
     * iteration of the event loop.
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
            LOG.debug("a request router has ended with its event loop"); // No client is waiting.
        }
    }

    /**
     * Queues a message for this router. One task handles all queued messages. Any thread may call
     * it.
     */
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

    /** Reports that a message of this router will certainly not arrive. Any thread may call it. */
    public void undelivered(Envelope envelope) {
        execute(() -> runGuarded(() -> router.undelivered(envelope, clock.getAsLong())));
    }

    /** Reports that the connection to a node was lost. Any thread may call it. */
    public void disconnected(NodeId node) {
        execute(() -> runGuarded(() -> router.disconnected(node, clock.getAsLong())));
    }

    /** See {@link Router#giveUp}. Any thread may call it. */
    public void giveUp(NodeId node, long ageNanos) {
        execute(() -> runGuarded(() -> router.giveUp(node, ageNanos, clock.getAsLong())));
    }

    /** Passes a new list of nodes to the router. Any thread may call it. */
    public void setNodes(List<ClusterNode> nodes) {
        execute(() -> runGuarded(() -> router.onNodes(nodes)));
    }

    /** Sends a request to the control plane. Any thread may call it. */
    public void administer(AdminRequest request, Consumer<AdminResponse> then) {
        execute(() ->
                runGuarded(() ->
                        router.administer(
                                request, then, clock.getAsLong(), wallMillis.getAsLong())));
    }

    /** Writes a batch of a loader. Any thread may call it. */
    public void load(TableId table, List<LoadPort.Row> rows, Consumer<LoadPort.Outcome> then) {
        execute(() ->
                runGuarded(() ->
                        router.load(table, rows, then, clock.getAsLong(), wallMillis.getAsLong())));
    }

    /** Reports whether a MemDS node answers. Any thread may call it. */
    public void probeMemDs(Consumer<Boolean> then) {
        execute(() -> runGuarded(() -> router.probeMemDs(then, clock.getAsLong())));
    }

    /** Runs a request. Call it on the event loop. */
    public void run(ApiRequest request, Caller caller, Router.Requester requester) {
        runGuarded(() ->
                router.start(
                        requester, request, caller, clock.getAsLong(), wallMillis.getAsLong()));
    }
}
