package dev.stator.server.startup.directory;

import dev.stator.bootstrap.identity.NodeIdentity;
import dev.stator.storageengine.disk.Disk;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The identity of a running node, with its feature level. The level in force may be ahead of the
 * recorded one, because an event loop raises it and must not wait for free space on the disk. Every
 * writer therefore calls {@link #recordLevel} first. It is thread-safe, and never waits for free
 * space.
 */
final class StoredIdentity {
    private final Disk disk;
    private final AtomicInteger level;
    private volatile NodeIdentity recorded;

    StoredIdentity(Disk disk, NodeIdentity recorded) {
        this.disk = disk;
        this.recorded = recorded;
        this.level = new AtomicInteger(recorded.level());
    }

    NodeIdentity recorded() {
        return recorded;
    }

    /** Returns the feature level in force. */
    int level() {
        return level.get();
    }

    void raise(int higher) {
        level.accumulateAndGet(higher, Math::max);
    }

    /** Records the level in force, unless the directory has it. */
    void recordLevel() throws IOException {
        if (recorded.level() < level.get()) {
            synchronized (this) {
                if (recorded.level() < level.get()) {
                    recorded = recorded.raise(disk, level.get());
                }
            }
        }
    }

    synchronized void markInitialized() throws IOException {
        recorded = recorded.markInitialized(disk);
    }
}
