package dev.stator.server.recover;

import dev.stator.server.launch.StartException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Reads all of the directories of stopped nodes, and reports what a recovery would give. */
public final class DirectoryVerification {
    private DirectoryVerification() {}

    /** Returns whether no file is damaged. A sound node may well lack partitions of its cluster. */
    public static boolean run(List<Path> directories, Report report, Progress progress)
            throws StartException, IOException {
        try (StoppedNodes nodes = StoppedNodes.open(directories, progress)) {
            for (StoppedNode node : nodes.all()) {
                progress.begin("reading the store of " + node.path());
                long[] rows = {0};
                node.checkStore(more -> {
                    rows[0] += more;
                    progress.now(Double.NaN, rows[0]);
                });
            }
            FoundTables tables = new FoundTables(nodes, progress);
            report.add(nodes, tables);
            for (FoundTable table : tables.all()) {
                report.add(tables.read(table, (_, _) -> {}, progress));
            }
        }
        report.finish(report.hasDamage() ? "damaged; restorable are" : "sound; restorable are");
        return !report.hasDamage();
    }
}
