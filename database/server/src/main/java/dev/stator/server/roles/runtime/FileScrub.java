package dev.stator.server.roles.runtime;

import dev.stator.protocol.scrub.FileReport;
import dev.stator.storageengine.changelog.ChangeLog;
import dev.stator.storageengine.disk.DamagedFileException;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.DiskFile;
import dev.stator.storageengine.disk.DurableFile;
import dev.stator.storageengine.store.CorruptStoreException;
import dev.stator.storageengine.store.PartitionStore;
import dev.stator.storagenode.shard.port.ScrubLimits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the checksums of those files of a node that no comparison of replicas reads: the
 * identity files, the change log, and the store's positions. It has a thread of its own, which
 * checks once in each period and when an operator asks.
 */
public final class FileScrub implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FileScrub.class);
    private static final long FIRST_AFTER_MILLIS_MAX = TimeUnit.HOURS.toMillis(1);

    /** A periodic check reads at an eighth of the highest rate. */
    private static final int BACKGROUND_RATE_DIVISOR = 8;

    private static final long STOP_MILLIS_MAX = 2_000;
    private static final String STORE = "store";

    /**
     * What is checked.
     *
     * @param identityFiles the names of the small files in the data directory, as far as they exist
     */
    public record ScrubbedFiles(
            Disk directory, List<String> identityFiles, ChangeLog changes, PartitionStore store) {}

    private final String name;
    private final ScrubLimits limits;
    private final ScrubbedFiles files;
    private final Thread thread;

    /** The files that were there at the start or at a check. No identity file is ever deleted. */
    private final Set<String> seen = new TreeSet<>();

    private FileReport last = FileReport.NONE;
    private boolean isRequested;
    private boolean isChecking;
    private volatile boolean isUrgent;
    private volatile boolean isClosed;

    /** The time at which the rate limit allows the next block to be read. */
    private long nextReadNanos;

    public FileScrub(String name, ScrubLimits limits, ScrubbedFiles files) {
        this.name = name;
        this.limits = limits;
        this.files = files;
        this.thread = Thread.ofPlatform().daemon().name(name + "-scrub").unstarted(this::run);
    }

    public void start() {
        thread.start();
    }

    /** Requests a new, complete check at the highest rate. */
    synchronized void request() {
        isRequested = true;
        isUrgent = true;
        LockSupport.unpark(thread);
    }

    public synchronized FileReport report() {
        // A salvage has replaced the damaged files of the store once it is over.
        List<String> damaged =
                last.damaged().stream()
                        .filter(file -> !file.equals(STORE) || files.store().isBeingSalvaged())
                        .toList();
        return new FileReport(last.checkedMillis(), isRequested || isChecking, damaged);
    }

    private void run() {
        check("the data directory", new ArrayList<>(), () -> seen.addAll(files.directory().list()));
        long dueNanos =
                System.nanoTime()
                        + TimeUnit.MILLISECONDS.toNanos(
                                Math.min(limits.periodMillis(), FIRST_AFTER_MILLIS_MAX));
        while (!isClosed) {
            if (tryBegin(System.nanoTime() - dueNanos >= 0)) {
                dueNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(limits.periodMillis());
                long beganMillis = System.currentTimeMillis();
                end(new FileReport(beganMillis, false, check()));
            } else {
                LockSupport.parkNanos(dueNanos - System.nanoTime());
            }
        }
    }

    private synchronized boolean tryBegin(boolean isDue) {
        isChecking = isDue || isRequested;
        isUrgent = isRequested;
        isRequested = false;
        return isChecking;
    }

    private synchronized void end(FileReport report) {
        last = report;
        isChecking = false;
    }

    private List<String> check() {
        List<String> damaged = new ArrayList<>();
        for (String file : files.identityFiles()) {
            check(file, damaged, () -> checkIdentityFile(file));
        }
        nextReadNanos = System.nanoTime();
        check(
                "changes",
                damaged,
                () ->
                        files.changes()
                                .check(this::throttle)
                                .forEach(file -> damaged.add("changes/" + file)));
        check(STORE + " (cannot be read)", damaged, () -> checkPositions(damaged));
        return damaged;
    }

    private void checkPositions(List<String> damaged) throws IOException {
        try {
            files.store().checkFilesOfPositions();
        } catch (CorruptStoreException e) {
            LOG.error("{}: the scrub cannot read {}: {}", name, STORE, e.getMessage());
            damaged.add(STORE);
        }
    }

    private void check(String file, List<String> damaged, DiskRead check) {
        try {
            if (!isClosed) {
                check.run();
            }
        } catch (IOException e) {
            LOG.error("{}: the scrub cannot read {}: {}", name, file, e.getMessage());
            damaged.add(file);
        }
    }

    private void checkIdentityFile(String file) throws IOException {
        if (new DurableFile(files.directory(), file).readUncached().isPresent()) {
            seen.add(file);
        } else if (seen.contains(file)) {
            throw new DamagedFileException(file, "it is missing");
        }
    }

    /** Waits as long as the rate demands for a block, and returns whether the check goes on. */
    private boolean throttle(int bytes) {
        long rate =
                isUrgent
                        ? limits.bytesPerSecond()
                        : Math.ceilDiv(limits.bytesPerSecond(), BACKGROUND_RATE_DIVISOR);
        // The disk reads whole pages.
        nextReadNanos += TimeUnit.SECONDS.toNanos(Math.max(bytes, DiskFile.PAGE_BYTES)) / rate;
        LockSupport.parkNanos(nextReadNanos - System.nanoTime());
        return !isClosed;
    }

    @Override
    public void close() {
        isClosed = true;
        LockSupport.unpark(thread);
        try {
            thread.join(STOP_MILLIS_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
