package dev.stator.tools.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The answer of ListJobs, for people to read: a line for each job. */
public final class JobTable {
    private static final String ROW = "%-6s %-9s %-20s %5s %12s %10s  %s";
    private static final double MIB = 1 << 20;

    private final List<Map<String, String>> jobs;

    private JobTable(List<Map<String, String>> jobs) {
        this.jobs = jobs;
    }

    /**
     * @param json an object with the member Jobs, a list of objects
     */
    public static JobTable of(String json) {
        return new JobTable(FlatObjects.of(json));
    }

    /**
     * Returns the latest job that restores a table of this name, in this account if one is given.
     */
    public JobTable restoring(String target, Optional<String> account) {
        return new JobTable(
                jobs.reversed().stream()
                        .filter(job -> target.equals(job.get("Target")))
                        .filter(job ->
                                account.isEmpty() || account.get().equals(job.get("Account")))
                        .limit(1)
                        .toList());
    }

    /** Returns whether there are jobs, and all have ended. */
    public boolean haveEnded() {
        return !jobs.isEmpty() && jobs.stream().allMatch(job -> job.containsKey("Ended"));
    }

    /** Returns whether a job has failed or was cancelled. */
    public boolean hasFailure() {
        return jobs.stream()
                .anyMatch(job -> job.containsKey("Ended") && !"DONE".equals(job.get("State")));
    }

    /** Returns a line for each job that has not ended. */
    public List<String> unfinished() {
        return jobs.stream().filter(job -> !job.containsKey("Ended")).map(JobTable::row).toList();
    }

    public String forPeople() {
        List<String> lines = new ArrayList<>();
        lines.add(ROW.formatted("job", "state", "started", "done", "items", "MiB", "what"));
        jobs.forEach(job -> lines.add(row(job)));
        return String.join(System.lineSeparator(), lines);
    }

    private static String row(Map<String, String> job) {
        String detail = job.getOrDefault("Detail", "");
        return ROW.formatted(
                job.get("Job"),
                job.getOrDefault("State", "").toLowerCase(Locale.ROOT),
                job.getOrDefault("Started", "").replaceFirst("\\.\\d+", ""),
                job.containsKey("Percent") ? job.get("Percent") + "%" : "-",
                job.get("Items"),
                String.format(
                        Locale.ROOT, "%.1f", Long.parseLong(job.getOrDefault("Bytes", "0")) / MIB),
                subject(job) + (detail.isEmpty() ? "" : ": " + detail));
    }

    private static String subject(Map<String, String> job) {
        String kind = job.getOrDefault("Kind", "").toLowerCase(Locale.ROOT);
        if (kind.equals("export") || kind.equals("import")) {
            String errors =
                    job.containsKey("Errors") ? " (" + job.get("Errors") + " not imported)" : "";
            return "%s %s to %s%s".formatted(kind, job.get("Source"), job.get("Target"), errors);
        }
        return kind.equals("restore")
                ? "restore %s to %s as %s"
                        .formatted(job.get("Source"), job.get("RestoreTime"), job.get("Target"))
                : kind;
    }
}
