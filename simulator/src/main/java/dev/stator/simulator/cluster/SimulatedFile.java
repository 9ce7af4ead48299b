package dev.stator.simulator.cluster;

import dev.stator.protocol.store.StoreWrite;
import dev.stator.storageengine.store.StoreFile;
import dev.stator.storagenode.shard.port.IncomingFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;

/** A file of a snapshot: writing it takes time, and fails now and then until the faults stop. */
final class SimulatedFile implements IncomingFile {
    private static final int FAILS_ONE_IN = 200;

    private final NodeProcess process;
    private final SplittableRandom random;
    private final Executor shard;
    private final Runnable failed;
    private final StoreFile file;

    /**
     * @param shard runs the completions
     */
    SimulatedFile(NodeProcess process, SplittableRandom random, Executor shard, Runnable failed) {
        this.process = process;
        this.random = random;
        this.shard = shard;
        this.failed = failed;
        this.file = process.store().newFile();
    }

    @Override
    public void append(List<StoreWrite> rows, Runnable then) {
        try {
            file.append(rows);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        complete(process.node().conditions().read().draw(random), then);
    }

    @Override
    public void finish(Runnable then) {
        try {
            file.finish();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        complete(process.node().conditions().sync().draw(random), then);
    }

    private void complete(long afterNanos, Runnable then) {
        boolean fails = random.nextInt(FAILS_ONE_IN) == 0 && process.node().cluster().filesFail();
        Runnable outcome = fails ? failed : then;
        process.after(afterNanos, () -> shard.execute(outcome));
    }

    @Override
    public void ingest() {
        process.storeProcess().ingest(file);
    }

    @Override
    public void discard() {
        file.discard();
    }
}
