package dev.stator.controlplane.autoadmin.jobs;

import dev.stator.controlplane.autoadmin.records.JobList;
import dev.stator.protocol.jobs.JobOrder;
import dev.stator.protocol.jobs.JobPart;
import dev.stator.protocol.jobs.JobProgress;
import dev.stator.protocol.jobs.JobWorker.Report;
import dev.stator.protocol.jobs.JobWorker.State;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Keeps a job that crashes its process from crashing one node after the other. For each job, or
 * each part of it, it counts the attempts that have stored no progress. An attempt ends with its
 * term or its worker. At {@link #MAX} the job fails.
 *
 * <p>A crash may leave no chance to run a handler, so the raised count is stored before the worker
 * may run the job. The raise is undone while the job waits, and progress clears the count.
 *
 * <p>A crash also counts against the other running jobs. So jobs whose count has reached {@link
 * #ISOLATE_AFTER} begin one after the other, the lowest count first.
 */
final class JobAttempts {
    static final int MAX = 5;
    static final String FAILURE =
            "The job was begun "
                    + MAX
                    + " times, and each time its node stopped or lost the lead before the job made progress";

    private static final int ISOLATE_AFTER = 2;

    /** What this term knows of a job that it has begun. */
    private static final class Attempt {
        final int before;
        final JobProgress from;
        boolean isWaiting;
        boolean hasProgressed;
        boolean isCounted;
        boolean isAssigned;

        Attempt(int before, JobProgress from) {
            this.before = before;
            this.from = from;
        }

        int count() {
            return hasProgressed ? 0 : isWaiting ? before : before + 1;
        }
    }

    private final SortedMap<Long, Attempt> begun = new TreeMap<>();

    /**
     * Returns the orders that the worker may have, those of isolated jobs first.
     *
     * @param isWriting whether the stored counts may be changing
     */
    List<JobOrder> admit(
            List<JobOrder> wanted, Map<Long, Report> reports, JobList stored, boolean isWriting) {
        begun.keySet().removeIf(id -> !stored.isRunning(JobPart.jobOf(id)));
        // A job without an order waits for something other than the worker.
        begun.values().forEach(attempt -> attempt.isWaiting = true);
        List<JobOrder> orders = new ArrayList<>();
        for (JobOrder order : wanted) {
            Attempt attempt = begun.get(order.id());
            if (attempt == null) {
                continue;
            }
            Report report =
                    reports.getOrDefault(
                            order.id(), new Report(order.id(), State.RUNNING, attempt.from, ""));
            attempt.isWaiting = report.state() == State.WAITING;
            attempt.hasProgressed |=
                    report.state() == State.DONE || !report.progress().equals(attempt.from);
            attempt.isCounted |= !isWriting && countOf(order.id(), stored) > attempt.before;
            attempt.isAssigned |= attempt.isCounted;
            if (attempt.isAssigned) {
                boolean mayRun = attempt.hasProgressed || (attempt.isCounted && !attempt.isWaiting);
                orders.add(
                        attempt.count() > ISOLATE_AFTER ? 0 : orders.size(), order.counted(mayRun));
            }
        }
        begun.values().forEach(attempt -> attempt.isCounted &= !attempt.isWaiting);
        wanted.stream()
                .filter(order -> !begun.containsKey(order.id()))
                .sorted(Comparator.comparingInt(order -> countOf(order.id(), stored)))
                .forEachOrdered(order -> begin(order, countOf(order.id(), stored)));
        return orders;
    }

    private void begin(JobOrder order, int before) {
        if (before < ISOLATE_AFTER
                || (before < MAX
                        && begun.values().stream()
                                .noneMatch(other ->
                                        !other.isWaiting && other.count() > ISOLATE_AFTER))) {
            begun.put(order.id(), new Attempt(before, order.from()));
        }
    }

    private static int countOf(long id, JobList stored) {
        return stored.attempts().getOrDefault(id, 0);
    }

    /** Ends the attempt of a part that its worker has lost. Its stored count stays. */
    void end(long id) {
        begun.remove(id);
    }

    boolean areExhausted(long job, JobList stored) {
        return stored.attempts().entrySet().stream()
                .anyMatch(count ->
                        JobPart.jobOf(count.getKey()) == job
                                && count.getValue() >= MAX
                                && !begun.containsKey(count.getKey()));
    }

    /** Returns the counts that the list should have. */
    SortedMap<Long, Integer> counts(JobList list) {
        SortedMap<Long, Integer> counts = new TreeMap<>(list.attempts());
        begun.forEach((id, attempt) -> counts.put(id, attempt.count()));
        counts.entrySet()
                .removeIf(count ->
                        count.getValue() == 0 || !list.isRunning(JobPart.jobOf(count.getKey())));
        return counts;
    }
}
