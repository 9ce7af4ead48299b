package dev.stator.protocol.archive;

import dev.stator.generator.Signed;
import dev.stator.generator.Tag;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableSchema;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.jobs.RestorePoint;
import dev.stator.protocol.tables.Contents;
import java.time.Instant;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * The record of a backup. Its items are those of one point in time in the archive, which a pin
 * keeps.
 *
 * @param id the last part of its ARN. Identifiers sort by the time of creation
 * @param table as it was at the call, without partitions and tags
 * @param contents what was last counted in the table
 * @param createdMillis when it was asked for, or its table was deleted
 */
public record Backup(
        String id,
        String name,
        Type type,
        TableDescriptor table,
        Contents contents,
        @Signed long createdMillis,
        State state) {
    /** As long as DynamoDB keeps the backup of a deleted table. */
    private static final long SYSTEM_KEPT_MILLIS = TimeUnit.DAYS.toMillis(35);

    /** The API's BackupType. */
    public enum Type {
        @Tag(0)
        USER,
        @Tag(1)
        SYSTEM
    }

    /** The stage of a backup's life cycle. */
    public sealed interface State {}

    /**
     * It is not restorable yet.
     *
     * @param restorePoint empty until the archive has all that was acknowledged before the call
     */
    @Tag(1)
    public record Creating(Optional<RestorePoint> restorePoint) implements State {}

    /** The archive has the table at the restore point, and also this record. */
    @Tag(2)
    public record Available(RestorePoint restorePoint) implements State {}

    /** It will never be available. The record stays for a while, to report the reason. */
    @Tag(3)
    public record Failed(String reason) implements State {}

    /**
     * The archive could not supply all its items at the last check. It keeps its pin, and is
     * available again once they are readable.
     *
     * @param restorePoint empty if the archive has no point in time of a deleted table
     */
    @Tag(value = 4, since = FeatureLevel.LOSSES)
    public record Lost(Optional<RestorePoint> restorePoint, String cause) implements State {}

    /** An operator has accepted its loss. The record stays for a while, to inform its owner. */
    @Tag(value = 5, since = FeatureLevel.LOSSES)
    public record LossAccepted(String cause, @Signed long sinceMillis) implements State {}

    /** The parts of a backup's ARN. */
    public record Key(String accountId, String tableName, String id) implements Comparable<Key> {
        private static final Comparator<Key> ORDER =
                Comparator.comparing(Key::accountId)
                        .thenComparing(Key::id)
                        .thenComparing(Key::tableName);

        @Override
        public int compareTo(Key other) {
            return ORDER.compare(this, other);
        }

        /** Returns the key as one text, which no table's key equals. */
        public String path() {
            return accountId + "/" + tableName + "/backup/" + id;
        }
    }

    /** Returns an identifier in DynamoDB's form. That of a system backup has the number zero. */
    public static String idOf(long createdMillis, int number) {
        return String.format(Locale.ROOT, "%014d-%08x", createdMillis, number);
    }

    public Key key() {
        return new Key(table.accountId(), table.name(), id);
    }

    public Optional<RestorePoint> restorePoint() {
        return switch (state) {
            case Creating creating -> creating.restorePoint();
            case Available available -> Optional.of(available.restorePoint());
            case Lost lost -> lost.restorePoint();
            case Failed _, LossAccepted _ -> Optional.empty();
        };
    }

    public boolean isCreating() {
        return state instanceof Creating;
    }

    public boolean hasFailed() {
        return state instanceof Failed;
    }

    public boolean isAvailable() {
        return state instanceof Available;
    }

    public boolean isLost() {
        return state instanceof Lost;
    }

    /** Returns whether only the record is left. */
    public boolean isGone() {
        return state instanceof Failed || state instanceof LossAccepted;
    }

    /** Returns whether it is a system backup that may lack the last writes of its table. */
    public boolean isShort() {
        return reachedMillis() < createdMillis;
    }

    /** Returns the time up to which it has all writes. Clients see that as its time of creation. */
    public long reachedMillis() {
        return restorePoint()
                .filter(_ -> type == Type.SYSTEM)
                .map(known ->
                        Math.min(createdMillis, TimeUnit.MICROSECONDS.toMillis(known.atMicros())))
                .orElse(createdMillis);
    }

    /** Describes for operators which writes a short backup may lack. */
    public Optional<String> shortfall() {
        return isShort()
                ? Optional.of(
                        "it is short, and may lack the writes between %s and the table's deletion at %s"
                                .formatted(
                                        Instant.ofEpochMilli(reachedMillis()),
                                        Instant.ofEpochMilli(createdMillis)))
                : Optional.empty();
    }

    public OptionalLong expiryMillis() {
        return type == Type.SYSTEM
                ? OptionalLong.of(createdMillis + SYSTEM_KEPT_MILLIS)
                : OptionalLong.empty();
    }

    public Backup createdAt(long millis) {
        return new Backup(id, name, type, table, contents, millis, state);
    }

    public Backup in(State next) {
        return new Backup(id, name, type, table, contents, createdMillis, next);
    }

    /** Returns the record without the table's indexes, which lists do not show. */
    public Backup summary() {
        return new Backup(
                id,
                name,
                type,
                table.withSchema(TableSchema.of(table.key())),
                contents,
                createdMillis,
                state);
    }
}
