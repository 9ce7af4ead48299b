package dev.stator.tools.report;

import dev.stator.interchange.json.OperatorCallJson;
import dev.stator.model.admin.JobCall.EntryState;
import dev.stator.model.admin.JobCall.PlanEntry;
import dev.stator.model.admin.JobCall.PlanPage;
import dev.stator.model.admin.JobCall.PlanSummary;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/**
 * All pages of RestoreCluster: what can be restored from an old archive, what is lost, and the
 * state of each entry.
 */
public final class ClusterRestorePlan {
    /** A healthy cluster's archive is at most so far behind. */
    private static final Duration LAG_MAX = Duration.ofMinutes(5);

    private static final String ROW = "%-9s %-12s  %s";

    /** All state of a cluster that no restore brings back. */
    private static final List<String> NOT_RESTORED =
            List.of(
                    "every change after that time, the recovery windows, and client request tokens",
                    "all triggers, and the records and the ARNs of streams",
                    "replicas in other regions, and pauses of their links",
                    "the settings of throttling, with its quotas",
                    "the lists of jobs, exports, imports and events, the audit log, and the history of metrics",
                    "what the nodes' files set: nodes, access keys, roles, functions and peers");

    private final PlanSummary summary;
    private final int total;
    private final List<PlanEntry> entries = new ArrayList<>();

    public ClusterRestorePlan(PlanPage first) {
        summary = first.summary();
        total = first.total();
        add(first);
    }

    public void add(PlanPage page) {
        entries.addAll(page.entries());
    }

    /** Returns the number of the first entry that the pages lack. */
    public OptionalInt next() {
        return entries.size() < total ? OptionalInt.of(entries.size()) : OptionalInt.empty();
    }

    public PlanSummary summary() {
        return summary;
    }

    public List<PlanEntry> entries() {
        return entries;
    }

    public static String line(PlanEntry entry) {
        String suffix = entry.latest().map(time -> ", " + time).orElse("");
        String what =
                entry.backup()
                        .map(name -> "backup %s of %s%s".formatted(name, entry.table(), suffix))
                        .orElse("table " + entry.table());
        return sanitize(
                ROW.formatted(
                        entry.state().name().toLowerCase(Locale.ROOT).replace('_', ' '),
                        entry.account(),
                        what + (entry.detail().isEmpty() ? "" : ": " + entry.detail())));
    }

    /** Replaces control characters, so that the text is safe to print on a terminal. */
    public static String sanitize(String text) {
        return text.replaceAll("\\p{Cc}", " ");
    }

    /**
     * Returns whether more is lost than the last minutes.
     *
     * @param isTimeGiven whether the operator has chosen the point in time
     */
    public boolean losesMore(boolean isTimeGiven) {
        return entries().stream()
                        .anyMatch(entry ->
                                entry.state() == EntryState.LOST
                                        || entry.state() == EntryState.TAKEN)
                || (!isTimeGiven && (isBehind(restoreTime()) || !summary.damage().isEmpty()));
    }

    private Instant restoreTime() {
        return summary.restoreTime();
    }

    private boolean isBehind(Instant time) {
        return time.plus(LAG_MAX).isBefore(summary.lastWritten());
    }

    public String asText(boolean isTimeGiven) {
        List<String> lines = new ArrayList<>();
        lines.add(
                "archive   %s, cluster %s, last written %s"
                        .formatted(summary.from(), summary.cluster(), summary.lastWritten()));
        lines.add(
                "time      "
                        + restoreTime()
                        + (isTimeGiven ? ", as given" : ", the latest that is complete"));
        NOT_RESTORED.forEach(what -> lines.add("lost      " + what));
        summary.damage().forEach(damage -> lines.add("damage    " + damage));
        summary.notes().forEach(note -> lines.add("note      " + note));
        if (!isTimeGiven) {
            laterTimeAdvice().ifPresent(advice -> lines.add("note      " + advice));
        }
        lines.replaceAll(ClusterRestorePlan::sanitize);
        lines.add("");
        lines.add(ROW.formatted("state", "account", "what"));
        entries().forEach(entry -> lines.add(line(entry)));
        return String.join(System.lineSeparator(), lines);
    }

    /** Names the tables that hold the restore time back, if the others reach much further. */
    private Optional<String> laterTimeAdvice() {
        List<PlanEntry> tables =
                entries().stream()
                        .filter(entry -> !entry.isBackup() && entry.latest().isPresent())
                        .toList();
        Instant furthest =
                tables.stream()
                        .flatMap(entry -> entry.latest().stream())
                        .max(Comparator.naturalOrder())
                        .orElse(restoreTime());
        Instant recent = furthest.minus(LAG_MAX);
        Map<Boolean, List<PlanEntry>> behind =
                tables.stream()
                        .collect(
                                Collectors.partitioningBy(
                                        entry -> entry.latest().orElseThrow().isBefore(recent)));
        String names =
                behind.getOrDefault(true, List.of()).stream()
                        .map(PlanEntry::key)
                        .collect(Collectors.joining(", "));
        return behind.getOrDefault(false, List.of()).stream()
                .flatMap(entry -> entry.latest().stream())
                .min(Comparator.naturalOrder())
                .filter(_ -> restoreTime().isBefore(recent) && !names.isEmpty())
                .map(later ->
                        "the time is held back by %s; the other tables can be restored with --to %s"
                                .formatted(names, later));
    }

    /** Returns all pages as one. */
    public String asJson() {
        return OperatorCallJson.write(new PlanPage(summary, total, entries)).serialize();
    }
}
