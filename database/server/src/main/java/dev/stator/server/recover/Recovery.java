package dev.stator.server.recover;

import dev.stator.controlplane.autoadmin.records.ResourcePolicy;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.interchange.DisplayText;
import dev.stator.model.table.TableStatus;
import dev.stator.replication.Invariants;
import dev.stator.server.config.ConfigException;
import dev.stator.server.recover.RecoveryFinding.Kind;
import dev.stator.server.startup.launch.StartException;
import dev.stator.storageengine.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Writes the tables of stopped nodes or of an archive into files, one table after the other. Where
 * there is a target cluster, each table is imported from its files before the next is written.
 *
 * <p>A resumed run reads all tables again, so its report is complete. It writes and imports only
 * what is not done.
 */
public final class Recovery {
    /**
     * After this many consecutive failed imports, the recovery assumes that the cluster is at
     * fault, and stops.
     */
    private static final int FAILURES_IN_A_ROW_MAX = 3;

    private static final RecoveryFinding WAS_GLOBAL =
            new RecoveryFinding(
                    Kind.NOTE,
                    "it was a global table, and may have writes that no other region has received; compare it with a replica there before you delete it");

    private final RecoveryPlan plan;
    private final RecoveryReport report;
    private final ProgressReporter progress;
    private Map<String, Map<String, String>> keys = Map.of();
    private int failuresInARow;
    private boolean hasFailed;
    private boolean keepsFiles;

    /**
     * What to recover, and where to.
     *
     * @param accounts the accounts to recover; all if it is empty
     * @param tables the names of the tables to recover; all if it is empty
     * @param output the folder that keeps the files
     * @param scratch where the files are until their import if there is no output
     */
    public record RecoveryPlan(
            List<Path> directories,
            List<String> accounts,
            List<String> tables,
            Optional<Path> output,
            Path scratch,
            Optional<TargetCluster> target) {}

    public Recovery(RecoveryPlan plan, RecoveryReport report, ProgressReporter progress) {
        this.plan = plan;
        this.report = report;
        this.progress = progress;
    }

    /** Recovers the tables from the directories. Returns false if an import has failed. */
    public boolean run() throws StartException, IOException, InterruptedException {
        try (StoppedNodes nodes = StoppedNodes.open(plan.directories(), progress)) {
            Path path = pathOf(nodes.fingerprint(), plan.directories());
            FoundTables found = new FoundTables(nodes, progress);
            return run(found, path, nodes.fingerprint(), () -> report.add(nodes, found));
        }
    }

    /**
     * Recovers what is left of a backup, or else of the tables at the given point in time or at
     * their latest one.
     */
    public boolean run(OfflineArchive archive, Optional<String> backup, Optional<Long> atMillis)
            throws IOException, InterruptedException {
        ArchivedTables found = new ArchivedTables(archive, backup, atMillis);
        String fingerprint = found.fingerprint(choose(found.all()));
        return run(
                found,
                pathOf(fingerprint, archive.source().directories()),
                fingerprint,
                report::beginArchive);
    }

    private Path pathOf(String fingerprint, List<Path> read) throws IOException {
        Path path = plan.output().orElse(plan.scratch().resolve("stator-recover-" + fingerprint));
        StoppedNodes.checkOutside(path, read, "an --output");
        return path;
    }

    private boolean run(TableSource found, Path path, String fingerprint, Runnable beginReport)
            throws IOException, InterruptedException {
        List<FoundTable> chosen = choose(found.all());
        Set<String> accounts = new TreeSet<>();
        chosen.stream().filter(Recovery::isToImport).forEach(it -> accounts.add(it.account()));
        keys = plan.target().map(target -> target.keysOf(accounts)).orElse(Map.of());
        try (OutputFolder folder = OutputFolder.open(path, fingerprint)) {
            beginReport.run();
            for (FoundTable table : chosen) {
                report.add(withNotes(recover(table, found, folder)));
                if (failuresInARow == FAILURES_IN_A_ROW_MAX) {
                    break;
                }
            }
        }
        if (hasFailed) {
            return false;
        }
        if (plan.output().isEmpty() && !keepsFiles) {
            List<FoundTable> left =
                    chosen.stream().filter(table -> !isImported(table, path)).toList();
            Invariants.check(
                    left.isEmpty(),
                    "the files are deleted only once all tables are imported",
                    path,
                    left);
            OutputFolder.delete(path);
        }
        report.finish("recovered");
        return true;
    }

    private static RecoveryReport.TableSection withNotes(RecoveryReport.TableSection section) {
        Optional<TableRecord> record = section.table().record();
        RecoveryReport.TableSection result = section;
        if (record.filter(it -> ResourcePolicy.isIgnored(it.policy())).isPresent()) {
            result = result.with(ignored("its"));
        }
        if (record.filter(it -> ResourcePolicy.isIgnored(it.ofEnabledStream().policy()))
                .isPresent()) {
            result = result.with(ignored("its stream's"));
        }
        if (record.filter(it -> it.table().settings().global() != null).isPresent()) {
            result = result.with(WAS_GLOBAL);
        }
        return result;
    }

    private static RecoveryFinding ignored(String whose) {
        return new RecoveryFinding(
                Kind.NOTE,
                "%s resource policy had no effect, and is not put again; with --output, %s has it as %s"
                        .formatted(whose, TableSchemaFile.NAME, TableSchemaFile.IGNORED_POLICY));
    }

    private List<FoundTable> choose(List<FoundTable> all) {
        List<FoundTable> chosen =
                all.stream()
                        .filter(it ->
                                plan.accounts().isEmpty() || plan.accounts().contains(it.account()))
                        .filter(it -> plan.tables().isEmpty() || plan.tables().contains(it.name()))
                        .toList();
        List<String> unknown = new ArrayList<>(plan.accounts());
        unknown.addAll(plan.tables());
        chosen.forEach(table -> unknown.removeAll(List.of(table.account(), table.name())));
        if (!unknown.isEmpty()) {
            throw new ConfigException(
                    "no table matches %s; the %s %s"
                            .formatted(
                                    DisplayText.names(unknown),
                                    plan.directories().isEmpty()
                                            ? "archive has"
                                            : "directories have",
                                    all.isEmpty()
                                            ? "none"
                                            : DisplayText.names(
                                                    all.stream()
                                                            .map(FoundTable::toString)
                                                            .toList())));
        }
        return chosen;
    }

    private RecoveryReport.TableSection recover(
            FoundTable table, TableSource found, OutputFolder folder)
            throws IOException, InterruptedException {
        if (plan.target().isEmpty()) {
            return write(table, found, folder);
        }
        if (!isToImport(table)) {
            keepsFiles = true;
            return write(table, found, folder)
                    .with(
                            new RecoveryFinding(
                                    Kind.NOTE,
                                    (table.record().isPresent()
                                                    ? "it was being deleted, and"
                                                    : "it")
                                            + " is not imported; its items are in "
                                            + folder.pathOf(table)));
        }
        TargetCluster target = plan.target().get();
        Path stateDirectory = Files.createDirectories(stateDirectoryOf(target, folder.path()));
        if (isImported(table, folder.path())) {
            return found.read(table, (_, _) -> {}, progress)
                    .with(new RecoveryFinding(Kind.NOTE, "an earlier run has imported it"));
        }
        RecoveryReport.TableSection section = write(table, found, folder);
        Optional<String> failure = load(table, folder, target, stateDirectory);
        failuresInARow = failure.isPresent() ? failuresInARow + 1 : 0;
        if (failure.isPresent()) {
            hasFailed = true;
            String text =
                    "its import from %s has failed: %s"
                            .formatted(folder.pathOf(table), failure.get());
            return section.with(new RecoveryFinding(Kind.MISSING, text));
        }
        if (plan.output().isEmpty()) {
            Files.write(doneMarkerOf(table, stateDirectory), new byte[0]);
            FileDisk.syncDirectory(stateDirectory);
            folder.delete(table);
        }
        return section;
    }

    private static boolean isToImport(FoundTable table) {
        return table.record().filter(it -> it.status() != TableStatus.DELETING).isPresent();
    }

    private static Path stateDirectoryOf(TargetCluster target, Path folder) {
        return folder.resolve(".imports-" + target.fingerprint());
    }

    private static Path doneMarkerOf(FoundTable table, Path stateDirectory) {
        return stateDirectory.resolve(table.id().value() + ".done");
    }

    private boolean isImported(FoundTable table, Path folder) {
        return plan.target()
                .filter(target ->
                        Files.exists(doneMarkerOf(table, stateDirectoryOf(target, folder))))
                .isPresent();
    }

    private RecoveryReport.TableSection write(
            FoundTable table, TableSource found, OutputFolder folder) throws IOException {
        try (TableFolder files = folder.begin(table, TableFolder.FILE_BYTES)) {
            RecoveryReport.TableSection section = found.read(table, files, progress);
            files.finish();
            return section;
        }
    }

    private Optional<String> load(
            FoundTable table, OutputFolder folder, TargetCluster target, Path stateDirectory)
            throws IOException, InterruptedException {
        progress.print("importing " + table);
        return target.runImport(
                List.of(
                        "--create",
                        "--table=" + table.name(),
                        "--state=" + stateDirectory.resolve(table.id().value() + ".state"),
                        folder.pathOf(table).toAbsolutePath().toString()),
                keys.getOrDefault(table.account(), Map.of()),
                progress);
    }
}
