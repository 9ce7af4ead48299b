package dev.stator.server.monitoring.availability;

import dev.stator.protocol.alarms.Alarm;
import dev.stator.protocol.alarms.AlarmKind;
import dev.stator.protocol.alarms.AlarmRegistry;
import dev.stator.protocol.alarms.BurnRates;
import dev.stator.protocol.alarms.Condition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Evaluates and logs the alarms of this process, once a second on a virtual thread.
 *
 * <p>Conditions come from the registered sources, and from the burn rates of failed requests. A
 * routine failover fails some requests, and must not raise an alarm. But it is detected only after
 * these have failed. Request counts therefore wait in a short queue before they reach the burn
 * rates, and a failover discards the queue. Only {@link #FAILOVERS_MAX} recent failovers are
 * exempt, so a flapping node still counts.
 *
 * <p>A lost quorum suppresses the conditions that it implies: missing leaders and failing canaries.
 */
public final class Alarms {
    private static final Logger LOG = LoggerFactory.getLogger(Alarms.class);
    private static final long CHECK_INTERVAL_MILLIS = 1_000;

    /**
     * Counts are delayed by this many checks, because requests fail before their node counts as
     * unreachable.
     */
    private static final int DELAY_CHECKS = 3;

    /** The requests that were in flight to a lost node have ended within this time. */
    private static final long FAILOVER_SECONDS = 5;

    /**
     * The number of failovers within {@link #FAILOVERS_WITHIN_SECONDS} that the burn rates ignore.
     * It lets each zone fail over once.
     */
    private static final int FAILOVERS_MAX = 3;

    private static final long FAILOVERS_WITHIN_SECONDS = 180;

    private final Measurements measurements;
    private final List<Supplier<List<Condition>>> sources = new CopyOnWriteArrayList<>();
    private final BurnRates burnRates = new BurnRates();
    private final AlarmRegistry registry = new AlarmRegistry();
    private final Thread thread = Thread.ofVirtual().name("alarms").unstarted(this::run);
    private final Deque<CountSample> delayed = new ArrayDeque<>();
    private final AtomicBoolean hasFailedOver = new AtomicBoolean();

    /** The accounts that tests have dropped since the last check. */
    private final Queue<String> dropped = new ConcurrentLinkedQueue<>();

    /** Those of the last checks. They wait until their last counts have left {@link #delayed}. */
    private final Deque<Set<String>> delayedDrops = new ArrayDeque<>();

    /** The times, in seconds, of the recent failovers that the burn rates have ignored. */
    private final Deque<Long> failovers = new ArrayDeque<>();

    private String ownOutage = "";
    private long outageEndSecond;
    private volatile List<Alarm> all = List.of();

    Alarms(Measurements measurements) {
        this.measurements = measurements;
    }

    /**
     * Adds a source, which is asked each second for all its conditions that hold. It may wait
     * briefly. Any thread may call this.
     */
    public void add(Supplier<List<Condition>> source) {
        sources.add(source);
    }

    /** Records that this node or another one has lost its leases. Any thread may call this. */
    public void onFailover() {
        hasFailedOver.set(true);
    }

    /** Frees the burn rates of an account and its tables, soon. Any thread may call this. */
    public void onAccountDropped(String accountId) {
        dropped.add(accountId);
    }

    /** Returns the alarms that have ended recently, and then those that fire. */
    public List<Alarm> all() {
        return all;
    }

    public void start() {
        thread.start();
    }

    private void run() {
        try {
            while (!thread.isInterrupted()) {
                Thread.sleep(CHECK_INTERVAL_MILLIS);
                check(System.currentTimeMillis(), TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    void check(long nowMillis, long monotonicMillis) {
        List<Condition> conditions = new ArrayList<>();
        for (Supplier<List<Condition>> source : sources) {
            try {
                conditions.addAll(source.get());
            } catch (RuntimeException bug) {
                LOG.error("a source of alarms failed", bug);
            }
        }
        if (count(conditions, AlarmKind.NO_QUORUM) > 0
                || all.stream()
                        .anyMatch(each ->
                                each.fires() && each.name().equals(AlarmKind.NO_QUORUM.title()))) {
            conditions.removeIf(each ->
                    each.kind() == AlarmKind.NO_LEADER || each.kind() == AlarmKind.CANARY_FAILS);
        }
        conditions.addAll(
                burnRateConditions(conditions, TimeUnit.MILLISECONDS.toSeconds(nowMillis)));
        if (!thread.isInterrupted()) { // A stopping process raises no alarms.
            List<Alarm> toLog = registry.update(conditions, nowMillis, monotonicMillis);
            all = registry.all();
            toLog.forEach(Alarms::log);
        }
    }

    private static long count(List<Condition> conditions, AlarmKind kind) {
        return conditions.stream().filter(each -> each.kind() == kind).count();
    }

    /**
     * Updates the burn rates, and returns their conditions. It ignores the seconds around a
     * failover, and around the end of this node's own outage.
     */
    private List<Condition> burnRateConditions(List<Condition> conditions, long second) {
        for (Condition each : conditions) {
            if (each.kind() == AlarmKind.NODE_HAD_OUTAGE && !each.message().equals(ownOutage)) {
                ownOutage = each.message();
                outageEndSecond = second;
            }
        }
        failovers.removeIf(past -> Math.abs(second - past) > FAILOVERS_WITHIN_SECONDS);
        if (hasFailedOver.getAndSet(false)
                && !isInFailover(second)
                && failovers.size() < FAILOVERS_MAX) {
            failovers.add(second);
        }
        delayed.add(measurements.takeForAlarms());
        if (isInFailover(second) || Math.abs(second - outageEndSecond) <= FAILOVER_SECONDS) {
            delayed.clear();
        } else if (delayed.size() > DELAY_CHECKS) {
            for (var ofKind : delayed.remove().kinds().values()) {
                ofKind.forEach((subject, counts) -> burnRates.add(subject, counts, second));
            }
        }
        forgetDroppedAccounts();
        return burnRates.conditions(second);
    }

    private void forgetDroppedAccounts() {
        Set<String> accountIds = new HashSet<>();
        for (String id = dropped.poll(); id != null; id = dropped.poll()) {
            accountIds.add(id);
        }
        delayedDrops.add(accountIds);
        // An event loop may publish the account's last counts after this check.
        if (delayedDrops.size() > DELAY_CHECKS + 1) {
            burnRates.forget(delayedDrops.remove());
        }
    }

    private boolean isInFailover(long second) {
        return !failovers.isEmpty() && Math.abs(second - failovers.getLast()) <= FAILOVER_SECONDS;
    }

    private static void log(Alarm alarm) {
        String name =
                alarm.name() + (alarm.subject().isEmpty() ? "" : " (" + alarm.subject() + ")");
        if (alarm.fires()) {
            LOG.warn(
                    "{} alarm {}: {}. See {}",
                    alarm.severity().word(),
                    name,
                    alarm.message(),
                    alarm.page());
        } else {
            long millis = alarm.untilMillis() - alarm.sinceMillis();
            LOG.info(
                    "alarm {} has ended after {} s", name, TimeUnit.MILLISECONDS.toSeconds(millis));
        }
    }

    void stop() {
        thread.interrupt();
    }
}
