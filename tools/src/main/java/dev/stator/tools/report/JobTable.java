package dev.stator.tools.report;

import dev.stator.interchange.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The answer of ListJobs, for people to read: a line for each job. */
public final class JobTable {
    private static final String ROW = "%-6s %-9s %-20s %5s %12s %10s  %s";
    private static final double MIB = 1 << 20;

    private final List<Json> jobs;

    private JobTable(List<Json> jobs) {
        this.jobs = jobs;
    }

    /**
     * @param json an object with the member Jobs, a list of objects
     */
    public static JobTable of(String json) {
        return new JobTable(Json.parse(json).member("Jobs").list());
    }

    /**
     * Returns the latest job that restores a table of this name, in this account if one is given.
     */
    public JobTable restoring(String target, Optional<String> account) {
        return new JobTable(
                jobs.reversed().stream()
                        .filter(job -> target.equals(job.member("Target").text()))
                        .filter(job ->
                                account.isEmpty()
                                        || account.get().equals(job.member("Account").text()))
                        .limit(1)
                        .toList());
    }

    /** Returns whether there are jobs, and all have ended. */
    public boolean haveEnded() {
        return !jobs.isEmpty() && jobs.stream().allMatch(job -> job.member("Ended").isPresent());
    }

    /** Returns whether a job has failed or was cancelled. */
    public boolean hasFailure() {
        return jobs.stream()
                .anyMatch(job ->
                        job.member("Ended").isPresent()
                                && !"DONE".equals(job.member("State").text()));
    }

    /** Returns a line for each job that has not ended. */
    public List<String> unfinished() {
        return jobs.stream()
                .filter(job -> !job.member("Ended").isPresent())
                .map(JobTable::row)
                .toList();
    }

    public String forPeople() {
        List<String> lines = new ArrayList<>();
        lines.add(ROW.formatted("job", "state", "started", "done", "items", "MiB", "what"));
        jobs.forEach(job -> lines.add(row(job)));
        return String.join(System.lineSeparator(), lines);
    }

    private static String row(Json job) {
        String detail = job.member("Detail").text();
        return ROW.formatted(
                job.member("Job").text(),
                job.member("State").text().toLowerCase(Locale.ROOT),
                job.member("Started").text().replaceFirst("\\.\\d+", ""),
                job.member("Percent").isPresent() ? job.member("Percent").text() + "%" : "-",
                job.member("Items").text(),
                String.format(Locale.ROOT, "%.1f", job.member("Bytes").number() / MIB),
                subject(job) + (detail.isEmpty() ? "" : ": " + detail));
    }

    private static String subject(Json job) {
        String kind = job.member("Kind").text().toLowerCase(Locale.ROOT);
        if (kind.equals("export") || kind.equals("import")) {
            String errors =
                    job.member("Errors").isPresent()
                            ? " (" + job.member("Errors").text() + " not imported)"
                            : "";
            return "%s %s to %s%s"
                    .formatted(
                            kind, job.member("Source").text(), job.member("Target").text(), errors);
        }
        return kind.equals("restore")
                ? "restore %s to %s as %s"
                        .formatted(
                                job.member("Source").text(),
                                job.member("RestoreTime").text(),
                                job.member("Target").text())
                : kind;
    }
}
