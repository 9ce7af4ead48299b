package dev.stator.consumers.globaltables;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.model.Item;
import dev.stator.model.admin.ReplicationCall.ReplicatedTable;
import dev.stator.model.table.GlobalTable;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.globaltables.GlobalTableState;
import dev.stator.protocol.globaltables.InboundLinks;
import dev.stator.protocol.globaltables.RemoteAnswer;
import dev.stator.protocol.globaltables.RemoteCall;
import dev.stator.protocol.globaltables.ReplicaChange;
import dev.stator.protocol.globaltables.ReplicaProgress;
import dev.stator.protocol.globaltables.ReplicaProgress.Round;
import dev.stator.protocol.globaltables.ReplicaProgress.Term;
import dev.stator.protocol.globaltables.ReplicaProgress.ToRemote;
import dev.stator.protocol.globaltables.ReplicaState;
import dev.stator.protocol.messages.DerivedCodec;
import dev.stator.router.consumertable.ConsumerTable.ItemKey;
import dev.stator.router.consumertable.ConsumerTable.RowWrite;
import dev.stator.router.operations.globaltables.ChangeReplicasRequest;
import dev.stator.router.operations.globaltables.ProgressStore;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * Replicates one global table for one term, the time for which this process holds the table's
 * lease. It polls the remote regions, keeps a {@link Link} to each, ends rounds, and saves the
 * progress that they read. A round is a period in which every region compares its items with every
 * other's, in a {@link Pass}.
 *
 * <pre>
 * CLAIMING  it claims the item that stores the table's progress
 * RUNNING   until the lease or one of its items is lost
 * CLOSED    it ends when its last saves have completed
 * </pre>
 *
 * <p>A new epoch makes every link catch up by a pass. The epoch rises when a replica is removed,
 * since the others got different parts of its last writes. It also rises when a remote region's
 * progress does not continue what it reported before, as after a restore.
 */
final class TableReplication {
    private static final int TERMS_MAX = 16;
    private static final long SAVE_MILLIS = 1_000;
    private static final long URGENT_MILLIS = 200;

    private enum State {
        CLAIMING,
        RUNNING,
        CLOSED
    }

    private final ReplicatorContext context;
    private final LocalReplica replica;
    private final String holder;
    private final long termId;
    private final FencedItem item;
    private final Membership membership;
    private final Runnable changed;
    private final SortedMap<String, Link> links = new TreeMap<>();
    private State state = State.CLAIMING;
    private List<Term> earlierTerms = List.of();
    private List<String> formerIds = List.of();
    private Optional<ReplicaState> saved = Optional.empty();
    private long savedNanos;
    private long round;
    private Instant roundBegan = Instant.EPOCH;
    private long raisedNanos;

    /** An idle table has nothing to do until its next poll, or until something happens. */
    private long idleUntilNanos;

    /**
     * @param holder differs for each term of each process
     * @param changed is run when the term has changed the table's record
     */
    TableReplication(
            ReplicatorContext context, GlobalTableState listed, String holder, Runnable changed) {
        this.context = context;
        this.holder = holder;
        this.changed = changed;
        replica = new LocalReplica(context, listed);
        termId = UUID.nameUUIDFromBytes(holder.getBytes(UTF_8)).getMostSignificantBits();
        item = new FencedItem(context, ProgressStore.replicaKey(replica.id), holder);
        membership = new Membership(context.port, context.remoteRegions);
        savedNanos = context.longAgoNanos();
        raisedNanos = savedNanos;
        wake();
    }

    boolean isRunning() {
        return state == State.RUNNING;
    }

    boolean isAnyRemoteDownFor(long millis) {
        return replica.remotes.values().stream().anyMatch(remote -> remote.hasFailedFor(millis));
    }

    boolean hasEnded() {
        return state == State.CLOSED
                && !item.isBusy()
                && links.values().stream().noneMatch(link -> link.item().isBusy());
    }

    void close() {
        if (isRunning() && item.maySave()) {
            save(currentState());
        }
        state = State.CLOSED;
        links.values().forEach(Link::close);
    }

    ReplicatedTable status() {
        return StatusReports.of(replica, links.values(), roundBegan);
    }

    InboundLinks inboundLinks() {
        return StatusReports.inboundLinksOf(replica);
    }

    /** Returns whether the replicas or their partitions are changing. */
    boolean isChanging() {
        return !replica.listed.isDefined()
                || replica.global().replicas().stream()
                        .anyMatch(each -> each.status() != GlobalTable.Status.ACTIVE);
    }

    void follow(GlobalTableState listed) {
        boolean isNew = !listed.equals(replica.listed);
        replica.listed = listed;
        if (isRunning() && (isNew || isChanging())) {
            wake();
            syncLinks(Optional.empty());
            followRound();
            stepMembership();
        }
    }

    void request(long number) {
        if (number > replica.request) {
            replica.request = number;
            wake();
        }
    }

    private void wake() {
        idleUntilNanos = context.port.nowNanos();
    }

    void tick() {
        if (item.isLost() || links.values().stream().anyMatch(link -> link.item().isLost())) {
            close();
        }
        if (state == State.CLAIMING) {
            item.claim(this::load);
        }
        if (isRunning() && (context.port.nowNanos() - idleUntilNanos >= 0 || isBusy())) {
            work(
                    Math.min(
                            context.idlePollMillis,
                            Math.max(URGENT_MILLIS, context.roundMillis / 4)));
        }
    }

    private boolean isBusy() {
        for (Link link : links.values()) {
            if (link.isBusy()) {
                return true;
            }
        }
        return false;
    }

    private void work(long idlePollMillis) {
        boolean isUrgent = isChanging() || isVerifying();
        long sleepMillis = isUrgent ? 0 : idlePollMillis;
        for (Link link : links.values()) {
            long idleMillis = link.isBusy() ? 0 : link.remote.idleMillis();
            long pollMillis = Math.min(idlePollMillis, Math.max(SAVE_MILLIS, idleMillis / 2));
            boolean isAwaited = isUrgent && link.remote.failure().isEmpty();
            link.remote.poll(isAwaited ? URGENT_MILLIS : pollMillis, was -> polled(link, was));
            link.handshake.tick(this::onHandshake);
            link.tick(isUrgent);
            long dueMillis = Math.min(pollMillis, link.remote.idleWatermarkMillis());
            sleepMillis = link.isIdle() ? Math.min(sleepMillis, dueMillis / 2) : 0;
        }
        long saveMillis = isUrgent ? URGENT_MILLIS : Math.min(SAVE_MILLIS, context.roundMillis / 4);
        if (item.maySave() && context.millisSince(savedNanos) >= saveMillis) {
            saveIfChanged();
        } else {
            sleepMillis = 0;
        }
        idleUntilNanos = context.port.nowNanos() + TimeUnit.MILLISECONDS.toNanos(sleepMillis);
        if (context.millisSince(raisedNanos) >= SAVE_MILLIS
                && replica.round().filter(this::mayEnd).isPresent()) {
            raiseRound();
        }
    }

    private void load(Item stored) {
        if (state != State.CLAIMING) {
            return;
        }
        state = State.RUNNING;
        Optional<ReplicaState> found = ProgressStore.decode(stored, DerivedCodec::readReplicaState);
        replica.saved = found.map(ReplicaState::progress).orElse(ReplicaProgress.NONE);
        replica.epoch = replica.saved.epoch();
        request(replica.saved.request());
        List<Term> terms = replica.saved.terms();
        earlierTerms = terms.subList(Math.max(0, terms.size() - TERMS_MAX + 1), terms.size());
        formerIds =
                found.map(ReplicaState::formerIds)
                        .orElse(replica.table().settings().former().ids());
        round = found.map(it -> it.status().round()).orElse(-1L);
        found.ifPresent(it -> beginRound(it.status().roundBegan().toEpochMilli()));
        syncLinks(found);
        followRound();
    }

    private void syncLinks(Optional<ReplicaState> found) {
        Map<String, ReplicaProgress> remoteProgress =
                found.map(ReplicaState::remoteProgress).orElse(new TreeMap<>());
        List<String> gone = new ArrayList<>(links.keySet());
        gone.addAll(remoteProgress.keySet());
        for (GlobalTable.Replica remote : replica.global().remotes()) {
            gone.removeIf(remote.id()::equals);
            if (!links.containsKey(remote.id())) {
                link(remote, found.filter(_ -> remoteProgress.containsKey(remote.id())));
            }
        }
        for (String id : gone) {
            replica.remotes.remove(id);
            Optional.ofNullable(links.remove(id)).ifPresent(Link::close);
            for (ItemKey key :
                    List.of(
                            ProgressStore.linkKey(replica.id, id),
                            ProgressStore.admissionKey(replica.id, id))) {
                // If this fails, the item is deleted with the rest of the table's state.
                context.table.write(RowWrite.delete(key, "", Map.of()), () -> {}, _ -> {});
            }
        }
        if (!gone.isEmpty() || !formerIds.equals(replica.table().settings().former().ids())) {
            formerIds = replica.table().settings().former().ids();
            replica.epoch++;
        }
    }

    /**
     * @param found the stored state, if it has the remote replica
     */
    private void link(GlobalTable.Replica remote, Optional<ReplicaState> found) {
        ReplicaProgress remoteProgress =
                found.map(it -> it.remoteProgress().get(remote.id())).orElse(ReplicaProgress.NONE);
        ArrivalTracker arrivals =
                new ArrivalTracker(
                        context,
                        found.stream()
                                .flatMap(it -> it.status().peers().stream())
                                .filter(it -> it.region().equals(remote.region()))
                                .flatMap(it -> it.receivedUpTo().stream())
                                .map(Instant::toEpochMilli)
                                .findFirst(),
                        found.flatMap(it -> it.inboundLinks().of(remote.region()))
                                .map(InboundLinks.InboundLink::isRecovering)
                                .orElse(true));
        RemoteCall.Target target =
                new RemoteCall.Target(
                        replica.table().accountId(),
                        replica.table().name(),
                        replica.id,
                        remote.id());
        RemoteReplica remoteReplica =
                new RemoteReplica(
                        replica, remote.region(), target, remoteProgress, termId, arrivals);
        replica.remotes.put(remote.id(), remoteReplica);
        links.put(remote.id(), new Link(replica, remoteReplica, holder));
    }

    private void followRound() {
        if (round != replica.global().round()) {
            round = replica.global().round();
            beginRound(context.port.wallMillis());
        }
    }

    /** The wall clock only carries a round's age from one term to the next. */
    private void beginRound(long wallMillis) {
        long ageMillis = Math.clamp(context.port.wallMillis() - wallMillis, 0, Integer.MAX_VALUE);
        roundBegan = Instant.ofEpochMilli(context.port.wallMillis() - ageMillis);
        replica.roundBeganNanos =
                context.port.nowNanos() - TimeUnit.MILLISECONDS.toNanos(ageMillis);
    }

    private void polled(Link link, ReplicaProgress before) {
        RemoteReplica remote = link.remote;
        if (!isRunning() || !links.containsKey(remote.id())) {
            return;
        }
        wake();
        replica.epoch = Math.max(replica.epoch, remote.progress().epoch());
        if (!remote.progress().continues(before)) {
            replica.epoch++;
            link.withdrawArrival();
            replica.warn(
                    "region %s may have been restored from a copy; passes catch all regions up"
                            .formatted(remote.region));
        }
        stepMembership();
    }

    private void onHandshake() {
        if (isRunning()) {
            wake();
            stepMembership();
        }
    }

    private void stepMembership() {
        Map<String, RemoteAnswer.Description> last = new TreeMap<>();
        replica.remotes.forEach(
                (id, remote) -> remote.description().ifPresent(it -> last.put(id, it)));
        membership.setDuplicate(
                links.values().stream().anyMatch(link -> link.handshake.isDuplicate()));
        membership.step(replica.listed, replica.saved, last);
    }

    /** Returns whether all regions answer, and some have yet to serve a request. */
    private boolean isVerifying() {
        return replica.remotes.values().stream()
                        .allMatch(remote -> remote.isReady() && !remote.isFencedFrom(round))
                && replica.requests().entrySet().stream()
                        .anyMatch(each ->
                                StatusReports.verifiedFor(each.getKey(), replica, links.values())
                                        < each.getValue());
    }

    /**
     * Returns whether the round may end. Rounds are compared exactly. A region completes each round
     * itself, also one that has ended elsewhere, and waits until every remote region has checked
     * its history and caught it up. So a restored region cannot escape fencing by advancing its
     * round.
     */
    private boolean mayEnd(Round current) {
        boolean isComplete = replica.roundAgeMillis() >= context.roundMillis;
        for (RemoteReplica remote : replica.remotes.values()) {
            ToRemote toHere =
                    remote.progress().toRemote(replica.id).orElse(ToRemote.of(replica.id));
            if (!remote.isReady()
                    || remote.isFencedFrom(round)
                    || toHere.seenTerm() != termId
                    || !toHere.isSeeded()
                    || toHere.epoch() != current.epoch()
                    || remote.progress().epoch() != current.epoch()) {
                return false;
            }
            isComplete &= remote.progress().completed().equals(Optional.of(current));
        }
        return replica.saved.completed().equals(Optional.of(current))
                && (isComplete || replica.isBehind());
    }

    private void raiseRound() {
        raisedNanos = context.port.nowNanos();
        replica.run(
                new ChangeReplicasRequest(
                        replica.table().name(),
                        replica.id,
                        new ReplicaChange.RaiseRound(round + 1)),
                _ -> changed.run(),
                _ -> {});
    }

    /**
     * A remote save alone causes no save here, or two regions would never become idle. Each change
     * of the remote cursors causes one, so that a copy of this region soon differs from the
     * original.
     */
    private void saveIfChanged() {
        ReplicaState next = currentState();
        if (item.isInDoubt()
                || !saved.map(TableReplication::comparedFields)
                        .equals(Optional.of(comparedFields(next)))) {

            save(next);
        }
    }

    private static List<Object> comparedFields(ReplicaState state) {
        return List.of(
                state.progress().withTerms(List.of()),
                state.remoteProgress().values().stream()
                        .map(it -> it.withTerms(List.of()))
                        .toList(),
                state.status(),
                state.inboundLinks());
    }

    private ReplicaState currentState() {
        List<Term> terms = new ArrayList<>(earlierTerms);
        terms.add(new Term(termId, item.saves() + 1));
        List<ToRemote> toRemotes = new ArrayList<>();
        SequencedMap<String, ReplicaProgress> remoteProgress = new TreeMap<>();
        Optional<Round> completed = replica.round();
        for (Link link : links.values()) {
            List<Term> seen = link.remote.progress().terms();
            if (link.hasBegun()) {
                toRemotes.add(
                        link.progress().withSeenTerm(seen.isEmpty() ? 0 : seen.getLast().id()));
            }
            remoteProgress.put(link.remote.id(), link.remote.progress());
            completed = link.saved().completed().equals(completed) ? completed : Optional.empty();
        }
        return new ReplicaState(
                new ReplicaProgress(toRemotes, terms, replica.epoch, completed, replica.request),
                remoteProgress,
                formerIds,
                status(),
                context.port.featureLevel() < FeatureLevel.FAILBACK
                        ? InboundLinks.NONE
                        : inboundLinks());
    }

    private void save(ReplicaState next) {
        savedNanos = context.port.nowNanos();
        item.save(
                writer -> DerivedCodec.writeReplicaState(writer, next),
                () -> {
                    saved = Optional.of(next);
                    replica.saved = next.progress();
                    wake();
                });
    }
}
