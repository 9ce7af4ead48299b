package dev.stator.server.startup.embedded;

import dev.stator.bootstrap.formation.InitialCluster;
import dev.stator.bootstrap.identity.IncarnationHistory;
import dev.stator.bootstrap.identity.NodeIdentity;
import dev.stator.bootstrap.identity.PeerIncarnations;
import dev.stator.bootstrap.identity.Replacement;
import dev.stator.bootstrap.join.IdentityFiles;
import dev.stator.replication.Invariants;
import dev.stator.server.config.DataLocation;
import dev.stator.server.config.EmbeddedConfig;
import dev.stator.server.startup.directory.NodeFiles;
import dev.stator.server.startup.embedded.ParallelOpen.OpenResult;
import dev.stator.server.startup.launch.StartException;
import dev.stator.server.startup.launch.StartFailure;
import dev.stator.server.startup.launch.StartFailures;
import dev.stator.storageengine.disk.DamagedFileException;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.DurableFile;
import dev.stator.storageengine.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the three zone directories of an embedded cluster, and decides which of them are safe to
 * use.
 *
 * <p>A zone is in one of four states:
 *
 * <ul>
 *   <li>intact: its node starts normally;
 *   <li>awaiting rebuild: its directory was deleted or emptied;
 *   <li>rebuilding: it has {@linkplain #beginRebuild its identity again}, and fetches its replicas
 *       from the other zones;
 *   <li>lost: its directory is damaged or is a stale copy. Its node does not start, because it may
 *       have forgotten a vote.
 * </ul>
 *
 * <p>Any two intact zones hold all acknowledged data. So the start is refused unless at least two
 * zones are intact.
 */
final class ZoneDirectories {
    private static final Logger LOG = LoggerFactory.getLogger(ZoneDirectories.class);

    private static final String RECOVERY_HINT =
            ". Otherwise 'stator recover' reads the tables out of what is left";

    private final DataLocation data;
    private final Map<String, NodeFiles> files = new LinkedHashMap<>();
    private final Map<String, String> lost = new LinkedHashMap<>();

    /**
     * The incarnations of other zones that each damaged zone has recorded. They can still reveal a
     * stale copy.
     */
    private final Map<String, PeerIncarnations> knownByDamagedZones = new LinkedHashMap<>();

    /** The zones whose directories were deleted or emptied. */
    private final Set<String> awaitingRebuild = new LinkedHashSet<>();

    /** The zones that are still being rebuilt from the others. */
    private final Set<String> rebuilding = new LinkedHashSet<>();

    /**
     * Whether the zones have recorded their new incarnations. Until then, the start's writes to a
     * lost zone are undone.
     */
    private boolean haveIncarnationsBegun;

    ZoneDirectories(DataLocation data) {
        this.data = data;
    }

    /** Returns the files of the usable zones, by zone. */
    Map<String, NodeFiles> files() {
        return files;
    }

    /** Returns the reason for each lost zone, by zone. */
    Map<String, String> lost() {
        return lost;
    }

    Path directory(String zone) {
        return root().resolve(EmbeddedConfig.directoryOf(zone));
    }

    private Path root() {
        return data instanceof DataLocation.Directory(Path path) ? path : Path.of("memory");
    }

    /**
     * Opens the directories and returns their initial cluster. If none belongs to a cluster, it
     * forms a new one.
     */
    InitialCluster open() throws StartException, InterruptedException {
        refuseDirectoryOfNode();
        InitialCluster initialCluster;
        try {
            initialCluster = openAndForm();
            excludeStaleCopies();
            findRebuilding();
            beginIncarnations(initialCluster);
        } catch (StartException refusal) {
            List.copyOf(files.values()).reversed().forEach(NodeFiles::restore);
            throw refusal;
        }
        exchangeIncarnations();
        return initialCluster;
    }

    /** Marks the zones that were emptied before an earlier start and still lack replicas. */
    private void findRebuilding() throws StartException {
        for (Map.Entry<String, NodeFiles> zone : files.entrySet()) {
            if (files.values().stream().anyMatch(zone.getValue()::lacksReplicasOf)) {
                markRebuilding(zone.getKey());
            }
        }
    }

    private void beginIncarnations(InitialCluster initialCluster)
            throws StartException, InterruptedException {
        Map<String, OpenResult<NodeFiles>> outcomes =
                ParallelOpen.open(
                        List.copyOf(files.keySet()),
                        zone -> Objects.requireNonNull(files.get(zone)).beginIncarnation());
        for (Map.Entry<String, OpenResult<NodeFiles>> zone : outcomes.entrySet()) {
            if (zone.getValue() instanceof OpenResult.Failed<NodeFiles>(var cause)) {
                throw StartFailures.ofDirectory(directory(zone.getKey()), cause);
            }
        }
        for (Map.Entry<String, NodeFiles> zone : files.entrySet()) {
            writeInitialCluster(zone.getKey(), zone.getValue(), initialCluster);
        }
        haveIncarnationsBegun = true;
    }

    /**
     * Refuses the directory of a single node. A new cluster inside it would look as if all data
     * were lost.
     */
    private void refuseDirectoryOfNode() throws StartException {
        if (data instanceof DataLocation.Directory(Path root)
                && Files.exists(root.resolve(NodeIdentity.FILE_NAME))
                && Files.exists(root.resolve(IncarnationHistory.FILE_NAME))
                && EmbeddedConfig.ZONES.stream()
                        .noneMatch(zone -> has(zone, IdentityFiles.CLUSTER_FILE))) {
            throw new StartException(
                    new StartFailure.NotInCluster(
                            "the data directory %s is that of a single node: start it with 'stator node', or give the directory that holds zone-a, zone-b and zone-c"
                                    .formatted(root)));
        }
    }

    /** Refuses the start if another process has locked the directories. It changes nothing. */
    void refuseIfInUse() throws StartException {
        for (String zone : EmbeddedConfig.ZONES) {
            try {
                if (has(zone, FileDisk.LOCK_FILE)) {
                    FileDisk.open(directory(zone)).closeWithoutTrace();
                }
            } catch (IOException e) {
                throw StartFailures.ofDirectory(directory(zone), e);
            }
        }
    }

    private InitialCluster openAndForm() throws StartException, InterruptedException {
        boolean formed =
                EmbeddedConfig.ZONES.stream()
                        .anyMatch(zone -> has(zone, IdentityFiles.CLUSTER_FILE));
        List<String> present = new ArrayList<>();
        for (String zone : EmbeddedConfig.ZONES) {
            if (formed && !has(zone, NodeIdentity.FILE_NAME)) {
                // Opening the directory would give it a new identity.
                onMissingIdentity(zone);
            } else {
                present.add(zone);
            }
        }
        Map<String, IOException> failures = new LinkedHashMap<>();
        // The first directory is locked alone, so exactly one of two concurrent starts succeeds.
        int first = Math.min(1, present.size());
        openAll(present.subList(0, first), failures);
        excludeDamaged(failures, formed);
        openAll(present.subList(first, present.size()), failures);
        excludeDamaged(failures, formed);
        return form(formed);
    }

    private void onMissingIdentity(String zone) throws StartException {
        if (NodeFiles.isEmpty(directory(zone))) {
            awaitingRebuild.add(zone);
            refuseTooFew();
        } else {
            markLost(zone, "it has lost its identity");
        }
    }

    /** Returns whether the zone's directory has to be {@linkplain #beginRebuild rebuilt}. */
    boolean awaitsRebuild(String zone) {
        return awaitingRebuild.contains(zone);
    }

    /**
     * Gives an empty directory its member's identity again. The node then fetches the data from the
     * others.
     *
     * @param lastIncarnation the member's latest incarnation that the other nodes know
     * @param lastGroup the highest group id of which the member may have had a replica
     */
    NodeFiles beginRebuild(
            InitialCluster.InitialNode member,
            InitialCluster initialCluster,
            IncarnationHistory lastIncarnation,
            long lastGroup)
            throws IOException, StartException {
        Invariants.check(
                awaitsRebuild(member.name()) && !files.containsKey(member.name()),
                "only an empty zone is rebuilt",
                member.name(),
                awaitingRebuild);
        Path directory = directory(member.name());
        FileDisk.createDirectories(directory);
        try (Disk disk = FileDisk.open(directory)) {
            UUID node = new UUID(member.node().high(), member.node().low());
            Replacement.prepare(disk, node, lastIncarnation, lastGroup);
        }
        NodeFiles own = NodeFiles.open(directory);
        files.put(member.name(), own);
        writeInitialCluster(member.name(), own, initialCluster);
        LOG.warn("{} was empty: it is rebuilt from the other zones", directory);
        return own;
    }

    private void openAll(List<String> zones, Map<String, IOException> failures)
            throws InterruptedException {
        ParallelOpen.open(zones, this::open)
                .forEach((zone, outcome) -> {
                    switch (outcome) {
                        case OpenResult.Opened<NodeFiles>(var own) -> files.put(zone, own);
                        case OpenResult.Failed<NodeFiles>(var cause) -> failures.put(zone, cause);
                    }
                });
    }

    private void excludeDamaged(Map<String, IOException> failures, boolean formed)
            throws StartException {
        for (Map.Entry<String, IOException> failure : failures.entrySet()) {
            if (!formed || !StartFailures.isDamage(failure.getValue())) {
                throw StartFailures.ofDirectory(directory(failure.getKey()), failure.getValue());
            }
            readPeerIncarnations(failure.getKey());
            markLost(failure.getKey(), String.valueOf(failure.getValue().getMessage()));
        }
        failures.clear();
    }

    private void readPeerIncarnations(String zone) {
        try {
            FileDisk disk = FileDisk.open(directory(zone));
            try {
                knownByDamagedZones.put(zone, PeerIncarnations.open(disk));
            } finally {
                disk.closeWithoutTrace();
            }
        } catch (IOException e) {
            LOG.warn(
                    "zone {} cannot read its record of the other zones' starts: {}",
                    zone,
                    e.getMessage());
        }
    }

    private boolean has(String zone, String file) {
        return data instanceof DataLocation.Directory
                && Files.exists(directory(zone).resolve(file));
    }

    private NodeFiles open(String zone) throws IOException {
        return data instanceof DataLocation.Directory
                ? NodeFiles.check(directory(zone))
                : NodeFiles.inMemory();
    }

    /**
     * Continues without a zone.
     *
     * @throws StartException if too few zones are left
     */
    void markLost(String zone, String reason) throws StartException {
        lost.put(zone, reason);
        awaitingRebuild.remove(zone);
        NodeFiles own = files.remove(zone);
        if (own != null) {
            if (!haveIncarnationsBegun) {
                own.restore();
            }
            closeQuietly(own);
        }
        refuseTooFew();
        LOG.error("zone {} is out of service: {}: {}", zone, directory(zone), reason);
    }

    private void refuseTooFew() throws StartException {
        if ((lost.size() + awaitingRebuild.size()) * 2 > EmbeddedConfig.ZONES.size()) {
            List<String> all = new ArrayList<>();
            lost.forEach((each, why) -> all.add(directory(each) + ": " + why));
            awaitingRebuild.forEach(each -> all.add(directory(each) + ": it has been emptied"));
            throw new StartException(
                    new StartFailure.DamagedDirectory(
                            root(),
                            "two of the three zones must be intact. Put these back as they were: "
                                    + String.join("; ", all)
                                    + RECOVERY_HINT));
        }
    }

    /**
     * Records that a zone still has to be rebuilt from the others.
     *
     * @throws StartException if another zone is lost too, so that some data may have no copy left
     */
    void markRebuilding(String zone) throws StartException {
        awaitingRebuild.remove(zone);
        rebuilding.add(zone);
        if (rebuilding.size() + lost.size() + awaitingRebuild.size() > 1) {
            throw new StartException(
                    new StartFailure.DamagedDirectory(
                            root(),
                            "zone %s had not got all data back when another zone was lost. Put that one back as it was"
                                            .formatted(zone)
                                    + RECOVERY_HINT));
        }
    }

    /** Returns the operator's warnings about zones that are lost or not rebuilt yet. */
    List<String> warnings() {
        List<String> all = new ArrayList<>(warningsOfLost());
        for (String zone : rebuilding) {
            all.add(
                    "zone %s was empty and gets its data from the other two. Neither may be lost before 'stator admin health --replicas' says healthy."
                            .formatted(zone));
        }
        return all;
    }

    private List<String> warningsOfLost() {
        return lost.entrySet().stream()
                .map(zone ->
                        "zone %s is out of service. %s: %s. The other two hold all data, and none of them may be lost now: copy them. To have three again, stop Stator and delete that directory: the next start rebuilds it."
                                .formatted(
                                        zone.getKey(), directory(zone.getKey()), zone.getValue()))
                .toList();
    }

    private InitialCluster form(boolean formed) throws StartException {
        Optional<InitialCluster> known = Optional.empty();
        for (Map.Entry<String, NodeFiles> node : files.entrySet()) {
            Optional<InitialCluster> own = readInitialCluster(node.getKey(), node.getValue());
            if (own.isPresent() && known.isPresent() && !own.equals(known)) {
                throw new StartException(
                        new StartFailure.NotInCluster(
                                directory(node.getKey())
                                        + " belongs to another cluster than the directories beside"
                                        + " it"));
            }
            known = known.isPresent() ? known : own;
        }
        if (formed && known.isEmpty()) {
            throw new StartException(
                    new StartFailure.DamagedDirectory(
                            directory(EmbeddedConfig.ZONES.getFirst()),
                            "none of the directories knows its cluster: the files '"
                                    + IdentityFiles.CLUSTER_FILE
                                    + "' are damaged"));
        }
        InitialCluster initialCluster = known.orElseGet(this::newInitialCluster);
        for (Map.Entry<String, NodeFiles> node : List.copyOf(files.entrySet())) {
            if (!initialCluster.lists(node.getKey(), node.getValue().nodeId())) {
                markLost(node.getKey(), "it belongs to a new node, not to the one that was here");
            }
        }
        return initialCluster;
    }

    private InitialCluster newInitialCluster() {
        List<InitialCluster.InitialNode> members = new ArrayList<>();
        files.forEach((zone, node) ->
                members.add(new InitialCluster.InitialNode(zone, zone, node.nodeId())));
        return new InitialCluster(UUID.randomUUID(), members, 1);
    }

    /**
     * Reads a zone's record of the initial cluster. A damaged file counts as missing: the record
     * never changes, and the other zones have it.
     */
    private Optional<InitialCluster> readInitialCluster(String zone, NodeFiles node)
            throws StartException {
        try {
            return new DurableFile(node.disk(), IdentityFiles.CLUSTER_FILE)
                    .read()
                    .map(InitialCluster::decode);
        } catch (DamagedFileException e) {
            LOG.warn("{} is written again: {}", directory(zone), e.getMessage());
            return Optional.empty();
        } catch (IOException e) {
            throw StartFailures.ofDirectory(directory(zone), e);
        }
    }

    private void writeInitialCluster(String zone, NodeFiles node, InitialCluster initialCluster)
            throws StartException {
        try {
            if (readInitialCluster(zone, node).isEmpty()) {
                new DurableFile(node.disk(), IdentityFiles.CLUSTER_FILE)
                        .replace(initialCluster.encode());
            }
        } catch (IOException e) {
            throw StartFailures.ofDirectory(directory(zone), e);
        }
    }

    /**
     * Marks every stale copy as lost. The incarnations that the other zones have recorded reveal
     * such a copy.
     */
    private void excludeStaleCopies() throws StartException {
        Map<String, PeerIncarnations> knownByZone = new LinkedHashMap<>(knownByDamagedZones);
        files.forEach((zone, own) -> knownByZone.put(zone, own.peerIncarnations()));
        for (String zone : List.copyOf(files.keySet())) {
            NodeFiles own = Objects.requireNonNull(files.get(zone));
            Optional<String> peer =
                    knownByZone.entrySet().stream()
                            .filter(other ->
                                    other.getValue().isStaleCopy(idOf(own), own.incarnations()))
                            .map(Map.Entry::getKey)
                            .findFirst();
            if (peer.isPresent()) {
                markStaleCopy(zone, peer.get());
            }
        }
    }

    private static UUID idOf(NodeFiles node) {
        return new UUID(node.nodeId().high(), node.nodeId().low());
    }

    /** Has each zone record the incarnations of the others. */
    private void exchangeIncarnations() throws StartException {
        for (Map.Entry<String, NodeFiles> zone : files.entrySet()) {
            NodeFiles peer = zone.getValue();
            Map<UUID, IncarnationHistory> others = new LinkedHashMap<>();
            files.values().forEach(node -> others.put(idOf(node), node.incarnations()));
            others.remove(idOf(peer));
            Path directory = directory(zone.getKey());
            try {
                Invariants.check(
                        peer.diskFullRetry()
                                .callFiles(directory, () -> peer.peerIncarnations().admit(others)),
                        "a stale copy has begun an incarnation",
                        directory,
                        others.keySet());
            } catch (IOException e) {
                throw StartFailures.ofDirectory(directory, e);
            }
        }
    }

    private void markStaleCopy(String zone, String peer) throws StartException {
        String reason =
                "zone %s has seen a later start of it: it was restored from an older copy, and has lost its votes"
                        .formatted(peer);
        try {
            Objects.requireNonNull(files.get(zone)).markStaleCopy(reason);
        } catch (IOException e) {
            throw StartFailures.ofDirectory(directory(zone), e);
        }
        markLost(zone, reason);
    }

    static void closeQuietly(NodeFiles files) {
        try {
            files.close();
        } catch (IOException e) {
            LOG.warn("closing a data directory failed: {}", e.toString());
        }
    }

    boolean isInMemory() {
        return data instanceof DataLocation.InMemory;
    }
}
