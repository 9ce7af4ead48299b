package dev.stator.server.roles.archive;

import dev.stator.archive.old.OldArchives;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads earlier epochs and the archives of other clusters for one node, on threads of its own. */
public final class OldArchiveRunner implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OldArchiveRunner.class);

    private final OldArchives archives;
    private final StepThread thread;
    private final StepThread checks;

    public OldArchiveRunner(
            String node, ArchiveAccess access, long memoryBytes, Consumer<Throwable> onFailure) {
        archives =
                new OldArchives(
                        access.oldLocations(),
                        access.cluster().toString(),
                        memoryBytes,
                        () -> TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis()),
                        this::wake);
        thread = new StepThread(node + "-old-archives", archives::step, onFailure);
        checks = new StepThread(node + "-epoch-checks", archives.checks()::step, onFailure);
    }

    private void wake() {
        thread.wake();
        checks.wake();
    }

    public OldArchives archives() {
        return archives;
    }

    public void start() {
        thread.start();
        checks.start();
    }

    @Override
    public void close() {
        thread.close();
        checks.close();
        try {
            archives.close();
        } catch (IOException e) {
            LOG.warn("the temporary files of an old archive were not deleted: {}", e.toString());
        }
    }
}
