package dev.stator.tools.report;

import dev.stator.interchange.DisplayText;
import dev.stator.model.admin.ControlCall.Backlog;
import dev.stator.model.admin.ControlCall.ListedJobParts;
import dev.stator.model.admin.ControlCall.ListedPart;
import dev.stator.model.admin.ControlCall.ListedWorker;
import dev.stator.model.admin.ControlCall.WorkerListing;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Formats the response of ListWorkers: which node does what of the archive's work and of the jobs.
 */
public record WorkerTable(WorkerListing listing) {
    private static final String ROW = "%-30s %18s %11s  %s";

    /** Returns the lines that follow the archive's; none where work is not divided. */
    public List<String> ofArchive() {
        if (listing.workers().isEmpty()) {
            return List.of();
        }
        List<String> lines =
                new ArrayList<>(
                        List.of(
                                "",
                                ROW.formatted(
                                        "node", "uploads to compact", "parts done", "at present")));
        lines.add(
                ROW.formatted(
                        listing.leader(),
                        backlogOf(listing.leader()),
                        "-",
                        "the archiver: assigns the parts, and does those that no other node can"));
        for (ListedWorker worker : listing.workers()) {
            lines.add(
                    ROW.formatted(
                            worker.node(),
                            backlogOf(worker.node()),
                            worker.doneParts(),
                            activityOf(worker)));
        }
        return lines;
    }

    private String backlogOf(String node) {
        return listing.backlog().stream()
                .filter(each -> each.node().equals(node))
                .map(Backlog::logObjects)
                .findFirst()
                .map(String::valueOf)
                .orElse("-");
    }

    private static String activityOf(ListedWorker worker) {
        String parts =
                worker.parts().isEmpty()
                        ? "idle"
                        : worker.parts().stream()
                                .map(WorkerTable::textOf)
                                .collect(Collectors.joining(", "));
        return parts
                + worker.fault()
                        .map(fault -> "; lost a part: " + DisplayText.text(fault))
                        .orElse("");
    }

    private static String textOf(ListedPart part) {
        return "%s%s for %d s"
                .formatted(
                        part.kind(), part.job().map(job -> " " + job).orElse(""), part.seconds());
    }

    /** Returns the lines that follow the jobs': one for each that is divided. */
    public List<String> ofJobs() {
        List<String> lines = listing.jobs().stream().map(this::lineOf).toList();
        return lines.isEmpty() ? lines : Stream.concat(Stream.of(""), lines.stream()).toList();
    }

    private String lineOf(ListedJobParts job) {
        List<String> nodes =
                new ArrayList<>(job.leaderWorks() ? List.of(listing.leader()) : List.of());
        listing.workers().stream()
                .filter(worker ->
                        worker.parts().stream()
                                .anyMatch(part -> part.job().equals(Optional.of(job.job()))))
                .forEach(worker -> nodes.add(worker.node()));
        return "job %d: %d of %d parts are done%s"
                .formatted(
                        job.job(),
                        job.doneParts(),
                        job.parts(),
                        nodes.isEmpty() ? "" : "; at work: " + String.join(", ", nodes));
    }
}
