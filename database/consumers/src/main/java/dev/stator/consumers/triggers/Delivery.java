package dev.stator.consumers.triggers;

import dev.stator.api.shapes.StreamRecord;
import dev.stator.consumers.streams.ConsumerPort;
import dev.stator.consumers.streams.Cursor;
import dev.stator.consumers.streams.ShardReader;
import dev.stator.consumers.streams.StreamFollower;
import dev.stator.consumers.triggers.FunctionPort.FailedBatch;
import dev.stator.consumers.triggers.FunctionPort.Invocation;
import dev.stator.model.Bytes;
import dev.stator.model.error.ApiError;
import dev.stator.replication.Invariants;
import dev.stator.router.consumertable.Mapping;
import dev.stator.router.operations.streams.StreamPositions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Delivers a stream to a function, for one revision of an event source mapping.
 *
 * <p>A {@link StreamFollower} opens the shards. A {@link ShardDelivery} reads each of them, and
 * divides its records by key among {@linkplain DeliveryQueue queues}, which send the batches. This
 * class holds what they share: memory, permits for calls, totals and current problems.
 *
 * <p>A mapping that is disabled, or whose function is not known here, still follows each shard up
 * to its next record. So it reports that record's age, and the end of the retention loses nothing
 * of an idle shard.
 */
final class Delivery implements StreamFollower.Sink, DeliveryMemory.Owner {
    private static final String PROBLEM = "PROBLEM: ";

    /** The last result reports a lack of memory after this many consecutive ticks. */
    private static final int STARVED_TICKS_MIN = 3;

    /**
     * Shards beyond this number get one queue each, so that all cursors fit into the mapping's
     * item.
     */
    private static final int DIVIDED_SHARDS_MAX = 1_000;

    /**
     * A mapping that is further behind lists the shards each time its age has grown by an eighth.
     */
    private static final long LIST_MILLIS_MIN = 5_000;

    private final ConsumerContext context;
    private final Mapping mapping;
    private final DeliveryTotals totals;
    private final LeasedFunction function;
    private final boolean knowsFunction;
    private final FunctionPort.Encoder encoder;
    private final DeliveryMemory.Share memory;
    private final FilterBudget.Share filterBudget;
    private final StreamFollower follower;
    private final SortedMap<String, ShardDelivery> shards = new TreeMap<>();

    /** The open shard of each partition, by its group. */
    private final Map<Long, String> shardsByGroup = new TreeMap<>();

    /** The previous delivery's retries, for the shards that are not open yet. */
    private final List<BatchRetry> inherited;

    private final Set<String> divided = new TreeSet<>();
    private final ReadyQueues forFunction;
    private final ReadyQueues forBucket;

    /** The calls that still hold their events, the oldest first. */
    private final SequencedSet<Upload> uploads = new LinkedHashSet<>();

    /** The shards that wait for memory, in the order in which they get it. */
    private final SequencedSet<ShardDelivery> starved = new LinkedHashSet<>();

    /** What currently holds up a queue, a shard or the follower. */
    private final SequencedMap<Object, String> problems = new LinkedHashMap<>();

    private final Runnable changed;
    private int calls;
    private long listedNanos;
    private int starvedTicks;

    /**
     * Whether it has waited for a call or a permit at the last tick, and no call has ended since.
     */
    private boolean wasWaiting;

    private boolean isStalled;

    private long unlistedSinceMillis = Long.MAX_VALUE;
    private boolean isClosed;
    private boolean hasEnded;

    /** The queues that wait for a permit. The limiter treats them as one caller. */
    private static final class ReadyQueues implements CallLimiter.Caller {
        private final SequencedSet<DeliveryQueue> queues = new LinkedHashSet<>();
        private final CallLimiter limiter;
        private final boolean givesUp;

        ReadyQueues(CallLimiter limiter, boolean givesUp) {
            this.limiter = limiter;
            this.givesUp = givesUp;
        }

        void add(DeliveryQueue queue) {
            if (queues.add(queue)) {
                limiter.await(this);
            }
        }

        @Override
        public boolean usePermit(Runnable ended) {
            while (!queues.isEmpty()) {
                if (queues.removeFirst().start(givesUp, ended)) {
                    return true;
                }
            }
            return false;
        }
    }

    private final class Upload {
        final long startNanos = port().nowNanos();
        long bytes;
        long heldNanos;
        boolean isAborted;
        Runnable abort = () -> {};

        /** Returns for how long it has held its event. */
        long nanos() {
            return uploads.contains(this) ? port().nowNanos() - startNanos : heldNanos;
        }

        void sent() {
            release();
            released();
        }

        void release() {
            heldNanos = nanos();
            if (uploads.remove(this)) {
                memory.release(bytes);
            }
        }
    }

    /** What a delivery continues from. */
    record Start(
            Mapping mapping,
            List<Cursor> cursors,
            List<BatchRetry> retries,
            DeliveryTotals totals) {}

    /**
     * @param changed is run when it has started, has ended, or is drained
     */
    Delivery(ConsumerContext context, Start start, LeasedFunction function, Runnable changed) {
        this.context = context;
        this.mapping = start.mapping();
        this.totals = start.totals();
        this.function = function;
        this.changed = changed;
        inherited = new ArrayList<>(start.retries());
        knowsFunction = context.concurrency(mapping) > 0;
        // The filter may change before delivery resumes, so it must pass over nothing until then.
        encoder =
                isDelivering()
                        ? context.functions().encoder(mapping)
                        : _ -> Optional.of(Bytes.EMPTY);
        memory = context.memory().new Share(this);
        filterBudget = context.filters().shareOf(mapping.accountId());
        forFunction = new ReadyQueues(function.limiter, false);
        boolean hasBucket = mapping.settings().failureDestination().isPresent();
        forBucket =
                new ReadyQueues(
                        hasBucket
                                ? context.buckets()
                                : new CallLimiter(
                                        () -> 1,
                                        new CallLimiter.Memory(Long.MAX_VALUE / 2),
                                        () -> {}),
                        true);
        start.cursors().stream()
                .filter(cursor -> cursor.lsns().size() > 1)
                .forEach(cursor -> divided.add(cursor.shardId()));
        listedNanos = port().nowNanos();
        boolean isLatest = mapping.startingPosition() == Mapping.StartingPosition.LATEST;
        follower = new StreamFollower(context.sourceOf(mapping), this, start.cursors(), isLatest);
    }

    void start() {
        follower.start();
    }

    /** Starts no more calls. */
    void close() {
        isClosed = true;
        follower.close();
        forFunction.limiter.leave(forFunction);
        forBucket.limiter.leave(forBucket);
        shards.values().forEach(ShardDelivery::close);
        starved.clear();
        memory.stopWaiting();
        function.clearFailures(this);
    }

    boolean isDrained() {
        return isClosed && calls == 0;
    }

    boolean hasEnded() {
        return hasEnded;
    }

    boolean isStarting() {
        return follower.isStarting();
    }

    boolean isOutdated(Mapping latest) {
        return latest.revision() > mapping.revision()
                || knowsFunction != (context.concurrency(mapping) > 0);
    }

    List<Cursor> cursors() {
        return follower.cursors();
    }

    List<BatchRetry> retries() {
        List<BatchRetry> all = new ArrayList<>(inherited);
        shards.values().forEach(shard -> all.addAll(shard.retries()));
        return all;
    }

    /** Returns the API's LastProcessingResult. */
    String result() {
        if (!knowsFunction && mapping.settings().isEnabled()) {
            return PROBLEM + "Function not found: no running router lists it for this account";
        }
        Optional<String> stall = stall();
        if (stall.isPresent()) {
            String earlier = problems.isEmpty() ? "" : ". " + problems.lastEntry().getValue();
            return PROBLEM + stall.get() + earlier;
        }
        if (problems.isEmpty() && starvedTicks >= STARVED_TICKS_MIN && memory.isWaiting()) {
            return PROBLEM + "Records wait for memory that other mappings hold";
        }
        return problems.isEmpty() ? totals.outcome : PROBLEM + problems.lastEntry().getValue();
    }

    /** Describes a stalled call that holds this mapping up. */
    private Optional<String> stall() {
        long nowNanos = port().nowNanos();
        if (!function.hasStalledCall(nowNanos)) {
            return Optional.empty();
        }
        for (LeasedFunction.Call call : function.calls) {
            long nanos = nowNanos - call.startNanos;
            if (nanos >= LeasedFunction.STALLED_NANOS && call.mappingUuid.equals(mapping.uuid())) {
                return Optional.of("Function call" + context.fromHere() + unanswered(nanos));
            }
        }
        if (!isStalled || forFunction.queues.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                "Records wait for the function's concurrency: another mapping's call"
                        + context.fromHere()
                        + unanswered(nowNanos - function.calls.getFirst().startNanos));
    }

    /** The time is rounded down, since each change of the result is a write. */
    private static String unanswered(long nanos) {
        long minutes = TimeUnit.NANOSECONDS.toMinutes(nanos);
        long seconds = TimeUnit.NANOSECONDS.toSeconds(LeasedFunction.STALLED_NANOS);
        return " has had no answer for over " + (minutes > 0 ? minutes + " min" : seconds + " s");
    }

    long oldestAgeMillis() {
        long nowMillis = port().wallMillis();
        return nowMillis
                - shards.values().stream()
                        .mapToLong(ShardDelivery::oldestMillis)
                        .reduce(Math.min(nowMillis, unlistedSinceMillis), Math::min);
    }

    /** Gives up memory that others need, and tries again to get what others have released. */
    void tick() {
        boolean waits = calls > 0 || !forFunction.queues.isEmpty() || !forBucket.queues.isEmpty();
        isStalled = waits && wasWaiting;
        wasWaiting = waits;
        starvedTicks = memory.isWaiting() ? starvedTicks + 1 : 0;
        long millis = TimeUnit.NANOSECONDS.toMillis(port().nowNanos() - listedNanos);
        long ageMillis = millis < LIST_MILLIS_MIN ? 0 : oldestAgeMillis();
        if (ageMillis >= LIST_MILLIS_MIN && millis >= ageMillis / 8) {
            follower.list();
        }
        if (!knowsFunction && mapping.settings().isEnabled() && oldestAgeMillis() > 0) {
            noteUnreachable(
                    port().nowNanos()); // Another router may list the function for this account.
        }
        memory.release(0);
        if (isStalled && mustYieldMemory()) {
            advanceAll();
        }
        released();
    }

    private void noteUnreachable(long startNanos) {
        if (!isClosed) {
            function.noteUnreachable(this, startNanos, port().nowNanos());
        }
    }

    private void advanceAll() {
        List.copyOf(shards.values()).forEach(ShardDelivery::advance);
    }

    // ---- From the follower

    @Override
    public void open(Cursor cursor, ShardReader reader) {
        String id = cursor.shardId();
        String open = shardsByGroup.getOrDefault(groupOf(id), "");
        Invariants.check(
                open.isEmpty(), "a shard opens after its partition's last one has ended", open, id);
        shardsByGroup.put(groupOf(id), id);
        ShardDelivery shard = new ShardDelivery(this, cursor, reader);
        shards.put(id, shard);
        inherited.stream().filter(retry -> retry.shardId().equals(id)).forEach(shard::resume);
        shard.read();
    }

    private static long groupOf(String shardId) {
        return StreamPositions.shardName(shardId).groupId();
    }

    private void remove(String shardId) {
        Optional.ofNullable(shards.remove(shardId)).ifPresent(ShardDelivery::close);
        shardsByGroup.remove(groupOf(shardId), shardId);
        divided.remove(shardId);
    }

    @Override
    public void lost(String shardId, long records) {
        remove(shardId);
        trimmed(shardId, Math.max(records, totals.unread));
    }

    @Override
    public void listed() {
        clearProblem(follower);
        inherited.clear();
        listedNanos = port().nowNanos();
        totals.unread = follower.unreadEntries().orElse(totals.unread);
        unlistedSinceMillis = Long.MAX_VALUE;
        changed.run();
    }

    @Override
    public void ended() {
        Invariants.check(
                shards.isEmpty(),
                "a stream ends after all its shards",
                mapping.uuid(),
                shards.keySet());
        hasEnded = true;
        changed.run();
    }

    @Override
    public void failed(ApiError error) {
        unreadable(follower, error);
        unlistedSinceMillis = Math.min(unlistedSinceMillis, port().wallMillis());
    }

    // ---- For shards and queues

    ConsumerPort port() {
        return context.port();
    }

    String fromHere() {
        return context.fromHere();
    }

    Mapping mapping() {
        return mapping;
    }

    boolean isDelivering() {
        return knowsFunction && mapping.settings().isEnabled();
    }

    Optional<Bytes> encode(StreamRecord record) {
        Optional<Bytes> encoded = encoder.encode(record);
        if (encoder instanceof FunctionPort.MeteredEncoder metered) {
            filterBudget.spend(metered.lastSteps());
        }
        return encoded;
    }

    /** Returns zero if a record may be encoded now, and else how long its shard must pause. */
    long nextPauseNanos() {
        return mapping.settings().filterPatterns().isEmpty() ? 0 : filterBudget.nextPauseNanos();
    }

    int queueCountOf(String shardId) {
        int wanted = mapping.settings().parallelizationFactor();
        if (wanted > 1 && divided.size() < DIVIDED_SHARDS_MAX) {
            divided.add(shardId);
        }
        return divided.contains(shardId) ? wanted : 1;
    }

    void moved(ShardDelivery shard, Cursor cursor) {
        follower.advance(cursor);
        if (cursor.isAtEnd()) {
            remove(shard.id());
        }
    }

    DeliveryMemory.Share memory() {
        return memory;
    }

    /**
     * Reserves memory for a page.
     *
     * @return the number of records that fit; zero if the shard must wait, and is called to read
     *     later
     */
    int reserve(ShardDelivery shard, int records, long recordBytes) {
        if (starved.isEmpty() || starved.getFirst().equals(shard)) {
            int limit = memory.reserve(records, recordBytes);
            if (limit > 0) {
                starved.remove(shard);
                return limit;
            }
        }
        if (starved.add(shard) && starved.size() == 1) {
            port().after(0, this::advanceAll);
        }
        return 0;
    }

    void needsNoMemory(ShardDelivery shard) {
        if (starved.remove(shard) && starved.isEmpty()) {
            memory.stopWaiting();
        }
    }

    /**
     * Returns whether memory is short, in which case batches do not wait for their batching window.
     */
    boolean isShortOfMemory() {
        return !starved.isEmpty() || memory.blocksOthers();
    }

    /** Returns whether queues that cannot send must drop their records. */
    boolean mustYieldMemory() {
        return memory.mustYieldMemory(isStalled);
    }

    @Override
    public void yieldMemory(long sendTimeoutNanos) {
        if (!uploads.isEmpty() && uploads.getFirst().nanos() >= sendTimeoutNanos) {
            shards.values().forEach(ShardDelivery::dropRecords);
            for (Upload upload : List.copyOf(uploads)) {
                upload.isAborted = true;
                upload.abort.run();
                upload.release();
            }
        }
        advanceAll();
    }

    /** Offers released memory to this mapping's waiting shards, and then to other mappings. */
    void released() {
        memoryReleased();
        memory.serveWaiting();
    }

    @Override
    public void memoryReleased() {
        while (!starved.isEmpty()) {
            ShardDelivery first = starved.getFirst();
            first.read();
            if (starved.contains(first)) {
                return;
            }
        }
    }

    void awaitPermit(DeliveryQueue queue, boolean givesUp) {
        (givesUp ? forBucket : forFunction).add(queue);
    }

    /** Returns how much a call may hold for its batch. */
    long batchBytesMax(boolean givesUp) {
        return (givesUp ? forBucket : forFunction).limiter.batchBytesMax();
    }

    /** Counts a call until the returned task is run, which also releases its permit. */
    Runnable beginCall(boolean givesUp, long batchBytes, Runnable releasePermit) {
        CallLimiter limiter = (givesUp ? forBucket : forFunction).limiter;
        long bytes = batchBytes + context.functions().callBytes(mapping);
        calls++;
        limiter.hold(bytes);
        return () -> {
            limiter.hold(-bytes);
            callEnded(releasePermit);
        };
    }

    /**
     * @param heldBytes the memory of the records, which is released when they are sent
     */
    void invoke(List<Bytes> records, long heldBytes, Consumer<Invocation> then) {
        Upload upload = new Upload();
        upload.bytes = heldBytes;
        uploads.add(upload);
        LeasedFunction.Call call = new LeasedFunction.Call(mapping.uuid(), port().nowNanos());
        function.calls.add(call);
        Consumer<Invocation> ended =
                invocation -> {
                    function.calls.remove(call);
                    upload.release();
                    if (!(invocation instanceof Invocation.NotStarted)) {
                        if (invocation instanceof Invocation.Unanswered) {
                            function.unanswered(call, port().nowNanos());
                        } else {
                            function.answered();
                        }
                        memory.noteAnswered(upload.nanos());
                    } else if (upload.isAborted) {
                        memory.noteAborted(upload.nanos());
                    } else {
                        function.noteUnreachable(function, call.startNanos, port().nowNanos());
                    }
                    totals.invocations++;
                    then.accept(invocation);
                };
        upload.abort = context.functions().invoke(mapping, records, upload::sent, ended);
    }

    /**
     * Gives a batch up once the bucket has it. The callback gets the cause of a failure, if any.
     */
    void giveUp(FailedBatch batch, Consumer<Optional<String>> then) {
        long startNanos = port().nowNanos();
        Consumer<Optional<String>> stored =
                failure -> {
                    if (failure.isEmpty()) {
                        totals.givenUp += batch.records().size();
                        warnOf(batch);
                        function.clearFailures(this);
                    } else {
                        noteUnreachable(startNanos);
                    }
                    then.accept(failure);
                };
        if (mapping.settings().failureDestination().isPresent()) {
            context.functions().store(mapping, batch, stored);
        } else {
            totals.discardedAtMillis = port().wallMillis();
            port().after(0, () -> stored.accept(Optional.empty()));
        }
    }

    private void callEnded(Runnable ended) {
        calls--;
        wasWaiting = false;
        isStalled = false;
        ended.run();
        released();
        if (isDrained()) {
            changed.run();
        }
    }

    void delivered(int records) {
        totals.delivered += records;
        totals.outcome = "OK";
    }

    void failed(String problem) {
        totals.errors++;
        totals.outcome = PROBLEM + problem;
    }

    void trimmed(String shardId, long records) {
        totals.addTrimmed(records, mapping, port().wallMillis());
        totals.outcome = PROBLEM + "Records were trimmed before they were read";
        warn("lost up to " + records + " records of " + shardId + ": they were trimmed");
    }

    private void warnOf(FailedBatch batch) {
        String reason =
                switch (batch.reason()) {
                    case RETRIES_EXHAUSTED -> "their retries are exhausted";
                    case RECORD_AGE_EXCEEDED -> "they are too old";
                };
        totals.outcome = PROBLEM + "Records were given up: " + reason;
        warn(
                "gave up %s records of %s, from %s to %s: %s"
                        .formatted(
                                batch.records().size(),
                                batch.shardId(),
                                batch.first().sequenceNumber(),
                                batch.last().sequenceNumber(),
                                reason));
    }

    private void warn(String what) {
        String table = mapping.stream().tableName();
        port().warn("event source mapping " + mapping.uuid() + " of table " + table + " " + what);
    }

    void setProblem(Object source, String problem) {
        problems.putLast(source, problem);
    }

    void unreadable(Object source, ApiError error) {
        setProblem(source, "The stream cannot be read: " + error.message());
    }

    void clearProblem(Object source) {
        problems.remove(source);
    }
}
