package dev.stator.controlplane.autoadmin.records;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.table.PointInTimeRecovery;
import dev.stator.model.table.TableId;
import dev.stator.protocol.format.TimeRecord;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * An epoch that the cluster has left.
 *
 * @param leftMillis zero if a build of level 10 found its clock behind throughout, so that only its
 *     backups can be restored
 * @param wasMissing whether it was left because the archive's location did not have it
 */
public record EarlierEpoch(
        long epoch,
        long sinceMillis,
        long leftMillis,
        boolean wasMissing,
        LastSeen seen,
        Damage damage) {
    /**
     * What the cluster has last seen of an epoch.
     *
     * @param location empty if that was never recorded
     * @param manifest a folder without a manifest of this number or a higher one is a stale copy
     * @param untilMillis up to this point in time the epoch is known to be this cluster's history.
     *     Beyond it, a copy of the cluster may have written it
     * @param retentionMillis the time against which expiry was measured
     */
    public record LastSeen(String location, long manifest, long untilMillis, long retentionMillis) {
        public static final LastSeen NEVER = new LastSeen("", 0, 0, 0);

        void write(BinaryWriter out) {
            out.writeString(location);
            out.writeVarint(manifest);
            out.writeFixed64(untilMillis);
            out.writeFixed64(retentionMillis);
        }

        static LastSeen read(BinaryReader in) {
            return new LastSeen(
                    in.readString(), in.readVarint(), in.readFixed64(), in.readFixed64());
        }
    }

    /**
     * The result of the last check, which holds until the next term has ended its own.
     *
     * @param cause empty if no point in time is missing
     * @param lost the first of the tables whose windows lack points in time
     * @param accepted the tables whose loss is accepted; {@link TableId#NONE} stands for all
     */
    public record Damage(String cause, List<TableId> lost, List<TableId> accepted) {
        public static final Damage NONE = new Damage("", List.of(), List.of());

        // These bounds keep all epochs within one item.
        private static final int CAUSE_LENGTH_MAX = 500;
        private static final int LOST_MAX = 50;
        private static final int ACCEPTED_MAX = 500;

        public Damage {
            cause = cause.substring(0, Math.min(cause.length(), CAUSE_LENGTH_MAX));
            lost = lost.stream().distinct().limit(LOST_MAX).toList();
            accepted =
                    accepted.size() > ACCEPTED_MAX ? List.of(TableId.NONE) : List.copyOf(accepted);
        }

        public boolean isAccepted(TableId table) {
            return accepted.contains(TableId.NONE) || accepted.contains(table);
        }

        public Damage accept(TableId table) {
            return isAccepted(table)
                    ? this
                    : new Damage(
                            cause,
                            lost,
                            Stream.concat(accepted.stream(), Stream.of(table)).toList());
        }
    }

    public EarlierEpoch with(LastSeen next, Damage found) {
        return new EarlierEpoch(epoch, sinceMillis, leftMillis, wasMissing, next, found);
    }

    /** Returns the last point in time that may be restored from the epoch, backups aside. */
    public long untilMicros() {
        return TimeUnit.MILLISECONDS.toMicros(Math.min(seen.untilMillis(), leftMillis) + 1) - 1;
    }

    /** Returns whether a time is far later than the clock showed when the epoch was left. */
    public boolean isAheadOfClock(long millis) {
        return leftMillis > 0
                && TimeUnit.MILLISECONDS.toMicros(millis - leftMillis)
                        > TimeRecord.SHORT_JUMP_MICROS;
    }

    /** Returns whether the epoch is older than the longest possible recovery window. */
    public boolean hasExpired(long nowMillis) {
        return nowMillis - Math.max(leftMillis, seen.retentionMillis())
                > TimeUnit.DAYS.toMillis(PointInTimeRecovery.PERIOD_DAYS_MAX);
    }

    void write(BinaryWriter out) {
        out.writeFixed64(epoch);
        out.writeFixed64(sinceMillis);
        out.writeFixed64(leftMillis);
        out.writeBoolean(wasMissing);
        seen.write(out);
        out.writeString(damage.cause());
        for (List<TableId> tables : List.of(damage.lost(), damage.accepted())) {
            out.writeVarint(tables.size());
            tables.forEach(table -> out.writeVarint(table.value()));
        }
    }

    static EarlierEpoch read(BinaryReader in) {
        return new EarlierEpoch(
                in.readFixed64(),
                in.readFixed64(),
                in.readFixed64(),
                in.readBoolean(),
                LastSeen.read(in),
                new Damage(in.readString(), readTables(in), readTables(in)));
    }

    private static List<TableId> readTables(BinaryReader in) {
        return Stream.generate(() -> new TableId(in.readVarint())).limit(in.readCount(1)).toList();
    }
}
