package dev.stator.consumers.globaltables;

import dev.stator.model.error.ApiError;
import dev.stator.model.table.GlobalTable;
import dev.stator.protocol.globaltables.RemoteAnswer;
import dev.stator.protocol.globaltables.RemoteCall;
import dev.stator.protocol.globaltables.ReplicaProgress.Term;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Asks one remote region whether this term may send it writes. The handshake is repeated after
 * writes, so the remote region knows the history that they came from even if it cannot call this
 * region.
 */
final class TermHandshake {
    private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long RESEND_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final LocalReplica replica;
    private final RemoteReplica remote;
    private final RetryBackoff backoff;

    private Optional<RemoteAnswer.Verdict> verdict = Optional.empty();

    /** The epoch that was begun for a restore; zero without one. */
    private long restoreEpoch;

    private long reportedSaves;
    private long nextNanos;
    private boolean isCalling;

    TermHandshake(LocalReplica replica, RemoteReplica remote) {
        this.replica = replica;
        this.remote = remote;
        backoff = new RetryBackoff(replica.context.port);
        nextNanos = replica.context.port.nowNanos();
    }

    boolean isDuplicate() {
        return verdict.equals(Optional.of(RemoteAnswer.Verdict.DUPLICATE));
    }

    /** Returns why the term is not admitted. */
    Optional<String> cause() {
        return backoff.lastingCause().filter(_ -> !remote.isAdmitted());
    }

    void tick(Runnable answered) {
        List<Term> terms = replica.saved.terms();
        reportIfMissing();
        if (isCalling
                || !isDue()
                || !remote.isReachable()
                || !remote.confirmsCalls()
                || terms.isEmpty()
                || terms.getLast().id() != remote.termId
                || replica.saved.epoch() < restoreEpoch
                || replica.context.port.nowNanos() - nextNanos < 0) {
            return;
        }
        isCalling = true;
        remote.call(
                new RemoteCall.Introduce(
                        remote.target,
                        terms,
                        replica.context.remoteRegions.site(),
                        restoreEpoch > 0),
                admission -> {
                    onAdmission(admission, terms.getLast().saves());
                    answered.run();
                },
                this::failed);
    }

    /**
     * Notifies a region that it has lost its replica, since it has no record of that replica
     * itself.
     */
    private void reportIfMissing() {
        ReplicatorContext context = replica.context;
        boolean isLost =
                remote.isMissing()
                        && replica.global()
                                .replicaWith(remote.id())
                                .filter(it ->
                                        it.fault() == GlobalTable.Fault.MISSING
                                                && it.reachedGeneration() > 0)
                                .isPresent();
        if (isLost && !isCalling && context.port.nowNanos() - nextNanos >= 0) {
            isCalling = true;
            remote.call(
                    new RemoteCall.ReportMissing(remote.target),
                    _ -> {
                        isCalling = false;
                        pause(RESEND_NANOS);
                    },
                    this::failed);
        }
    }

    private boolean isDue() {
        return !verdict.equals(Optional.of(RemoteAnswer.Verdict.ADMITTED))
                || (remote.wasWrittenSince(reportedSaves) && replica.saved.saves() > reportedSaves);
    }

    private void onAdmission(RemoteAnswer.Admission admission, long saves) {
        isCalling = false;
        backoff.succeeded();
        verdict = Optional.of(admission.verdict());
        remote.setAdmitted(admission.verdict() == RemoteAnswer.Verdict.ADMITTED);
        switch (admission.verdict()) {
            case ADMITTED -> {
                reportedSaves = saves;
                restoreEpoch = 0;
                pause(REFRESH_NANOS);
            }
            case RESTORED -> {
                replica.epoch = Math.max(replica.epoch, admission.epoch()) + 1;
                restoreEpoch = replica.epoch;
                replica.warn(
                        "this region was restored from a copy, as %s tells; passes catch all regions up"
                                .formatted(remote.region));
            }
            case DUPLICATE -> {
                replica.context.remoteRegions.noteDuplicate(replica.global().region());
                pause(RESEND_NANOS);
            }
        }
    }

    private void failed(ApiError error) {
        isCalling = false;
        pause(backoff.failed(error));
    }

    private void pause(long nanos) {
        nextNanos = replica.context.port.nowNanos() + nanos;
    }
}
