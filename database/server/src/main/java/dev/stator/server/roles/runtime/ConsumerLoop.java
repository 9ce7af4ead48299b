package dev.stator.server.roles.runtime;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import dev.stator.consumers.streams.ConsumerPort;
import dev.stator.interchange.DisplayText;
import dev.stator.protocol.alarms.AlarmKind;
import dev.stator.protocol.alarms.Condition;
import dev.stator.replication.Invariants;
import dev.stator.router.consumertable.RequestPort;
import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The owner thread of a consumer of streams, with a router of its own, so that the consumer holds
 * up no client. The thread starts with the first task.
 *
 * <p>A task that fails raises an alarm for as long as the process runs. A violated invariant also
 * stops the consumer. Its heartbeats end, so other processes continue from its saved cursors, and
 * this one still serves clients.
 */
public final class ConsumerLoop implements ConsumerPort, Executor {
    private static final Logger LOG = LoggerFactory.getLogger(ConsumerLoop.class);
    private static final long STATUS_MILLIS_MAX = 500;
    private static final int LOGGED_LENGTH_MAX = 1_000;

    private final String name;
    private final EventLoop loop;
    private final IntSupplier featureLevel;
    private final InstantSource agreedTime;
    private final Function<String, RequestPort> requestsByRegion;
    private final MonotonicClock clock = new MonotonicClock();

    /** Owned by the loop. */
    private boolean isStopping;

    private volatile List<Condition> conditions = List.of();

    /**
     * @param router returns the ports, by region, of a router that runs on the given loop
     */
    public ConsumerLoop(
            String name,
            IntSupplier featureLevel,
            InstantSource agreedTime,
            Function<EventLoop, Function<String, RequestPort>> router) {
        this.name = name;
        this.loop =
                new DefaultEventLoop(new DefaultThreadFactory(name, true)) {
                    @Override
                    public void execute(Runnable task) {
                        super.execute(() -> runGuarded(task));
                    }
                };
        this.featureLevel = featureLevel;
        this.agreedTime = agreedTime;
        this.requestsByRegion = router.apply(loop);
    }

    public ScheduledExecutorService timer() {
        return loop;
    }

    /** Runs a task, unless the loop stops first. Any thread may call it. */
    @Override
    public void execute(Runnable task) {
        try {
            loop.execute(() -> run(task));
        } catch (RejectedExecutionException _) {
            // The process stops.
        }
    }

    @Override
    public void after(long delayNanos, Runnable task) {
        loop.schedule(() -> run(task), delayNanos, NANOSECONDS);
    }

    private void run(Runnable task) {
        if (!isStopping) {
            runGuarded(task);
        }
    }

    /**
     * Runs a task, and raises an alarm if it throws. The loop would swallow the exception of a
     * scheduled task.
     */
    private void runGuarded(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException bug) {
            LOG.error("a task of the {} failed", name, bug);
            if (!isStopping) {
                isStopping = bug instanceof Invariants.Violation;
                String what = isStopping ? "stopped by an internal error" : "an internal error";
                String message = what + ": " + DisplayText.text(bug.toString(), LOGGED_LENGTH_MAX);
                conditions = List.of(new Condition(AlarmKind.CONSUMER_FAILED, name, message));
            }
        }
    }

    /** Returns the alarm for a task that has failed. Any thread may call it. */
    public List<Condition> conditions() {
        return conditions;
    }

    /**
     * Returns whether the consumer is stopped, so that its state is outdated. The loop calls it.
     */
    public boolean isStopped() {
        return isStopping;
    }

    /** Asks the loop from another thread, and returns the previous answer if it is busy or gone. */
    public <T> T ask(Supplier<T> query, T previous) {
        try {
            return CompletableFuture.supplyAsync(query, loop)
                    .completeOnTimeout(previous, STATUS_MILLIS_MAX, MILLISECONDS)
                    .join();
        } catch (RejectedExecutionException _) {
            return previous;
        }
    }

    /** Runs a last task, and ends the thread. Call it once. */
    public void close(Runnable last) {
        loop.execute(() -> {
            isStopping = true;
            last.run();
        });
        loop.shutdownGracefully(0, 0, MILLISECONDS);
    }

    @Override
    public long nowNanos() {
        return clock.nanos();
    }

    @Override
    public long wallMillis() {
        return agreedTime.millis();
    }

    @Override
    public RequestPort requestsIn(String region) {
        return requestsByRegion.apply(region);
    }

    @Override
    public int featureLevel() {
        return featureLevel.getAsInt();
    }

    @Override
    public void warn(String message) {
        LOG.warn("{}", DisplayText.text(message, LOGGED_LENGTH_MAX));
    }
}
