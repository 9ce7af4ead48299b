package dev.stator.tools.copy;

import dev.stator.interchange.DisplayText;
import dev.stator.tools.transfer.TransferException;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** {@code stator compare}: lists the keys that differ, and repairs the target on request. */
public final class Compare {
    /** A copy or the application may write a key between the repair's read and its write. */
    private static final int REPAIRS_MAX = 3;

    private final TablePair pair;
    private final Options options;
    private final Consumer<String> lines;

    /**
     * @param patience for how long differences are looked at again
     * @param repairs whether the counts of a repair are shown
     * @param isConfirmed whether it is then carried out
     * @param losesTargetWrites whether that is done to a live table too
     */
    public record Options(
            Duration patience, boolean repairs, boolean isConfirmed, boolean losesTargetWrites) {}

    public enum Verdict {
        EQUAL,
        DIFFERENT,
        /** Nothing is known to differ, but some items changed too often to be compared. */
        UNDECIDED
    }

    private Compare(TablePair pair, Options options, Consumer<String> lines) {
        this.pair = pair;
        this.options = options;
        this.lines = lines;
    }

    /**
     * @param lines receives a line for each key that differs, and the result
     */
    public static Verdict run(
            PairPlan plan, Options options, CopyProgress progress, Consumer<String> lines)
            throws IOException, InterruptedException, TransferException {
        try (TablePair pair = new TablePair(plan, progress, true)) {
            pair.require();
            return new Compare(pair, options, lines).run();
        }
    }

    private Verdict run() throws IOException, InterruptedException, TransferException {
        checkRepair();
        pair.progress.note(
                Estimate.of(pair.source).ofComparison(Estimate.of(pair.target), pair.plan));
        Comparison comparison = new Comparison(pair, Expiry.of(pair));
        try {
            DoubtedTarget.onExpirySeen(pair, comparison.expiry());
        } catch (IOException e) {
            tellOfFolder(e);
        }
        try (Differences differences = comparison.lookAgain(comparison.run(), options.patience())) {
            Verdict verdict = report(comparison, differences, comparison.summary());
            if (verdict != Verdict.DIFFERENT || !options.repairs()) {
                return verdict;
            }
            Optional<String> obstacle = comparison.whyRepairCannotLast();
            if (obstacle.isPresent()) {
                throw new TransferException("nothing was repaired. " + obstacle.get());
            }
            lines.accept(
                    Repair.counts(differences)
                            + (options.isConfirmed() ? "" : "; add --yes to carry it out"));
            return options.isConfirmed() ? repair(comparison, differences) : verdict;
        }
    }

    private void checkRepair() throws IOException, InterruptedException, TransferException {
        if (options.repairs()) {
            pair.checkIndependent();
        }
        if (options.repairs() && !options.losesTargetWrites()) {
            pair.checkTargetIsNotLive(StateFolder.read(pair.plan.state()));
        }
    }

    private Verdict repair(Comparison comparison, Differences found)
            throws IOException, InterruptedException, TransferException {
        checkRepair();
        TargetWriter writer = options.losesTargetWrites() ? pair.writer(() -> {}) : pair.writer();
        Differences left = found;
        try {
            for (int i = 0; i < REPAIRS_MAX && verdictOf(left) == Verdict.DIFFERENT; i++) {
                // Each has a file of its own, so that the first keeps what the user had.
                try (Repair repair = new Repair(pair, writer)) {
                    repair.run(left);
                    lines.accept(repair.summary());
                }
                writer.settle(pair.progress);
                left = comparison.lookAgain(left, options.patience());
            }
            return report(comparison, left, "the repaired items were read again");
        } finally {
            left.close();
        }
    }

    private static Verdict verdictOf(Differences differences) {
        if (differences.size() > differences.count(Difference.Kind.CHANGING)) {
            return Verdict.DIFFERENT;
        }
        return differences.size() == 0 ? Verdict.EQUAL : Verdict.UNDECIDED;
    }

    private Verdict report(Comparison comparison, Differences differences, String read)
            throws IOException, InterruptedException, TransferException {
        Verdict verdict = verdictOf(differences);
        try {
            DoubtedTarget.onCompared(pair, comparison.expiry(), verdict);
        } catch (IOException e) {
            tellOfFolder(e);
        }
        differences.list(Long.MAX_VALUE, lines);
        lines.accept(
                switch (verdict) {
                    case EQUAL -> "the tables are equal (%s)".formatted(read);
                    case DIFFERENT ->
                            "the tables differ: %s (%s)".formatted(differences.summary(), read);
                    case UNDECIDED ->
                            "no difference was found, but %s changed too often to be compared (%s)"
                                    .formatted(
                                            DisplayText.counted(differences.size(), "item"), read);
                });
        return verdict;
    }

    /** A comparison is of use even to a user who may not write to the copy's folder. */
    private void tellOfFolder(IOException failure) {
        pair.progress.note(
                "'stator cutover --no-compare' will not know of this comparison, since %s cannot record it: %s"
                        .formatted(pair.plan.state(), failure.getMessage()));
    }
}
