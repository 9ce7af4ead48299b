package dev.stator.storagenode.shard.scrub;

import dev.stator.protocol.scrub.ScrubMessage;
import dev.stator.protocol.scrub.ScrubState;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.replication.Ballot;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.shard.context.ShardContext;
import dev.stator.storagenode.shard.port.ScrubPort;
import dev.stator.storagenode.shard.replica.HostedReplica;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs one scrub pass over a partition, at its leader.
 *
 * <pre>
 *  BETWEEN_STEPS ──► LOGGING ──► LOGGED ──► COMPARING_REPLICAS or COMPARING_INDEX ──► BETWEEN_STEPS
 * </pre>
 *
 * <p>Each step logs the state of the pass, and then compares one range. Replicas are compared at
 * the LSN of that entry, so lag causes no difference. The next leader, and the child of a split,
 * continue from the last logged step. The pass is OVER when its end is committed, a commit times
 * out, or the leadership ends.
 */
final class PassCoordinator {
    /**
     * A pass is given up if its entry is not committed in this many leases; it is resumed later.
     */
    private static final int COMMIT_LEASES = 10;

    /**
     * The interval at which a pass logs its progress while only its last checks of the archive
     * remain.
     */
    private static final long LOG_PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(10);

    private enum PassPhase {
        BETWEEN_STEPS,
        LOGGING,
        LOGGED,
        COMPARING_REPLICAS,
        COMPARING_INDEX,
        OVER
    }

    private final ShardContext shard;
    private final HostedReplica replica;
    private final Ballot ballot;
    private final PassProgress progress;
    private final int rangeBytes;
    private final ArchiveComparison archive;
    private final ReplicaComparison replicas;
    private final IndexComparison indexes;
    private PassPhase phase = PassPhase.BETWEEN_STEPS;
    private long commitByNanos;
    private long loggedNanos;

    /** The last entry of the scrub that the replica has applied. */
    private @Nullable ScrubStep step;

    /**
     * @param state must have a running pass
     */
    PassCoordinator(
            ShardContext shard,
            ScrubPort port,
            ArchiveSource source,
            HostedReplica replica,
            ScrubState state) {
        this.shard = shard;
        this.replica = replica;
        this.ballot = replica.group().leaderBallot();
        this.progress =
                new PassProgress(shard, finding -> port.found(replica.id(), finding), state);
        this.rangeBytes = port.limits().rangeBytes();
        this.archive = new ArchiveComparison(source, progress);
        this.replicas = new ReplicaComparison(shard, replica, progress, archive);
        this.indexes = new IndexComparison(shard, replica, progress);
    }

    PassProgress progress() {
        return progress;
    }

    /** Returns whether the pass has ended, or its leadership has. */
    boolean isOver() {
        return phase == PassPhase.OVER
                || !replica.isUsable()
                || !replica.leads()
                || !replica.group().leaderBallot().equals(ballot);
    }

    /** Returns whether the next step may begin. */
    boolean isReady() {
        return !progress.isPaused() && !waitsForArchive();
    }

    /**
     * Returns whether the next step waits for the archive. At its end a pass still logs its
     * progress, or an operator's command would time out.
     */
    private boolean waitsForArchive() {
        return archive.holdsBack()
                && (shard.nowNanos() - loggedNanos < LOG_PROGRESS_NANOS
                        || !progress.cursor().key().equals(Digester.END)
                        || archive.checkedState().equals(replica.partition().committed().scrub()));
    }

    /** Compares earlier steps with the archive, also between steps. */
    void checkPending() {
        if (!isOver()) {
            archive.checkPending();
        }
    }

    void beginStep() {
        archive.adjustCursor();
        if (waitsForArchive()) {
            return;
        }
        if (replica.partition().serves() && replica.partition().hasLoadedRows()) {
            logStep();
        } else {
            progress.pause();
        }
    }

    private void logStep() {
        boolean isAtEnd = progress.cursor().key().equals(Digester.END) && !archive.hasPending();
        if (isAtEnd) {
            archive.finish();
        }
        ScrubState next =
                isAtEnd && !indexes.moveToNextIndex()
                        ? progress.state().end(shard.port().wallClockMillis())
                        : archive.checkedState();
        if (replica.partition().metadata().proposeScrub(next, () -> onCommitted(next))) {
            phase = PassPhase.LOGGING;
            loggedNanos = shard.nowNanos();
            commitByNanos = shard.nowNanos() + COMMIT_LEASES * shard.timing().leaseNanos();
        } else {
            progress.pause();
        }
    }

    private void onCommitted(ScrubState logged) {
        if (phase != PassPhase.LOGGING || logged.running().isEmpty()) {
            phase = PassPhase.OVER;
        } else {
            phase = PassPhase.LOGGED;
        }
    }

    /** Called right after a replica of the shard has applied an entry of the scrub. */
    void onScrubEntry(HostedReplica hosted, long lsn) {
        if (hosted.equals(replica)) {
            step =
                    new ScrubStep(
                            replica.partition().descriptor(),
                            replica.partition().committed().changedLsn(),
                            lsn,
                            rangeBytes);
        }
    }

    /** Returns whether the step is over. */
    boolean advance() {
        if (isOver() || (phase == PassPhase.LOGGING && shard.nowNanos() - commitByNanos >= 0)) {
            phase = PassPhase.OVER;
        } else if (phase == PassPhase.LOGGED && progress.cursor().index() == 0) {
            phase = PassPhase.COMPARING_REPLICAS;
            replicas.begin(Objects.requireNonNull(step));
        } else if (phase == PassPhase.LOGGED) {
            phase = PassPhase.COMPARING_INDEX;
            indexes.begin();
        }
        if ((phase == PassPhase.COMPARING_REPLICAS && replicas.advance())
                || (phase == PassPhase.COMPARING_INDEX && indexes.advance())) {
            phase = PassPhase.BETWEEN_STEPS;
        }
        return phase == PassPhase.OVER || phase == PassPhase.BETWEEN_STEPS;
    }

    void onBatch(HostedReplica hosted, StoreBatch batch) {
        if (hosted.equals(replica)) {
            indexes.onBatch(batch);
        }
    }

    void onAnswer(NodeId member, ScrubMessage answer) {
        replicas.onAnswer(member, answer);
    }
}
