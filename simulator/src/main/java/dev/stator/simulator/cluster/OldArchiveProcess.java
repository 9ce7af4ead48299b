package dev.stator.simulator.cluster;

import dev.stator.archive.old.Location;
import dev.stator.archive.old.OldArchives;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.TimeUnit;

/**
 * The thread of one incarnation of a node that reads other epochs and the archives of other
 * clusters.
 */
final class OldArchiveProcess {
    /** This is so large that no compaction spills into real files. */
    private static final long MEMORY_BYTES = 64 << 20;

    private final ArchiveHost process;
    private final StepProcess thread;
    private final OldArchives archives;

    OldArchiveProcess(ArchiveHost process, SimulatedArchive archive) {
        this.process = process;
        this.thread = new StepProcess(process, archive);
        this.archives =
                new OldArchives(
                        name -> new Location(name, thread.client().at(name), archive.seal()),
                        archive.cluster().toString(),
                        MEMORY_BYTES,
                        () -> TimeUnit.MILLISECONDS.toMicros(process.wallClockMillis()),
                        thread::wake);
    }

    void start() {
        thread.start(this::step);
    }

    OldArchives archives() {
        return archives;
    }

    private long step() {
        try {
            return process.clock()
                    .realNanos(
                            TimeUnit.MILLISECONDS.toNanos(
                                    Math.min(archives.step(), archives.checks().step())));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
