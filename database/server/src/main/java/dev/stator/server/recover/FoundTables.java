package dev.stator.server.recover;

import dev.stator.controlplane.autoadmin.records.SystemItems;
import dev.stator.controlplane.autoadmin.records.SystemTables;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.table.CanaryAccount;
import dev.stator.model.table.SystemAccount;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableStatus;
import dev.stator.router.transactions.LedgerRecord;
import dev.stator.server.recover.RecoveryFinding.Kind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The tables of the stopped nodes, as the system group and the replicas name them. */
final class FoundTables implements TableSource {
    private final List<FoundTable> tables = new ArrayList<>();
    private final List<RecoveryFinding> findings = new ArrayList<>();
    private final OpenTransactions transactions;

    FoundTables(StoppedNodes nodes, ProgressReporter progress) throws IOException {
        progress.begin("reading the list of tables");
        KnownGroups groups = new KnownGroups(nodes.all());
        SystemTables system = new SystemTables();
        TableItems items = new TableItems(groups.keySpansOf(SystemItems.TABLE));
        items.read((_, item) -> system.add(item), progress);
        findings.addAll(items.findings());
        Set<Long> named = new HashSet<>(List.of(SystemItems.TABLE));
        system.dropped().forEach(record -> addIds(record, named));
        List<KeySpan> ledger = List.of();
        for (TableRecord record : system.live()) {
            TableDescriptor table = record.table();
            addIds(record, named);
            groups.add(table);
            if (CanaryAccount.owns(table) || SystemAccount.isConsumersTable(table)) {
                continue;
            }
            List<KeySpan> keySpans = groups.keySpansOf(table.id().value());
            if (LedgerRecord.isLedger(table)) {
                ledger = keySpans;
            } else if ((table.status() == TableStatus.DELETING && !mayBeOnlyCopy(table, keySpans))
                    || table.isClosed()
                    || table.isNewReplica()) {
                String why =
                        table.isClosed()
                                ? "a restore or an import was still loading it"
                                : table.isNewReplica()
                                        ? "it was a new replica, and had only some of the items"
                                        : "it was being deleted";
                findings.add(
                        new RecoveryFinding(
                                Kind.NOTE,
                                "%s/%s is left out: %s"
                                        .formatted(table.accountId(), table.name(), why)));
            } else {
                tables.add(new FoundTable(table.id(), Optional.of(record), keySpans));
            }
        }
        // If the list of tables is known to be complete, unlisted replicas belong to deleted
        // tables.
        if (findings.stream().anyMatch(it -> it.isLoss() || it.kind() == Kind.UNCONFIRMED)) {
            groups.presentTables().stream()
                    .filter(id -> !named.contains(id))
                    .map(id ->
                            new FoundTable(
                                    new TableId(id), Optional.empty(), groups.keySpansOf(id)))
                    .forEach(tables::add);
        }
        tables.sort(Comparator.comparing(FoundTable::toString));
        transactions = new OpenTransactions(tables, ledger, progress);
    }

    /**
     * Returns whether a table that is being deleted may hold the only copy of its items. It keeps
     * them until the archive has them for its system backup.
     */
    private static boolean mayBeOnlyCopy(TableDescriptor table, List<KeySpan> keySpans) {
        return table.settings().recovery() != null && !keySpans.isEmpty();
    }

    private static void addIds(TableRecord record, Set<Long> ids) {
        record.table().partitionsByOwner().keySet().forEach(id -> ids.add(id.value()));
    }

    @Override
    public List<FoundTable> all() {
        return tables;
    }

    /** Returns what the list of tables may lack. */
    List<RecoveryFinding> findings() {
        return findings;
    }

    @Override
    public RecoveryReport.TableSection read(
            FoundTable table, TableItems.ItemSink sink, ProgressReporter progress)
            throws IOException {
        return read(table, sink, VerifyState.none(), progress);
    }

    /** Like {@link #read}, but resumes from the checkpoints, and keeps no item. */
    RecoveryReport.TableSection check(
            FoundTable table, VerifyState state, ProgressReporter progress) throws IOException {
        return read(table, (_, _) -> {}, state, progress);
    }

    private RecoveryReport.TableSection read(
            FoundTable table,
            TableItems.ItemSink sink,
            VerifyState state,
            ProgressReporter progress)
            throws IOException {
        progress.begin("reading " + table);
        TableItems items = new TableItems(table.keySpans(), transactions.committed());
        items.read(sink, state, progress);
        List<RecoveryFinding> all = items.findings();
        all.addAll(transactions.findingsOf(table.id()));
        if (table.record().isEmpty()) {
            all.add(
                    new RecoveryFinding(
                            Kind.MISSING,
                            "its name and settings; it may also be a global index, the ledger of"
                                    + " transactions or a deleted table"));
        }
        return new RecoveryReport.TableSection(table, items.count(), items.newestMicros(), all);
    }
}
