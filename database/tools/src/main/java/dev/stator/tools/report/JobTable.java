package dev.stator.tools.report;

import dev.stator.model.admin.JobCall.Job;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Formats the response of ListJobs, one line for each job. */
public record JobTable(List<Job> jobs) {
    private static final String ROW = "%-6s %-9s %-20s %5s %12s %10s  %s";
    private static final double MIB = 1 << 20;

    /**
     * Returns the latest job that restores a table of this name, in this account if one is given.
     */
    public JobTable restoring(String target, Optional<String> account) {
        return new JobTable(
                jobs.reversed().stream()
                        .filter(job -> target.equals(job.target()))
                        .filter(job -> account.stream().allMatch(job.account()::equals))
                        .limit(1)
                        .toList());
    }

    /** Returns whether there are jobs, and all have ended. */
    public boolean haveEnded() {
        return !jobs.isEmpty() && jobs.stream().allMatch(job -> job.ended().isPresent());
    }

    /** Returns whether a job has failed or was cancelled. */
    public boolean hasFailure() {
        return jobs.stream()
                .anyMatch(job -> job.ended().isPresent() && !job.state().equals("DONE"));
    }

    /** Returns a line for each job that has not ended. */
    public List<String> unfinished() {
        return jobs.stream().filter(job -> job.ended().isEmpty()).map(JobTable::row).toList();
    }

    public String asText() {
        List<String> lines = new ArrayList<>();
        lines.add(ROW.formatted("job", "state", "started", "done", "items", "MiB", "what"));
        jobs.forEach(job -> lines.add(row(job)));
        return String.join(System.lineSeparator(), lines);
    }

    private static String row(Job job) {
        return ROW.formatted(
                job.job(),
                job.state().toLowerCase(Locale.ROOT),
                job.started().truncatedTo(ChronoUnit.SECONDS),
                job.percent().map(percent -> percent + "%").orElse("-"),
                job.items(),
                String.format(Locale.ROOT, "%.1f", job.bytes() / MIB),
                subject(job) + (job.detail().isEmpty() ? "" : ": " + job.detail()));
    }

    private static String subject(Job job) {
        String errors = job.errors().map(count -> " (" + count + " not imported)").orElse("");
        return job.restoreTime()
                .map(time -> "restore %s to %s as %s".formatted(job.source(), time, job.target()))
                .orElse(
                        "%s %s to %s%s"
                                .formatted(
                                        job.kind().toLowerCase(Locale.ROOT),
                                        job.source(),
                                        job.target(),
                                        errors));
    }
}
