package dev.stator.server.directory;

import dev.stator.replication.NodeId;
import dev.stator.server.launch.StartException;
import dev.stator.server.launch.StartFailures;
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
 * The files of a node's locked data directory: its identity, its own runs, the known runs of other
 * nodes, the WAL and the store. A directory with an identity but no WAL has lost the node's votes,
 * and is refused. So is a directory of which other nodes know later runs. A missing or damaged
 * store is refilled from the other nodes.
 *
 * <p>A node that hosts no replicas keeps only its identity and the runs. It writes no log, and its
 * empty store is in memory. Files from an earlier role stay untouched.
 */
public final class NodeFiles implements AutoCloseable {
    private static final String FORGETFUL_FILE = "forgetful";
    private static final String WAL_DIRECTORY = "wal";
    private static final String STORE_DIRECTORY = "store";
    private static final String CHANGES_DIRECTORY = "changes";
    private static final String RESERVE_DIRECTORY = "reserve";
    private static final String BACKLOG_DIRECTORY = "backlog";

    /** The budget of a change log that is kept in memory. */
    private static final long CHANGES_IN_MEMORY_BYTES = 64L << 20;

    private static final boolean LOSES_UNSYNCED =
            "lost".equals(System.getProperty("stator.unsynced"));

    private final Disk disk;
    private final Optional<DataDirectory> locked;

    /**
     * The directory for files that may be discarded. On a full disk their writes fail instead of
     * waiting.
     */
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

    /** Opens a directory. An empty one gets a new identity. */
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
     * Opens a directory that is locked already.
     *
     * @param hostReplicas whether the node's roles let it host replicas
     */
    public static NodeFiles open(DataDirectory locked, boolean hostReplicas) throws IOException {
        locked.noteStateBeforeRun();
        return new NodeFiles(withLosses(locked.disk()), Optional.of(locked), hostReplicas);
    }

    /** Undoes the writes of a start that was refused before any other node heard of it. */
    public void restore() {
        locked.ifPresent(directory -> directory.restore(true));
    }

    /**
     * Wraps the disk for tests. With {@code -Dstator.unsynced=lost} the end of the process acts as
     * a power failure. With {@code -Dstator.logSync=omitted} the log is not synced either.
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

    /** Returns whether a directory is missing or holds nothing that could be lost. */
    public static boolean isVacant(Path directory) throws StartException {
        if (!Files.exists(directory)) {
            return true;
        }
        try (Stream<Path> found = Files.list(directory)) {
            return found.allMatch(path -> Replacement.mayReplace(path.getFileName().toString()));
        } catch (IOException e) {
            throw StartFailures.ofDirectory(directory, e);
        }
    }

    /** Creates the files of a new node in memory. They are lost when the process ends. */
    public static NodeFiles inMemory() throws IOException {
        return inMemory(new MemoryDisk());
    }

    /** The same on a given disk in memory. */
    static NodeFiles inMemory(Disk disk) throws IOException {
        return new NodeFiles(disk, Optional.empty(), true);
    }

    public NodeId nodeId() {
        return nodeId(identity);
    }

    public static NodeId nodeId(NodeIdentity identity) {
        return new NodeId(
                identity.id().getMostSignificantBits(), identity.id().getLeastSignificantBits());
    }

    /** Returns whether log, store and change log are in memory, and so end with the process. */
    public boolean areInMemory() {
        return path.isEmpty() || !hostReplicas;
    }

    /** Returns whether the node may host replicas. Otherwise it keeps no log, and must not vote. */
    public boolean hostReplicas() {
        return hostReplicas;
    }

    /** Returns empty if the files are in memory. */
    public Optional<FreeSpace> freeSpace() {
        return freeSpace;
    }

    /** Returns empty if the files are in memory. */
    public Optional<SpaceKeeper> spaceKeeper(
            PartitionStore store, RecordLog log, MemoryBudget memory) {
        return freeSpace.map(
                free -> new SpaceKeeper(free, room, store, log, memory.memtableBytes()));
    }

    /** Returns the directory, for further small files such as the cluster's genesis. */
    public Disk disk() {
        return new WaitingDisk(failingDisk, room.withoutWaiting());
    }

    /** Returns the runs of this node, including the present one, which is already on disk. */
    public RunHistory runs() {
        return runs;
    }

    /**
     * Returns the highest group id whose log may be lost with a replaced disk, see {@link
     * Replacement}.
     */
    public OptionalLong lastGroupLost() throws IOException {
        return hostReplicas ? Replacement.lastGroupLost(disk) : OptionalLong.empty();
    }

    /** Returns the known runs of other nodes. */
    public PeerRuns peerRuns() {
        return peerRuns;
    }

    /**
     * Marks the directory as an older copy, because another node knows runs that it lacks. Every
     * later start refuses it.
     */
    public void markForgetful(String reason) throws IOException {
        new DurableFile(disk(), FORGETFUL_FILE).replace(reason.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the object through which writers wait for space on a full disk. */
    public Room room() {
        return room;
    }

    /** Opens the WAL and replays it. */
    public SharedWal openWal(MemoryBudget memory, WalVisitor visitor) throws IOException {
        WalOptions options = WalOptions.DEFAULT.withSegmentsOf(memory.walSegmentBytes());
        Disk directory = disk.subdirectory(WAL_DIRECTORY);
        return identity.initialized()
                ? SharedWal.open(directory, identity.id(), options, visitor)
                : SharedWal.create(directory, identity.id(), options);
    }

    public PartitionStore openStore(MemoryBudget memory) throws IOException {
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
     * Opens the change log, or creates it. {@code -Dstator.changeLog.retentionSeconds} and {@code
     * -Dstator.changeLog.budgetMiB} set its limits.
     *
     * @param onLoss receives a description of each loss of changes
     */
    public ChangeLog openChanges(Consumer<String> onLoss) throws IOException {
        long budgetMiB = Long.getLong("stator.changeLog.budgetMiB", 0);
        long budgetBytes = budgetMiB > 0 ? budgetMiB << 20 : changesBudgetBytes();
        Disk directory = hostReplicas ? disk.subdirectory(CHANGES_DIRECTORY) : new MemoryDisk();
        return ChangeLog.open(
                directory,
                identity.id(),
                ChangeLogOptions.keeping(StreamProperties.periods().retentionMillis(), budgetBytes),
                onLoss);
    }

    /**
     * Opens the backlog for lagging members. On a full disk it is discarded, so its writes never
     * wait.
     */
    public Backlog openBacklog(ChangeLog changes, Consumer<String> onLoss) throws IOException {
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
            return ChangeLogOptions
                    .BUDGET_BYTES_MIN; // Unknown free space must not prevent the start.
        }
    }

    /** Records that WAL and store exist. After that, a missing one counts as lost. */
    public synchronized void markInitialized() throws IOException {
        if (!identity.initialized() && hostReplicas) {
            identity = identity.markInitialized(disk);
        }
    }

    /** Returns the feature level of the directory's files. */
    public synchronized int featureLevel() {
        return identity.level();
    }

    /**
     * Records a higher feature level, so that older versions refuse the directory. Call it before
     * anything of that level is written.
     */
    public synchronized void raise(int level) throws IOException {
        if (identity.level() < level) {
            identity = identity.raise(disk, level);
        }
    }

    @Override
    public void close() throws IOException {
        disk.close();
    }
}
