package dev.stator.consumers.globaltables;

import dev.stator.model.error.ApiError;
import dev.stator.model.table.GlobalTable;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.globaltables.PeerAnswer;
import dev.stator.protocol.globaltables.PeerCall;
import dev.stator.protocol.globaltables.ReplicaProgress;
import dev.stator.protocol.globaltables.ReplicaProgress.ToPeer;
import dev.stator.protocol.items.VersionedItem;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** One peer of one table: the way to it, and what it last said of itself. */
final class PeerWatch {
    private static final long BUSY_POLL_MILLIS = 3_000;

    /** A replica without writes saves no more often than this between two polls. */
    private static final long IDLE_SAVES_MAX = 2;

    final String region;
    final PeerCall.Target target;

    /** For each third region that a verification has awaited in vain, how far it had come here. */
    final Map<String, Long> stalledSaves = new TreeMap<>();

    final long termId;
    final Arrivals arrivals;

    private final LocalReplica replica;
    private final ReplicatorContext context;
    private Optional<PeerAnswer.Description> description = Optional.empty();
    private Optional<ApiError> failure = Optional.empty();
    private long failingSinceNanos;
    private ReplicaProgress heard;
    private long polledNanos;
    private long activeNanos;
    private long polls;
    private long answeredPoll;
    private boolean isPolling;
    private boolean isAdmitted;

    /** Whether the peer itself has admitted this term, rather than its feature level. */
    private boolean isIntroduced;

    /** How often the progress had been saved when writes were last sent. */
    private long writtenAtSaves = -1;

    PeerWatch(
            LocalReplica replica,
            String region,
            PeerCall.Target target,
            ReplicaProgress heard,
            long termId,
            Arrivals arrivals) {
        this.termId = termId;
        this.arrivals = arrivals;
        this.replica = replica;
        this.context = replica.context;
        this.region = region;
        this.target = target;
        this.heard = heard;
        polledNanos = context.longAgoNanos();
        activeNanos = polledNanos;
    }

    String id() {
        return target.toReplicaId();
    }

    <R extends PeerAnswer> void call(
            PeerCall<R> call, Consumer<R> answered, Consumer<ApiError> failed) {
        context.peers.call(region, call, answered, failed);
    }

    /** Fails unless this term is admitted. */
    void send(
            long round,
            List<VersionedItem> items,
            boolean replacesEqual,
            Consumer<PeerAnswer.Applied> answered,
            Consumer<ApiError> failed) {
        if (!isAdmitted) {
            ApiError error =
                    new ApiError.ServiceUnavailable(
                            "The region " + region + " has not admitted this one yet");
            context.port.after(0, () -> failed.accept(error));
            return;
        }
        writtenAtSaves = replica.saved.saves();
        call(
                new PeerCall.ApplyWrites(
                        target,
                        round,
                        items,
                        replacesEqual,
                        Optional.of(termId & Long.MAX_VALUE).filter(_ -> isIntroduced)),
                answered,
                failed);
    }

    boolean wasWrittenSince(long saves) {
        return writtenAtSaves >= saves;
    }

    boolean isAdmitted() {
        return isAdmitted;
    }

    void setAdmitted(boolean is) {
        isAdmitted = is;
        isIntroduced = is;
    }

    /** Returns whether both regions are at the feature level that confirms terms and calls. */
    boolean confirmsCalls() {
        return context.port.featureLevel() >= FeatureLevel.FAILBACK
                && global().map(GlobalTable::intent).isPresent();
    }

    private Optional<GlobalTable> global() {
        return description.orElse(null) instanceof PeerAnswer.Replica described
                ? Optional.ofNullable(described.table().settings().global())
                : Optional.empty();
    }

    /** Returns how often the peer sets a mark while it takes no writes. */
    long idleMarkMillis() {
        return confirmsCalls()
                ? context.idleMarkMillis(region)
                : ReplicatorContext.IDLE_MARK_MILLIS_MAX;
    }

    /**
     * Returns whether the peer has taken no writes yet, since it does not exist or is being filled.
     */
    private boolean isUnfilled() {
        Predicate<GlobalTable> saysSo =
                it ->
                        it.replicaWith(id())
                                .filter(peer -> peer.status() == GlobalTable.Status.CREATING)
                                .isPresent();
        return saysSo.test(replica.global())
                && (isMissing() || global().filter(saysSo).isPresent());
    }

    boolean isMissing() {
        return failure.isEmpty() && description.orElse(null) instanceof PeerAnswer.Missing;
    }

    /** A peer's claim counts once it has checked this term, and ended its pass for the epoch. */
    private void noteArrivals(ReplicaProgress before) {
        if (!heard.continues(before)) {
            arrivals.forgetPolls();
        }
        if (!heard.continues(before) || heard.epoch() != before.epoch()) {
            arrivals.failed();
        }
        arrivals.polled(heard.saves(), polledNanos);
        heard.toPeer(target.fromReplicaId())
                .filter(claim ->
                        isAdmitted
                                && claim.isSeeded()
                                && claim.seenTerm() == termId
                                && claim.epoch() == heard.epoch()
                                && heard.epoch() >= replica.epoch
                                && !isFencedFrom(replica.global().round()))
                .ifPresent(this::believe);
    }

    /** Below the level of failback marks are rare, so the peer's clock is believed too. */
    private void believe(ToPeer claim) {
        arrivals.passed(claim.arrivedUpToSaves());
        long ageMillis = context.port.wallMillis() - claim.arrivedUpToMillis();
        if (context.port.featureLevel() < FeatureLevel.FAILBACK
                && claim.arrivedUpToMillis() != 0
                && ageMillis >= 0) {
            arrivals.complete(context.port.nowNanos() - TimeUnit.MILLISECONDS.toNanos(ageMillis));
        }
    }

    /**
     * Asks the peer if the period has passed. Polls do not overlap, so its answers are in order.
     *
     * @param answered gets the progress that was known before the answer
     */
    void poll(long periodMillis, Consumer<ReplicaProgress> answered) {
        if (isPolling || context.millisSince(polledNanos) < periodMillis) {
            return;
        }
        boolean isSoon = context.millisSince(polledNanos) < BUSY_POLL_MILLIS;
        isPolling = true;
        polledNanos = context.port.nowNanos();
        polls++;
        call(
                new PeerCall.DescribeReplica(target),
                answer -> {
                    ReplicaProgress before = heard;
                    isPolling = false;
                    failure = Optional.empty();
                    description = Optional.of(answer);
                    if (answer instanceof PeerAnswer.Replica described) {
                        heard =
                                described
                                        .progress()
                                        .withPeers(
                                                described.progress().peers().stream()
                                                        .map(this::believed)
                                                        .toList());
                        if (heard.saves() - before.saves() > (isSoon ? 0 : IDLE_SAVES_MAX)) {
                            activeNanos = polledNanos;
                        }
                        answeredPoll = polls;
                        isAdmitted |= !confirmsCalls();
                        noteArrivals(before);
                    }
                    if (isUnfilled()) {
                        arrivals.complete(polledNanos);
                    }
                    answered.accept(before);
                },
                error -> {
                    isPolling = false;
                    if (failure.isEmpty()) {
                        failingSinceNanos = polledNanos;
                    }
                    failure = Optional.of(error);
                    arrivals.failed();
                });
    }

    /**
     * A peer that has not seen this term may speak of writes that a restore has lost here. A time
     * in the future comes from a wrong clock.
     */
    private ToPeer believed(ToPeer claim) {
        long millis = claim.arrivedUpToMillis();
        if (!claim.replicaId().equals(target.fromReplicaId())
                || (claim.seenTerm() == termId
                        && !Mark.isInFuture(millis, context.port.wallMillis()))) {
            return claim;
        }
        long known = heard.toPeer(claim.replicaId()).map(ToPeer::arrivedUpToMillis).orElse(0L);
        return claim.withArrivedUpToMillis(Math.min(millis, known));
    }

    /** Returns the time since the peer last seemed to be taking writes. */
    long quietMillis() {
        return context.millisSince(activeNanos);
    }

    /** Returns the number of the next poll. */
    long nextPoll() {
        return polls + 1;
    }

    /** Returns whether {@link #heard} is from this poll or a later one. */
    boolean hasAnswered(long poll) {
        return answeredPoll >= poll;
    }

    /** Returns the last answer, also if later polls have failed. */
    Optional<PeerAnswer.Description> description() {
        return description;
    }

    /** Returns why the last poll has failed. */
    Optional<String> failure() {
        return failure.map(Retries::describe);
    }

    /** Returns whether the peer answers, but does not share the account's tables. */
    boolean isDenied() {
        return failure.orElse(null) instanceof ApiError.AccessDenied;
    }

    boolean hasFailedFor(long millis) {
        return failure.isPresent() && context.millisSince(failingSinceNanos) >= millis;
    }

    /** Returns the last progress, also from an earlier term. */
    ReplicaProgress heard() {
        return heard;
    }

    /** Returns whether the replica answers, and takes this term's writes. */
    boolean isReady() {
        return answers() && isAdmitted;
    }

    /** Returns whether the last poll has found the replica. */
    boolean answers() {
        return failure.isEmpty() && description.orElse(null) instanceof PeerAnswer.Replica;
    }

    Optional<Long> round() {
        return global().map(GlobalTable::round);
    }

    /** Returns whether one of the two regions refuses the other's writes. */
    boolean isFencedFrom(long ownRound) {
        return Math.abs(round().orElse(ownRound) - ownRound) > 1;
    }
}
