package dev.stator.server.node;

import dev.stator.replication.NodeId;
import dev.stator.server.launch.StartException;
import dev.stator.server.memory.MemoryBudget;
import dev.stator.server.runtime.FreeSpace;
import dev.stator.server.runtime.RecordLog;
import dev.stator.server.runtime.Room;
import dev.stator.server.runtime.SpaceKeeper;
import dev.stator.server.runtime.StreamProperties;
import dev.stator.storage.changelog.Backlog;
import dev.stator.storage.changelog.ChangeLog;
import dev.stator.storage.changelog.ChangeLogOptions;
import dev.stator.storage.disk.Disk;
import dev.stator.storage.disk.DiskSpace;
import dev.stator.storage.disk.DurableFile;
import dev.stator.storage.disk.MemoryDisk;
import dev.stator.storage.disk.Reserve;
import dev.stator.storage.disk.VolatileDisk;
import dev.stator.storage.identity.NodeIdentity;
import dev.stator.storage.identity.OlderCopyException;
import dev.stator.storage.identity.PeerRuns;
import dev.stator.storage.identity.Replacement;
import dev.stator.storage.identity.RunHistory;
import dev.stator.storage.store.MemoryPartitionStore;
import dev.stator.storage.store.PartitionStore;
import dev.stator.storage.store.ReplaceableStore;
import dev.stator.storage.store.RocksStoreOptions;
import dev.stator.storage.wal.SharedWal;
import dev.stator.storage.wal.WalOptions;
import dev.stator.storage.wal.WalVisitor;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * What a node keeps in its data directory, held exclusively: its identity, its runs and those of
 * others that it has heard of, the WAL and the store. A directory that holds an identity but lacks
 * the WAL has lost what the node voted for, and is refused; so is one of which others know later
 * runs. A store that is missing or damaged begins anew: others have what it held.
 *
 * <p>A node that hosts no replicas keeps no more than its identity and the runs: it writes no log,
 * and its store, which is empty, is in memory. What is there of an earlier time stays untouched.
 */
public final class NodeFiles implements AutoCloseable {
    private static final String FORGETFUL_FILE = "forgetful";
    private static final String WAL_DIRECTORY = "wal";
    private static final String STORE_DIRECTORY = "store";
    private static final String CHANGES_DIRECTORY = "changes";
    private static final String RESERVE_DIRECTORY = "reserve";
    private static final String BACKLOG_DIRECTORY = "backlog";

    /** How much the change log may take where files are in memory. */
    private static final long CHANGES_IN_MEMORY_BYTES = 64L << 20;

    private static final boolean LOSES_UNSYNCED =
            "lost".equals(System.getProperty("stator.unsynced"));

    private final Disk disk;
    private final Optional<DataDirectory> locked;

    /** The same directory, for files that may be given up: their writes fail where it is full. */
    private final Disk failingDisk;

    private final Room room;
    private final Optional<FreeSpace> freeSpace;
    private final Optional<Path> path;
    private final boolean hostReplicas;
    private final RunHistory runs;
    private final PeerRuns peerRuns;
    private NodeIdentity identity;

    private NodeFiles(Disk directory, Optional<DataDirectory> locked, boolean hostReplicas)
            throws IOException {
        this.locked = locked;
        this.path = locked.map(DataDirectory::path);
        this.room =
                new Room(
                        path.isPresent()
                                ? Optional.of(new Reserve(path.get().resolve(RESERVE_DIRECTORY)))
                                : Optional.empty());
        this.freeSpace = path.filter(_ -> hostReplicas).map(FreeSpace::of);
        this.failingDisk = directory;
        this.disk = new WaitingDisk(directory, room);
        this.hostReplicas = hostReplicas;
        this.identity = NodeIdentity.openOrMint(disk, UUID.randomUUID());
        Optional<byte[]> forgetful = new DurableFile(disk, FORGETFUL_FILE).read();
        if (forgetful.isPresent()) {
            throw new OlderCopyException(new String(forgetful.get(), StandardCharsets.UTF_8));
        }
        this.runs = RunHistory.begin(disk, identity.initialized(), new SecureRandom().nextLong());
        this.peerRuns = PeerRuns.open(disk);
    }

    /** Opens a directory, and makes it a new node's where it is empty. */
    public static NodeFiles open(Path directory) throws IOException {
        DataDirectory locked = DataDirectory.lock(directory);
        try {
            return open(locked, true);
        } catch (IOException | RuntimeException e) {
            locked.restore(true);
            locked.close();
            throw e;
        }
    }

    /**
     * The same for a directory that is locked already, and a node that perhaps has no replicas.
     *
     * @param hostReplicas whether it may have some
     */
    static NodeFiles open(DataDirectory locked, boolean hostReplicas) throws IOException {
        locked.noteStateBeforeRun();
        return new NodeFiles(withLosses(locked.disk()), Optional.of(locked), hostReplicas);
    }

    /** The start is refused before any other node has heard of it: takes back what it wrote. */
    void restore() {
        locked.ifPresent(directory -> directory.restore(true));
    }

    /**
     * With {@code -Dstator.unsynced=lost} the end of the process is a power failure for its files;
     * with {@code -Dstator.logSync=omitted} the log is not synced besides. For tests only.
     */
    private static Disk withLosses(Disk disk) throws IOException {
        if (!LOSES_UNSYNCED) {
            return disk;
        }
        boolean omitted = "omitted".equals(System.getProperty("stator.logSync"));
        return new VolatileDisk(
                disk,
                omitted ? VolatileDisk.Syncs.ALL_BUT_PAGES : VolatileDisk.Syncs.ALL,
                new SecureRandom());
    }

    /** Whether a directory, which need not exist, holds nothing that could be lost. */
    static boolean isVacant(Path directory) throws StartException {
        if (!Files.exists(directory)) {
            return true;
        }
        try (Stream<Path> found = Files.list(directory)) {
            return found.allMatch(path -> Replacement.mayReplace(path.getFileName().toString()));
        } catch (IOException e) {
            throw StartFailures.ofDirectory(directory, e);
        }
    }

    /** A new node whose files are in memory and are gone with the process. */
    public static NodeFiles inMemory() throws IOException {
        return new NodeFiles(new MemoryDisk(), Optional.empty(), true);
    }

    public NodeId nodeId() {
        return nodeId(identity);
    }

    static NodeId nodeId(NodeIdentity identity) {
        return new NodeId(
                identity.id().getMostSignificantBits(), identity.id().getLeastSignificantBits());
    }

    /** Log, store and changes: they are gone with the process. */
    boolean areInMemory() {
        return path.isEmpty() || !hostReplicas;
    }

    /** Whether what its replicas would promise outlasts the process, where the rest does. */
    boolean hostReplicas() {
        return hostReplicas;
    }

    /** None where the files are in memory. */
    Optional<FreeSpace> freeSpace() {
        return freeSpace;
    }

    /** None where the files are in memory. */
    Optional<SpaceKeeper> spaceKeeper(PartitionStore store, RecordLog log, MemoryBudget memory) {
        return freeSpace.map(
                free -> new SpaceKeeper(free, room, store, log, memory.memtableBytes()));
    }

    /** For further small files, such as the record of the cluster's formation. */
    public Disk disk() {
        return disk;
    }

    /** The runs of this node, the present one, which is counted durably, included. */
    RunHistory runs() {
        return runs;
    }

    /** See {@link Replacement}. */
    OptionalLong lastGroupLost() throws IOException {
        return hostReplicas ? Replacement.lastGroupLost(disk) : OptionalLong.empty();
    }

    /** What this node has heard of the runs of others. */
    PeerRuns peerRuns() {
        return peerRuns;
    }

    /**
     * Another node knows runs of this one that this directory does not: it is an older copy, and is
     * refused from now on.
     */
    void markForgetful(String reason) throws IOException {
        new DurableFile(disk, FORGETFUL_FILE).replace(reason.getBytes(StandardCharsets.UTF_8));
    }

    /** What writers do where the disk is full. */
    Room room() {
        return room;
    }

    /** Opens the WAL and replays it. */
    SharedWal openWal(MemoryBudget memory, WalVisitor visitor) throws IOException {
        WalOptions options = WalOptions.DEFAULT.withSegmentsOf(memory.walSegmentBytes());
        Disk directory = disk.subdirectory(WAL_DIRECTORY);
        return identity.initialized()
                ? SharedWal.open(directory, identity.id(), options, visitor)
                : SharedWal.create(directory, identity.id(), options);
    }

    PartitionStore openStore(MemoryBudget memory) throws IOException {
        if (areInMemory()) {
            return new MemoryPartitionStore();
        }
        if (identity.initialized()) {
            // Opening the store writes to it, and a start without a WAL is refused.
            SharedWal.checkPresent(disk.subdirectory(WAL_DIRECTORY));
        }
        Path directory = path.get().resolve(STORE_DIRECTORY);
        RocksStoreOptions sized = StoreSizing.of(memory);
        RocksStoreOptions options = LOSES_UNSYNCED ? sized.losingUnsynced() : sized;
        return room.forFiles(
                directory,
                () ->
                        identity.initialized()
                                ? ReplaceableStore.open(directory, options)
                                : ReplaceableStore.create(directory, options));
    }

    /**
     * Opens the change log, which begins where there is none. {@code
     * -Dstator.changeLog.retentionSeconds} and {@code -Dstator.changeLog.budgetMiB} set what it
     * keeps.
     *
     * @param onLoss told in words what it has lost
     */
    ChangeLog openChanges(Consumer<String> onLoss) throws IOException {
        long budgetMiB = Long.getLong("stator.changeLog.budgetMiB", 0);
        long budgetBytes = budgetMiB > 0 ? budgetMiB << 20 : changesBudgetBytes();
        Disk directory = hostReplicas ? disk.subdirectory(CHANGES_DIRECTORY) : new MemoryDisk();
        return ChangeLog.open(
                directory,
                identity.id(),
                ChangeLogOptions.keeping(StreamProperties.periods().retentionMillis(), budgetBytes),
                onLoss);
    }

    /** Opens what is kept for members that lag. Its writes do not wait for room: it goes. */
    Backlog openBacklog(ChangeLog changes, Consumer<String> onLoss) throws IOException {
        Disk directory =
                hostReplicas ? failingDisk.subdirectory(BACKLOG_DIRECTORY) : new MemoryDisk();
        return Backlog.open(directory, changes, onLoss);
    }

    private long changesBudgetBytes() {
        if (areInMemory()) {
            return CHANGES_IN_MEMORY_BYTES;
        }
        try {
            return ChangesBudget.bytes(
                    DiskSpace.of(path.get()),
                    ChangesBudget.takenBytes(path.get().resolve(CHANGES_DIRECTORY))
                            + ChangesBudget.takenBytes(path.get().resolve(BACKLOG_DIRECTORY)));
        } catch (IOException e) {
            return ChangeLogOptions.BUDGET_BYTES_MIN; // No reason not to start.
        }
    }

    /** Records that WAL and store exist: from now on a missing one is a loss. */
    synchronized void markInitialized() throws IOException {
        if (!identity.initialized() && hostReplicas) {
            identity = identity.markInitialized(disk);
        }
    }

    /** The feature level that the directory is written by. */
    synchronized int featureLevel() {
        return identity.level();
    }

    /** Before anything of a higher feature level is written: older programs are to refuse it. */
    synchronized void raise(int level) throws IOException {
        if (identity.level() < level) {
            identity = identity.raise(disk, level);
        }
    }

    @Override
    public void close() throws IOException {
        disk.close();
    }
}
