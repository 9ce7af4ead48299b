package dev.stator.controlplane.autoadmin.archive;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.context.ArchivePort;
import dev.stator.controlplane.autoadmin.records.Commit;
import dev.stator.controlplane.autoadmin.records.EarlierEpoch;
import dev.stator.controlplane.autoadmin.records.EpochRecord;
import dev.stator.protocol.archive.ArchiveAssignment.Claim;
import dev.stator.protocol.encoding.FeatureLevel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * A term's claim to the archive's epoch. Its fencing token is committed in the system group before
 * any manifest carries it. So a cluster knows every token that it has published, and a copy of that
 * cluster knows none that came after the copy was made.
 *
 * <pre>
 * UNREAD     the record is not read yet
 * BUSY       a task reads the record, or commits a token
 * UNCLAIMED  the cluster has never archived, and no table needs it
 * CLAIMED    the token is committed; the archiver may read the epoch
 * CONFIRMED  no reachable node is behind the latest manifest; the archiver may write
 * </pre>
 */
final class EpochClaim {
    /** The record remembers this many earlier epochs. */
    static final int EARLIER_MAX = 64;

    private enum ClaimPhase {
        UNREAD,
        BUSY,
        UNCLAIMED,
        CLAIMED,
        CONFIRMED
    }

    private final AdminContext context;
    private final ArchivePort port;
    private ClaimPhase phase = ClaimPhase.UNREAD;
    private boolean isWriting;

    /** The epochs that were left before the feature level allowed to record them. */
    private final List<EarlierEpoch> unrecorded = new ArrayList<>();

    EpochClaim(AdminContext context, ArchivePort port) {
        this.context = context;
        this.port = port;
    }

    /**
     * @param isNeeded whether some table is to be archived. A cluster that has an epoch claims it
     *     regardless, because its old data must still expire
     */
    void advance(boolean isNeeded) {
        if (phase == ClaimPhase.UNREAD) {
            phase = ClaimPhase.BUSY;
            context.changeQueue().submit(() -> context.records().loadEpoch(this::read));
        } else if (phase == ClaimPhase.UNCLAIMED && isNeeded) {
            commit(this::continued);
        }
    }

    private void read() {
        phase = ClaimPhase.UNCLAIMED;
        if (record().exists()) {
            commit(this::continued);
        }
        context.changeQueue().finished();
    }

    private EpochRecord continued(EpochRecord before) {
        return before.exists()
                ? before.continuedBy(newToken())
                : before.begunBy(newToken(), context.wallMillis(), "");
    }

    /**
     * Leaves the epoch as it is, and begins another.
     *
     * @param cause the reason, as operators see it
     * @param isMissing whether the archive's location does not have it
     */
    void leave(String cause, boolean isMissing) {
        if (claim().isPresent()) {
            commit(before -> {
                if (unrecorded.stream().noneMatch(known -> known.epoch() == before.epoch())) {
                    unrecorded.add(
                            new EarlierEpoch(
                                    before.epoch(),
                                    before.sinceMillis(),
                                    context.wallMillis(),
                                    isMissing,
                                    before.seen(),
                                    EarlierEpoch.Damage.NONE));
                }
                return before.begunBy(newToken(), context.wallMillis(), cause);
            });
        }
    }

    boolean recordsHistory() {
        return context.records().level() >= FeatureLevel.EARLIER_EPOCHS;
    }

    /** Changes the history of epochs in the record. Requires {@link #recordsHistory}. */
    void updateHistory(UnaryOperator<EpochRecord> change, Runnable then) {
        context.changeQueue().submit(() -> write(before -> change.apply(before).next(), then));
    }

    /** Returns the record with the epochs that were left, and with the location of a new epoch. */
    private EpochRecord completed(EpochRecord next) {
        List<EarlierEpoch> earlier = new ArrayList<>(next.earlier());
        unrecorded.stream()
                .filter(left ->
                        next.earlier().stream().noneMatch(known -> known.epoch() == left.epoch()))
                .forEach(earlier::add);
        while (earlier.size() > EARLIER_MAX) {
            EarlierEpoch least =
                    Collections.min(
                            earlier,
                            Comparator.comparing(this::hasBackups)
                                    .thenComparing(each -> !each.hasExpired(context.wallMillis()))
                                    .thenComparingLong(
                                            each -> each.leftMillis() - each.sinceMillis()));
            earlier.remove(least);
            context.eventLog()
                    .log(
                            "the archive has more than %d earlier epochs, and epoch %016x leaves the recovery windows"
                                    .formatted(EARLIER_MAX, least.epoch()));
        }
        return next.with(
                next.tokens().size() == 1 && next.seen().location().isEmpty()
                        ? new EarlierEpoch.LastSeen(port.locations().getFirst(), 0, 0, 0)
                        : next.seen(),
                earlier);
    }

    private boolean hasBackups(EarlierEpoch earlier) {
        return context.records().backups().all().stream()
                .flatMap(backup -> backup.restorePoint().stream())
                .anyMatch(restorePoint -> restorePoint.epoch() == earlier.epoch());
    }

    /** Returns whether the record is read, and no token is being committed. */
    boolean isLoaded() {
        return phase != ClaimPhase.UNREAD && phase != ClaimPhase.BUSY;
    }

    private long newToken() {
        return Math.max(1, port.newToken() & Long.MAX_VALUE);
    }

    /**
     * Records that the claimed epoch has a manifest. Tasks run in order, so this precedes any
     * change to a new epoch.
     */
    void recordManifest() {
        if (!record().hasManifest() && !isWriting) {
            isWriting = true;
            context.changeQueue()
                    .submit(() -> write(EpochRecord::withManifest, () -> isWriting = false));
        }
    }

    private void commit(UnaryOperator<EpochRecord> change) {
        phase = ClaimPhase.BUSY;
        context.changeQueue().submit(() -> write(change, () -> phase = ClaimPhase.CLAIMED));
    }

    private void write(UnaryOperator<EpochRecord> change, Runnable written) {
        EpochRecord before = record();
        boolean isComplete = recordsHistory();
        EpochRecord after = isComplete ? completed(change.apply(before)) : change.apply(before);
        context.records()
                .replace(
                        before,
                        after,
                        commit -> {
                            if (commit != Commit.DONE) {
                                context.records().loadEpoch(() -> write(change, written));
                                return;
                            }
                            if (isComplete) {
                                unrecorded.clear();
                            }
                            written.run();
                            if (before.exists() && after.epoch() != before.epoch()) {
                                logLeft(before, after);
                            }
                            context.changeQueue().finished();
                        });
    }

    private void logLeft(EpochRecord before, EpochRecord after) {
        context.eventLog()
                .log(
                        "the archive begins epoch %016x in %s; epoch %016x is left as it is: %s"
                                .formatted(
                                        after.epoch(),
                                        port.displayLocation(),
                                        before.epoch(),
                                        after.cause()));
    }

    void confirm() {
        if (phase == ClaimPhase.CLAIMED) {
            phase = ClaimPhase.CONFIRMED;
        }
    }

    /** Returns the record as it was last read or written. */
    EpochRecord record() {
        return context.records().epoch();
    }

    /** Returns the claim while its token is committed. */
    Optional<Claim> claim() {
        if (phase != ClaimPhase.CLAIMED && phase != ClaimPhase.CONFIRMED) {
            return Optional.empty();
        }
        EpochRecord record = record();
        return Optional.of(
                new Claim(
                        record.epoch(),
                        record.tokens().getLast(),
                        record.tokens(),
                        phase == ClaimPhase.CONFIRMED,
                        record.earlier().reversed().stream()
                                .mapToLong(earlier -> earlier.seen().retentionMillis())
                                .filter(millis -> millis > 0)
                                .findFirst()
                                .orElse(0)));
    }
}
