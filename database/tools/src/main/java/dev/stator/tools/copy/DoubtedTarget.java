package dev.stator.tools.copy;

import dev.stator.tools.transfer.TransferException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Remembers in a copy's folder that the target may differ from the source, which the stream cannot
 * show. Only a comparison ends that doubt. It is a file of its own, since {@code stator compare}
 * runs while the copy holds the checkpoint.
 */
final class DoubtedTarget {
    private static final String FILE = "needs-comparison";

    private DoubtedTarget() {}

    /** Notes a comparison's result, if the folder is that of a copy that follows these tables. */
    static void onCompared(TablePair pair, boolean differs)
            throws IOException, InterruptedException, TransferException {
        if (!isFollowed(pair)) {
            return;
        }
        if (differs || Expiry.quietly(pair).targetHasOwnRule()) {
            remember(pair);
        } else {
            Files.deleteIfExists(file(pair));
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
                            + " Let 'stator compare' find them equal, or cut over without --no-compare");
        }
    }

    private static boolean isFollowed(TablePair pair) throws IOException {
        try {
            return StateFolder.read(pair.plan.state())
                    .filter(it -> it.isOf(pair) && it.stream().isPresent())
                    .isPresent();
        } catch (TransferException damaged) {
            return false; // No cut-over can use it.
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
