package dev.stator.storage.transfer;

import dev.stator.core.jobs.JobProgress;
import dev.stator.core.jobs.JobWorker;
import dev.stator.model.table.TableId;
import dev.stator.storage.archive.jobs.JobRun;
import dev.stator.storage.archive.jobs.Loader;
import java.io.IOException;
import java.util.function.LongSupplier;

/**
 * Loads an import. Resuming within an object costs the time to skip what was done, so the run keeps
 * its turn for a multiple of that time. Otherwise a large object would never be finished beside
 * another job.
 */
final class ImportRun implements JobRun {
    private static final int TURN_PER_SKIPPING = 4;

    private final LongSupplier clock;
    private final ImportFeed feed;
    private final Loader loader;
    private final long beganNanos;
    private long skippingNanos;

    ImportRun(Surroundings surroundings, TableId table, ImportFeed feed) {
        this.clock = surroundings.clock();
        this.feed = feed;
        this.loader = new Loader(surroundings, table, feed);
        this.beganNanos = clock.getAsLong();
    }

    private boolean keepsTurn() {
        return feed.isSkipping()
                || clock.getAsLong() - beganNanos < TURN_PER_SKIPPING * skippingNanos;
    }

    @Override
    public long step(boolean mayRead) throws IOException {
        if (feed.isSkipping()) {
            skippingNanos = clock.getAsLong() - beganNanos;
        }
        return loader.step(mayRead || keepsTurn());
    }

    @Override
    public JobProgress progress() {
        return loader.progress();
    }

    @Override
    public JobWorker.State state() {
        return loader.state();
    }

    @Override
    public String reason() {
        return loader.reason();
    }

    @Override
    public boolean isDrained() {
        return loader.isDrained() && !keepsTurn();
    }

    @Override
    public void close() {
        loader.close();
    }
}
