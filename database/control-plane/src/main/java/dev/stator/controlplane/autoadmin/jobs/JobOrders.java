package dev.stator.controlplane.autoadmin.jobs;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.records.JobList;
import dev.stator.controlplane.autoadmin.workers.Workers;
import dev.stator.model.admin.ControlCall;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.jobs.Job;
import dev.stator.protocol.jobs.JobOrder;
import dev.stator.protocol.jobs.JobPart;
import dev.stator.protocol.jobs.JobProgress;
import dev.stator.protocol.jobs.JobWorker;
import dev.stator.protocol.jobs.JobWorker.Report;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Gives the running jobs to this node's worker, and the parts of large ones to other nodes, as far
 * as their {@link JobAttempts} allow. To its caller each job has one order and one report.
 */
final class JobOrders {
    /** Room for the counts of a part that is done, and for the length of its value. */
    private static final int COUNTS_BYTES = 64;

    private final AdminContext context;
    private final Workers workers;
    private final JobWorker worker;
    private final JobAttempts attempts = new JobAttempts();
    private final SortedMap<Long, DividedJob> divided = new TreeMap<>();

    /** The reports of whole jobs and of parts, by the ids of their orders. */
    private final Map<Long, Report> reports = new TreeMap<>();

    private List<JobOrder> assigned = List.of();

    JobOrders(AdminContext context, Workers workers) {
        this.context = context;
        this.workers = workers;
        this.worker = context.host().jobWorker();
    }

    private JobList stored() {
        return context.records().jobs();
    }

    private List<JobPart> storedParts(long job) {
        return stored().parts().getOrDefault(job, List.of());
    }

    boolean isIdle() {
        return assigned.isEmpty() && divided.isEmpty();
    }

    void readReports() {
        reports.clear();
        worker.reports().forEach(report -> reports.put(report.id(), report));
        divided.values().forEach(job -> job.read(reports));
    }

    /** Returns the latest report of a job that has this task. */
    Optional<Report> reportOf(long job, JobOrder.Task task) {
        return stored().parts().containsKey(job)
                ? Optional.ofNullable(divided.get(job))
                        .map(parts -> parts.report(storedParts(job), task))
                : Optional.ofNullable(reports.get(job));
    }

    /**
     * Replaces the jobs to work on.
     *
     * @param isWriting whether the stored list may be changing
     */
    void assign(List<JobOrder> jobs, boolean isWriting) {
        Set<Long> gone = new TreeSet<>(divided.keySet());
        List<JobOrder> wanted = new ArrayList<>();
        for (JobOrder job : jobs) {
            if (stored().parts().containsKey(job.id())) {
                gone.remove(job.id());
                wanted.addAll(
                        divided.computeIfAbsent(
                                        job.id(), id -> new DividedJob(id, workers, attempts))
                                .orders(job, stored(), context.host().jobPartBytesMin()));
            } else {
                wanted.add(job);
            }
        }
        gone.forEach(job -> Objects.requireNonNull(divided.remove(job)).withdraw());
        List<JobOrder> admitted =
                context.records().level() < FeatureLevel.JOB_BOUNDS
                        ? wanted
                        : attempts.admit(wanted, reports, stored(), isWriting);
        List<JobOrder> local = new ArrayList<>();
        for (JobOrder order : admitted) {
            DividedJob job = divided.get(JobPart.jobOf(order.id()));
            if (job == null || !job.delegate(order)) {
                local.add(order);
            }
        }
        assignLocally(local);
    }

    private void assignLocally(List<JobOrder> orders) {
        if (!orders.equals(assigned)) {
            assigned = List.copyOf(orders);
            worker.assign(assigned);
        }
    }

    boolean areAttemptsExhausted(long job) {
        return attempts.areExhausted(job, stored());
    }

    /**
     * Adds the attempts and the parts to the next list. A new job is first to be divided. One that
     * has begun whole stays so, since a deposed worker may still write its files.
     *
     * @param spareBytes by how much the parts may grow. Without room a job stays whole, and a
     *     checkpoint is left out
     */
    JobList complete(JobList next, boolean withProgress, int spareBytes) {
        SortedMap<Long, List<JobPart>> parts = new TreeMap<>(next.parts());
        if (workers.areUsed()) {
            next.jobs().stream()
                    .filter(job -> !job.hasEnded() && stored().find(job.id()).isEmpty())
                    .forEach(job -> parts.put(job.id(), List.of()));
        }
        int leftBytes = spareBytes;
        for (var job : divided.entrySet()) {
            List<JobPart> before = next.parts().get(job.getKey());
            if (before != null) {
                Optional<List<JobPart>> after = job.getValue().updated(before, withProgress);
                if (after.isPresent()
                        && !after.get().equals(before)
                        && sizeOf(after.get()) - sizeOf(before) > Math.max(0, leftBytes)) {
                    after =
                            before.isEmpty()
                                    ? Optional.empty()
                                    : job.getValue()
                                            .updated(before, false)
                                            .map(list ->
                                                    list.stream().map(JobPart::shortened).toList());
                }
                if (!after.equals(Optional.of(before))) {
                    leftBytes -= sizeOf(after.orElse(List.of())) - sizeOf(before);
                    after.ifPresentOrElse(
                            list -> parts.put(job.getKey(), list),
                            () -> parts.remove(job.getKey()));
                }
            }
        }
        return next.withParts(parts).withAttempts(attempts.counts(next));
    }

    /** Returns the bytes that parts take in the list's item, now or when they are done. */
    static int sizeOf(List<JobPart> parts) {
        return parts.stream()
                .mapToInt(part ->
                        Math.max(
                                JobList.encoded(part).size(),
                                JobList.encoded(new JobPart(part.scope(), JobProgress.NONE, true))
                                                .size()
                                        + COUNTS_BYTES))
                .sum();
    }

    /** Returns a running job with its progress as operators see it. */
    Job shown(Job job) {
        DividedJob parts = divided.get(job.id());
        return parts == null ? job : job.at(parts.shown(storedParts(job.id()), job.progress()));
    }

    List<ControlCall.ListedJobParts> listed() {
        return divided.entrySet().stream()
                .filter(job -> !storedParts(job.getKey()).isEmpty())
                .map(job -> job.getValue().listed(storedParts(job.getKey())))
                .toList();
    }

    /**
     * Takes all jobs from this node's worker, because the term ends. Other nodes get no more
     * orders, and give up theirs.
     */
    void end() {
        assignLocally(List.of());
    }
}
