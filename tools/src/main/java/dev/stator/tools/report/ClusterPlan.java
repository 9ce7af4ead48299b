package dev.stator.tools.report;

import dev.stator.interchange.json.Json;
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

/** The pages of RestoreCluster: what an old archive restores and loses, and how far that is. */
public final class ClusterPlan {
    /** A healthy cluster's archive is at most so far behind. */
    private static final Duration LAG_MAX = Duration.ofMinutes(5);

    private static final String ROW = "%-9s %-12s  %s";

    private final Json head;
    private final List<Json> entries = new ArrayList<>();

    /** The state of a table or a backup. */
    public enum State {
        READY,
        LEFT_OUT,
        LOST,
        TAKEN,
        RUNNING,
        FAILED,
        DONE
    }

    /** A table or a backup of the old cluster. */
    public record Entry(Json json) {
        public String key() {
            return json.member("Key").text();
        }

        public State state() {
            return State.valueOf(json.member("State").text());
        }

        public boolean isBackup() {
            return !json.member("Backup").text().isEmpty();
        }

        /** Returns whether the command restores it, or has done so. */
        public boolean isRestorable() {
            return switch (state()) {
                case READY, RUNNING, FAILED, DONE -> true;
                case LEFT_OUT, LOST, TAKEN -> false;
            };
        }

        private Optional<Instant> latest() {
            return Optional.of(json.member("Latest").text())
                    .filter(text -> !text.isEmpty())
                    .map(Instant::parse);
        }

        public String forPeople() {
            String table = json.member("Table").text();
            String detail = json.member("Detail").text();
            String what =
                    isBackup()
                            ? "backup %s of %s%s"
                                    .formatted(
                                            json.member("Backup").text(),
                                            table,
                                            latest().map(time -> ", " + time).orElse(""))
                            : "table " + table;
            return plain(
                    ROW.formatted(
                            state().name().toLowerCase(Locale.ROOT).replace('_', ' '),
                            json.member("Account").text(),
                            what + (detail.isEmpty() ? "" : ": " + detail)));
        }
    }

    public ClusterPlan(Json firstPage) {
        head = firstPage;
        add(firstPage);
    }

    public void add(Json page) {
        entries.addAll(page.member("Entries").list());
    }

    /** Returns the number of the first entry that the pages lack. */
    public OptionalInt next() {
        return entries.size() < Integer.parseInt(text("Total"))
                ? OptionalInt.of(entries.size())
                : OptionalInt.empty();
    }

    public List<Entry> entries() {
        return entries.stream().map(Entry::new).toList();
    }

    /** Returns a member of the answer, such as Cluster or RestoreTime. */
    public String text(String member) {
        return head.member(member).text();
    }

    /** Returns a text that cannot steer a terminal. */
    public static String plain(String text) {
        return text.replaceAll("\\p{Cc}", " ");
    }

    /**
     * Returns whether more is lost than the last minutes.
     *
     * @param isMomentGiven whether the operator has chosen the moment
     */
    public boolean losesMore(boolean isMomentGiven) {
        return entries().stream()
                        .anyMatch(entry ->
                                entry.state() == State.LOST || entry.state() == State.TAKEN)
                || (!isMomentGiven
                        && (isBehind(moment()) || !head.member("Damage").list().isEmpty()));
    }

    private Instant moment() {
        return Instant.parse(text("RestoreTime"));
    }

    private boolean isBehind(Instant time) {
        return time.plus(LAG_MAX).isBefore(Instant.parse(text("LastWritten")));
    }

    public String forPeople(boolean isMomentGiven) {
        List<String> lines = new ArrayList<>();
        lines.add(
                "archive   %s, cluster %s, last written %s"
                        .formatted(text("From"), text("Cluster"), text("LastWritten")));
        lines.add(
                "moment    "
                        + moment()
                        + (isMomentGiven ? ", as given" : ", the latest that is whole"));
        lines.add(
                "lost      every change after that moment, the records of streams, and client request tokens");
        head.member("Damage").list().forEach(damage -> lines.add("damage    " + damage.text()));
        head.member("Notes").list().forEach(note -> lines.add("note      " + note.text()));
        if (!isMomentGiven) {
            laterMoment().ifPresent(advice -> lines.add("note      " + advice));
        }
        lines.replaceAll(ClusterPlan::plain);
        lines.add("");
        lines.add(ROW.formatted("state", "account", "what"));
        entries().forEach(entry -> lines.add(entry.forPeople()));
        return String.join(System.lineSeparator(), lines);
    }

    /** Names the tables that hold the moment back, if the others reach much further. */
    private Optional<String> laterMoment() {
        List<Entry> tables =
                entries().stream()
                        .filter(entry -> !entry.isBackup() && entry.latest().isPresent())
                        .toList();
        Instant furthest =
                tables.stream()
                        .flatMap(entry -> entry.latest().stream())
                        .max(Comparator.naturalOrder())
                        .orElse(moment());
        Instant recent = furthest.minus(LAG_MAX);
        Map<Boolean, List<Entry>> behind =
                tables.stream()
                        .collect(
                                Collectors.partitioningBy(
                                        entry -> entry.latest().orElseThrow().isBefore(recent)));
        String names =
                behind.getOrDefault(true, List.of()).stream()
                        .map(Entry::key)
                        .collect(Collectors.joining(", "));
        return behind.getOrDefault(false, List.of()).stream()
                .flatMap(entry -> entry.latest().stream())
                .min(Comparator.naturalOrder())
                .filter(_ -> moment().isBefore(recent) && !names.isEmpty())
                .map(later ->
                        "the moment is held back by %s; the other tables can be restored with --to %s"
                                .formatted(names, later));
    }

    /** Returns all pages as one. */
    public String asJson() {
        List<Json.Member> members = new ArrayList<>();
        for (Json.Member member : ((Json.Obj) head).members()) {
            members.add(
                    member.name().equals("Entries")
                            ? new Json.Member("Entries", new Json.Arr(entries))
                            : member);
        }
        StringBuilder text = new StringBuilder();
        new Json.Obj(members).write(text);
        return text.toString();
    }
}
