package dev.stator.controlplane.autoadmin.records;

import dev.stator.protocol.importexport.ImportExport;
import dev.stator.replication.Invariants;
import java.util.HexFormat;
import java.util.List;
import java.util.function.IntSupplier;

/** The records of exports and imports, by their identifiers and so the oldest first. */
public final class ImportExportRecords extends SystemCollection<Long, ImportExport> {
    static final CollectionFormat<Long, ImportExport> FORMAT =
            new CollectionFormat<>(
                    "transfer",
                    "Transfer",
                    StoredFormat.IMPORT_EXPORT,
                    ImportExport::id,
                    id -> HexFormat.of().toHexDigits(id));

    private List<ImportExport> unfinished = List.of();
    private long unfinishedAtChanges;

    ImportExportRecords(SystemPartition partition, ConditionalWriter writer, IntSupplier level) {
        super(FORMAT, partition, writer, level);
    }

    public List<ImportExport> unfinished() {
        if (unfinishedAtChanges != changes()) {
            unfinishedAtChanges = changes();
            unfinished = all().stream().filter(importExport -> !importExport.hasEnded()).toList();
        }
        return unfinished;
    }

    /**
     * The release of level 9 expects record version 1 while an import or export runs, and 2
     * afterwards.
     */
    @Override
    long nextVersion(ImportExport importExport, long current) {
        return importExport.hasEnded() ? 2 : 1;
    }

    @Override
    void checkReplacement(ImportExport before, ImportExport after) {
        Invariants.check(
                !before.hasEnded(),
                "the record of an import or export changes after its end",
                before.outcome(),
                after.outcome());
    }

    @Override
    void checkRemoval(ImportExport ended) {
        Invariants.check(
                ended.hasEnded(),
                "the record of a running import or export, which pins its restore points, is removed",
                ended.id(),
                ended.outcome().status());
    }
}
