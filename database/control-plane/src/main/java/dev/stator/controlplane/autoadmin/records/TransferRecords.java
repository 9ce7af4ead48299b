package dev.stator.controlplane.autoadmin.records;

import dev.stator.protocol.importexport.Transfer;
import dev.stator.replication.Invariants;
import java.util.HexFormat;
import java.util.List;
import java.util.function.IntSupplier;

/** The records of exports and imports, by their identifiers and so the oldest first. */
public final class TransferRecords extends SystemCollection<Long, Transfer> {
    static final CollectionFormat<Long, Transfer> FORMAT =
            new CollectionFormat<>(
                    "transfer",
                    "Transfer",
                    StoredFormat.TRANSFER,
                    Transfer::id,
                    id -> HexFormat.of().toHexDigits(id));

    private List<Transfer> unfinished = List.of();
    private long unfinishedAtChanges;

    TransferRecords(SystemPartition partition, ConditionalWriter writer, IntSupplier level) {
        super(FORMAT, partition, writer, level);
    }

    public List<Transfer> unfinished() {
        if (unfinishedAtChanges != changes()) {
            unfinishedAtChanges = changes();
            unfinished = all().stream().filter(transfer -> !transfer.hasEnded()).toList();
        }
        return unfinished;
    }

    /** The release of level 9 expects record version 1 while a transfer runs, and 2 afterwards. */
    @Override
    long nextVersion(Transfer transfer, long present) {
        return transfer.hasEnded() ? 2 : 1;
    }

    @Override
    void checkReplacement(Transfer before, Transfer after) {
        Invariants.check(
                !before.hasEnded(),
                "the record of a transfer changes after its end",
                before.outcome(),
                after.outcome());
    }

    @Override
    void checkRemoval(Transfer ended) {
        Invariants.check(
                ended.hasEnded(),
                "the record of a running transfer, which pins its moments, is removed",
                ended.id(),
                ended.outcome().status());
    }
}
