package dev.stator.server.endpoint.http;

import dev.stator.server.endpoint.requests.RequestLog;
import dev.stator.server.monitoring.availability.ApplicationReports;
import dev.stator.server.monitoring.availability.LoopCounts;
import dev.stator.server.monitoring.availability.Measurements;
import dev.stator.server.monitoring.metrics.RequestMeter;
import dev.stator.server.monitoring.slow.SlowRequestLog;
import dev.stator.server.roles.runtime.MonotonicClock;
import io.netty.channel.EventLoop;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The state that the connections of one event loop share. Any thread may read the index and the
 * event loop. The loop owns the rest, unless a method states otherwise.
 */
final class LoopContext {
    private final int index;
    private final EventLoop eventLoop;
    private final RequestScheduler scheduler;
    private final LoopPauses pauses;
    private final HttpDate date;
    private final ResponseHead head = new ResponseHead();
    private final RequestMeter meter = new RequestMeter();
    private final LoopCounts counts = new LoopCounts();
    private final Queue<HttpConnection> unflushed = new ArrayDeque<>();
    private final Runnable flush = this::flush;
    private boolean flushScheduled;
    private final List<Runnable> lastTicks = new CopyOnWriteArrayList<>();
    private final Map<Integer, ApplicationReports> reports = new ConcurrentHashMap<>();
    private final Map<Integer, LoopCounts> otherRegionCounts = new HashMap<>();
    private final Set<HttpConnection> connections = new LinkedHashSet<>();

    private volatile @Nullable RequestLog requestLog;
    private final Map<Integer, SlowRequestLog> slowLogs = new ConcurrentHashMap<>();

    LoopContext(
            int index, EventLoop eventLoop, int backlog, long roundTripNanos, InstantSource clock) {
        this.date = new HttpDate(clock);
        this.pauses = new LoopPauses(backlog, System.nanoTime());
        this.index = index;
        this.eventLoop = eventLoop;
        this.scheduler = new RequestScheduler(eventLoop, roundTripNanos);
    }

    int index() {
        return index;
    }

    EventLoop eventLoop() {
        return eventLoop;
    }

    /** Runs a task once the loop has read its sockets. Any thread may call it. */
    void runAfterIo(Runnable task) {
        var _ = eventLoop.schedule(task, 0, TimeUnit.NANOSECONDS);
    }

    RequestScheduler scheduler() {
        return scheduler;
    }

    LoopPauses pauses() {
        return pauses;
    }

    HttpDate date() {
        return date;
    }

    /** Returns the meter of this loop's answered requests. */
    RequestMeter meter() {
        return meter;
    }

    LoopCounts counts(int region) {
        return region == 0
                ? counts
                : otherRegionCounts.computeIfAbsent(region, _ -> new LoopCounts());
    }

    /** Has the requests logged from now on. Any thread may call it. */
    void logInto(RequestLog log) {
        requestLog = log;
    }

    /** Any thread may call it. */
    void logSlowInto(int region, SlowRequestLog log) {
        slowLogs.put(region, log);
    }

    /** Returns null until the region's slow requests are logged. */
    @Nullable SlowRequestLog slowLog(int region) {
        return slowLogs.get(region);
    }

    /** Returns null unless requests are logged. */
    @Nullable RequestLog requestLog() {
        return requestLog;
    }

    /** Publishes a region's counts at each tick, from now on. Any thread may call it. */
    void countInto(int region, Measurements measurements) {
        reports.put(region, new ApplicationReports(measurements));
        LongSupplier nanos = MonotonicClock.ofAnyThread();
        Runnable tick =
                () ->
                        counts(region)
                                .tick(measurements, System.currentTimeMillis(), nanos.getAsLong());
        lastTicks.add(tick);
        var _ =
                eventLoop.scheduleWithFixedDelay(
                        tick, 0, LoopCounts.TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Records an application's availability report. It is dropped if counting has not begun. */
    void report(int region, String account, String header) {
        ApplicationReports regionReports = reports.get(region);
        if (regionReports != null) {
            regionReports.accept(account, header);
        }
    }

    /** Publishes the final counts, and waits up to one tick for that. No event loop may call it. */
    void finishCounting() throws InterruptedException {
        var _ =
                eventLoop
                        .submit(() -> lastTicks.forEach(Runnable::run))
                        .await(LoopCounts.TICK_MILLIS);
    }

    /** Returns the reusable writer of response heads. */
    ResponseHead head() {
        return head;
    }

    /**
     * Flushes the connection at the end of this iteration of the event loop, once for all that it
     * has written by then.
     */
    void scheduleFlush(HttpConnection connection) {
        unflushed.add(connection);
        if (!flushScheduled) {
            flushScheduled = true;
            eventLoop.execute(flush);
        }
    }

    private void flush() {
        flushScheduled = false;
        for (int left = unflushed.size(); left > 0; left--) {
            unflushed.remove().flush();
        }
    }

    void add(HttpConnection connection) {
        connections.add(connection);
        pauses.onConnection();
    }

    void remove(HttpConnection connection) {
        connections.remove(connection);
    }

    /** Starts to detect pauses and to check the connections' timeouts, until the loop ends. */
    void startTicking(long tickMillis) {
        eventLoop.execute(this::detectPauses);
        var _ =
                eventLoop.scheduleAtFixedRate(
                        () -> forEach(connection -> connection.checkTimeouts(System.nanoTime())),
                        tickMillis,
                        tickMillis,
                        TimeUnit.MILLISECONDS);
    }

    private void detectPauses() {
        var _ =
                eventLoop.schedule(
                        this::detectPauses, pauses.onTick(System.nanoTime()), TimeUnit.NANOSECONDS);
    }

    /** Applies an action to every connection. The action may close it. */
    void forEach(Consumer<HttpConnection> action) {
        List<HttpConnection> all = new ArrayList<>(connections);
        all.forEach(action);
    }
}
