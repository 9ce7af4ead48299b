package dev.stator.consumers.globaltables;

import dev.stator.model.error.ApiError;
import dev.stator.model.table.GlobalTable;
import dev.stator.protocol.globaltables.PeerAnswer;
import dev.stator.protocol.globaltables.PeerCall;
import dev.stator.protocol.globaltables.ReplicaProgress.Term;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Asks one peer whether this term may send it writes. It asks again after writes, so the peer knows
 * the history that they came from even if it cannot call this region.
 */
final class Introduction {
    private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long RETELL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final LocalReplica replica;
    private final PeerWatch peer;
    private final Retries retries;

    private Optional<PeerAnswer.Verdict> verdict = Optional.empty();

    /** The epoch that was begun for a restore; zero without one. */
    private long restoreEpoch;

    private long toldSaves;
    private long nextNanos;
    private boolean isCalling;

    Introduction(LocalReplica replica, PeerWatch peer) {
        this.replica = replica;
        this.peer = peer;
        retries = new Retries(replica.context.port);
        nextNanos = replica.context.port.nowNanos();
    }

    boolean isDuplicate() {
        return verdict.equals(Optional.of(PeerAnswer.Verdict.DUPLICATE));
    }

    /** Returns why the term is not admitted. */
    Optional<String> cause() {
        return retries.lastingCause().filter(_ -> !peer.isAdmitted());
    }

    void tick(Runnable answered) {
        List<Term> terms = replica.saved.terms();
        reportIfMissing();
        if (isCalling
                || !isDue()
                || !peer.answers()
                || !peer.confirmsCalls()
                || terms.isEmpty()
                || terms.getLast().id() != peer.termId
                || replica.saved.epoch() < restoreEpoch
                || replica.context.port.nowNanos() - nextNanos < 0) {
            return;
        }
        isCalling = true;
        peer.call(
                new PeerCall.Introduce(
                        peer.target, terms, replica.context.peers.site(), restoreEpoch > 0),
                admission -> {
                    take(admission, terms.getLast().saves());
                    answered.run();
                },
                this::failed);
    }

    /** A region that has lost a replica has no trace of it. */
    private void reportIfMissing() {
        ReplicatorContext context = replica.context;
        boolean isLost =
                peer.isMissing()
                        && replica.global()
                                .replicaWith(peer.id())
                                .filter(it ->
                                        it.fault() == GlobalTable.Fault.MISSING
                                                && it.reachedGeneration() > 0)
                                .isPresent();
        if (isLost && !isCalling && context.port.nowNanos() - nextNanos >= 0) {
            isCalling = true;
            peer.call(
                    new PeerCall.ReportMissing(peer.target),
                    _ -> {
                        isCalling = false;
                        pause(RETELL_NANOS);
                    },
                    this::failed);
        }
    }

    private boolean isDue() {
        return !verdict.equals(Optional.of(PeerAnswer.Verdict.ADMITTED))
                || (peer.wasWrittenSince(toldSaves) && replica.saved.saves() > toldSaves);
    }

    private void take(PeerAnswer.Admission admission, long saves) {
        isCalling = false;
        retries.succeeded();
        verdict = Optional.of(admission.verdict());
        peer.setAdmitted(admission.verdict() == PeerAnswer.Verdict.ADMITTED);
        switch (admission.verdict()) {
            case ADMITTED -> {
                toldSaves = saves;
                restoreEpoch = 0;
                pause(REPEAT_NANOS);
            }
            case RESTORED -> {
                replica.epoch = Math.max(replica.epoch, admission.epoch()) + 1;
                restoreEpoch = replica.epoch;
                replica.warn(
                        "this region was restored from a copy, as %s tells; passes catch all regions up"
                                .formatted(peer.region));
            }
            case DUPLICATE -> {
                replica.context.peers.noteDuplicate(replica.global().region());
                pause(RETELL_NANOS);
            }
        }
    }

    private void failed(ApiError error) {
        isCalling = false;
        pause(retries.failed(error));
    }

    private void pause(long nanos) {
        nextNanos = replica.context.port.nowNanos() + nanos;
    }
}
