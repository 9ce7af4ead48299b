package dev.stator.server.roles.triggers;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import dev.stator.consumers.triggers.FunctionPort;
import dev.stator.consumers.triggers.TriggerConsumer;
import dev.stator.protocol.alarms.Condition;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.router.consumertable.ConsumerTable;
import dev.stator.router.consumertable.MappingStore;
import dev.stator.router.consumertable.RequestPort;
import dev.stator.server.config.ClientAccess;
import dev.stator.server.config.FileMonitor;
import dev.stator.server.config.memory.MemoryBudget;
import dev.stator.server.monitoring.metrics.Scrape;
import dev.stator.server.roles.buckets.Buckets;
import dev.stator.server.roles.runtime.ConsumerLoop;
import io.netty.channel.EventLoop;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hosts the consumer of triggers in a process with routers. It has a thread and a router of its
 * own, so it holds up no client. Any thread may call this class.
 *
 * <p>A process without functions starts the consumer only once it finds that the cluster has had
 * mappings. These must still be deleted, and raise their alarms.
 */
public final class Triggers implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Triggers.class);
    private static final long POLL_EVERY_SECONDS = 10;

    /**
     * How long a stop waits for calls in flight. The service and the pod allow 60 s for the whole
     * stop.
     */
    private static final long CALLS_NANOS_MAX = SECONDS.toNanos(20);

    /** How long a stop then waits for the cursors to be saved, which needs a quorum. */
    private static final long SAVING_NANOS_MAX = SECONDS.toNanos(5);

    private static final long STOP_POLL_MILLIS = 100;

    private final ConsumerLoop loop;
    private final FunctionCatalog functions;
    private final Optional<FileMonitor> fileMonitor;
    private final Optional<Buckets> buckets;
    private final long memoryBytes;

    private final RequestPort requests;
    private volatile UnaryOperator<FunctionPort> functionCalls = UnaryOperator.identity();
    private volatile boolean isStarted;
    private volatile Optional<String> node = Optional.empty();
    private volatile @Nullable RunningConsumer running;
    private volatile TriggerReport report = new TriggerReport(List.of(), 0);

    private record RunningConsumer(TriggerConsumer consumer, Invoker invoker) {}

    /**
     * It starts no thread yet.
     *
     * @param router returns the ports, by region, of a router that runs on the given loop
     */
    public Triggers(
            FunctionCatalog functions,
            Optional<Buckets> buckets,
            MemoryBudget memory,
            IntSupplier featureLevel,
            InstantSource agreedTime,
            Function<EventLoop, Function<String, RequestPort>> router) {
        this.functions = functions;
        this.fileMonitor = functions.newMonitor();
        this.buckets = buckets;
        this.memoryBytes = memory.triggerBytes();
        this.loop = new ConsumerLoop("triggers", featureLevel, agreedTime, router);
        this.requests = loop.requestsIn(ClientAccess.DEFAULT_REGION);
    }

    /** Has the functions called through another port. Must be called before the start. */
    public Triggers calling(UnaryOperator<FunctionPort> through) {
        functionCalls = through;
        return this;
    }

    /**
     * @param node the node's name, for the mappings' results; empty if the process is the whole
     *     cluster
     */
    public void start(Optional<String> node) {
        this.node = node;
        isStarted = true;
        fileMonitor.ifPresent(FileMonitor::start);
        if (!functions.mayHaveFunctions()) {
            loop.timer()
                    .scheduleWithFixedDelay(
                            this::pollForMappings, POLL_EVERY_SECONDS, POLL_EVERY_SECONDS, SECONDS);
        } else {
            loop.execute(this::run);
        }
    }

    private void pollForMappings() {
        if (running == null && loop.featureLevel() >= FeatureLevel.TRIGGERS) {
            new MappingStore(new ConsumerTable(requests))
                    .changes(
                            count -> {
                                if (count > 0) {
                                    loop.execute(this::run);
                                }
                            },
                            _ -> {});
        }
    }

    /** Half of the memory holds records, and half is for the calls that deliver them. */
    private void run() {
        if (running == null) {
            Invoker invoker = new Invoker(functions, buckets, loop.timer());
            var identity = new TriggerConsumer.Identity(UUID.randomUUID().toString(), node);
            TriggerConsumer consumer =
                    new TriggerConsumer(
                            loop,
                            requests,
                            functionCalls.apply(invoker),
                            identity,
                            memoryBytes / 2);
            running = new RunningConsumer(consumer, invoker);
            consumer.start();
        }
    }

    /** Picks up a changed mapping now, rather than within a second. */
    public void refreshMappings() {
        if (isStarted) {
            loop.execute(() -> {
                run();
                Optional.ofNullable(running).ifPresent(parts -> parts.consumer.refresh());
            });
        }
    }

    public void addTo(Scrape all) {
        report().addTo(all);
    }

    public List<Condition> conditions() {
        return Stream.of(loop.conditions(), report().conditions(), functions.conditions())
                .flatMap(List::stream)
                .toList();
    }

    /** Returns the previous report if the loop is busy or has ended. */
    private TriggerReport report() {
        RunningConsumer parts = running;
        if (parts != null) {
            report =
                    loop.ask(
                            () ->
                                    new TriggerReport(
                                            loop.isStopped() ? List.of() : parts.consumer.status(),
                                            parts.consumer.heldBytes()
                                                    + parts.consumer.callBytes()),
                            report);
        }
        return report;
    }

    /**
     * Lets the running calls end, saves the cursors and gives up the leases. Another process then
     * continues at once, and delivers nothing twice. Call it once, while the routers still work.
     */
    public void releaseLeases() {
        RunningConsumer parts = running;
        if (parts == null) {
            return;
        }
        CountDownLatch stopped = new CountDownLatch(1);
        loop.execute(() -> parts.consumer.stop(stopped::countDown));
        long startNanos = System.nanoTime();
        long busyNanos = startNanos;
        try {
            while (!stopped.await(STOP_POLL_MILLIS, MILLISECONDS)) {
                long nowNanos = System.nanoTime();
                if (parts.invoker.isBusy() && nowNanos - startNanos < CALLS_NANOS_MAX) {
                    busyNanos = nowNanos;
                } else if (nowNanos - busyNanos > SAVING_NANOS_MAX) {
                    LOG.warn(
                            "the triggers stop before all is saved; their last records may be delivered again");
                    return;
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Aborts the calls in flight. Call it once. */
    @Override
    public void close() {
        fileMonitor.ifPresent(FileMonitor::close);
        loop.close(() -> Optional.ofNullable(running).ifPresent(parts -> parts.invoker.close()));
    }
}
