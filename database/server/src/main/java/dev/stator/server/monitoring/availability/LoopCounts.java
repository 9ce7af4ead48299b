package dev.stator.server.monitoring.availability;

import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.protocol.availability.Outage;
import dev.stator.protocol.availability.RequestCounts;
import dev.stator.protocol.availability.Subject;
import dev.stator.protocol.availability.SubjectCounts;
import dev.stator.router.metering.RequestOutcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Counts the requests of one event loop, which owns it. Counting takes no lock, and allocates only
 * for the first request of a table. The loop publishes its counts at each tick. A tick that comes
 * late shows that the loop was frozen.
 */
public final class LoopCounts {
    public static final long TICK_MILLIS = 250;

    /** A shorter pause shows in the latencies only. */
    static final long FROZEN_MILLIS_MIN = 1_500;

    /** A table is evicted if it has had no request between two cleanups. */
    private static final long CLEANUP_TICKS = TimeUnit.SECONDS.toMillis(5) / TICK_MILLIS;

    private static final class SubjectSlot {
        private final Subject subject;
        private final RequestCounts counts = new RequestCounts();
        private boolean isUsed;

        SubjectSlot(Subject subject) {
            this.subject = subject;
        }
    }

    private final SubjectSlot service = new SubjectSlot(Subject.SERVICE);
    private final SubjectSlot others = new SubjectSlot(Subject.Kind.TABLE.others());

    /** The tables by account and name. */
    private final Map<String, Map<String, SubjectSlot>> accounts = new HashMap<>();

    private int tables;

    /** The slots that have unpublished counts. */
    private final List<SubjectSlot> counted = new ArrayList<>();

    private long ticks;
    private OptionalLong tickNanos = OptionalLong.empty();

    private @Nullable LoopCounts accountFailures;

    /** Returns the counts of the failures that raise no alarm of the service or of a table. */
    public LoopCounts accountFailures() {
        if (accountFailures == null) {
            accountFailures = new LoopCounts();
        }
        return accountFailures;
    }

    public void countForService(Access access, RequestOutcome outcome, long nanos) {
        count(service, access, outcome, nanos);
    }

    public void countForTable(
            String account, String table, Access access, RequestOutcome outcome, long nanos) {
        Map<String, SubjectSlot> ofAccount = accounts.get(account);
        SubjectSlot known = ofAccount == null ? null : ofAccount.get(table);
        count(orNew(known, account, table), access, outcome, nanos);
    }

    private SubjectSlot orNew(@Nullable SubjectSlot known, String account, String table) {
        if (known != null) {
            return known;
        }
        if (tables >= SubjectCounts.SUBJECTS_MAX || table.length() > Subject.NAME_LENGTH_MAX) {
            return others;
        }
        SubjectSlot slot = new SubjectSlot(Subject.table(account, table));
        accounts.computeIfAbsent(account, _ -> new HashMap<>()).put(table, slot);
        tables++;
        return slot;
    }

    private void count(SubjectSlot slot, Access access, RequestOutcome outcome, long nanos) {
        if (slot.counts.requests() == 0) {
            counted.add(slot);
        }
        slot.counts
                .of(access)
                .add(
                        1,
                        outcome == RequestOutcome.FAILED ? 1 : 0,
                        outcome == RequestOutcome.THROTTLED ? 1 : 0,
                        nanos);
    }

    /**
     * Publishes the counts. The loop calls it every {@link #TICK_MILLIS}.
     *
     * @param nanos a monotonic clock, so that a jump of the wall clock is no freeze
     */
    public void tick(Measurements measurements, long nowMillis, long nanos) {
        long pauseMillis = TimeUnit.NANOSECONDS.toMillis(nanos - tickNanos.orElse(nanos));
        if (pauseMillis >= FROZEN_MILLIS_MIN) {
            measurements.add(new Outage(nowMillis - pauseMillis, nowMillis, Outage.Cause.FROZEN));
        }
        tickNanos = OptionalLong.of(nanos);
        measurements.onTick(this, nowMillis);
        drainTo((subject, counts) -> measurements.add(subject, counts, nowMillis));
        accountFailures()
                .drainTo((subject, counts) ->
                        measurements.addAccountFailures(subject, counts, nowMillis));
    }

    private void drainTo(BiConsumer<Subject, RequestCounts> sink) {
        for (SubjectSlot slot : counted) {
            sink.accept(slot.subject, slot.counts);
            slot.counts.clear();
            slot.isUsed = true;
        }
        counted.clear();
        if (++ticks % CLEANUP_TICKS == 0) {
            evictIdleTables();
        }
    }

    private void evictIdleTables() {
        tables = 0;
        for (Map<String, SubjectSlot> ofAccount : accounts.values()) {
            ofAccount.values().removeIf(slot -> !slot.isUsed);
            ofAccount.values().forEach(slot -> slot.isUsed = false);
            tables += ofAccount.size();
        }
        accounts.values().removeIf(Map::isEmpty);
    }
}
