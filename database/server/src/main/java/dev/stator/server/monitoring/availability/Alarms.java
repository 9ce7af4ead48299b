package dev.stator.server.monitoring.availability;

import dev.stator.protocol.alarms.Alarm;
import dev.stator.protocol.alarms.AlarmKind;
import dev.stator.protocol.alarms.AlarmRegistry;
import dev.stator.protocol.alarms.BurnRates;
import dev.stator.protocol.alarms.Condition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The alarms of this process. It gathers the conditions on a virtual thread, and logs the alarms.
 */
public final class Alarms {
    private static final Logger LOG = LoggerFactory.getLogger(Alarms.class);
    private static final long CHECK_INTERVAL_MILLIS = 1_000;

    /** Counts wait for so many looks, since requests fail before their node counts as unheard. */
    private static final int DELAY_CHECKS = 3;

    /** The requests that were under way to a lost node have ended within this time. */
    private static final long FAILOVER_SECONDS = 5;

    /** Each zone may fail over in turn. More failovers in this time count for the burn rates. */
    private static final int FAILOVERS_MAX = 3;

    private static final long FAILOVERS_WITHIN_SECONDS = 180;

    private final Measurements measurements;
    private final List<Supplier<List<Condition>>> sources = new CopyOnWriteArrayList<>();
    private final BurnRates burnRates = new BurnRates();
    private final AlarmRegistry registry = new AlarmRegistry();
    private final Thread thread = Thread.ofVirtual().name("alarms").unstarted(this::run);
    private final Deque<CountSample> delayed = new ArrayDeque<>();
    private final AtomicBoolean hasFailedOver = new AtomicBoolean();

    /** The seconds of the latest failovers that were left out. */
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

    /** A node has lost its leases, be it this one or another. Any thread may call this. */
    public void onFailover() {
        hasFailedOver.set(true);
    }

    /** Returns the alarms that have ended lately, and then those that fire. */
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
        if (!thread.isInterrupted()) { // What a stopping process sees of itself is no alarm.
            List<Alarm> toLog = registry.update(conditions, nowMillis, monotonicMillis);
            all = registry.all();
            toLog.forEach(Alarms::log);
        }
    }

    private static long count(List<Condition> conditions, AlarmKind kind) {
        return conditions.stream().filter(each -> each.kind() == kind).count();
    }

    /** Leaves out the seconds around a failover, and around this node's return from a silence. */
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
        return burnRates.conditions(second);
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
