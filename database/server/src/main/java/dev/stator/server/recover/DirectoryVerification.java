package dev.stator.server.recover;

import dev.stator.server.startup.launch.StartException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Reads the directories of stopped nodes completely, and reports what a recovery would yield. */
public final class DirectoryVerification {
    private DirectoryVerification() {}

    /**
     * Returns true if no file is damaged. Missing partitions are not damage, because a node need
     * not host all of them.
     */
    public static boolean run(
            List<Path> directories,
            VerifyState.FileOptions options,
            RecoveryReport report,
            ProgressReporter progress)
            throws StartException, IOException {
        try (StoppedNodes nodes = StoppedNodes.open(directories, progress);
                VerifyState state =
                        VerifyState.open(
                                options,
                                nameOf(nodes),
                                nodes.fingerprint(),
                                directories,
                                progress::print)) {
            for (StoppedNode node : nodes.all()) {
                progress.begin("reading the store of " + node.path());
                node.checkStore(state, progress);
            }
            FoundTables tables = new FoundTables(nodes, progress);
            report.add(nodes, tables);
            for (FoundTable table : tables.all()) {
                report.add(tables.check(table, state, progress));
            }
            state.finish();
        }
        report.finish(report.hasDamage() ? "damaged; restorable are" : "intact; restorable are");
        return !report.hasDamage();
    }

    private static String nameOf(StoppedNodes nodes) throws IOException {
        StringBuilder name = new StringBuilder();
        for (StoppedNode node : nodes.all()) {
            name.append(node.path().toRealPath()).append('\n');
        }
        return name.toString();
    }
}
