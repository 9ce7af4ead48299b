package dev.stator.server.recover;

import dev.stator.bootstrap.formation.InitialCluster;
import dev.stator.bootstrap.identity.IncarnationHistory;
import dev.stator.bootstrap.identity.NodeIdentity;
import dev.stator.bootstrap.identity.PeerIncarnations;
import dev.stator.bootstrap.identity.Replacement;
import dev.stator.bootstrap.join.IdentityFiles;
import dev.stator.interchange.DisplayText;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.protocol.store.StorePosition;
import dev.stator.protocol.store.StoreRange;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import dev.stator.server.startup.directory.NodeFiles;
import dev.stator.server.startup.launch.StartException;
import dev.stator.server.startup.launch.StartFailures;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.DurableFile;
import dev.stator.storageengine.disk.OtherFormatException;
import dev.stator.storageengine.disk.ReadOnlyDisk;
import dev.stator.storageengine.store.IntactRows;
import dev.stator.storageengine.store.ReadOnlyStore;
import dev.stator.storageengine.wal.SharedWal;
import dev.stator.storageengine.wal.WalReader;
import dev.stator.storageengine.wal.WalVisitor;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The data directory of a stopped node, open for reading. What is damaged becomes a finding, and
 * the rest is read without it.
 */
final class StoppedNode implements AutoCloseable {
    private final Path path;
    private final ReadOnlyDisk disk;
    private final List<RecoveryFinding> findings = new ArrayList<>();
    private final List<Store> stores = new ArrayList<>();
    private Optional<NodeIdentity> identity = Optional.empty();
    private Optional<UUID> id = Optional.empty();
    private Optional<InitialCluster> initialCluster = Optional.empty();
    private Optional<IncarnationHistory> incarnations = Optional.empty();
    private Optional<PeerIncarnations> peerIncarnations = Optional.empty();
    private Optional<WalReader> wal = Optional.empty();
    private SortedMap<GroupId, NodeLogs.GroupLog> logs = new TreeMap<>();
    private boolean isLogIntact;
    private boolean isStaleCopy;

    /** Groups up to this one may have lost entries with an earlier disk. */
    private long lastGroupLost = Long.MAX_VALUE;

    /** A store of the node, with the positions of its groups. */
    record Store(Path path, ReadOnlyStore rows, Map<Long, StorePosition> positions) {}

    private interface ReadAction {
        void run() throws IOException;
    }

    private StoppedNode(Path path, ReadOnlyDisk disk) {
        this.path = path;
        this.disk = disk;
    }

    /**
     * Opens the directory and reads its WAL.
     *
     * @throws StartException if a node runs in the directory, a later version has written it, or
     *     permission to read it is denied
     */
    static StoppedNode open(Path path) throws StartException {
        try {
            StoppedNode node = new StoppedNode(path, ReadOnlyDisk.open(path));
            try {
                node.readSmallFiles();
                if (node.hostsReplicas()) {
                    node.readWal();
                    node.openStores();
                }
                return node;
            } catch (IOException | RuntimeException e) {
                node.close();
                throw e;
            }
        } catch (IOException e) {
            throw StartFailures.ofDirectory(path, e);
        }
    }

    /** Returns whether a directory has any of the files that are read. */
    static boolean isIn(Path directory) {
        return Stream.of(NodeIdentity.FILE_NAME, NodeFiles.WAL_DIRECTORY, NodeFiles.STORE_DIRECTORY)
                .anyMatch(name -> Files.exists(directory.resolve(name)));
    }

    /** Runs a read. If it meets damage, adds a finding and returns false. */
    private boolean attempt(String what, ReadAction action) throws IOException {
        try {
            action.run();
            return true;
        } catch (AccessDeniedException | OtherFormatException refusal) {
            throw refusal;
        } catch (IOException | MalformedEncodingException e) {
            if (String.valueOf(e.getMessage()).contains("Permission denied")) {
                throw new AccessDeniedException(path.toString());
            }
            damaged(
                    what
                            + ": "
                            + (e instanceof NoSuchFileException ? "it is gone" : e.getMessage()));
            return false;
        }
    }

    private void damaged(String text) {
        findings.add(new RecoveryFinding(RecoveryFinding.Kind.DAMAGED, text));
    }

    private void readSmallFiles() throws IOException {
        if (attempt(NodeIdentity.FILE_NAME, () -> identity = NodeIdentity.read(disk))
                && identity.isEmpty()) {
            damaged(NodeIdentity.FILE_NAME + ": it is gone");
        }
        id = identity.map(NodeIdentity::id);
        DurableFile cluster = new DurableFile(disk, IdentityFiles.CLUSTER_FILE);
        attempt(
                IdentityFiles.CLUSTER_FILE,
                () -> initialCluster = cluster.read().map(InitialCluster::decode));
        attempt(IncarnationHistory.FILE_NAME, () -> incarnations = IncarnationHistory.read(disk));
        attempt(
                PeerIncarnations.FILE_NAME,
                () -> peerIncarnations = Optional.of(PeerIncarnations.open(disk)));
        attempt(
                Replacement.FILE_NAME,
                () -> lastGroupLost = Replacement.lastGroupLost(disk).orElse(0));
        isStaleCopy = !attempt("an older copy", () -> new IdentityFiles(disk).checkNotStaleCopy());
    }

    private boolean hostsReplicas() {
        return identity.map(NodeIdentity::initialized).orElse(true);
    }

    private void readWal() throws IOException {
        Disk files = disk.subdirectory(NodeFiles.WAL_DIRECTORY);
        attempt(
                NodeFiles.WAL_DIRECTORY,
                () -> {
                    id = id.isPresent() ? id : WalReader.nodeOf(files);
                    UUID node = id.orElseThrow(() -> new IOException("it has no intact segment"));
                    WalReader reader = new WalReader(files, node);
                    NodeLogs found = new NodeLogs(reader);
                    wal = Optional.of(reader);
                    logs = found.byGroup();
                    reader.read(found);
                    SharedWal.check(files, node, new IgnoringVisitor());
                    if (found.undecodable() > 0) {
                        throw new IOException(
                                DisplayText.counted(found.undecodable(), "record")
                                        + " cannot be decoded");
                    }
                    isLogIntact = true;
                });
    }

    private void openStores() throws IOException {
        Path store = path.resolve(NodeFiles.STORE_DIRECTORY);
        Path present = ReadOnlyStore.present(store);
        attempt(String.valueOf(present.getFileName()), () -> openStore(present));
        for (Path earlier : ReadOnlyStore.earlier(store)) {
            try {
                openStore(earlier);
            } catch (IOException e) {
                findings.add(
                        new RecoveryFinding(
                                RecoveryFinding.Kind.NOTE,
                                "%s, which the node has set aside, cannot be read"
                                        .formatted(earlier.getFileName())));
            }
        }
    }

    private void openStore(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new NoSuchFileException(directory.toString());
        }
        ReadOnlyStore rows = ReadOnlyStore.open(directory);
        stores.add(new Store(directory, rows, rows.positions()));
    }

    /**
     * Reads every row of the current store, including those of indexes, and adds findings for
     * damage.
     */
    void checkStore(VerifyState state, ProgressReporter progress) throws IOException {
        Path present = ReadOnlyStore.present(path.resolve(NodeFiles.STORE_DIRECTORY));
        if (stores.isEmpty() || !stores.getFirst().path().equals(present)) {
            return;
        }
        byte[] end = ReadOnlyStore.ALL_KEYS.to();
        String name = "store " + path.toRealPath();
        Optional<VerifyState.Cursor> saved = state.cursorOf(name);
        byte[] key = saved.map(VerifyState.Cursor::key).orElse(ReadOnlyStore.ALL_KEYS.from());
        long rows = saved.map(VerifyState.Cursor::count).orElse(0L);
        long lost = 0;
        try {
            while (!Arrays.equals(key, end)) {
                IntactRows chunk = stores.getFirst().rows().read(new StoreRange(key, end));
                rows += chunk.rows().size();
                lost += chunk.lostTo().isPresent() ? 1 : 0;
                key = chunk.next();
                if (lost == 0 && (state.isDue() || Arrays.equals(key, end))) {
                    state.saveCursor(name, new VerifyState.Cursor(key, rows, 0));
                }
                progress.update(Double.NaN, rows);
            }
        } catch (IOException e) {
            damaged("store: " + e.getMessage());
        }
        if (lost > 0) {
            damaged("store: " + DisplayText.counted(lost, "range") + " of keys cannot be read");
        }
    }

    /** Marks this directory as a stale copy if the other node knows incarnations that it lacks. */
    void compareIncarnationsWith(StoppedNode other) {
        if (!isStaleCopy
                && id.isPresent()
                && incarnations.isPresent()
                && other.peerIncarnations
                        .filter(it -> it.isStaleCopy(id.get(), incarnations.get()))
                        .isPresent()) {
            isStaleCopy = true;
            damaged("an older copy: " + other.path + " has seen a later start of this node");
        }
    }

    /** Returns whether the node hosts a replica of the group, and has the end of its log. */
    boolean hasIntactLog(GroupId group) {
        return isLogIntact && log(group).filter(NodeLogs.GroupLog::isHosted).isPresent();
    }

    /**
     * Returns the node if its directory has every entry of the group that it has ever accepted. A
     * node with a replaced disk has them again once it has the items.
     */
    Optional<NodeId> asCompleteMemberOf(GroupId group) {
        boolean wasDropped = log(group).filter(log -> !log.isHosted()).isPresent();
        boolean hasItems =
                stores.stream()
                        .limit(1)
                        .map(store -> store.positions().get(group.value()))
                        .anyMatch(position -> position != null && !position.isNoStore());
        boolean hasAllEntries = group.value() > lastGroupLost || hasItems;
        return nodeId().filter(_ -> isLogIntact && !isStaleCopy && !wasDropped && hasAllEntries);
    }

    private Optional<NodeId> nodeId() {
        return id.map(it -> new NodeId(it.getMostSignificantBits(), it.getLeastSignificantBits()));
    }

    Optional<NodeLogs.GroupLog> log(GroupId group) {
        return Optional.ofNullable(logs.get(group));
    }

    Collection<NodeLogs.GroupLog> logs() {
        return logs.values();
    }

    List<Store> stores() {
        return stores;
    }

    Path path() {
        return path;
    }

    Optional<UUID> clusterId() {
        return initialCluster.map(InitialCluster::clusterId);
    }

    List<RecoveryFinding> findings() {
        return findings;
    }

    /** Returns the directory's line of a report. */
    String describe() {
        List<String> facts = new ArrayList<>();
        initialCluster
                .flatMap(it -> nodeId().flatMap(it::nameOf))
                .ifPresent(name -> facts.add("node " + name));
        identity.ifPresent(it -> facts.add("feature level " + it.level()));
        facts.add(
                DisplayText.counted(
                        logs().stream().filter(NodeLogs.GroupLog::isHosted).count(), "replica"));
        return path + ": " + String.join(", ", facts);
    }

    @Override
    public void close() throws IOException {
        try (disk) {
            for (Store store : stores) {
                store.rows().close();
            }
            if (wal.isPresent()) {
                wal.get().close();
            }
        }
    }

    private static final class IgnoringVisitor implements WalVisitor {
        @Override
        public void record(long groupId, boolean reset, byte[] payload) {}

        @Override
        public void forgotten(long groupId) {}
    }
}
