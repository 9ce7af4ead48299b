package dev.stator.consumers.triggers;

import dev.stator.consumers.streams.Cursor;
import dev.stator.consumers.streams.FencedCheckpoint;
import dev.stator.consumers.streams.Leases;
import dev.stator.model.AttributeValue;
import dev.stator.model.Bytes;
import dev.stator.model.Item;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.error.ApiError;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.replication.Invariants;
import dev.stator.router.consumertable.ConsumerTable;
import dev.stator.router.consumertable.Mapping;
import dev.stator.router.consumertable.MappingItems;
import dev.stator.router.consumertable.MappingProgress;
import dev.stator.router.consumertable.MappingStore;
import dev.stator.router.consumertable.StoredMapping;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs one mapping in this process. The mapping's item is a {@link FencedCheckpoint}, and has the
 * holder's {@code checkpoint}, {@code progress} and {@code failures}. All change in one write, so
 * cursors never pass a record that is not counted.
 *
 * <pre>
 * CLAIMING  until the item has no holder whose process exists
 * RUNNING   a revision is delivered. The next one begins when its calls have ended
 * LEAVING   when the calls have ended, the last checkpoint gives the item up
 * DONE      also if the mapping is deleted, or another process has claimed it
 * </pre>
 */
final class MappingRun {
    private static final int CHECKPOINT_FORMAT = 1;
    private static final FencedCheckpoint.Layout LAYOUT =
            new FencedCheckpoint.Layout("serial", "mapping");

    /** A warning is logged after so many failures in a row, which come a second apart. */
    private static final int FAILURES_PER_WARNING = 30;

    /** How often cursors are saved that have passed no record for the function. */
    private static final long IDLE_SAVE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final String STREAM_ENDED = "The stream is disabled or deleted, and has ended";

    private final ConsumerContext context;
    private final ConsumerTable table;
    private final String holder;
    private final FencedCheckpoint checkpoint;
    private final LeasedFunction function;
    private final Runnable whenDone;
    private StoredMapping wanted;
    private boolean isLeaving;
    private boolean isDone;
    private boolean isCalling;
    private int failures;

    /** Whether a claim was sent, which may have been stored or may still be. */
    private boolean hasClaimed;

    /** The revision that the item had when it was claimed. No older one may run. */
    private long revisionMin;

    private MappingProgress saved = MappingProgress.NONE;
    private List<Cursor> savedCursors = List.of();
    private long savedInvocations;
    private long savedUnread;
    private long savedAtNanos;
    private DeliveryTotals totals = new DeliveryTotals(MappingProgress.NONE);
    private long appliedRevision;
    private Optional<String> stopReason = Optional.empty();
    private List<Cursor> cursors = List.of();

    /**
     * While a delivery runs, it has the current retries and cursors, and these fields are stale.
     */
    private List<BatchRetry> retries = List.of();

    private long retriesRevision;

    /** The newest revision that has been seen since the mapping was claimed. */
    private long seenRevision;

    private @Nullable Delivery delivery;

    /**
     * @param holder this process's id
     * @param function the mapping's function; the run ends if that changes
     */
    MappingRun(
            ConsumerContext context,
            StoredMapping wanted,
            String holder,
            LeasedFunction function,
            Runnable whenDone) {
        this.context = context;
        this.table = new ConsumerTable(context.requests());
        this.wanted = wanted;
        this.holder = holder;
        this.function = function;
        this.whenDone = whenDone;
        checkpoint = new FencedCheckpoint(table, key(), LAYOUT, holder);
    }

    Mapping mapping() {
        return wanted.mapping();
    }

    String holder() {
        return holder;
    }

    /** Takes the latest revision, which must name the same function. */
    void follow(StoredMapping latest) {
        wanted = latest;
        step(false);
    }

    void leave() {
        isLeaving = true;
        step(false);
    }

    /** Retries what has failed, and saves what has changed. */
    void tick() {
        if (delivery != null) {
            delivery.tick();
        }
        step(true);
    }

    boolean isRunning() {
        return checkpoint.isHeld() && !isLeaving;
    }

    Optional<MappingStatus> status() {
        long ageMillis = delivery == null ? 0 : delivery.oldestAgeMillis();
        return checkpoint.isHeld()
                ? Optional.of(totals.status(mapping(), ageMillis, context.port().wallMillis()))
                : Optional.empty();
    }

    private void step(boolean isTick) {
        if (isDone) {
            return;
        }
        retireDelivery();
        keepTrimAlarm();
        if (isCalling || checkpoint.isBusy()) {
            return;
        }
        if (wanted.isDeleting() && !isLeaving) {
            isCalling = true;
            new MappingStore(table).remove(mapping(), this::finish, this::failed);
        } else if (isLeaving && !hasClaimed) {
            finish();
        } else if (!checkpoint.isHeld()) {
            claim();
        } else if (isLeaving && delivery == null) {
            checkpoint.release(beginSave(), this::finish, this::failed);
        } else {
            apply();
            if (appliedRevision > saved.appliedRevision() || (isTick && hasChanges())) {
                checkpoint.save(beginSave(), this::stored, this::failed);
            }
        }
    }

    /** An update acknowledges the alarm, unless it pauses or resumes the mapping. */
    private void keepTrimAlarm() {
        if (wanted.transition() == StoredMapping.State.ENABLING
                || wanted.transition() == StoredMapping.State.DISABLING) {
            totals.keepTrimAlarm(seenRevision, mapping().revision());
        }
        seenRevision = Math.max(seenRevision, mapping().revision());
    }

    private void retireDelivery() {
        Delivery running = delivery;
        if (running == null) {
            return;
        }
        if (isLeaving || running.hasEnded() || running.isOutdated(mapping())) {
            running.close();
        }
        if (running.isDrained()) {
            cursors = running.cursors();
            retries = running.retries();
            stopReason = running.hasEnded() ? Optional.of(STREAM_ENDED) : stopReason;
            delivery = null;
        }
    }

    private void apply() {
        Mapping mapping = mapping();
        if (delivery == null && mapping.revision() >= revisionMin) {
            // LATEST is taken when the mapping is first enabled. TRIM_HORIZON is taken at once, so
            // that records which are lost before that are counted.
            boolean awaitsStart =
                    cursors.isEmpty()
                            && !mapping.settings().isEnabled()
                            && mapping.startingPosition() == Mapping.StartingPosition.LATEST;
            if (stopReason.isPresent() || awaitsStart) {
                appliedRevision = mapping.revision();
                return;
            }
            retries = retriesRevision == mapping.revision() ? retries : List.of();
            retriesRevision = mapping.revision();
            Delivery.Start start = new Delivery.Start(mapping, cursors, retries, totals);
            Runnable changed = () -> context.port().after(0, () -> step(false));
            delivery = new Delivery(context, start, function, changed);
            delivery.start();
        }
        if (delivery != null && !delivery.isStarting()) {
            appliedRevision = delivery.mapping().revision();
        }
    }

    private void claim() {
        isCalling = true;
        table.get(
                key(),
                found ->
                        found.filter(MappingItems::hasMapping)
                                .ifPresentOrElse(this::claimIfFree, this::finish),
                this::failed);
    }

    private void claimIfFree(Item item) {
        String other = FencedCheckpoint.holderOf(item);
        if (other.isEmpty() || other.equals(holder)) {
            claim(item);
            return;
        }
        table.get(
                Leases.keyOfProcess(other),
                process -> {
                    if (process.isEmpty()) {
                        claim(item);
                    } else {
                        hasClaimed = false;
                        isCalling = false;
                    }
                },
                this::failed);
    }

    private void claim(Item item) {
        StoredMapping stored = MappingItems.decode(item);
        revisionMin = stored.mapping().revision();
        saved = stored.progress();
        appliedRevision = saved.appliedRevision();
        stopReason = saved.stopReason();
        totals = new DeliveryTotals(saved);
        cursors = new ArrayList<>();
        if (item.get("checkpoint") instanceof AttributeValue.B(Bytes bytes)) {
            BinaryReader reader = new BinaryReader(bytes);
            if (reader.readByte() != CHECKPOINT_FORMAT) {
                throw new MalformedEncodingException("unknown format of a mapping's checkpoint");
            }
            totals.read(reader);
            while (reader.remaining() > 0) {
                cursors.add(Cursor.read(reader));
            }
        }
        MappingFailures past =
                item.get("failures") instanceof AttributeValue.B(Bytes bytes)
                        ? MappingFailures.decode(bytes)
                        : MappingFailures.NONE;
        totals.discardedAtMillis = past.discardedAtMillis();
        retries = past.retries();
        retriesRevision = past.revision();
        seenRevision = appliedRevision;
        savedCursors = cursors;
        hasClaimed = true;
        isCalling = false;
        checkpoint.claim(Optional.of(item), beginSave(), this::stored, this::failed);
    }

    private MappingProgress progress() {
        // Between two holders the last result stays as it is.
        String result =
                delivery != null
                        ? delivery.result()
                        : isRunning() ? totals.outcome : saved.lastResult();
        return totals.progress(appliedRevision, result, stopReason);
    }

    private List<Cursor> cursors() {
        return delivery == null ? cursors : delivery.cursors();
    }

    private boolean hasChanges() {
        return checkpoint.isInDoubt()
                || !progress().equals(saved)
                || totals.invocations != savedInvocations
                || totals.unread != savedUnread
                || (context.port().nowNanos() - savedAtNanos >= IDLE_SAVE_NANOS
                        && !cursors().equals(savedCursors));
    }

    /** Returns the attributes to write, and notes their values as saved. */
    private Map<String, AttributeValue> beginSave() {
        MappingProgress progress = progress();
        List<Cursor> reached = cursors();
        checkFollowsSaved(progress, reached);
        saved = progress;
        savedCursors = reached;
        savedInvocations = totals.invocations;
        savedUnread = totals.unread;
        savedAtNanos = context.port().nowNanos();
        return attributes();
    }

    /** No save takes a count or a cursor back. */
    private void checkFollowsSaved(MappingProgress next, List<Cursor> reached) {
        Invariants.check(
                next.delivered() >= saved.delivered()
                        && next.givenUp() >= saved.givenUp()
                        && next.trimmed() >= saved.trimmed(),
                "a mapping's counts only rise",
                saved,
                next);
        Map<String, Cursor> before = new TreeMap<>();
        savedCursors.forEach(cursor -> before.put(cursor.shardId(), cursor));
        for (Cursor cursor : reached) {
            Cursor old = before.getOrDefault(cursor.shardId(), cursor);
            Invariants.check(
                    cursor.lowestLsn() >= old.lowestLsn(),
                    "a saved cursor never goes back",
                    old,
                    cursor);
        }
    }

    private Map<String, AttributeValue> attributes() {
        BinaryWriter writer = new BinaryWriter();
        writer.writeByte(CHECKPOINT_FORMAT);
        totals.write(writer);
        savedCursors.forEach(cursor -> cursor.write(writer));
        Map<String, AttributeValue> all = new TreeMap<>();
        all.put("checkpoint", new AttributeValue.B(writer.toBytes()));
        all.put("progress", MappingItems.encode(saved));
        if (context.port().featureLevel() >= FeatureLevel.TRIGGER_LEASE_TRANSFERS) {
            List<BatchRetry> open = delivery == null ? retries : delivery.retries();
            MappingFailures now =
                    new MappingFailures(totals.discardedAtMillis, retriesRevision, open);
            all.put("failures", new AttributeValue.B(now.encode()));
        }
        return all;
    }

    private void stored() {
        failures = 0;
        step(false);
    }

    /** The next tick tries again. */
    private void failed(ApiError error) {
        isCalling = false;
        if (++failures % FAILURES_PER_WARNING == 0) {
            context.port()
                    .warn(
                            "the state of event source mapping "
                                    + mapping().uuid()
                                    + " cannot be saved: "
                                    + error.message());
        }
        if (checkpoint.isLost()) {
            finish();
        }
    }

    private void finish() {
        isDone = true;
        if (delivery != null) {
            delivery.close();
        }
        whenDone.run();
    }

    private ConsumerTable.ItemKey key() {
        return MappingStore.key(mapping().accountId(), mapping().uuid());
    }
}
