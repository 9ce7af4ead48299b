package dev.stator.tools.copy;

import dev.stator.interchange.Change;
import dev.stator.interchange.DisplayText;
import dev.stator.model.Item;
import dev.stator.tools.transfer.Parallel;
import dev.stator.tools.transfer.TableKeys;
import dev.stator.tools.transfer.TransferException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * {@code stator copy}. It goes through the phases of {@link Checkpoint.Phase}: SCAN for an empty
 * target or else COMPARE, then FOLLOW, and back to COMPARE whenever records are lost.
 */
public final class TableCopy {
    private static final long SAVE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** So many comparisons in a row may end with the stream's records lost again. */
    private static final int COMPARISONS_MAX = 3;

    private final TablePair pair;
    private final Options options;
    private final TargetWriter writer;
    private String summary = "";

    /**
     * @param overwrites whether a target with items is made equal to the source
     * @param losesTargetWrites whether that is done to a live table too
     * @param restarts whether a checkpoint is ignored
     */
    public record Options(
            boolean follows,
            boolean overwrites,
            boolean losesTargetWrites,
            boolean restarts,
            boolean isDryRun) {}

    private TableCopy(TablePair pair, Options options) {
        this.pair = pair;
        this.options = options;
        writer = pair.writer();
    }

    /** Runs until the table is copied, or with following until a cut-over; returns what to say. */
    public static String run(PairPlan plan, Options options, CopyProgress progress)
            throws IOException, InterruptedException, TransferException {
        try (TablePair pair = new TablePair(plan, progress, true)) {
            pair.source.require();
            TableCopy copy = new TableCopy(pair, options);
            if (options.isDryRun()) {
                return copy.dryRun();
            }
            try (StateFolder state = StateFolder.take(plan.state())) {
                return copy.runPhases(state, copy.begin(state));
            }
        }
    }

    private String dryRun() throws IOException, InterruptedException, TransferException {
        boolean hasTarget = pair.target.find();
        if (hasTarget) {
            pair.checkFit();
            pair.whyTargetIsLive(StateFolder.read(pair.plan.state()))
                    .ifPresent(pair.progress::note);
        }
        checkStream();
        TableSettings.report(pair, hasTarget);
        boolean hasItems = hasTarget && hasItems();
        if (hasItems) {
            pair.progress.note(pair.target + " has items, so a new copy needs --overwrite");
        }
        tellCapacity(hasItems ? Checkpoint.Phase.COMPARE : Checkpoint.Phase.SCAN);
        return "nothing was changed";
    }

    /** Checks that the target may be written, and returns where to go on. */
    private Checkpoint begin(StateFolder state)
            throws IOException, InterruptedException, TransferException {
        Optional<Checkpoint> saved = StateFolder.read(pair.plan.state());
        boolean hasTarget = pair.target.find();
        boolean isLive = false;
        if (hasTarget) {
            pair.checkFit();
            pair.checkIndependent();
            saved = Cutover.recover(pair, state);
            if (options.losesTargetWrites()) {
                isLive = pair.whyTargetIsLive(saved).isPresent();
            } else {
                pair.checkTargetIsNotLive(saved);
            }
        }
        if (saved.isPresent() && !options.restarts() && !isLive) {
            return resume(saved.get(), hasTarget);
        }
        checkStream();
        if (hasTarget) {
            TableDefinition.awaitCreated(pair.target);
        }
        Checkpoint.Phase phase =
                hasTarget && hasItems() ? Checkpoint.Phase.COMPARE : Checkpoint.Phase.SCAN;
        if (phase == Checkpoint.Phase.COMPARE && !options.losesTargetWrites()) {
            checkOverwriting();
        }
        tellCapacity(phase);
        if (!hasTarget) {
            TableDefinition.create(pair);
            pair.checkFit();
        }
        TableSettings.report(pair, true);
        if (saved.isPresent()) {
            writer.doubtAll();
        }
        Checkpoint first =
                Checkpoint.of(
                        pair.source,
                        pair.target,
                        phase,
                        phase == Checkpoint.Phase.SCAN ? position() : Optional.empty());
        state.save(first);
        if (isLive) {
            CutoverTag.replace(pair.target, CutoverTag.valueOf(pair.target), Optional.empty());
        }
        return first;
    }

    /** A target with items may be the live table of a user who has swapped the two. */
    private void checkOverwriting() throws InterruptedException, TransferException {
        if (pair.source.scan().first(1).isEmpty()) {
            throw new TransferException(
                    ("%s has items, and %s has none. Are --from and --to swapped?"
                                    + " --lose-target-writes deletes all items of the target")
                            .formatted(pair.target, pair.source));
        }
        if (!options.overwrites()) {
            throw new TransferException(
                    ("%s has items, and %s has no checkpoint of a copy to it. Are --from and --to swapped?"
                                    + " --state names the folder of an earlier copy. --overwrite makes the target"
                                    + " equal to the source; 'stator compare --repair' shows what that changes")
                            .formatted(pair.target, pair.plan.state()));
        }
    }

    private Checkpoint resume(Checkpoint saved, boolean hasTarget)
            throws InterruptedException, TransferException {
        Path folder = pair.plan.state();
        if (!hasTarget || !saved.isOf(pair)) {
            throw new TransferException(
                    ("the checkpoint in %s is of other tables, or of earlier ones with these names."
                                    + " --state names another folder; --restart starts over")
                            .formatted(folder));
        }
        if (saved.stream().isPresent() && !options.follows()) {
            throw new TransferException(
                    "the copy in " + folder + " follows the stream; add --follow to continue it");
        }
        pair.progress.note("continuing from the checkpoint in " + folder);
        if (saved.stream().isPresent() && saved.phase() != Checkpoint.Phase.FOLLOW) {
            pair.source.expectStream();
        }
        if (saved.phase() != Checkpoint.Phase.FOLLOW) {
            writer.doubtAll();
        }
        if (saved.stream().isEmpty() && options.follows()) {
            // What was written to the source since the first page is unknown.
            checkStream();
            return Checkpoint.of(
                    pair.source, pair.target, Checkpoint.Phase.COMPARE, Optional.empty());
        }
        return saved;
    }

    private void checkStream() throws TransferException {
        if (options.follows()) {
            TableKeys.streamArn(
                    pair.source.description(), pair.source.name(), pair.source.endpoint());
        }
    }

    private boolean hasItems() throws InterruptedException, TransferException {
        return !pair.target.scan().first(1).isEmpty();
    }

    private void tellCapacity(Checkpoint.Phase phase)
            throws InterruptedException, TransferException {
        Estimate source = Estimate.of(pair.source);
        pair.progress.note(
                source.ofCopy(pair.plan)
                        + (phase == Checkpoint.Phase.SCAN ? "" : ", if every item differs"));
        if (phase == Checkpoint.Phase.COMPARE) {
            pair.progress.note(source.ofComparison(Estimate.of(pair.target), pair.plan));
        }
        if (options.follows()) {
            pair.progress.note("following needs as many write units as the application uses");
        }
    }

    private Optional<StreamPosition> position()
            throws IOException, InterruptedException, TransferException {
        return options.follows() ? Optional.of(StreamPosition.take(pair.source)) : Optional.empty();
    }

    private String runPhases(StateFolder state, Checkpoint first)
            throws IOException, InterruptedException, TransferException {
        Checkpoint checkpoint = first;
        int comparisons = 0;
        while (true) {
            if (checkpoint.phase() != Checkpoint.Phase.FOLLOW) {
                Optional<StreamPosition> position =
                        checkpoint.phase() == Checkpoint.Phase.SCAN
                                ? scan(state, checkpoint)
                                : compare(state);
                if (position.isEmpty()) {
                    state.deleteCheckpoint();
                    return summary;
                }
                checkpoint =
                        Checkpoint.of(pair.source, pair.target, Checkpoint.Phase.FOLLOW, position);
                state.save(checkpoint);
                pair.progress.note(summary + "; following the stream");
            }
            AtomicBoolean hasCaughtUp = new AtomicBoolean();
            try {
                return follow(state, checkpoint, hasCaughtUp);
            } catch (RecordsLostException e) {
                comparisons = hasCaughtUp.get() ? 1 : comparisons + 1;
                if (comparisons > COMPARISONS_MAX) {
                    throw new TransferException(
                            e.getMessage()
                                    + ". They are lost faster than comparisons catch up; raise the rates",
                            e);
                }
                pair.progress.note(e.getMessage() + "; catching up by a comparison");
                pair.progress.note(
                        Estimate.of(pair.source).ofComparison(Estimate.of(pair.target), pair.plan));
                checkpoint =
                        Checkpoint.of(
                                pair.source,
                                pair.target,
                                Checkpoint.Phase.COMPARE,
                                Optional.empty());
            }
        }
    }

    /** Copies all items; returns the position from which to follow. */
    private Optional<StreamPosition> scan(StateFolder state, Checkpoint start)
            throws IOException, InterruptedException, TransferException {
        List<String> segments = start.segments().isEmpty() ? pair.segments() : start.segments();
        List<String> reached = new ArrayList<>(segments);
        AtomicLong items = new AtomicLong(start.items());
        AtomicLong written = new AtomicLong(start.items());
        AtomicLong savedAtNanos = new AtomicLong(System.nanoTime());
        long expected = pair.source.description().member("ItemCount").number();
        TimeLeft left = new TimeLeft();
        left.of((double) (expected - written.get()));
        pair.progress.status(() ->
                "copying: "
                        + DisplayText.counted(written.get(), "item")
                        + left.of((double) (expected - written.get())));
        int connections = pair.plan.connections();
        Parallel.Task<List<Item>> write =
                chunk -> {
                    writer.write(chunk.stream().<Change>map(Change.Put::new).toList());
                    written.addAndGet(chunk.size());
                };
        try (PositionKeeper keeper = new PositionKeeper(pair.source, start.stream())) {
            pair.source
                    .scan()
                    .withPagesOf(pair.plan.writeUnitsPerSecond())
                    .run(
                            segments,
                            connections,
                            page -> {
                                Chunks.forEach(page.items(), connections, write);
                                synchronized (reached) {
                                    reached.set(page.segment(), page.nextPosition());
                                    items.addAndGet(page.items().size());
                                    if (System.nanoTime() - savedAtNanos.get() > SAVE_NANOS) {
                                        state.save(
                                                start.withScan(
                                                        reached, items.get(), keeper.position()));
                                        savedAtNanos.set(System.nanoTime());
                                    }
                                }
                            });
            state.save(start.withScan(reached, items.get(), keeper.position()));
            writer.settle(pair.progress);
            // A table that was replaced meanwhile has been read or written only in part.
            pair.source.describe();
            pair.target.describe();
            summary = "copied " + DisplayText.counted(items.get(), "item");
            return keeper.position();
        }
    }

    /** Makes the target equal to the source; returns the position from which to follow. */
    private Optional<StreamPosition> compare(StateFolder state)
            throws IOException, InterruptedException, TransferException {
        writer.settle(pair.progress);
        Optional<StreamPosition> position = position();
        state.save(Checkpoint.of(pair.source, pair.target, Checkpoint.Phase.COMPARE, position));
        try (PositionKeeper keeper = new PositionKeeper(pair.source, position);
                Differences differences = new Comparison(pair, Expiry.NONE).run();
                Repair repair = new Repair(pair, writer)) {
            pair.progress.note(Repair.counts(differences));
            repair.run(differences);
            writer.settle(pair.progress);
            summary = repair.summary();
            return keeper.position();
        }
    }

    private String follow(StateFolder state, Checkpoint start, AtomicBoolean hasCaughtUp)
            throws IOException, InterruptedException, TransferException {
        Follower follower = new Follower(pair, writer, state, start);
        Supplier<String> status = follower.status();
        pair.progress.status(() -> "following: " + status.get());
        while (!state.isWantedByCutover()) {
            follower.round();
            if (follower.reader().hasEnded() && follower.isSettled()) {
                follower.save();
                if (TableKeys.hasStream(pair.source.describe())) {
                    throw new RecordsLostException("it was disabled for a while");
                }
                throw new TransferException(
                        "the source's stream is disabled, so the target is no longer kept current."
                                + " Enable it and run this command again, or stop the writes and run 'stator cutover', which compares the tables");
            }
            if (follower.reader().hasCaughtUp() && !hasCaughtUp.getAndSet(true)) {
                pair.progress.note(
                        "caught up; when the application has stopped writing, run 'stator cutover'");
            }
        }
        follower.save();
        return "stopped for the cut-over, which goes on from here";
    }
}
