package dev.stator.protocol.archive;

import dev.stator.generator.Signed;
import java.util.List;
import java.util.Optional;

/**
 * Chooses among the backups of an account. They are listed in the order of their creation.
 *
 * @param fromMillis the earliest time of creation
 * @param beforeMillis the first time of creation that is too late
 * @param startAfter need not exist any more
 */
public record BackupQuery(
        Optional<String> tableName,
        List<Backup.Type> types,
        @Signed long fromMillis,
        @Signed long beforeMillis,
        Optional<Backup.Key> startAfter,
        @Signed int limit) {
    public BackupQuery {
        types = List.copyOf(types);
    }

    public boolean matches(Backup backup) {
        return !backup.hasFailed()
                && types.contains(backup.type())
                && tableName.map(backup.table().name()::equals).orElse(true)
                && fromMillis <= backup.reachedMillis()
                && backup.reachedMillis() < beforeMillis
                && startAfter.map(key -> key.compareTo(backup.key()) < 0).orElse(true);
    }
}
