package dev.stator.server.roles.runtime;

import dev.stator.protocol.store.StoreWrite;
import dev.stator.storageengine.store.StoreFile;
import dev.stator.storagenode.shard.port.IncomingFile;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A file of an incoming snapshot, which the node's copier threads write for a shard. */
final class IncomingSnapshotFile implements IncomingFile {
    private static final Logger LOG = LoggerFactory.getLogger(IncomingSnapshotFile.class);

    private final StoreFile file;
    private final ShardNode node;
    private final Executor shard;
    private final Consumer<StoreFile> ingestion;
    private final Runnable failed;
    private volatile boolean discarded;

    /**
     * @param shard runs the completions
     */
    IncomingSnapshotFile(
            ShardNode node, Executor shard, Consumer<StoreFile> ingestion, Runnable failed) {
        this.file = node.store().newFile();
        this.node = node;
        this.shard = shard;
        this.ingestion = ingestion;
        this.failed = failed;
    }

    private interface FileWrite {
        void run() throws IOException;
    }

    @Override
    public void append(List<StoreWrite> rows, Runnable then) {
        node.copiers().execute(() -> run(() -> file.append(rows), then));
    }

    @Override
    public void finish(Runnable then) {
        node.copiers().execute(() -> run(file::finish, then));
    }

    private void run(FileWrite write, Runnable then) {
        try {
            write.run();
            shard.execute(then);
        } catch (IOException e) {
            if (!discarded) {
                LOG.warn("a part of a snapshot has to be sent again: {}", e.getMessage());
                shard.execute(failed);
            }
        } catch (RuntimeException | Error e) {
            node.fail(e);
        }
    }

    @Override
    public void ingest() {
        ingestion.accept(file);
    }

    @Override
    public void discard() {
        discarded = true;
        try {
            node.copiers().execute(file::discard);
        } catch (RejectedExecutionException e) {
            file.discard(); // The node stops.
        }
    }
}
