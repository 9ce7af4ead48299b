package dev.stator.consumers.globaltables;

import dev.stator.model.error.ApiError;
import dev.stator.model.table.GlobalTable;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.globaltables.RemoteAnswer;
import dev.stator.protocol.globaltables.RemoteCall;
import dev.stator.protocol.globaltables.ReplicaProgress;
import dev.stator.protocol.globaltables.ReplicaProgress.ToRemote;
import dev.stator.protocol.items.VersionedItem;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A table's replica in one remote region. This class sends calls to it, polls it, and keeps its
 * last description.
 */
final class RemoteReplica {
    private static final long BUSY_POLL_MILLIS = 3_000;

    /** A replica without writes saves no more often than this between two polls. */
    private static final long IDLE_SAVES_MAX = 2;

    final String region;
    final RemoteCall.Target target;

    /**
     * For each third region for which a verification has timed out: the save count up to which its
     * writes had reached this replica.
     */
    final Map<String, Long> stalledSaves = new TreeMap<>();

    final long termId;
    final ArrivalTracker arrivals;

    private final LocalReplica replica;
    private final ReplicatorContext context;
    private Optional<RemoteAnswer.Description> description = Optional.empty();
    private Optional<ApiError> failure = Optional.empty();
    private long failingSinceNanos;
    private ReplicaProgress progress;
    private long polledNanos;
    private long activeNanos;
    private long polls;
    private long answeredPoll;
    private boolean isPolling;
    private boolean isAdmitted;

    /**
     * Whether a handshake has admitted this term. At lower feature levels, terms are admitted
     * without one.
     */
    private boolean hasHandshake;

    /** How often the progress had been saved when writes were last sent. */
    private long writtenAtSaves = -1;

    RemoteReplica(
            LocalReplica replica,
            String region,
            RemoteCall.Target target,
            ReplicaProgress progress,
            long termId,
            ArrivalTracker arrivals) {
        this.termId = termId;
        this.arrivals = arrivals;
        this.replica = replica;
        this.context = replica.context;
        this.region = region;
        this.target = target;
        this.progress = progress;
        polledNanos = context.longAgoNanos();
        activeNanos = polledNanos;
    }

    String id() {
        return target.toReplicaId();
    }

    <R extends RemoteAnswer> void call(
            RemoteCall<R> call, Consumer<R> answered, Consumer<ApiError> failed) {
        context.remoteRegions.call(region, call, answered, failed);
    }

    /** Sends writes. The call fails unless this term is admitted. */
    void send(
            long round,
            List<VersionedItem> items,
            boolean replacesEqual,
            Consumer<RemoteAnswer.Applied> answered,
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
                new RemoteCall.ApplyWrites(
                        target,
                        round,
                        items,
                        replacesEqual,
                        Optional.of(termId & Long.MAX_VALUE).filter(_ -> hasHandshake)),
                answered,
                failed);
    }

    boolean wasWrittenSince(long saves) {
        return writtenAtSaves >= saves;
    }

    boolean isAdmitted() {
        return isAdmitted;
    }

    void setAdmitted(boolean value) {
        isAdmitted = value;
        hasHandshake = value;
    }

    /** Returns whether both regions are at the feature level that confirms terms and calls. */
    boolean confirmsCalls() {
        return context.port.featureLevel() >= FeatureLevel.FAILBACK
                && global().map(GlobalTable::intent).isPresent();
    }

    private Optional<GlobalTable> global() {
        return description.orElse(null) instanceof RemoteAnswer.Replica described
                ? Optional.ofNullable(described.table().settings().global())
                : Optional.empty();
    }

    /** Returns the period of watermarks while the table takes no writes. */
    long idleWatermarkMillis() {
        return confirmsCalls()
                ? context.idleWatermarkMillis(region)
                : ReplicatorContext.IDLE_WATERMARK_MILLIS_MAX;
    }

    /**
     * Returns whether the replica has taken no writes yet, since it does not exist or is being
     * seeded.
     */
    private boolean isCreating() {
        Predicate<GlobalTable> listsAsCreating =
                it ->
                        it.replicaWith(id())
                                .filter(remote -> remote.status() == GlobalTable.Status.CREATING)
                                .isPresent();
        return listsAsCreating.test(replica.global())
                && (isMissing() || global().filter(listsAsCreating).isPresent());
    }

    boolean isMissing() {
        return failure.isEmpty() && description.orElse(null) instanceof RemoteAnswer.Missing;
    }

    /**
     * Updates the arrivals. The remote region's report counts once that region has checked this
     * term, and ended its pass for the epoch.
     */
    private void noteArrivals(ReplicaProgress before) {
        if (!progress.continues(before)) {
            arrivals.forgetPolls();
        }
        if (!progress.continues(before) || progress.epoch() != before.epoch()) {
            arrivals.failed();
        }
        arrivals.polled(progress.saves(), polledNanos);
        progress.toRemote(target.fromReplicaId())
                .filter(report ->
                        isAdmitted
                                && report.isSeeded()
                                && report.seenTerm() == termId
                                && report.epoch() == progress.epoch()
                                && progress.epoch() >= replica.epoch
                                && !isFencedFrom(replica.global().round()))
                .ifPresent(this::acceptReport);
    }

    /**
     * Below the feature level of failback, watermarks are rare, so the remote clock is trusted too.
     */
    private void acceptReport(ToRemote report) {
        arrivals.passed(report.arrivedUpToSaves());
        long ageMillis = context.port.wallMillis() - report.arrivedUpToMillis();
        if (context.port.featureLevel() < FeatureLevel.FAILBACK
                && report.arrivedUpToMillis() != 0
                && ageMillis >= 0) {
            arrivals.advanceTo(context.port.nowNanos() - TimeUnit.MILLISECONDS.toNanos(ageMillis));
        }
    }

    /**
     * Polls the replica if the period has passed. Polls do not overlap, so its answers are in
     * order.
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
                new RemoteCall.DescribeReplica(target),
                answer -> {
                    ReplicaProgress before = progress;
                    isPolling = false;
                    failure = Optional.empty();
                    description = Optional.of(answer);
                    if (answer instanceof RemoteAnswer.Replica described) {
                        progress =
                                described
                                        .progress()
                                        .withRemotes(
                                                described.progress().remotes().stream()
                                                        .map(this::sanitized)
                                                        .toList());
                        if (progress.saves() - before.saves() > (isSoon ? 0 : IDLE_SAVES_MAX)) {
                            activeNanos = polledNanos;
                        }
                        answeredPoll = polls;
                        isAdmitted |= !confirmsCalls();
                        noteArrivals(before);
                    }
                    if (isCreating()) {
                        arrivals.advanceTo(polledNanos);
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
     * Caps an untrusted arrival time at the last known one. A region that has not seen this term
     * may report writes that a restore has lost here. A time in the future comes from a wrong
     * clock.
     */
    private ToRemote sanitized(ToRemote report) {
        long millis = report.arrivedUpToMillis();
        if (!report.replicaId().equals(target.fromReplicaId())
                || (report.seenTerm() == termId
                        && !StreamWatermark.isInFuture(millis, context.port.wallMillis()))) {
            return report;
        }
        long known =
                progress.toRemote(report.replicaId()).map(ToRemote::arrivedUpToMillis).orElse(0L);
        return report.withArrivedUpToMillis(Math.min(millis, known));
    }

    /** Returns the time since the replica last seemed to be taking writes. */
    long idleMillis() {
        return context.millisSince(activeNanos);
    }

    /** Returns the number of the next poll. */
    long nextPoll() {
        return polls + 1;
    }

    /** Returns whether {@link #progress} is from this poll or a later one. */
    boolean hasAnswered(long poll) {
        return answeredPoll >= poll;
    }

    /** Returns the last answer, also if later polls have failed. */
    Optional<RemoteAnswer.Description> description() {
        return description;
    }

    /** Returns why the last poll has failed. */
    Optional<String> failure() {
        return failure.map(RetryBackoff::describe);
    }

    /** Returns whether the remote region answers, but does not share the account's tables. */
    boolean isDenied() {
        return failure.orElse(null) instanceof ApiError.AccessDenied;
    }

    boolean hasFailedFor(long millis) {
        return failure.isPresent() && context.millisSince(failingSinceNanos) >= millis;
    }

    /** Returns the last progress, also from an earlier term. */
    ReplicaProgress progress() {
        return progress;
    }

    /** Returns whether the replica answers, and takes this term's writes. */
    boolean isReady() {
        return isReachable() && isAdmitted;
    }

    /** Returns whether the last poll has found the replica. */
    boolean isReachable() {
        return failure.isEmpty() && description.orElse(null) instanceof RemoteAnswer.Replica;
    }

    Optional<Long> round() {
        return global().map(GlobalTable::round);
    }

    /** Returns whether one of the two regions refuses the other's writes. */
    boolean isFencedFrom(long ownRound) {
        return Math.abs(round().orElse(ownRound) - ownRound) > 1;
    }
}
