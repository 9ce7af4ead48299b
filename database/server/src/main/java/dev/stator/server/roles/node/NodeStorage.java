package dev.stator.server.roles.node;

import dev.stator.protocol.store.StorePosition;
import dev.stator.server.roles.runtime.DiscardingLog;
import dev.stator.server.roles.runtime.DiskSpaceMonitor;
import dev.stator.server.roles.runtime.NodePlan;
import dev.stator.server.roles.runtime.NodeSpool;
import dev.stator.server.roles.runtime.RecordLog;
import dev.stator.server.roles.runtime.ShardRunner;
import dev.stator.server.roles.runtime.StoreLoop;
import dev.stator.server.roles.runtime.StoreReaders;
import dev.stator.server.roles.runtime.WalLoop;
import dev.stator.server.startup.directory.NodeFiles;
import dev.stator.storageengine.background.BackgroundWork;
import dev.stator.storageengine.changelog.Backlog;
import dev.stator.storageengine.changelog.ChangeLog;
import dev.stator.storageengine.store.PartitionStore;
import dev.stator.storageengine.wal.SharedWal;
import dev.stator.storageengine.wal.WalRecovery;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * The WAL, store, change log and backlog of a node, with the threads that use them. Opening them
 * recovers their content into the shards.
 *
 * <p>One thread writes the WAL, one writes to the store, and one flushes it. The {@link
 * StoreReaders} read the store, and {@link #COPIERS} threads copy snapshots.
 */
final class NodeStorage {

    /** The number of threads that read and write snapshots. */
    private static final int COPIERS = 2;

    /** How long a close waits for the readers, and then for the copiers. */
    private static final long STOP_MILLIS_MAX = 2_000;

    private final NodePlan plan;
    private final NodeFiles files;
    private final List<ShardRunner> shards;
    private final Consumer<Throwable> onFailure;
    private final Logger logger;
    private final WalReplay replay;
    private final PartitionStore store;
    private final ChangeLog changes;
    private final Backlog backlog;
    private final Optional<DiskSpaceMonitor> diskSpaceMonitor;
    private final StorageEvents events;
    private final RecordLog log;
    private final StoreLoop storeLoop;
    private final StoreReaders readers;
    private final ExecutorService copiers;

    /** The files that are opened first, because recovering shards use them. */
    record RecoveryStores(PartitionStore store, ChangeLog changes, Optional<NodeSpool> spool) {
        static RecoveryStores open(
                NodePlan plan, NodeFiles files, Optional<NodeSpool> spool, Logger logger)
                throws IOException {
            PartitionStore store = files.openStore(plan.memory());
            ChangeLog changes =
                    openOrClose(
                            () ->
                                    files.openChanges(
                                            loss -> logger.error("{}: {}", plan.name(), loss)),
                            store::close);
            return new RecoveryStores(store, changes, spool);
        }
    }

    /**
     * @param stores are closed with this object, or when its opening fails
     * @param onFailure is called when a write or a sync fails
     * @param logger the node's logger, so that all lines about a node have one name
     */
    NodeStorage(
            NodePlan plan,
            NodeFiles files,
            RecoveryStores stores,
            List<ShardRunner> shards,
            Consumer<Throwable> onFailure,
            Logger logger)
            throws IOException {
        this.plan = plan;
        this.files = files;
        this.shards = shards;
        this.onFailure = onFailure;
        this.logger = logger;
        this.replay = new WalReplay(shards, plan.memory().heapBytes());
        this.events = new StorageEvents(shards, files.freeSpace(), stores.spool());
        this.store = stores.store();
        this.changes = stores.changes();
        this.log = openOrClose(this::openLog, changes::close, store::close);
        openOrClose(this::completeFiles, changes::close, store::close, log);
        this.backlog =
                openOrClose(
                        () ->
                                files.openBacklog(
                                        changes, loss -> logger.warn("{}: {}", plan.name(), loss)),
                        changes::close,
                        store::close,
                        log);
        this.storeLoop =
                new StoreLoop(
                        plan.name() + "-store",
                        new StoreLoop.Stores(store, changes, backlog, files.diskFullRetry()),
                        StoreLoop.StoreBounds.of(plan.memory()),
                        plan.clusterContext()::agreedMillis,
                        events,
                        onFailure);
        this.diskSpaceMonitor = files.diskSpaceMonitor(store, log, plan.memory());
        this.readers =
                new StoreReaders(
                        plan.name(),
                        Runtime.getRuntime().availableProcessors(),
                        plan.memory().readBytes());
        this.copiers =
                Executors.newFixedThreadPool(
                        COPIERS,
                        BackgroundWork.threads(
                                Thread.ofPlatform()
                                        .daemon()
                                        .name(plan.name() + "-copy-", 0)
                                        .factory()));
    }

    private RecordLog openLog() throws IOException {
        if (files.areInMemory()) {
            return new DiscardingLog(plan.shards(), events);
        }
        reportStoredPositions();
        SharedWal opened;
        try {
            opened = files.openWal(plan.memory(), replay);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        reportRecovery(opened.recovery());
        return new WalLoop(plan.name() + "-wal", opened, plan.shards(), events, onFailure);
    }

    private interface PartOpener<T> {
        T open() throws IOException;
    }

    /**
     * Opens a part. On failure it closes the parts that are open already, so that the start can be
     * retried.
     */
    private static <T> T openOrClose(PartOpener<T> opener, Closeable... others) throws IOException {
        try {
            return opener.open();
        } catch (IOException | RuntimeException e) {
            for (Closeable other : others) {
                try {
                    other.close();
                } catch (IOException alsoFailed) {
                    e.addSuppressed(alsoFailed);
                }
            }
            throw e;
        }
    }

    private void reportStoredPositions() {
        Map<Long, StorePosition> positions = store.appliedPositions();
        Map<Long, Long> changeLogLsns = changes.lastLsns();
        shards.forEach(shard -> shard.logged().filesEndAt(positions, changeLogLsns));
    }

    /**
     * Marks the files as initialized, and repairs an incomplete change log before the WAL's entries
     * are added to it.
     */
    private ChangeLog completeFiles() throws IOException {
        files.markInitialized();
        if (!changes.isComplete()) {
            Map<Long, StorePosition> positions = store.appliedPositions();
            shards.forEach(shard -> shard.logged().markLostChanges(positions));
            changes.salvageIncomplete();
            reportStoredPositions();
        }
        return changes;
    }

    private void reportRecovery(WalRecovery recovery) {
        recovery.tornTail()
                .ifPresent(tail ->
                        logger.info(
                                "{}: cut {} bytes of an unfinished write off {}",
                                plan.name(),
                                tail.sizeBytes(),
                                tail.file()));
    }

    void start() {
        files.diskFullRetry().setWaiting(true);
        log.start();
        storeLoop.start();
        diskSpaceMonitor.ifPresent(monitor -> monitor.start(plan.name() + "-space"));
    }

    /** Returns the highest group id in the WAL at the time when it was opened. */
    long lastGroup() {
        return replay.lastGroup();
    }

    RecordLog log() {
        return log;
    }

    StoreLoop storeLoop() {
        return storeLoop;
    }

    Backlog backlog() {
        return backlog;
    }

    ChangeLog changes() {
        return changes;
    }

    StoreReaders readers() {
        return readers;
    }

    ExecutorService copiers() {
        return copiers;
    }

    /** Lets writes fail that wait on a full disk, so that their threads can stop. */
    void stopWaitingForSpace() {
        files.diskFullRetry().setWaiting(false);
        diskSpaceMonitor.ifPresent(DiskSpaceMonitor::close);
    }

    /** Stops the threads and closes the files. The shards must be closed already. */
    void close() {
        copiers.shutdownNow();
        if (readers.stop(STOP_MILLIS_MAX) && isTerminated(copiers)) {
            shards.forEach(ShardRunner::closeViews);
        } else {
            logger.warn("node {} still reads its store", plan.name());
        }
        log.close();
        storeLoop.close();
    }

    private static boolean isTerminated(ExecutorService executor) {
        try {
            return executor.awaitTermination(STOP_MILLIS_MAX, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
