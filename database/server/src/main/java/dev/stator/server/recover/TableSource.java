package dev.stator.server.recover;

import java.io.IOException;
import java.util.List;

/** Where a recovery gets its tables: the directories of stopped nodes, or an archive. */
interface TableSource {
    /** Returns the tables sorted by account and name. */
    List<FoundTable> all();

    /** Reads a table in the order of its keys, and returns its part of the report. */
    RecoveryReport.TableSection read(
            FoundTable table, TableItems.ItemSink sink, ProgressReporter progress)
            throws IOException;
}
