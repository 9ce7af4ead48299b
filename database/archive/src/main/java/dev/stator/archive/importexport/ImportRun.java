package dev.stator.archive.importexport;

import dev.stator.archive.jobs.JobRun;
import dev.stator.archive.jobs.Loader;
import dev.stator.model.table.TableId;
import dev.stator.protocol.jobs.JobProgress;
import dev.stator.protocol.jobs.JobWorker;
import java.io.IOException;
import java.util.concurrent.locks.Lock;

/**
 * Loads an import. A step either calls the bucket or parses, so a failed call leaves the
 * decompressor as it is.
 */
final class ImportRun implements JobRun {
    private final ImportFeed feed;
    private final Loader loader;
    private final Lock parsing;

    ImportRun(Context context, TableId table, ImportFeed feed, Lock parsing) {
        this.feed = feed;
        this.loader = new Loader(context, table, feed);
        this.parsing = parsing;
    }

    @Override
    public long step(boolean mayRead) throws IOException {
        boolean reads = mayRead || feed.keepsTurn();
        if (feed.needsFetch()) {
            long waitNanos = loader.step(false);
            if (!reads) {
                return waitNanos;
            }
            feed.fetch();
            return 0;
        }
        parsing.lock();
        try {
            return loader.step(reads);
        } finally {
            parsing.unlock();
        }
    }

    @Override
    public boolean callsStore() {
        return feed.needsFetch();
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
        return loader.isDrained() && !feed.keepsTurn();
    }

    @Override
    public void close() {
        loader.close();
    }
}
