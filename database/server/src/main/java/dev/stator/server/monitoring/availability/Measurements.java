package dev.stator.server.monitoring.availability;

import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.protocol.availability.Outage;
import dev.stator.protocol.availability.RequestCounts;
import dev.stator.protocol.availability.Subject;
import dev.stator.protocol.availability.SubjectCounts;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Collects what the event loops and the clients of a process have counted, until the history and
 * the alarms take it. Any thread may call it; no thread waits for a disk while holding its lock.
 */
public final class Measurements {
    /** Further applications of an account are counted together, until the day ends. */
    static final int APPLICATIONS_OF_ACCOUNT_MAX = 100;

    /**
     * While the history's thread is blocked, counts beyond this bound are merged into the latest
     * sample.
     */
    private static final int WAITING_SUBJECTS_MAX = 10_000;

    /** Beyond this bound, a new outage is merged into the latest one. */
    private static final int WAITING_OUTAGES_MAX = 100;

    /** What the history has not taken yet. */
    record HistoryBatch(List<CountSample> samples, List<Outage> outages) {
        HistoryBatch() {
            this(new ArrayList<>(), new ArrayList<>());
        }
    }

    private HistoryBatch forHistory = new HistoryBatch();
    private int waitingSubjects;
    private CountSample forAlarms = new CountSample(0);
    private final Map<Subject.Kind, RequestCounts> totals = new EnumMap<>(Subject.Kind.class);
    private final Map<String, Set<String>> applications = new HashMap<>();
    private long applicationsDay;
    private final Map<LoopCounts, Long> tickMillis = new HashMap<>();

    /** Counts requests of an application, which each took the given time. */
    public void report(Subject subject, Access access, long requests, long failed, long nanosEach) {
        if (failed < 0 || failed > requests) {
            throw new IllegalArgumentException(failed + " failed of " + requests + " requests");
        }
        if (requests > 0) {
            RequestCounts counts = new RequestCounts();
            counts.of(access).add(requests, failed, 0, nanosEach);
            long nowMillis = System.currentTimeMillis();
            add(withinBound(subject, nowMillis), counts, nowMillis);
        }
    }

    private synchronized Subject withinBound(Subject subject, long nowMillis) {
        if (subject.kind() != Subject.Kind.APPLICATION) {
            return subject;
        }
        long day = TimeUnit.MILLISECONDS.toDays(nowMillis);
        if (day != applicationsDay || applications.size() > SubjectCounts.SUBJECTS_MAX) {
            applications.clear();
            applicationsDay = day;
        }
        Set<String> names = applications.computeIfAbsent(subject.account(), _ -> new HashSet<>());
        if (names.size() < APPLICATIONS_OF_ACCOUNT_MAX) {
            names.add(subject.name());
        }
        return names.contains(subject.name())
                ? subject
                : Subject.application(subject.account(), subject.kind().others().name());
    }

    public synchronized void add(Subject subject, RequestCounts counts, long nowMillis) {
        forAlarms.add(subject, counts);
        record(subject, counts, nowMillis);
    }

    /**
     * Adds failures that only their account's alarm should see. An account's counts go to the
     * alarms only, and those of other subjects to the history only.
     */
    synchronized void addAccountFailures(Subject subject, RequestCounts counts, long nowMillis) {
        if (subject.isAccount()) {
            forAlarms.add(subject, counts);
        } else {
            record(subject, counts, nowMillis);
        }
    }

    /** Adds counts to the history only, so that they raise no alarm. */
    public synchronized void record(Subject subject, RequestCounts counts, long nowMillis) {
        long second = TimeUnit.MILLISECONDS.toSeconds(nowMillis);
        List<CountSample> samples = forHistory.samples();
        if (samples.isEmpty()) {
            samples.add(new CountSample(second));
        } else if (samples.getLast().second() != second && waitingSubjects < WAITING_SUBJECTS_MAX) {
            waitingSubjects += samples.getLast().subjects();
            samples.add(new CountSample(second));
        }
        samples.getLast().add(subject, counts);
        totals.computeIfAbsent(subject.kind(), _ -> new RequestCounts()).add(counts);
    }

    /** Adds an outage, or extends an ongoing one. */
    public synchronized void add(Outage outage) {
        List<Outage> outages = forHistory.outages();
        outages.removeIf(known -> known.beginning().equals(outage.beginning()));
        if (outages.size() < WAITING_OUTAGES_MAX) {
            outages.add(outage);
        } else {
            long fromMillis = outages.removeLast().fromMillis();
            outages.add(outage.between(fromMillis, outage.toMillis()));
        }
    }

    synchronized void onTick(LoopCounts loop, long nowMillis) {
        tickMillis.put(loop, nowMillis);
    }

    /** Returns the current time, or the last tick of a frozen event loop. */
    synchronized long servedUntilMillis(long nowMillis) {
        long oldest = tickMillis.values().stream().min(Long::compare).orElse(nowMillis);
        return nowMillis - oldest < LoopCounts.FROZEN_MILLIS_MIN ? nowMillis : oldest;
    }

    synchronized HistoryBatch takeForHistory() {
        HistoryBatch taken = forHistory;
        forHistory = new HistoryBatch();
        waitingSubjects = 0;
        return taken;
    }

    synchronized CountSample takeForAlarms() {
        CountSample taken = forAlarms;
        forAlarms = new CountSample(0);
        return taken;
    }

    /** Returns all that was counted for a kind since the process started. */
    public synchronized RequestCounts total(Subject.Kind kind) {
        RequestCounts copy = new RequestCounts();
        copy.add(totals.getOrDefault(kind, new RequestCounts()));
        return copy;
    }
}
