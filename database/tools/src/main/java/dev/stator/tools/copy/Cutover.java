package dev.stator.tools.copy;

import dev.stator.interchange.json.Json;
import dev.stator.tools.transfer.TableKeys;
import dev.stator.tools.transfer.TransferException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * {@code stator cutover}: waits until the target has everything, marks it as the live table, and
 * leaves a checkpoint from which a copy follows in the other direction.
 *
 * <p>No silence of a stream proves that it has no more records. The proof is a comparison of both
 * tables, or the end of a stream that was disabled while the cut-over ran. A cut-over repairs
 * nothing, since a difference may be a write of an application that has moved too early.
 *
 * <p>The target gets its tag before the proof, so that no other copy writes behind the comparison's
 * back. It has succeeded once the checkpoint has turned around. The checkpoint names the tag, so
 * after a kill the next command takes the tag back, or else completes it.
 */
public final class Cutover {
    /** A stream without a write for this long is worth a comparison. */
    private static final Duration QUIET = Duration.ofSeconds(2);

    /** For how long a difference may be waiting for its record. */
    private static final Duration LATE_RECORDS = Duration.ofSeconds(30);

    /** A source that is written during each of so many comparisons has a forgotten writer. */
    private static final int COMPARISONS_MAX = 3;

    private static final int KEYS_SHOWN = 20;

    private static final String UNWATCHED =
            ". Without the source's stream, a write during the comparison may have gone unseen";

    private final TablePair pair;
    private final StateFolder state;
    private final TargetWriter writer;
    private final Duration timeout;

    /** Its tag is empty if the target's server has none. */
    private Checkpoint start;

    private long deadlineNanos;

    private Cutover(TablePair pair, StateFolder state, Checkpoint start, Duration timeout) {
        this.pair = pair;
        this.state = state;
        this.start = start;
        this.timeout = timeout;
        writer = pair.writer(this::checkTag);
        deadlineNanos = System.nanoTime() + timeout.toNanos();
    }

    /**
     * Cuts over, and returns what is known of the target.
     *
     * @param compares false to rely on the end of the source's stream
     * @param timeout for all waiting, without the comparisons
     */
    public static String run(
            PairPlan plan, boolean compares, Duration timeout, CopyProgress progress)
            throws IOException, InterruptedException, TransferException {
        try (TablePair pair = new TablePair(plan, progress, false)) {
            pair.require();
            // A running copy is stopped only for a cut-over that can succeed.
            Optional<Checkpoint> found = StateFolder.read(plan.state());
            if (!wasInterrupted(pair, found)) {
                checkFollowing(pair, found, compares);
            }
            try (StateFolder state = StateFolder.takeOver(plan.state(), timeout, progress)) {
                Optional<Checkpoint> saved = recover(pair, state);
                checkFollowing(pair, saved, compares);
                return new Cutover(pair, state, saved.orElseThrow(), timeout).run(compares);
            }
        }
    }

    private static boolean wasInterrupted(TablePair pair, Optional<Checkpoint> saved) {
        return saved.filter(it -> !it.tag().isEmpty() && it.isOfEitherDirection(pair)).isPresent();
    }

    private static void checkFollowing(TablePair pair, Optional<Checkpoint> saved, boolean compares)
            throws IOException, InterruptedException, TransferException {
        pair.checkTargetIsNotLive(saved);
        if (saved.isEmpty() || !saved.get().isOf(pair)) {
            throw new TransferException(
                    ("%s has no checkpoint of a copy between these tables. Run 'stator copy --follow'"
                                    + " first, or name its folder with --state")
                            .formatted(pair.plan.state()));
        }
        if (saved.get().phase() != Checkpoint.Phase.FOLLOW) {
            throw new TransferException(
                    "the copy is not yet following the stream; let it catch up first");
        }
        if (!compares) {
            checkStreamIsUnbroken(pair.source.description(), saved.get().stream().orElseThrow());
            DoubtedTarget.checkNoDoubt(pair);
        }
    }

    private static void checkStreamIsUnbroken(Json source, StreamPosition followed)
            throws TransferException {
        if (!TableKeys.hasStream(source)) {
            throw new TransferException(
                    "the source's stream is disabled already, so it cannot show what was written since."
                            + " Cut over without --no-compare");
        }
        if (!followed.arn().equals(source.member("LatestStreamArn").text())) {
            throw new TransferException(
                    "the source's stream was disabled for a while. Let 'stator copy --follow' catch up, or cut over without --no-compare");
        }
    }

    /**
     * Takes back or completes the tag of a cut-over that has not ended, and returns the checkpoint.
     */
    static Optional<Checkpoint> recover(TablePair pair, StateFolder state)
            throws IOException, InterruptedException, TransferException {
        Optional<Checkpoint> read = StateFolder.read(pair.plan.state());
        if (!wasInterrupted(pair, read)) {
            return read;
        }
        Checkpoint saved = read.orElseThrow();
        Optional<RemoteTable> tagged =
                CutoverTag.holderOf(saved.tag(), List.of(pair.target, pair.source));
        if (tagged.isPresent() && tagged.get().id().equals(saved.sourceId())) {
            try {
                CutoverTag.complete(tagged.get(), saved.tag());
            } catch (TransferException e) {
                throw new TransferException(
                        ("the last cut-over has succeeded, and %s is the live table, but its tag is not complete."
                                        + " Run that 'stator cutover' again, with a key that may tag this table. %s")
                                .formatted(tagged.get(), e.getMessage()),
                        e);
            }
        } else if (tagged.isPresent()) {
            CutoverTag.replace(tagged.get(), Optional.of(saved.tag()), Optional.empty());
        }
        state.save(saved.withTag(""));
        return Optional.of(saved.withTag(""));
    }

    private String run(boolean compares)
            throws IOException, InterruptedException, TransferException {
        String proof;
        Checkpoint turned;
        try {
            tagTarget();
            proof = compares ? awaitEqual() : awaitEnd();
            turned = wayBack();
            if (!compares) {
                DoubtedTarget.checkNoDoubt(pair);
            }
            DoubtedTarget.onTurning(pair);
            state.save(turned);
        } catch (TransferException | IOException e) {
            try {
                recover(pair, state);
            } catch (TransferException | IOException failure) {
                tellOfTag(failure);
            }
            throw new TransferException(
                    e.getMessage()
                            + ". There was no cut-over; 'stator copy --follow' continues the copy",
                    e);
        }
        pair.progress.status(() -> "the cut-over has succeeded; completing the target's tag");
        try {
            if (!turned.tag().isEmpty()) {
                CutoverTag.complete(pair.target, turned.tag());
                state.save(turned.withTag(""));
            }
        } catch (TransferException | IOException failure) {
            tellOfTag(failure);
        }
        return proof;
    }

    private void tellOfTag(Exception failure) {
        pair.progress.note(
                "the target's tag is left to the next copy or cut-over in this folder: "
                        + failure.getMessage());
    }

    private void tagTarget() throws IOException, InterruptedException, TransferException {
        Optional<String> earlier = CutoverTag.valueOf(pair.target);
        pair.checkTag(earlier);
        start = start.withTag(CutoverTag.begunAfter(pair.source));
        state.save(start);
        if (!CutoverTag.replace(pair.target, earlier, Optional.of(start.tag()))) {
            start = start.withTag("");
            pair.progress.note(
                    "the target's server has no tags, so only the checkpoint in %s protects it from the old direction"
                            .formatted(pair.plan.state()));
        }
    }

    /** Throws if the target has lost the tag, and so may have had another writer. */
    private void checkTag() throws InterruptedException, TransferException {
        if (!start.tag().isEmpty()
                && CutoverTag.holderOf(start.tag(), List.of(pair.target)).isEmpty()) {
            throw new TransferException(
                    "something has changed the tag %s of %s"
                            .formatted(CutoverTag.KEY, pair.target));
        }
    }

    /** Returns the checkpoint of a copy in the other direction. */
    private Checkpoint wayBack() throws IOException, InterruptedException, TransferException {
        pair.progress.status(() -> "preparing the way back");
        TableDefinition.enableStream(pair);
        TableSettings.report(pair, true);
        StreamPosition position = StreamPosition.take(pair.target);
        checkTag();
        pair.target.describe();
        if (position.hasIterators()) {
            pair.progress.note(
                    "the end of the target's stream was not reached in time, so start the copy in the other direction"
                            + " within 15 minutes; later it needs a comparison");
        }
        return Checkpoint.of(
                        pair.target, pair.source, Checkpoint.Phase.FOLLOW, Optional.of(position))
                .withTag(start.tag());
    }

    private String awaitEnd() throws IOException, InterruptedException, TransferException {
        Follower follower = new Follower(pair, writer, state, start);
        awaitQuiet(follower);
        // A stream that was disabled under a writer is quiet too.
        checkStreamIsUnbroken(pair.source.describe(), start.stream().orElseThrow());
        long writes = follower.applicationWrites();
        pair.progress.note(
                ("now disable the source's stream: aws dynamodb update-table --table-name %s"
                                + " --stream-specification StreamEnabled=false --endpoint-url %s")
                        .formatted(pair.source.name(), pair.source.endpoint().uri()));
        try {
            follow(
                    follower,
                    () ->
                            follower.applicationWrites() > writes
                                    || (follower.reader().hasEnded() && follower.isSettled()));
        } catch (RecordsLostException e) {
            throw e;
        } catch (TransferException e) {
            throw TableKeys.hasStream(pair.source.describe())
                    ? new TransferException(
                            "the source's stream has not been disabled: " + e.getMessage(), e)
                    : e;
        }
        if (follower.applicationWrites() > writes) {
            throw new TransferException(
                    "the source is still written, last the item %s. Every writer must stop first"
                            .formatted(follower.lastWritten()));
        }
        String latest = pair.source.describe().member("LatestStreamArn").text();
        if (!latest.isEmpty() && !latest.equals(start.stream().orElseThrow().arn())) {
            throw new RecordsLostException("it was disabled for a while");
        }
        return "the target has every write that the source took before its stream was disabled";
    }

    private void awaitQuiet(Follower follower)
            throws IOException, InterruptedException, TransferException {
        follow(
                follower,
                () ->
                        follower.reader().isQuiet()
                                && follower.isSettled()
                                && follower.sinceLastWrite().compareTo(QUIET) >= 0);
    }

    private String awaitEqual() throws IOException, InterruptedException, TransferException {
        try {
            Follower follower = new Follower(pair, writer, state, start);
            for (int comparisons = 1; ; comparisons++) {
                awaitQuiet(follower);
                Comparison comparison = new Comparison(pair, Expiry.of(pair));
                try (Differences differences = compare(comparison)) {
                    if (differs(comparison, differences)) {
                        awaitLateRecords(follower, comparison, differences);
                    } else if (hasWrites(follower.reader().position())) {
                        long writes = follower.applicationWrites();
                        follow(follower, () -> follower.applicationWrites() > writes);
                    } else {
                        return equal(comparison) + (isFollowedStreamEnabled() ? "" : UNWATCHED);
                    }
                }
                if (comparisons == COMPARISONS_MAX) {
                    follower.save();
                    throw new TransferException(
                            "the source was written during each of %d comparisons, last the item %s. Every writer must stop first"
                                    .formatted(comparisons, follower.lastWritten()));
                }
                pair.progress.note(
                        "the source's stream has further writes; the comparison will be repeated");
            }
        } catch (RecordsLostException e) {
            pair.progress.note(e.getMessage() + "; only the comparison can tell");
            writer.settle(pair.progress);
            Comparison comparison = new Comparison(pair, Expiry.of(pair));
            try (Differences differences = compare(comparison)) {
                if (differs(comparison, differences)) {
                    throw unequal(comparison, differences);
                }
                return equal(comparison) + UNWATCHED;
            }
        }
    }

    private boolean isFollowedStreamEnabled() throws InterruptedException, TransferException {
        Json table = pair.source.describe();
        return TableKeys.hasStream(table)
                && start.stream()
                        .orElseThrow()
                        .arn()
                        .equals(table.member("LatestStreamArn").text());
    }

    private Differences compare(Comparison comparison)
            throws IOException, InterruptedException, TransferException {
        long startNanos = System.nanoTime();
        DoubtedTarget.onExpirySeen(pair, comparison.expiry());
        TableDefinition.enableStream(pair);
        pair.progress.note(
                Estimate.of(pair.source).ofComparison(Estimate.of(pair.target), pair.plan));
        Differences differences = comparison.lookAgain(comparison.run(), Duration.ZERO);
        deadlineNanos += System.nanoTime() - startNanos;
        return differences;
    }

    private boolean differs(Comparison comparison, Differences differences)
            throws IOException, InterruptedException, TransferException {
        boolean differs = differences.size() > 0;
        DoubtedTarget.onCompared(
                pair,
                comparison.expiry(),
                differs ? Compare.Verdict.DIFFERENT : Compare.Verdict.EQUAL);
        return differs;
    }

    private static String equal(Comparison comparison) {
        return "the target has everything: both tables were read whole, and are equal ("
                + comparison.summary()
                + ")";
    }

    private TransferException unequal(Comparison comparison, Differences differences)
            throws IOException, InterruptedException, TransferException {
        differences.list(KEYS_SHOWN, pair.progress::note);
        return new TransferException(
                "the tables differ (%s), and the stream does not explain it. %s"
                        .formatted(
                                differences.summary(),
                                comparison
                                        .whyRepairCannotLast()
                                        .orElse(
                                                "If nothing but the copy has written to the target, 'stator compare --repair' corrects it")));
    }

    /** Returns once the stream has had another write, and throws if it has none. */
    private void awaitLateRecords(Follower follower, Comparison comparison, Differences differences)
            throws IOException, InterruptedException, TransferException {
        pair.progress.note(
                "the tables differ (" + differences.summary() + "); waiting for late records");
        long writes = follower.applicationWrites();
        long end =
                System.nanoTime()
                        + Math.min(LATE_RECORDS.toNanos(), deadlineNanos - System.nanoTime());
        while (follower.applicationWrites() == writes) {
            if (System.nanoTime() - end > 0 || follower.reader().hasEnded()) {
                throw unequal(comparison, differences);
            }
            follower.round();
        }
    }

    /**
     * Returns whether the application has written behind a position. It applies nothing, so the
     * target stays as it was compared.
     */
    private boolean hasWrites(StreamPosition position)
            throws IOException, InterruptedException, TransferException {
        SourceStream reader = new SourceStream(pair.source, position);
        long end = System.nanoTime() + timeout.toNanos();
        do {
            if (System.nanoTime() - end > 0) {
                throw new TransferException(
                        "the source's stream has not come to rest in %d s"
                                .formatted(timeout.toSeconds()));
            }
            if (!reader.next().stream().allMatch(StreamRecord::isExpiry)) {
                return true;
            }
        } while (!reader.isQuiet());
        return false;
    }

    private void follow(Follower follower, BooleanSupplier isDone)
            throws IOException, InterruptedException, TransferException {
        Supplier<String> status = follower.status();
        pair.progress.status(() -> "waiting for the last writes: " + status.get());
        while (!isDone.getAsBoolean()) {
            if (System.nanoTime() - deadlineNanos > 0) {
                follower.save();
                throw new TransferException(
                        follower.sinceLastWrite().compareTo(QUIET) < 0
                                ? "after %d s the source's stream still has writes (%s). The application must stop writing first"
                                        .formatted(timeout.toSeconds(), status.get())
                                : "the target has not caught up in %d s (%s)"
                                        .formatted(timeout.toSeconds(), status.get()));
            }
            follower.round();
        }
        follower.save();
    }
}
