package dev.stator.consumers.globaltables;

import dev.stator.consumers.streams.Cursor;
import dev.stator.model.Bytes;
import dev.stator.model.Item;
import dev.stator.model.admin.ReplicationCall.State;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.protocol.globaltables.LinkState;
import dev.stator.protocol.globaltables.LinkState.Kind;
import dev.stator.protocol.globaltables.RemoteAnswer;
import dev.stator.protocol.globaltables.ReplicaProgress;
import dev.stator.protocol.globaltables.ReplicaProgress.ToRemote;
import dev.stator.protocol.messages.DerivedCodec;
import dev.stator.replication.Invariants;
import dev.stator.router.operations.globaltables.ProgressStore;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Replicates one table to one remote region: the stream brings the writes, and passes bring what it
 * cannot. A {@link Pass} compares all items; {@link TableReplication} explains rounds and epochs.
 *
 * <pre>
 * STARTING     it claims its item, and finds the cursors
 * SEEDING      the first pass
 * CATCHING_UP  a pass after the stream has lost records, or in a new epoch
 * ACTIVE       a pass in each round, and for each request, verifies the remote region
 * </pre>
 *
 * Three rules make it safe, also for a process that has lost its lease:
 *
 * <ul>
 *   <li>Cursors and pass are saved by one write. Cursors skip only together with a scheduled pass
 *       over all keys, which begins after they have been found.
 *   <li>The stream's writes carry the round of the last save that succeeded. The next holder starts
 *       no further than these cursors, so no old cursor meets a new round.
 *   <li>Remote regions learn that a pass has ended only from what has been saved.
 * </ul>
 */
final class Link {
    private static final long SAVE_MILLIS = 1_000;

    /** Cursors that have passed no write of this region are saved less often. */
    private static final long IDLE_SAVE_MILLIS = 60_000;

    final RemoteReplica remote;
    final TermHandshake handshake;

    private final LocalReplica replica;
    private final FencedItem item;

    /**
     * The state to save next, except for the parts that the sender, the pass and the findings hold.
     */
    private LinkState state;

    private LinkState saved;
    private VerificationFindings findings;
    private @Nullable StreamSender sender;
    private @Nullable Pass pass;
    private StreamWatermark arrived;

    /** The time of a watermark that was set before the clock went back. */
    private long outdatedMillis;

    private long savedNanos;
    private boolean isLoaded;
    private boolean hasSentSinceSave;

    Link(LocalReplica replica, RemoteReplica remote, String holder) {
        this.replica = replica;
        this.remote = remote;
        handshake = new TermHandshake(replica, remote);
        item =
                new FencedItem(
                        replica.context, ProgressStore.linkKey(replica.id, remote.id()), holder);
        ToRemote known = replica.saved.toRemote(remote.id()).orElse(ToRemote.of(remote.id()));
        arrived = new StreamWatermark(0, known.arrivedUpToMillis(), known.arrivedUpToSaves());
        state =
                new LinkState(
                        Bytes.EMPTY,
                        0,
                        0,
                        known,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        List.of());
        saved = state;
        findings = new VerificationFindings(replica, remote.region, List.of(), known.findings());
        savedNanos = replica.context.longAgoNanos();
    }

    /** Stops, with a last save. */
    void close() {
        if (isLoaded && item.maySave()) {
            save(currentState());
        }
        isLoaded = false;
        stopSending();
    }

    FencedItem item() {
        return item;
    }

    /** Returns the state that was last saved or loaded. */
    LinkState saved() {
        return saved;
    }

    ToRemote progress() {
        return saved.progress()
                .withArrivedUpToMillis(arrived.wallMillis())
                .withArrivedUpToSaves(arrived.saves());
    }

    /** Returns whether cursors have been saved. */
    boolean hasBegun() {
        return saved.cursors().size() > 0 || saved.progress().isSeeded();
    }

    boolean isBusy() {
        return sender != null && sender.isBusy();
    }

    /** Returns whether only new writes and the passing of time can give it work. */
    boolean isIdle() {
        return phase() == State.ACTIVE
                && (remote.isAdmitted() || !remote.isReachable() || handshake.isDuplicate())
                && state.pass().isEmpty()
                && !isBusy()
                && !hasSentSinceSave
                && !item.isInDoubt()
                && state.completed().equals(saved.completed())
                && state.verified().equals(saved.verified());
    }

    State phase() {
        if (sender == null || !sender.isChecked()) {
            return State.STARTING;
        }
        if (!saved.progress().isSeeded()) {
            return State.SEEDING;
        }
        return isCatchingUp() ? State.CATCHING_UP : State.ACTIVE;
    }

    Optional<String> cause() {
        return item.cause()
                .or(() -> Optional.ofNullable(sender).flatMap(StreamSender::cause))
                .or(() -> Optional.ofNullable(pass).flatMap(Pass::cause));
    }

    /**
     * Returns the replication latency. During a catch-up, any write since the last watermark may be
     * missing.
     */
    long latencyMillis() {
        long ofStream = sender == null ? 0 : sender.latencyMillis();
        return isCatchingUp() && arrived.wallMillis() > 0
                ? Math.max(ofStream, replica.context.port.wallMillis() - arrived.wallMillis())
                : ofStream;
    }

    long pendingRecords() {
        return sender == null ? 0 : sender.pendingRecords();
    }

    private boolean isCatchingUp() {
        return state.pass().filter(scheduled -> !scheduled.kind().verifies()).isPresent();
    }

    void tick(boolean isUrgent) {
        if (!isLoaded) {
            item.claim(this::load);
            return;
        }
        if (state.epoch() != replica.saved.epoch()) {
            scheduleCatchUp();
        }
        // New cursors must wait for all partitions. Saved ones go on, also if one is down.
        if (sender == null && (replica.round().isPresent() || state.cursors().size() > 0)) {
            sender =
                    new StreamSender(
                            replica, remote, decode(state.cursors()), this::round, this::skip);
        }
        StreamSender running = sender;
        if (running != null) {
            running.tick(isUrgent);
            hasSentSinceSave |= running.isBusy();
            tickPass(running);
            noteArrival();
        }
        saveIfDue();
    }

    private long round() {
        return saved.round();
    }

    private void load(Item stored) {
        Optional<LinkState> found = ProgressStore.decode(stored, DerivedCodec::readLinkState);
        state = found.orElse(state.withProgress(state.progress().withIsSeeded(false)));
        saved = state;
        findings =
                new VerificationFindings(
                        replica, remote.region, state.findings(), state.progress().findings());
        isLoaded = true;
        if (state.cursors().size() == 0) {
            scheduleCatchUp();
        }
    }

    private void skip() {
        replica.warn(
                "the stream no longer has all writes for region %s; a pass catches it up"
                        .formatted(remote.region));
        stopSending();
        state = state.withCursors(Bytes.EMPTY);
        scheduleCatchUp();
    }

    private void stopSending() {
        if (sender != null) {
            sender.close();
            sender = null;
        }
        closePass();
    }

    private void closePass() {
        if (pass != null) {
            pass.close();
            pass = null;
        }
    }

    private void scheduleCatchUp() {
        state = state.withEpoch(replica.saved.epoch()).withCompleted(Optional.empty());
        schedulePass(state.progress().isSeeded() ? Kind.CATCH_UP : Kind.SEEDING);
    }

    /** Replaces the pass by one that begins with the first key. */
    private void schedulePass(Kind kind) {
        closePass();
        LinkState.Pass scheduled =
                new LinkState.Pass(kind, Optional.empty(), new TreeMap<>(), Pass.rangesOf(kind));
        state = state.withPass(Optional.of(scheduled));
    }

    private void tickPass(StreamSender running) {
        Optional<Kind> kind = state.pass().map(LinkState.Pass::kind);
        if (kind.orElse(Kind.DAILY) == Kind.DAILY && hasOpenRequest()) {
            schedulePass(Kind.REQUESTED);
        } else if (kind.isEmpty() && isDailyPassDue()) {
            schedulePass(Kind.DAILY);
        }
        if (pass == null
                && state.pass().isPresent()
                && running.isChecked()
                && remote.isReady()
                && replica.round().isPresent()) {
            LinkState.Pass scheduled = state.pass().get();
            if (scheduled.round().isEmpty()) {
                scheduled = scheduled.withRound(replica.round()).withRequests(replica.requests());
            }
            pass =
                    new Pass(
                            new PageComparison.Scope(replica, remote, running, findings),
                            scheduled);
        }
        if (pass != null && pass.isDone()) {
            finish(pass.checkpoint());
        } else if (pass != null) {
            pass.tick();
        }
    }

    /** The requests of a restored region may have lower numbers than before. */
    private boolean hasOpenRequest() {
        return replica.requests().entrySet().stream()
                .anyMatch(each -> each.getValue() != state.progress().verifiedFor(each.getKey()));
    }

    /**
     * The passes of all tables are spread over the first half of their rounds. While a round cannot
     * end, the regions that are reachable are still verified daily.
     */
    private boolean isDailyPassDue() {
        long roundMillis = replica.context.roundMillis;
        if (replica.round().isPresent() && !replica.round().equals(state.completed())) {
            long share = Integer.toUnsignedLong((replica.id + remote.id()).hashCode() * 0x9E3779B9);
            long dueMillis = (roundMillis / 2 * (share >>> 16)) >>> 16;
            return replica.roundAgeMillis() >= dueMillis || replica.isBehind();
        }
        long verifiedMillis = state.verified().map(Instant::toEpochMilli).orElse(0L);
        return replica.roundAgeMillis() >= 2 * roundMillis
                && Math.abs(replica.context.port.wallMillis() - verifiedMillis) >= roundMillis;
    }

    private void finish(LinkState.Pass done) {
        Invariants.check(
                done.left().isEmpty(),
                "a pass ends when no range is left",
                done.kind(),
                done.left());
        closePass();
        ReplicaProgress.Round round = done.round().orElseThrow();
        ToRemote progress = state.progress().withIsSeeded(true).withEpoch(round.epoch());
        if (done.kind().verifies()) {
            progress = progress.withVerified(done.requests());
            Instant now = Instant.ofEpochMilli(replica.context.port.wallMillis());
            state = state.withVerified(Optional.of(now));
        }
        state = state.withProgress(progress).withPass(Optional.empty()).withCompleted(done.round());
    }

    /**
     * Resets the watermark, because the remote region may have lost writes that it had
     * acknowledged.
     */
    void withdrawArrival() {
        arrived = StreamWatermark.NONE;
    }

    private void noteArrival() {
        if (remote.description().orElse(null) instanceof RemoteAnswer.Missing) {
            withdrawArrival();
        } else if (sender != null
                && state.epoch() == replica.epoch
                && sender.passed().number() > 0
                && saved.progress().isSeeded()
                && sender.passed().wallMillis() != outdatedMillis
                && !isCatchingUp()) {
            arrived = sender.passed();
        }
        if (StreamWatermark.isInFuture(arrived.wallMillis(), replica.context.port.wallMillis())) {
            outdatedMillis = arrived.wallMillis();
            withdrawArrival();
        }
    }

    private void saveIfDue() {
        state = state.withRound(replica.global().round());
        long sinceMillis = replica.context.millisSince(savedNanos);
        boolean isAwaited =
                state.round() != saved.round()
                        || (!hasBegun() && phase() != State.STARTING)
                        || !state.completed().equals(saved.completed())
                        || !state.verified().equals(saved.verified())
                        || !findings.isSaved(findings.count());
        boolean hasChanges = hasSentSinceSave || pass != null || item.isInDoubt();
        boolean isDue = sinceMillis >= (hasChanges ? SAVE_MILLIS : IDLE_SAVE_MILLIS);
        if (item.maySave() && (isAwaited || isDue)) {
            save(currentState());
        }
    }

    private LinkState currentState() {
        return state.withCursors(sender == null ? state.cursors() : encode(sender.cursors()))
                .withPass(pass == null ? state.pass() : Optional.of(pass.checkpoint()))
                .withProgress(state.progress().withFindings(findings.count()))
                .withFindings(findings.latest());
    }

    private void save(LinkState next) {
        Invariants.check(
                next.cursors().size() > 0
                        || next.pass().filter(it -> !it.kind().verifies()).isPresent(),
                "without cursors, a pass must catch the peer up",
                remote.region,
                next.pass());
        savedNanos = replica.context.port.nowNanos();
        hasSentSinceSave = false;
        if (next.equals(saved) && !item.isInDoubt()) {
            return;
        }
        item.save(
                writer -> DerivedCodec.writeLinkState(writer, next),
                () -> {
                    saved = next;
                    findings.saved(next.progress().findings());
                    noteArrival();
                });
    }

    private static Bytes encode(List<Cursor> cursors) {
        BinaryWriter writer = new BinaryWriter();
        cursors.forEach(cursor -> cursor.write(writer));
        return writer.toBytes();
    }

    private static List<Cursor> decode(Bytes bytes) {
        List<Cursor> cursors = new ArrayList<>();
        BinaryReader reader = new BinaryReader(bytes);
        while (reader.remaining() > 0) {
            cursors.add(Cursor.read(reader));
        }
        return cursors;
    }
}
