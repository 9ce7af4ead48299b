package dev.stator.server.roles.triggers;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import dev.stator.archive.importexport.Bucket;
import dev.stator.archive.importexport.BucketException;
import dev.stator.archive.objects.StoreCalls;
import dev.stator.consumers.triggers.FunctionPort;
import dev.stator.interchange.DisplayText;
import dev.stator.model.Bytes;
import dev.stator.protocol.importexport.BucketPath;
import dev.stator.protocol.importexport.ImportExportSpec;
import dev.stator.router.consumertable.FailureDestination;
import dev.stator.router.consumertable.Mapping;
import dev.stator.server.config.FunctionEntry;
import dev.stator.server.config.QueueEntry;
import dev.stator.server.network.outbound.ClientConnection;
import dev.stator.server.network.outbound.IdleConnections;
import dev.stator.server.roles.buckets.Buckets;
import dev.stator.server.roles.triggers.FunctionCatalog.Dialable;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls functions and writes failed batches, each on a virtual thread. The consumer's loop owns it.
 * Clients see the causes of failures, so only the log names a server.
 */
final class Invoker implements FunctionPort, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Invoker.class);

    /** The memory that TLS adds to a call. */
    private static final int TLS_BYTES = 48 << 10;

    /** Less than servers commonly keep an idle connection, so that few are found closed. */
    private static final Duration IDLE_MAX = Duration.ofSeconds(1);

    private static final Duration BUCKET_CALL_MAX = Duration.ofSeconds(60);

    /**
     * The connect timeout is short, so that a router whose packets are dropped soon lets another
     * one try.
     */
    static final Duration CONNECT_MAX = Duration.ofSeconds(5);

    private static final int IDLE_CONNECTIONS_MAX = 16;
    private static final long LOG_EVERY_MILLIS = 60_000;
    private static final int LOGGED_LENGTH_MAX = 300;
    private static final String INTERNAL_ERROR = "internal error; see the server's log";

    private final FunctionCatalog functions;
    private final Optional<Buckets> buckets;
    private final ScheduledExecutorService loop;
    private final AtomicInteger running = new AtomicInteger();
    private final ExecutorService threads =
            Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("trigger-call").factory());
    private final IdleConnections<Dialable<FunctionEntry>> idle;
    private final ParsedFilters filters = new ParsedFilters();

    /** The functions, buckets and queues of which a failure was logged recently. */
    private final Set<String> logged = ConcurrentHashMap.newKeySet();

    Invoker(FunctionCatalog functions, Optional<Buckets> buckets, ScheduledExecutorService loop) {
        this.functions = functions;
        this.buckets = buckets;
        this.loop = loop;
        idle = new IdleConnections<>(IDLE_CONNECTIONS_MAX, IDLE_MAX, Optional.of(loop));
    }

    @Override
    public OptionalInt concurrency(String accountId, String functionName) {
        return functions.concurrency(accountId, functionName);
    }

    @Override
    public Encoder encoder(Mapping mapping) {
        return new LambdaEvent(mapping, filters);
    }

    @Override
    public int callBytes(Mapping mapping) {
        boolean isEncrypted =
                functions
                        .function(mapping.accountId(), mapping.settings().functionName())
                        .filter(function -> function.entry().target().isEncrypted())
                        .isPresent();
        return CALL_BYTES + (isEncrypted ? TLS_BYTES : 0);
    }

    @Override
    public Runnable invoke(
            Mapping mapping, List<Bytes> records, Runnable sent, Consumer<Invocation> then) {
        String name = mapping.settings().functionName();
        Dialable<FunctionEntry> function =
                functions.function(mapping.accountId(), name).orElse(null);
        if (function == null) {
            inLoop(() -> then.accept(new Invocation.NotStarted("the function is not configured")));
            return () -> {};
        }
        FunctionCall call =
                new FunctionCall(function.entry(), mapping, records, () -> inLoop(sent));
        // A connection from before a reload has another key, since its trust may have ended.
        ClientConnection connection = idle.take(function).orElseGet(() -> connectionTo(function));
        start(
                () -> call.run(connection, details -> log("function " + name, details)),
                new Invocation.Failed(INTERNAL_ERROR),
                outcome -> {
                    idle.keep(function, connection);
                    then.accept(outcome);
                });
        return call::abort;
    }

    private static ClientConnection connectionTo(Dialable<FunctionEntry> function) {
        return new ClientConnection(
                        CallSignature.urlOf(function.entry().target()),
                        function.dialer(),
                        function.entry().timeout(),
                        FunctionAnswer.BYTES_MAX)
                .connectingWithin(CONNECT_MAX);
    }

    @Override
    public void store(Mapping mapping, FailedBatch batch, Consumer<Optional<String>> then) {
        FailureRecord record = new FailureRecord(mapping, batch, Instant.now(), UUID.randomUUID());
        FailureDestination destination = mapping.settings().failureDestination().orElseThrow();
        start(
                () ->
                        switch (destination) {
                            case FailureDestination.Bucket(String name) ->
                                    abortingAfter(BUCKET_CALL_MAX, loop, () -> write(name, record));
                            case FailureDestination.Queue(String arn) -> send(arn, record);
                        },
                Optional.of(INTERNAL_ERROR),
                then);
    }

    private Optional<String> send(String arn, FailureRecord record) {
        Dialable<QueueEntry> queue =
                functions.queue(record.mapping().accountId(), arn).orElse(null);
        if (queue == null) {
            return Optional.of(
                    "the key 'queues' of the server's configuration does not give the queue to this account");
        }
        return new QueueCall(queue.entry(), queue.dialer(), record.message())
                .run(details -> log("queue " + queue.entry().queue().name(), details));
    }

    /**
     * Runs a step whose calls to a store fail after a time. A directory then gets threads of its
     * own, so a mount that hangs holds no carrier of the virtual threads.
     */
    static <T> T abortingAfter(Duration limit, ScheduledExecutorService timer, Supplier<T> step) {
        StoreCalls calls = new StoreCalls(System::nanoTime);
        long nanos = limit.toNanos();
        ScheduledFuture<?> timeout =
                timer.scheduleWithFixedDelay(
                        () -> calls.abortAfter(nanos), nanos, nanos / 10, NANOSECONDS);
        List<T> outcome = new ArrayList<>();
        try {
            calls.run(() -> outcome.add(step.get()));
        } finally {
            timeout.cancel(false);
        }
        return outcome.getFirst();
    }

    private Optional<String> write(String name, FailureRecord record) {
        try {
            Bucket bucket =
                    buckets.orElseThrow(() -> BucketException.denied("the server has no buckets"))
                            .open(
                                    record.mapping().accountId(),
                                    new BucketPath(name, Optional.empty(), Optional.empty()));
            bucket.write(record.key(), record.content(), ImportExportSpec.Sse.NONE);
            return Optional.empty();
        } catch (IOException e) {
            log("bucket " + name, String.valueOf(e.getMessage()));
            return Optional.of(
                    e instanceof BucketException
                            ? DisplayText.text(String.valueOf(e.getMessage()), LOGGED_LENGTH_MAX)
                            : "the bucket is unreachable");
        }
    }

    /** Runs a call on a virtual thread. The consumer gets an outcome even if the call throws. */
    private <T> void start(Supplier<T> call, T afterBug, Consumer<T> then) {
        running.incrementAndGet();
        threads.execute(() -> {
            try {
                T outcome = call.get();
                inLoop(() -> then.accept(outcome));
            } catch (RuntimeException bug) {
                LOG.error("a call of a trigger failed", bug);
                inLoop(() -> then.accept(afterBug));
            } finally {
                running.decrementAndGet();
            }
        });
    }

    /**
     * Runs a task on the loop, unless the invoker is closed. The outcome of a call that a stop has
     * aborted must not count.
     */
    private void inLoop(Runnable task) {
        try {
            loop.execute(() -> {
                if (!threads.isShutdown()) {
                    task.run();
                }
            });
        } catch (RejectedExecutionException _) {
            // The process stops.
        }
    }

    /** Logs at most one failure a minute for each subject. Any thread may call it. */
    private void log(String subject, String details) {
        if (!threads.isShutdown() && logged.add(subject)) {
            LOG.warn(
                    "a trigger's call of the {} failed: {}",
                    DisplayText.text(subject),
                    DisplayText.text(details, LOGGED_LENGTH_MAX));
            inLoop(() ->
                    loop.schedule(() -> logged.remove(subject), LOG_EVERY_MILLIS, MILLISECONDS));
        }
    }

    /** Returns whether a call or a write runs. Any thread may ask. */
    boolean isBusy() {
        return running.get() > 0;
    }

    /** Aborts the calls in flight. They get no outcome. */
    @Override
    public void close() {
        threads.shutdownNow();
        idle.close();
    }
}
