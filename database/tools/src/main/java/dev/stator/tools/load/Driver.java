package dev.stator.tools.load;

import dev.stator.tools.client.ApiConnection;
import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.client.Credentials;
import dev.stator.tools.client.Endpoint;
import dev.stator.tools.client.RequestSigner;
import dev.stator.tools.client.ResponseParser;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends load to one endpoint over a fixed number of connections, each with at most one request in
 * flight. All state belongs to the loop's thread; the public methods hand their work to it.
 *
 * <p>One slice runs at a time. It <em>issues</em> requests until its time is over or its source is
 * exhausted. It then <em>drains</em> until every request is answered or has timed out. Latency
 * counts from when a request was due, and one that was due but never sent counts as unanswered.
 */
public final class Driver {
    private static final int TICK_MILLIS = 50;
    private static final int RECONNECT_MILLIS = 100;

    /**
     * The shortest sleep between requests of an open loop. Waking for each of 10,000 requests a
     * second triples the processor time, at the cost of a server on the same machine. The resulting
     * delay counts as latency.
     */
    private static final long SLEEP_NANOS_MIN = 500_000;

    private final ClientLoop loop;
    private final Endpoint endpoint;
    private final InetSocketAddress address;
    private final RequestSigner signer;
    private final Settings settings;
    private final AnswerCheck check = new AnswerCheck();
    private final List<Slot> slots = new ArrayList<>();
    private final ArrayDeque<Slot> idle = new ArrayDeque<>();
    private final CompletableFuture<Void> connected = new CompletableFuture<>();
    private @Nullable SliceRun running;
    private boolean closing;

    public record Settings(int connections, int timeoutMillis) {}

    /**
     * One uninterrupted interval of load.
     *
     * @param durationNanos {@code Long.MAX_VALUE} to run until the source is exhausted
     * @param answers counts answers while the slice runs
     * @param bySecond gets each request too, and may end the slice
     */
    public record Slice(
            RequestSource source,
            Pacing pacing,
            long durationNanos,
            AtomicLong answers,
            @Nullable StatsBySecond bySecond) {
        public Slice(RequestSource source, Pacing pacing, long durationNanos, AtomicLong answers) {
            this(source, pacing, durationNanos, answers, null);
        }

        boolean isOver(long nowNanos) {
            return nowNanos >= durationNanos || (bySecond != null && bySecond.hasEnded());
        }
    }

    public Driver(ClientLoop loop, Endpoint endpoint, Credentials credentials, Settings settings)
            throws UnknownHostException {
        this.loop = loop;
        this.endpoint = endpoint;
        this.address = endpoint.address();
        this.signer = new RequestSigner(credentials, endpoint.host(), InstantSource.system());
        this.settings = settings;
    }

    /** Opens the connections; done when all are open, and failed when one cannot be opened. */
    public CompletableFuture<Void> connect() {
        loop.thread()
                .execute(() -> {
                    for (int i = 0; i < settings.connections(); i++) {
                        Slot slot = new Slot();
                        slots.add(slot);
                        loop.connect(endpoint, address, slot);
                    }
                });
        return connected;
    }

    /** Runs a slice. The future completes with its statistics. */
    public CompletableFuture<RequestStats> run(Slice slice) {
        CompletableFuture<RequestStats> result = new CompletableFuture<>();
        loop.thread()
                .execute(() -> {
                    SliceRun run = new SliceRun(slice, result);
                    running = run;
                    run.tick();
                    run.pump();
                });
        return result;
    }

    /** Closes the connections. */
    public void close() {
        loop.thread()
                .execute(() -> {
                    closing = true;
                    slots.forEach(Slot::close);
                });
    }

    /** The state of a slice. */
    private final class SliceRun {
        private final Slice slice;
        private final CompletableFuture<RequestStats> result;
        private final RequestStats stats = new RequestStats();
        private final long startNanos = System.nanoTime();
        private long sent;
        private int inFlight;
        private long lastAnswerNanos;
        private long alarmNanos = Long.MAX_VALUE;
        private boolean issuing = true;

        SliceRun(Slice slice, CompletableFuture<RequestStats> result) {
            this.slice = slice;
            this.result = result;
        }

        /** Returns the time since the start of the slice. */
        private long nowNanos() {
            return System.nanoTime() - startNanos;
        }

        /** Sends what is due. */
        void pump() {
            while (issuing && !idle.isEmpty()) {
                long now = nowNanos();
                long due = slice.pacing().dueNanos(sent, now);
                if (slice.isOver(Math.min(now, due)) || !slice.source().hasNext()) {
                    stopIssuing(now);
                    break;
                }
                if (due > now) {
                    wakeAt(due, now);
                    break;
                }
                slice.source().next();
                sent++;
                inFlight++;
                idle.remove().send(this, due);
            }
            if (!issuing && inFlight == 0 && running == this) {
                running = null;
                stats.elapsed(lastAnswerNanos);
                result.complete(stats);
            }
        }

        private void wakeAt(long dueNanos, long nowNanos) {
            if (dueNanos < alarmNanos) {
                alarmNanos = dueNanos;
                loop.thread()
                        .schedule(
                                () -> {
                                    alarmNanos = Long.MAX_VALUE;
                                    pump();
                                },
                                Math.max(dueNanos - nowNanos, SLEEP_NANOS_MIN),
                                TimeUnit.NANOSECONDS);
            }
        }

        /**
         * Stops sending. Requests that were due but found no free connection count as unanswered.
         */
        private void stopIssuing(long nowNanos) {
            issuing = false;
            if (slice.source().hasNext() && slice.durationNanos() < Long.MAX_VALUE) {
                long due = slice.pacing().dueBefore(slice.durationNanos(), sent);
                for (long number = sent; number < due; number++) {
                    slice.source().next();
                    long waited = nowNanos - slice.pacing().dueNanos(number, nowNanos);
                    stats.unanswered(slice.source().operation(), "NotSentInTime", waited);
                }
            }
        }

        /** Times out requests, and ends the slice if no response does. */
        void tick() {
            if (running != this) {
                return;
            }
            long now = nowNanos();
            for (Slot slot : slots) {
                slot.expire(now);
            }
            pump(); // What was due before the end is still sent, if a connection is free.
            if (issuing && slice.isOver(now)) {
                stopIssuing(now);
                pump();
            }
            loop.thread().schedule(this::tick, TICK_MILLIS, TimeUnit.MILLISECONDS);
        }

        void record(long dueNanos, Consumer<RequestStats> outcome) {
            outcome.accept(stats);
            if (slice.bySecond() != null) {
                slice.bySecond().record(startNanos + dueNanos, outcome);
            }
        }

        void finished() {
            inFlight--;
            lastAnswerNanos = nowNanos();
            slice.answers().lazySet(slice.answers().get() + 1);
        }
    }

    /** One connection and its request in flight. It reconnects when the connection is lost. */
    private final class Slot implements ApiConnection.ConnectionListener {
        private @Nullable ApiConnection connection;
        private @Nullable SliceRun run;
        private Operation operation = Operation.PUT;
        private long key;
        private long dueNanos;
        private long sentNanos;

        void send(SliceRun sender, long due) {
            RequestSource source = sender.slice.source();
            ApiConnection open = connection;
            if (open == null) {
                throw new IllegalStateException("an idle slot has a connection");
            }
            run = sender;
            operation = source.operation();
            key = source.key();
            dueNanos = due;
            sentNanos = sender.nowNanos();
            open.send(signer, operation.apiName(), source.body(), source.bodyLength());
        }

        @Override
        public void idle(ApiConnection open) {
            connection = open;
            if (closing) {
                open.close();
                return;
            }
            idle.add(this);
            if (idle.size() == settings.connections()) {
                connected.complete(null);
            }
            if (running != null) {
                running.pump();
            }
        }

        @Override
        public void answered(ApiConnection open, ResponseParser answer) {
            SliceRun answered = run;
            run = null;
            if (answered != null) {
                String error = check.errorOf(operation, key, answer);
                answered.finished();
                if (error == null) {
                    answered.record(
                            dueNanos,
                            stats -> stats.success(operation, answered.lastAnswerNanos - dueNanos));
                    answered.slice.source().succeeded(key);
                } else {
                    answered.record(dueNanos, stats -> stats.error(error));
                }
            }
        }

        @Override
        public void failed(ApiConnection open, String errorType) {
            SliceRun failed = run;
            run = null;
            if (failed != null) {
                failed.finished();
                failed.record(
                        dueNanos,
                        stats ->
                                stats.unanswered(
                                        operation, errorType, failed.lastAnswerNanos - dueNanos));
                failed.pump();
            }
        }

        @Override
        public void closed(ApiConnection lost) {
            boolean neverOpen = connection == null;
            connection = null;
            idle.remove(this);
            if (closing) {
                return;
            }
            connected.completeExceptionally(new ConnectException());
            if (neverOpen && running != null) {
                running.stats.error("CannotConnect");
            }
            loop.thread()
                    .schedule(
                            () -> loop.connect(endpoint, address, this),
                            RECONNECT_MILLIS,
                            TimeUnit.MILLISECONDS);
        }

        void expire(long now) {
            ApiConnection open = connection;
            if (run != null
                    && open != null
                    && now - sentNanos > TimeUnit.MILLISECONDS.toNanos(settings.timeoutMillis())) {
                open.abandon("TimeOut");
            }
        }

        void close() {
            if (connection != null) {
                connection.close();
            }
        }
    }
}
