package dev.stator.tools.copy;

import dev.stator.tools.transfer.TransferException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Remembers in a copy's folder that the target may differ from the source, which the stream cannot
 * show. Only a comparison ends that doubt. It is a file of its own, since {@code stator compare}
 * runs while the copy holds the checkpoint.
 */
final class DoubtedTarget {
    private static final String FILE = "needs-comparison";

    private DoubtedTarget() {}

    /** Notes a time to live that only the target of the folder's copy has. */
    static void onExpirySeen(TablePair pair, Expiry expiry) throws IOException {
        if (followed(pair).filter(copy -> hasOwnRule(copy, pair, expiry)).isPresent()) {
            remember(pair);
        }
    }

    /**
     * Notes a comparison's result, if the folder is that of a copy that follows these tables. A
     * comparison in the other direction excuses other expired items, so it ends no doubt.
     *
     * @param before the settings with which the comparison has begun
     */
    static void onCompared(TablePair pair, Expiry before, Compare.Verdict verdict)
            throws IOException, InterruptedException, TransferException {
        Optional<Checkpoint> copy = followed(pair);
        if (copy.isEmpty()) {
            return;
        }
        if (verdict == Compare.Verdict.DIFFERENT
                || hasOwnRule(copy.get(), pair, before)
                || hasOwnRule(copy.get(), pair, Expiry.quietly(pair))) {
            remember(pair);
        } else if (verdict == Compare.Verdict.EQUAL && copy.get().isOf(pair)) {
            Files.deleteIfExists(file(pair));
        }
    }

    /** Notes a time to live that only the source has, which is about to become the target. */
    static void onTurning(TablePair pair)
            throws IOException, InterruptedException, TransferException {
        if (Expiry.quietly(pair).sourceHasOwnRule()) {
            remember(pair);
        }
    }

    /** Throws unless the stream's records are all that the target is known to lack. */
    static void checkNoDoubt(TablePair pair)
            throws IOException, InterruptedException, TransferException {
        if (Expiry.quietly(pair).targetHasOwnRule()) {
            remember(pair);
            throw new TransferException(
                    "the target's time to live may have deleted items that the source keeps. Cut over without --no-compare");
        }
        if (Files.exists(file(pair))) {
            throw new TransferException(
                    "the tables have differed, or the target has had a time to live of its own."
                            + " Let 'stator compare' with the same --from and --to find them equal, or cut over without --no-compare");
        }
    }

    private static boolean hasOwnRule(Checkpoint copy, TablePair pair, Expiry expiry) {
        return copy.isOf(pair) ? expiry.targetHasOwnRule() : expiry.sourceHasOwnRule();
    }

    private static Optional<Checkpoint> followed(TablePair pair) throws IOException {
        try {
            return StateFolder.read(pair.plan.state())
                    .filter(it -> it.isOfEitherDirection(pair) && it.stream().isPresent());
        } catch (TransferException damaged) {
            return Optional.empty(); // No cut-over can use it.
        }
    }

    private static void remember(TablePair pair) throws IOException {
        Files.write(file(pair), new byte[0]);
        StateFolder.sync(pair.plan.state());
    }

    private static Path file(TablePair pair) {
        return pair.plan.state().resolve(FILE);
    }
}
