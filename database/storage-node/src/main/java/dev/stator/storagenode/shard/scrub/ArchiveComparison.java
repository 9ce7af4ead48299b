package dev.stator.storagenode.shard.scrub;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.protocol.scrub.ScrubFinding;
import dev.stator.protocol.scrub.ScrubFinding.Kind;
import dev.stator.protocol.scrub.ScrubMessage.Digest;
import dev.stator.protocol.scrub.ScrubPass;
import dev.stator.protocol.scrub.ScrubPass.ArchiveCoverage;
import dev.stator.protocol.scrub.ScrubState;
import dev.stator.storagenode.shard.port.ArchiveCopy.Outcome;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Compares the items of one partition with the archive's copy, during one pass.
 *
 * <p>The archive lags behind the log. So a step whose replicas agree leaves a <em>pending
 * check</em>: its range, its LSN and the digest of the items. The pass goes on, and the checks run
 * in order as the archive reaches their LSNs. A check that fails sends the cursor back for a
 * <em>recheck</em> of its range. Steps of a recheck, and steps whose replicas differ, wait for the
 * archive and compare each row.
 */
final class ArchiveComparison {
    /** A pass pauses with this many pending checks. A new leader repeats their ranges. */
    static final int PENDING_MAX = 128;

    /**
     * How often a pass goes back because a new full copy has replaced the copy that its pending
     * checks need.
     */
    private static final int REWINDS_MAX = 2;

    private record PendingCheck(
            ScrubStep step, Bytes from, Bytes to, KeyRange items, Digest digest) {}

    /** The range of a failed check, and the key at which the pass goes on afterwards. */
    private record Recheck(Bytes from, Bytes to, Bytes resumeAt) {}

    private final ArchiveSource source;
    private final PassProgress progress;
    private final Deque<PendingCheck> pending = new ArrayDeque<>();

    /** The query for the first pending check. */
    private @Nullable ArchiveQuery checking;

    /** Whether the first pending check has failed or was superseded. The next step handles that. */
    private boolean isBlocked;

    private @Nullable Recheck recheck;
    private boolean recheckHasFound;
    private int rewinds;

    /** The last step at which the archive differed from replicas that agreed. */
    private @Nullable ScrubStep lastMismatch;

    ArchiveComparison(ArchiveSource source, PassProgress progress) {
        this.source = source;
        this.progress = progress;
    }

    private ArchiveCoverage coverage() {
        return progress.pass().coverage().archive();
    }

    /** Returns whether the archive still takes part in this pass. */
    private boolean takesPart() {
        return coverage() == ArchiveCoverage.COMPARED;
    }

    /** Returns whether the archive may have a copy that this pass cannot ask. */
    boolean isUnavailable() {
        return coverage() == ArchiveCoverage.AWAY;
    }

    /** Notes the digest of the items on which the replicas have agreed. */
    void addPending(ScrubStep step, Bytes from, Bytes to, Digest digest) {
        if (takesPart()) {
            step.items(from, to)
                    .ifPresent(
                            items -> pending.add(new PendingCheck(step, from, to, items, digest)));
        }
    }

    /** Returns the state of the pass as far as it is checked, from which a new leader goes on. */
    ScrubState checkedState() {
        if (recheck == null && pending.isEmpty()) {
            return progress.state();
        }
        Bytes from = recheck != null ? recheck.from() : pending.element().from();
        long uncheckedBytes = pending.stream().mapToLong(check -> check.digest().bytes()).sum();
        return progress.state()
                .with(progress.pass().at(new ScrubPass.Cursor(0, from), -uncheckedBytes));
    }

    boolean hasPending() {
        return !pending.isEmpty();
    }

    /** Returns whether the next step must wait for the archive. */
    boolean holdsBack() {
        return !isBlocked
                && !pending.isEmpty()
                && recheck == null
                && (pending.size() >= PENDING_MAX || progress.cursor().key().equals(Digester.END));
    }

    /** Runs the pending checks whose LSNs the archive has reached. */
    void checkPending() {
        while (!pending.isEmpty() && !isBlocked && recheck == null) {
            PendingCheck first = pending.element();
            if (checking == null) {
                checking = source.query(first.step(), first.items(), false);
            }
            ArchiveQuery query = checking;
            if (!source.advance(query, progress.pass().isWanted())) {
                return;
            }
            if (query.digest()
                    .filter(its -> its.ofItems().equals(first.digest().ofItems()))
                    .isPresent()) {
                pending.remove();
                checking = null;
            } else if (query.digest().isPresent()
                    || (query.outcome() == Outcome.SUPERSEDED && rewinds++ < REWINDS_MAX)) {
                isBlocked = true;
            } else {
                excludeArchive(query.outcome());
            }
        }
    }

    private void excludeArchive(Outcome outcome) {
        ArchiveCoverage reason =
                switch (outcome) {
                    case NOT_ARCHIVED -> ArchiveCoverage.NONE;
                    case GAP, SUPERSEDED -> ArchiveCoverage.GAP;
                    case DAMAGED -> ArchiveCoverage.DAMAGED;
                    case READ, BEHIND, UNAVAILABLE -> ArchiveCoverage.AWAY;
                };
        progress.setCoverage(progress.pass().coverage().with(reason));
        if (isBlocked && Objects.requireNonNull(checking).digest().isPresent()) {
            recordMismatch(pending.element().step(), 0, pending.element().from());
        }
        pending.clear();
        checking = null;
        isBlocked = false;
    }

    /** Moves the cursor to or from a recheck. It is called between steps. */
    void adjustCursor() {
        Bytes cursor = progress.cursor().key();
        if (recheck != null && (cursor.compareTo(recheck.to()) >= 0 || !takesPart())) {
            if (!recheckHasFound) {
                // The rows have been written since, or the archive does not answer any more.
                progress.addFinding(Kind.ARCHIVE, Optional.empty(), 0, recheck.from());
            }
            moveTo(recheck.resumeAt());
            recheck = null;
        } else if (isBlocked) {
            PendingCheck first = pending.remove();
            if (Objects.requireNonNull(checking).digest().isPresent()) {
                recheck = new Recheck(first.from(), first.to(), cursor);
                recheckHasFound = false;
            } else {
                pending.clear();
            }
            moveTo(first.from());
            checking = null;
            isBlocked = false;
        }
    }

    private void moveTo(Bytes key) {
        progress.moveTo(new ScrubPass.Cursor(0, key));
    }

    /** Returns the end of the range that is being rechecked. */
    Optional<Bytes> recheckedTo() {
        return Optional.ofNullable(recheck).map(Recheck::to);
    }

    /**
     * Asks for each row of a range. Returns empty if the archive cannot be compared there. An
     * archive that had a gap or damage earlier in the pass may have this range.
     */
    Optional<ArchiveQuery> askForRows(ScrubStep step, Bytes from, Bytes to) {
        return step.items(from, to)
                .filter(_ -> coverage() != ArchiveCoverage.NONE && !isUnavailable())
                .map(items -> source.query(step, items, true));
    }

    /** Advances a query of {@link #askForRows}, and returns whether it is over. */
    boolean advance(ArchiveQuery query) {
        return source.advance(query, true);
    }

    /**
     * Takes such a query once it is over. Returns false if the step must be retried, because the
     * archive has a copy only at later LSNs.
     */
    boolean conclude(ArchiveQuery query) {
        if (query.outcome() == Outcome.SUPERSEDED) {
            if (rewinds++ < REWINDS_MAX) {
                return false;
            }
            excludeArchive(Outcome.BEHIND);
        } else if (query.digest().isEmpty()) {
            excludeArchive(query.outcome());
        }
        return true;
    }

    /** Records that the archive differs in some rows from all replicas that were compared. */
    void recordMismatch(ScrubStep step, long rows, Bytes key) {
        progress.addFinding(Kind.ARCHIVE, Optional.empty(), rows, key);
        recheckHasFound = true;
        lastMismatch = step;
    }

    /**
     * Asks for a full copy if the archive alone is wrong. It is called once all ranges are
     * compared: a full copy would also replace the archive's copy of rows on which the replicas
     * still differ.
     */
    void finish() {
        ScrubPass pass = progress.pass();
        List<ScrubFinding> findings = progress.state().findings();
        if (lastMismatch != null
                && pass.coverage().missed().isEmpty()
                && findings.stream()
                        .filter(finding -> finding.pass() == pass.number())
                        .noneMatch(finding -> finding.kind().leavesRowsDifferent())) {
            source.reportMismatch(lastMismatch);
        }
        lastMismatch = null;
    }
}
