package dev.stator.controlplane.autoadmin.jobs;

import static dev.stator.protocol.tables.SampleTables.ACCOUNT;
import static dev.stator.protocol.tables.SampleTables.NODE_A;
import static dev.stator.protocol.tables.SampleTables.wanted;

import dev.stator.controlplane.autoadmin.SmallWorld;
import dev.stator.controlplane.autoadmin.SmallWorld.Faults;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.archive.ArchiveStatus.Window;
import dev.stator.protocol.archive.Backup;
import dev.stator.protocol.importexport.ImportExport;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** A cluster of {@link ScriptedNode}s with one table, whose leader a seed changes. */
public final class ArchivedCluster {
    public static final String SOURCE = "orders";
    private static final int TERM_MILLIS_MIN = 1_000;

    public final SmallWorld world;
    public final SplittableRandom random;
    public final Map<NodeId, ScriptedNode> nodes = new TreeMap<>();

    /** The table as it was at the start, with point-in-time recovery. */
    public final TableDescriptor source;

    public List<Window> windows = List.of();
    public boolean isStoreDown;

    /** The stored records, as of the last tick. */
    public List<Backup> backups = List.of();

    List<ImportExport> transfers = List.of();

    private final Faults noFaults;
    private long ledMillis;

    public ArchivedCluster(long seed) {
        world = new SmallWorld(seed);
        random = new SplittableRandom(seed);
        world.hosts.forEach((id, host) -> {
            ScriptedNode node =
                    new ScriptedNode(world, () -> Optional.of(windows).filter(_ -> !isStoreDown));
            nodes.put(id, node);
            host.archive = Optional.of(node);
            host.worker = node;
            host.hasBuckets = true;
        });
        world.lead(NODE_A);
        world.run(500);
        world.ask(new AdminRequest.CreateTable(wanted(SOURCE)));
        world.run(1_000);
        world.ask(new AdminRequest.ChangeRecovery(ACCOUNT, SOURCE, 1));
        world.run(500);
        source = world.store.table(ACCOUNT, SOURCE).orElseThrow().table();
        noFaults = world.faults;
        world.faults = seed % 3 == 0 ? noFaults : new Faults(3, 5, 10, seed % 3 == 1 ? 20 : 40);
    }

    public ScriptedNode leader() {
        return node(world.systemLeader().orElseThrow());
    }

    private ScriptedNode node(NodeId id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    /** Sends a request to the leader, and returns the identifier of the call. */
    public long send(AdminRequest request) {
        return world.ask(world.systemLeader().orElseThrow(), request);
    }

    /**
     * Gives the leadership to a node that has no term. The old leader is notified, or crashes, or
     * goes on as if it led until it notices.
     */
    public void changeLeader() {
        if (world.nowMillis - ledMillis < TERM_MILLIS_MIN) {
            return;
        }
        ledMillis = world.nowMillis;
        NodeId old = world.systemLeader().orElseThrow();
        List<NodeId> others = nodes.keySet().stream().filter(id -> !id.equals(old)).toList();
        NodeId next = others.get(random.nextInt(others.size()));
        if (node(next).assignment != null) {
            restart(next);
        }
        node(next).assignments.clear();
        switch (random.nextInt(3)) {
            case 0 -> world.lead(next);
            case 1 -> world.deposeSilently(next);
            default -> {
                restart(old);
                world.lead(next);
            }
        }
    }

    private void restart(NodeId id) {
        world.crash(id);
        node(id).stopArchiver();
        node(id).assign(List.of());
        world.restart(id);
    }

    public void endFaults() {
        world.faults = noFaults;
        isStoreDown = false;
    }

    /** Lets one tick pass, and returns whether the system group was written. */
    public boolean tick() {
        long writes = world.store.writes;
        world.run(50);
        world.transmitted.clear();
        if (world.store.writes == writes) {
            return false;
        }
        backups = world.store.backups();
        transfers = world.store.transfers();
        return true;
    }
}
