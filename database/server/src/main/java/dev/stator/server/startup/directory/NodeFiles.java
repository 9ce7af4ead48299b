package dev.stator.server.startup.directory;

import dev.stator.bootstrap.identity.IncarnationHistory;
import dev.stator.bootstrap.identity.NodeIdentity;
import dev.stator.bootstrap.identity.PeerIncarnations;
import dev.stator.bootstrap.identity.Replacement;
import dev.stator.bootstrap.join.IdentityFiles;
import dev.stator.replication.NodeId;
import dev.stator.server.config.JavaProperty;
import dev.stator.server.config.memory.MemoryBudget;
import dev.stator.server.roles.runtime.DiskFullRetry;
import dev.stator.server.roles.runtime.DiskSpaceMonitor;
import dev.stator.server.roles.runtime.FreeSpace;
import dev.stator.server.roles.runtime.RecordLog;
import dev.stator.server.roles.runtime.ScrubEvidence;
import dev.stator.server.roles.runtime.SpoolDirectory;
import dev.stator.server.startup.launch.StartException;
import dev.stator.server.startup.launch.StartFailures;
import dev.stator.storageengine.changelog.Backlog;
import dev.stator.storageengine.changelog.ChangeLog;
import dev.stator.storageengine.changelog.ChangeLogOptions;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.DiskSpace;
import dev.stator.storageengine.disk.MemoryDisk;
import dev.stator.storageengine.disk.SlowDisk;
import dev.stator.storageengine.disk.SpaceReserve;
import dev.stator.storageengine.disk.VolatileDisk;
import dev.stator.storageengine.store.MemoryPartitionStore;
import dev.stator.storageengine.store.PartitionStore;
import dev.stator.storageengine.store.ReplaceableStore;
import dev.stator.storageengine.store.RocksStoreOptions;
import dev.stator.storageengine.wal.SharedWal;
import dev.stator.storageengine.wal.WalOptions;
import dev.stator.storageengine.wal.WalVisitor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of a node's locked data directory: its identity, its own incarnations, the known
 * incarnations of other nodes, the WAL and the store. A directory with an identity but no WAL has
 * lost the node's votes, and is refused. So is a directory of which other nodes know later
 * incarnations. A missing or damaged store is rebuilt from the other nodes.
 *
 * <p>All checks that can refuse a directory precede {@link #beginIncarnation}, which is the first
 * write unless the directory is empty.
 *
 * <p>A node that hosts no replicas keeps only its identity and the incarnations. It writes no log,
 * and its empty store is in memory. Files from an earlier role stay untouched.
 */
public final class NodeFiles implements AutoCloseable {
    public static final String WAL_DIRECTORY = "wal";
    public static final String STORE_DIRECTORY = "store";
    static final String CHANGES_DIRECTORY = "changes";
    static final String BACKLOG_DIRECTORY = "backlog";
    private static final String RESERVE_DIRECTORY = "reserve";

    private static final Logger LOG = LoggerFactory.getLogger(NodeFiles.class);

    /** The budget of a change log that is kept in memory. Each of three nodes has one. */
    private static final long CHANGES_IN_MEMORY_BYTES =
            Math.min(64L << 20, Runtime.getRuntime().maxMemory() / 32);

    private static final boolean LOSES_UNSYNCED =
            JavaProperty.UNSYNCED.text().equals(Optional.of("lost"));

    private final Disk disk;
    private final Optional<DataDirectory> locked;

    /**
     * The directory for files that may be discarded. On a full disk their writes fail instead of
     * waiting.
     */
    private final Disk failFastDisk;

    private final DiskFullRetry diskFullRetry;
    private final Optional<FreeSpace> freeSpace;
    private final Optional<Path> path;
    private final boolean hostReplicas;
    private final IncarnationHistory incarnations;
    private final PeerIncarnations peerIncarnations;
    private final StoredIdentity identity;
    private final OptionalLong lastGroupLost;

    /** The ids of the groups of which the WAL had replicas at the start. */
    private final Set<Long> loggedGroups;

    private NodeFiles(Disk directory, Optional<DataDirectory> locked, boolean hostReplicas)
            throws IOException {
        this.locked = locked;
        this.path = locked.map(DataDirectory::path);
        this.freeSpace = path.filter(_ -> hostReplicas).map(FreeSpace::of);
        this.failFastDisk = directory;
        this.hostReplicas = hostReplicas;
        IdentityFiles.PlannedStart planned =
                new IdentityFiles(directory)
                        .planStart(UUID.randomUUID(), new SecureRandom().nextLong());
        NodeIdentity found = planned.identity();
        this.identity = new StoredIdentity(directory, found);
        this.diskFullRetry =
                new DiskFullRetry(
                        path.isPresent()
                                ? Optional.of(
                                        new SpaceReserve(path.get().resolve(RESERVE_DIRECTORY)))
                                : Optional.empty(),
                        identity::recordLevel);
        this.disk = new WaitingDisk(directory, diskFullRetry);
        this.incarnations = planned.incarnations();
        this.peerIncarnations =
                PeerIncarnations.open(new WaitingDisk(directory, diskFullRetry.withoutWaiting()));
        this.lastGroupLost =
                hostReplicas ? Replacement.lastGroupLost(directory) : OptionalLong.empty();
        this.loggedGroups =
                path.isPresent() && hostReplicas
                        ? DirectoryCheck.run(path.get(), directory, found)
                        : Set.of();
    }

    /** Opens a directory, and begins an incarnation. An empty directory gets a new identity. */
    public static NodeFiles open(Path directory) throws IOException {
        NodeFiles files = check(directory);
        try {
            return files.beginIncarnation();
        } catch (IOException | RuntimeException e) {
            files.restore();
            files.close();
            throw e;
        }
    }

    /**
     * Opens a directory that is locked already, and begins an incarnation.
     *
     * @param hostReplicas whether the node's roles let it host replicas
     */
    public static NodeFiles open(DataDirectory locked, boolean hostReplicas) throws IOException {
        return check(locked, hostReplicas).beginIncarnation();
    }

    /**
     * Locks and checks a directory. Call {@link #beginIncarnation} before anything is opened in it.
     */
    public static NodeFiles check(Path directory) throws IOException {
        DataDirectory locked = DataDirectory.lock(directory);
        try {
            return check(locked, true);
        } catch (IOException | RuntimeException e) {
            locked.restore(true);
            locked.close();
            throw e;
        }
    }

    private static NodeFiles check(DataDirectory locked, boolean hostReplicas) throws IOException {
        locked.savePriorState();
        return new NodeFiles(
                withDelays(withLosses(locked.disk())), Optional.of(locked), hostReplicas);
    }

    /**
     * Records the current incarnation, and returns these files. On a full disk a member of a
     * cluster waits for free space from here on. Any other node fails, because it can start
     * elsewhere.
     */
    public NodeFiles beginIncarnation() throws IOException {
        diskFullRetry.setWaiting(failFastDisk.list().contains(IdentityFiles.CLUSTER_FILE));
        diskFullRetry.runOnFiles(failFastDisk, () -> incarnations.store(failFastDisk));
        return this;
    }

    /** Undoes the writes of a start that was refused before any other node learned of it. */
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
        boolean omitted = JavaProperty.LOG_SYNC.text().equals(Optional.of("omitted"));
        return new VolatileDisk(
                disk,
                omitted ? VolatileDisk.Syncs.ALL_BUT_PAGES : VolatileDisk.Syncs.ALL,
                new SecureRandom());
    }

    /** Wraps the disk for tests: it is slow while the file of {@code -Dstator.slowDisk} exists. */
    private static Disk withDelays(Disk disk) {
        Optional<String> control = JavaProperty.SLOW_DISK.text();
        return control.isEmpty() ? disk : new SlowDisk(disk, Path.of(control.get()));
    }

    /** Returns whether a directory is missing or holds nothing that could be lost. */
    public static boolean isEmpty(Path directory) throws StartException {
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

    /** Creates a node's files on the given in-memory disk. */
    static NodeFiles inMemory(Disk disk) throws IOException {
        return new NodeFiles(disk, Optional.empty(), true).beginIncarnation();
    }

    public NodeId nodeId() {
        return identity.recorded().nodeId();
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
    public Optional<DiskSpaceMonitor> diskSpaceMonitor(
            PartitionStore store, RecordLog log, MemoryBudget memory) {
        return freeSpace.map(free ->
                new DiskSpaceMonitor(free, diskFullRetry, store, log, memory.memtableBytes()));
    }

    /** Returns the directory, for further small files such as that of the initial cluster. */
    public Disk disk() {
        return new WaitingDisk(failFastDisk, diskFullRetry.withoutWaiting());
    }

    /**
     * Returns the names of the small files that hold the node's identity and what it knows of its
     * cluster.
     */
    public static List<String> identityFiles() {
        return List.of(
                NodeIdentity.FILE_NAME,
                IncarnationHistory.FILE_NAME,
                PeerIncarnations.FILE_NAME,
                Replacement.FILE_NAME,
                IdentityFiles.CLUSTER_FILE,
                IdentityFiles.NODES_FILE);
    }

    /** Returns where the scrub keeps the rows that it repairs. On a full disk its writes fail. */
    public ScrubEvidence evidence() {
        return new ScrubEvidence(failFastDisk, ScrubEvidence.BYTES_MAX);
    }

    /** Returns the incarnations of this node, including the current one. */
    public IncarnationHistory incarnations() {
        return incarnations;
    }

    /**
     * Returns the highest group id whose log may be lost with a replaced disk, see {@link
     * Replacement}.
     */
    public OptionalLong lastGroupLost() {
        return lastGroupLost;
    }

    /** Returns whether this disk was replaced, and still lacks replicas that another node has. */
    public boolean lacksReplicasOf(NodeFiles other) {
        return lastGroupLost.isPresent()
                && other.loggedGroups.stream()
                        .anyMatch(group ->
                                group <= lastGroupLost.getAsLong()
                                        && !loggedGroups.contains(group));
    }

    /**
     * Returns the known incarnations of other nodes. Its writes fail instead of waiting for free
     * space.
     */
    public PeerIncarnations peerIncarnations() {
        return peerIncarnations;
    }

    /** See {@link IdentityFiles#markStaleCopy}. */
    public void markStaleCopy(String reason) throws IOException {
        new IdentityFiles(disk()).markStaleCopy(reason);
    }

    /** Returns the object through which writers wait for space on a full disk. */
    public DiskFullRetry diskFullRetry() {
        return diskFullRetry;
    }

    /** Opens the WAL and replays it. */
    public SharedWal openWal(MemoryBudget memory, WalVisitor visitor) throws IOException {
        WalOptions options = WalOptions.DEFAULT.withSegmentsOf(memory.walSegmentBytes());
        Disk directory = disk.subdirectory(WAL_DIRECTORY);
        return identity.recorded().initialized()
                ? SharedWal.open(directory, identity.recorded().id(), options, visitor)
                : SharedWal.create(directory, identity.recorded().id(), options);
    }

    public PartitionStore openStore(MemoryBudget memory) throws IOException {
        if (areInMemory()) {
            return MemoryPartitionStore.withoutCrashes();
        }
        Path directory = path.get().resolve(STORE_DIRECTORY);
        RocksStoreOptions sized = StoreSizing.of(memory);
        RocksStoreOptions options = LOSES_UNSYNCED ? sized.losingUnsynced() : sized;
        return diskFullRetry.callFiles(
                directory,
                () ->
                        identity.recorded().initialized()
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
        long budgetMiB = JavaProperty.CHANGE_LOG_MIB.givenNumber().orElse(0L);
        long keptMillis = TimeUnit.SECONDS.toMillis(JavaProperty.STREAM_RETENTION_SECONDS.number());
        long budgetBytes = budgetMiB > 0 ? budgetMiB << 20 : changesBudgetBytes();
        Disk directory = hostReplicas ? disk.subdirectory(CHANGES_DIRECTORY) : new MemoryDisk();
        return ChangeLog.open(
                directory,
                identity.recorded().id(),
                ChangeLogOptions.keeping(keptMillis, budgetBytes),
                onLoss);
    }

    /**
     * Opens the backlog for lagging members. On a full disk it is discarded, so its writes never
     * wait.
     */
    public Backlog openBacklog(ChangeLog changes, Consumer<String> onLoss) throws IOException {
        Disk directory =
                hostReplicas
                        ? diskFullRetry.callFiles(
                                disk, () -> failFastDisk.subdirectory(BACKLOG_DIRECTORY))
                        : new MemoryDisk();
        return Backlog.open(directory, changes, onLoss);
    }

    /** Returns the spool's directory, whose budget is computed like that of the change log. */
    public SpoolDirectory spoolDirectory(MemoryBudget memory) {
        long budgetBytes =
                areInMemory() ? memory.spoolFilesBytes() : budgetBytes(SpoolDirectory.NAME);
        return new SpoolDirectory(failFastDisk, diskFullRetry, freeSpace, budgetBytes);
    }

    private long changesBudgetBytes() {
        return areInMemory()
                ? CHANGES_IN_MEMORY_BYTES
                : budgetBytes(CHANGES_DIRECTORY, BACKLOG_DIRECTORY);
    }

    private long budgetBytes(String... directories) {
        try {
            long usedBytes = 0;
            for (String directory : directories) {
                usedBytes += ChangeLogBudget.usedBytes(path.orElseThrow().resolve(directory));
            }
            return ChangeLogBudget.bytes(DiskSpace.of(path.orElseThrow()), usedBytes);
        } catch (IOException e) {
            return ChangeLogOptions
                    .BUDGET_BYTES_MIN; // Unknown free space must not prevent the start.
        }
    }

    /** Records that WAL and store exist. After that, a missing one counts as lost. */
    public void markInitialized() throws IOException {
        if (!identity.recorded().initialized() && hostReplicas) {
            diskFullRetry.runOnFiles(disk, identity::markInitialized);
        }
    }

    /** Returns the feature level in force. The directory's files have this one at most. */
    public int featureLevel() {
        return identity.level();
    }

    /**
     * Records a higher feature level, so that older versions refuse the directory. Call it before
     * anything of that level is written. On a full disk it returns at once, and all further writes
     * wait until the level is recorded.
     */
    public void raise(int level) throws IOException {
        identity.raise(level);
        try {
            diskFullRetry.withoutWaiting().prepareWrites();
        } catch (IOException e) {
            if (!diskFullRetry.isDiskFull(e)) {
                throw e;
            }
            LOG.warn("{} records feature level {} when its disk has free space", disk, level);
        }
    }

    @Override
    public void close() throws IOException {
        disk.close();
    }
}
