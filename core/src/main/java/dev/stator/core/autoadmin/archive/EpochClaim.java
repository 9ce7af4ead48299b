package dev.stator.core.autoadmin.archive;

import dev.stator.core.autoadmin.context.AdminContext;
import dev.stator.core.autoadmin.context.ArchivePort;
import dev.stator.core.autoadmin.records.Commit;
import dev.stator.core.autoadmin.records.EpochRecord;
import dev.stator.core.wire.ArchiveAssignment.Claim;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * A tenure's claim to the archive's epoch. Its token is committed in the system group before any
 * manifest carries it. So a cluster knows every token that it has published, and a copy of that
 * cluster knows none that came after the copy was made.
 *
 * <pre>
 * UNREAD     the record is not read yet
 * BUSY       a task reads the record, or commits a token
 * UNCLAIMED  the cluster has never archived, and no table needs it
 * CLAIMED    the token is committed; the archivist may read the epoch
 * CONFIRMED  no node is behind the latest manifest; the archivist may write
 * </pre>
 */
final class EpochClaim {
    private enum Phase {
        UNREAD,
        BUSY,
        UNCLAIMED,
        CLAIMED,
        CONFIRMED
    }

    private final AdminContext context;
    private final ArchivePort port;
    private Phase phase = Phase.UNREAD;
    private boolean isNoting;

    EpochClaim(AdminContext context, ArchivePort port) {
        this.context = context;
        this.port = port;
    }

    /**
     * @param isNeeded whether some table is to be archived. A cluster that has an epoch claims it
     *     regardless, because its old data must still expire
     */
    void advance(boolean isNeeded) {
        if (phase == Phase.UNREAD) {
            phase = Phase.BUSY;
            context.tasks().submit(() -> context.records().loadEpoch(this::read));
        } else if (phase == Phase.UNCLAIMED && isNeeded) {
            commit(this::continued);
        }
    }

    private void read() {
        phase = Phase.UNCLAIMED;
        if (record().exists()) {
            commit(this::continued);
        }
        context.tasks().finished();
    }

    private EpochRecord continued(EpochRecord before) {
        return before.exists()
                ? before.continuedBy(newToken())
                : before.begunBy(newToken(), context.wallMillis(), "");
    }

    /** Leaves the epoch as it is, and begins another. */
    void leave(String cause) {
        if (claim().isPresent()) {
            commit(before -> before.begunBy(newToken(), context.wallMillis(), cause));
        }
    }

    private long newToken() {
        return Math.max(1, port.newToken() & Long.MAX_VALUE);
    }

    /**
     * Records that the claimed epoch has a manifest. Tasks run in order, so this precedes any
     * leaving.
     */
    void noteManifest() {
        if (!record().hasManifest() && !isNoting) {
            isNoting = true;
            context.tasks().submit(() -> write(EpochRecord::withManifest, () -> isNoting = false));
        }
    }

    private void commit(UnaryOperator<EpochRecord> change) {
        phase = Phase.BUSY;
        context.tasks().submit(() -> write(change, () -> phase = Phase.CLAIMED));
    }

    private void write(UnaryOperator<EpochRecord> change, Runnable written) {
        EpochRecord before = record();
        EpochRecord after = change.apply(before);
        context.records()
                .replace(
                        before,
                        after,
                        commit -> {
                            if (commit != Commit.DONE) {
                                context.records().loadEpoch(() -> write(change, written));
                                return;
                            }
                            written.run();
                            if (before.exists() && after.epoch() != before.epoch()) {
                                noteLeft(before, after);
                            }
                            context.tasks().finished();
                        });
    }

    private void noteLeft(EpochRecord before, EpochRecord after) {
        context.journal()
                .note(
                        "the archive begins epoch %016x, and no earlier moment can be restored; epoch %016x is left as it is: %s"
                                .formatted(after.epoch(), before.epoch(), after.cause()));
    }

    void confirm() {
        if (phase == Phase.CLAIMED) {
            phase = Phase.CONFIRMED;
        }
    }

    /** Returns the record as it was last read or written. */
    EpochRecord record() {
        return context.records().epoch();
    }

    /** Returns the claim while its token is committed. */
    Optional<Claim> claim() {
        if (phase != Phase.CLAIMED && phase != Phase.CONFIRMED) {
            return Optional.empty();
        }
        EpochRecord record = record();
        return Optional.of(
                new Claim(
                        record.epoch(),
                        record.tokens().getLast(),
                        record.tokens(),
                        phase == Phase.CONFIRMED));
    }
}
