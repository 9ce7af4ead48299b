package dev.stator.controlplane.autoadmin.records;

import dev.stator.model.Item;
import dev.stator.model.key.KeyRange;
import dev.stator.protocol.archive.Backup;
import dev.stator.replication.Invariants;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.stream.Stream;

/** The records of backups. A record holds the pin that keeps its backup's items. */
public final class BackupRecords extends SystemCollection<Backup.Key, Backup> {
    static final CollectionFormat<Backup.Key, Backup> FORMAT =
            new CollectionFormat<>(
                    "backup", "Backup", StoredFormat.BACKUP, Backup::key, Backup.Key::path);

    /** The keys of all items. */
    public static final KeyRange RANGE = FORMAT.range();

    BackupRecords(SystemPartition partition, ConditionalWriter writer, IntSupplier level) {
        super(FORMAT, partition, writer, level);
    }

    public static Backup decode(Item item) {
        return FORMAT.decode(item);
    }

    /** Returns the records of one account, the oldest first. */
    public Stream<Backup> of(String accountId) {
        return byKey().tailMap(new Backup.Key(accountId, "", "")).values().stream()
                .takeWhile(backup -> backup.table().accountId().equals(accountId));
    }

    @Override
    void checkReplacement(Backup before, Backup after) {
        Invariants.check(
                before.isCreating()
                        || after.state() instanceof Backup.LossAccepted
                        || (before.isLost() && before.restorePoint().isEmpty())
                        || before.restorePoint().equals(after.restorePoint()),
                "a finished backup loses its restore point without an operator",
                before.state(),
                after.state());
        Invariants.check(
                !before.isCreating()
                        || !after.isAvailable()
                        || before.restorePoint().equals(after.restorePoint()),
                "a backup becomes available at another restore point than the one that was checked",
                before.state(),
                after.state());
    }

    /** Checks that the caller decided on the current version of the record. */
    @Override
    void checkRemoval(Backup backup) {
        Invariants.check(
                isLoaded() && find(backup.key()).equals(Optional.of(backup)),
                "a backup is removed by an outdated record",
                backup.key(),
                backup.state());
    }
}
