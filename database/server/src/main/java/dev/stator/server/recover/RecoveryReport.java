package dev.stator.server.recover;

import dev.stator.interchange.DisplayText;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Prints what was found, and keeps the totals. */
public final class RecoveryReport {
    private final Consumer<String> out;
    private final Set<RecoveryFinding.Kind> kinds = EnumSet.noneOf(RecoveryFinding.Kind.class);
    private long tables;
    private long items;
    private long newestMicros;
    private boolean hasLoss;
    private String intactVerdict = "every acknowledged write is there";

    /** The result of reading one table. */
    record TableSection(
            FoundTable table, long items, long newestMicros, List<RecoveryFinding> findings) {
        TableSection with(RecoveryFinding more) {
            return new TableSection(
                    table,
                    items,
                    newestMicros,
                    Stream.concat(findings.stream(), Stream.of(more)).toList());
        }
    }

    /**
     * Creates a report.
     *
     * @param out receives lines without control characters
     */
    public RecoveryReport(Consumer<String> out) {
        this.out = out;
    }

    void add(StoppedNodes nodes, FoundTables found) {
        nodes.all().forEach(node -> add(node.describe(), node.findings()));
        add(
                "the list of tables: " + DisplayText.counted(found.all().size(), "table"),
                found.findings());
    }

    void beginArchive() {
        intactVerdict = "each has all items of its point in time";
    }

    void add(TableSection section) {
        tables++;
        items += section.items();
        newestMicros = Math.max(newestMicros, section.newestMicros());
        add(
                section.table() + ": " + DisplayText.counted(section.items(), "item"),
                section.findings());
    }

    private void add(String heading, List<RecoveryFinding> findings) {
        print(heading);
        for (RecoveryFinding finding : findings) {
            print("  " + finding);
            kinds.add(finding.kind());
            hasLoss |= finding.isLoss();
        }
    }

    /** Prints the totals after a word such as "recovered". */
    void finish(String verb) {
        String verdict = intactVerdict;
        if (hasLoss) {
            verdict = "something is missing, stale or torn, as listed above";
        } else if (kinds.contains(RecoveryFinding.Kind.UNCONFIRMED)) {
            verdict = "they may be stale, because other nodes may have later writes";
        }
        if (kinds.contains(RecoveryFinding.Kind.UNCONFIRMED)) {
            warnOfStaleItems();
        }
        print(
                "%s %s with %s: %s"
                        .formatted(
                                verb,
                                DisplayText.counted(tables, "table"),
                                DisplayText.counted(items, "item"),
                                verdict));
    }

    private void warnOfStaleItems() {
        print("WARNING: these directories are too few to prove that they have the last writes.");
        print("  What was written while their nodes were down or behind is not here.");
        print("  Items may be outdated or missing, and deleted ones may be back.");
        if (newestMicros > 0) {
            print(
                    "  The newest item was written at %s. Compare that with the time of the failure."
                            .formatted(Instant.ofEpochMilli(newestMicros / 1_000)));
        }
        print("  If another node's directory is left, even a damaged one, add it to the command.");
    }

    private void print(String line) {
        out.accept(line.replaceAll("\\p{Cc}", " "));
    }

    /** Returns whether something is missing, stale or torn. */
    public boolean hasLoss() {
        return hasLoss;
    }

    public boolean hasDamage() {
        return kinds.contains(RecoveryFinding.Kind.DAMAGED);
    }
}
