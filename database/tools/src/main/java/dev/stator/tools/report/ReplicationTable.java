package dev.stator.tools.report;

import dev.stator.model.admin.ReplicationCall.PeerRegion;
import dev.stator.model.admin.ReplicationCall.RemovedReplica;
import dev.stator.model.admin.ReplicationCall.ReplicatedTable;
import dev.stator.model.admin.ReplicationCall.Replication;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Formats the responses of ListReplication, one line for each table and remote region. */
public record ReplicationTable(Replication answer) {
    private static final String ROW = "%-30s %-15s %-12s %10s %8s %-20s %5s %-20s %8s %-20s %7s";

    public String asText() {

        List<String> lines = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        lines.add(
                answer.tables().isEmpty()
                        ? "there are no global tables"
                        : ROW.formatted(
                                "table",
                                "to region",
                                "state",
                                "latency ms",
                                "pending",
                                "arrived up to",
                                "round",
                                "verified",
                                "findings",
                                "received up to",
                                "stale s"));
        for (ReplicatedTable table : answer.tables()) {
            table.peers().forEach(remote -> lines.add(row(table, remote)));
            table.peers().forEach(remote -> addNotes(nameOf(table), remote, notes));
            if (table.roundOverdue()) {
                notes.add(
                        "%s: round %d has not ended since %s, so no tombstones are purged"
                                .formatted(
                                        nameOf(table),
                                        table.round(),
                                        time(Optional.of(table.roundBegan()))));
            }
        }
        lines.addAll(notes);
        answer.ended()
                .forEach(table ->
                        lines.add(
                                "%s/%s: %s"
                                        .formatted(
                                                table.account(), table.table(), table.describe())));
        answer.lost()
                .forEach(table ->
                        lines.add(
                                "%s/%s: %s"
                                        .formatted(
                                                table.account(), table.table(), table.describe())));
        for (RemovedReplica removed : answer.removed()) {
            lines.add(
                    "%s/%s: parted from %s at %s; versions are %s"
                            .formatted(
                                    removed.account(),
                                    removed.table(),
                                    removed.region(),
                                    time(Optional.of(removed.since())),
                                    removed.keepsVersions() ? "kept" : "gone"));
        }
        return String.join(System.lineSeparator(), lines);
    }

    /**
     * @param name NAME or ACCOUNT/NAME; null for every table
     */
    public static boolean isNamed(@Nullable String name, String account, String table) {
        return name == null || name.equals(table) || name.equals(account + "/" + table);
    }

    public static String nameOf(ReplicatedTable table) {
        return table.account() + "/" + table.table();
    }

    private static String row(ReplicatedTable table, PeerRegion remote) {
        return ROW.formatted(
                nameOf(table),
                remote.region(),
                remote.state().name().toLowerCase(Locale.ROOT).replace('_', ' '),
                remote.latencyMillis(),
                remote.pendingRecords(),
                time(remote.arrivedUpTo()),
                table.round(),
                time(remote.verified()),
                remote.findingCount(),
                time(remote.receivedUpTo()),
                remote.lag()
                        .stalenessMillis()
                        .map(millis -> Long.toString(millis / 1_000))
                        .orElse("-"));
    }

    private static void addNotes(String name, PeerRegion remote, List<String> notes) {
        String prefix = name + " to " + remote.region() + ": ";
        remote.cause().ifPresent(cause -> notes.add(prefix + cause.replaceAll("\\p{Cc}", " ")));
        if (remote.state().isWorking() && !remote.lag().caughtUp()) {
            notes.add("%s: this region has not caught up with %s".formatted(name, remote.region()));
        }
        remote.findings()
                .forEach(found ->
                        notes.add(
                                "%sfound at %s: %s"
                                        .formatted(
                                                prefix,
                                                time(Optional.of(found.found())),
                                                found.describe())));
        if (remote.peerFindingCount() > 0) {
            notes.add(
                    "%s: findings of region %s: %d; run this command there for their evidence"
                            .formatted(name, remote.region(), remote.peerFindingCount()));
        }
    }

    private static String time(Optional<Instant> time) {
        return time.map(it -> it.truncatedTo(ChronoUnit.SECONDS).toString()).orElse("-");
    }
}
