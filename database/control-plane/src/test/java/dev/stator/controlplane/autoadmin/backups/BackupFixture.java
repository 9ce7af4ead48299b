package dev.stator.controlplane.autoadmin.backups;

import static dev.stator.protocol.tables.SampleTables.ACCOUNT;
import static dev.stator.protocol.tables.SampleTables.NODE_A;
import static dev.stator.protocol.tables.SampleTables.NODE_B;
import static dev.stator.protocol.tables.SampleTables.wanted;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.rules.RestoredTables;
import dev.stator.controlplane.autoadmin.SmallWorld;
import dev.stator.controlplane.autoadmin.jobs.ScriptedNode;
import dev.stator.model.admin.ArchiveCall;
import dev.stator.model.admin.ControlCall.AcceptLoss;
import dev.stator.model.admin.ControlCall.ListLosses;
import dev.stator.model.admin.ControlCall.LossListing;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.archive.ArchiveAssignment.Pin;
import dev.stator.protocol.archive.ArchiveStatus.Window;
import dev.stator.protocol.archive.Backup;
import dev.stator.protocol.archive.BackupQuery;
import dev.stator.protocol.archive.RestorableSpans;
import dev.stator.protocol.archive.RestorableSpans.TableProgress;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;

/** A cluster with one table and a scripted archive. */
abstract class BackupFixture {
    static final String SOURCE = "orders";
    static final String BEFORE_LOSSES = "before-losses";
    static final String CAUSE = "part 7 is missing";
    static final long MICROS = 1_000;

    final SmallWorld world = new SmallWorld(1);
    final Map<NodeId, ScriptedNode> nodes = new TreeMap<>();
    final Map<TableId, TableProgress> reaches = new TreeMap<>();
    List<Window> windows = List.of();
    Set<Pin> wholePins = Set.of();
    boolean isFull;
    long retentionMicros;
    boolean isStoreDown;
    boolean checksObjects = true;
    Map<Pin, String> lostPins = Map.of();
    List<RestorableSpans.Loss> losses = List.of();
    TableId source = TableId.NONE;

    @BeforeEach
    void createSource(TestInfo test) {
        if (test.getTags().contains(BEFORE_LOSSES)) {
            world.offeredLevel = FeatureLevel.LOSSES - 1;
        }
        world.hosts.forEach((id, host) -> {
            ScriptedNode node =
                    new ScriptedNode(world, () -> Optional.of(windows).filter(_ -> !isStoreDown));
            node.spans =
                    () ->
                            new RestorableSpans(
                                    wholePins,
                                    reaches::get,
                                    Set.of(),
                                    isFull,
                                    losses,
                                    lostPins,
                                    retentionMicros,
                                    Map.of(),
                                    Map.of(),
                                    0,
                                    checksObjects
                                            ? Objects.requireNonNull(node.assignment)
                                                    .newBackups()
                                                    .request()
                                            : 0);
            nodes.put(id, node);
            host.archive = Optional.of(node);
            host.worker = node;
        });
        world.lead(NODE_A);
        world.run(500);
        world.ask(new AdminRequest.CreateTable(wanted(SOURCE)));
        world.run(1_000);
        source = world.store.table(ACCOUNT, SOURCE).orElseThrow().id();
    }

    ScriptedNode leader() {
        return Objects.requireNonNull(nodes.get(world.systemLeader().orElseThrow()));
    }

    List<Pin> pins() {
        return Objects.requireNonNull(leader().assignment).pins();
    }

    static AdminRequest creation() {
        return new AdminRequest.CreateBackup(ACCOUNT, SOURCE, "nightly");
    }

    List<Backup> ask(AdminRequest request) {
        return ((AdminResponse.Backups) world.ask(request)).backups();
    }

    Backup create() {
        return ask(creation()).getFirst();
    }

    Backup now(Backup backup) {
        return ask(new AdminRequest.DescribeBackup(backup.key())).getFirst();
    }

    List<Backup> systemBackups() {
        return ask(
                new AdminRequest.ListBackups(
                        ACCOUNT,
                        new BackupQuery(
                                Optional.empty(),
                                List.of(Backup.Type.SYSTEM),
                                0,
                                Long.MAX_VALUE,
                                Optional.empty(),
                                10)));
    }

    ApiError refused(AdminRequest request) {
        return ((AdminResponse.Failed) world.ask(request)).error();
    }

    AdminRequest restore(Backup backup, String target) {
        return new AdminRequest.RestoreBackup(
                backup.key(), RestoredTables.copyOf(backup.table(), target, 0));
    }

    /** Lets the archive have a table up to an upload request that begins after this call. */
    void reach(TableId table, long highestMicros) {
        long before = leader().uploadRequest;
        for (int i = 0; i < 100 && leader().uploadRequest == before; i++) {
            world.run(500);
        }
        reaches.put(table, new TableProgress(leader().uploadRequest, highestMicros));
        world.run(300);
    }

    Backup complete(Backup backup) {
        reach(source, 0);
        wholePins = Set.copyOf(pins());
        reach(TableId.NONE, 0);
        assertThat(now(backup).state()).isInstanceOf(Backup.Available.class);
        return now(backup);
    }

    static long timeOf(Backup backup) {
        return backup.restorePoint().orElseThrow().atMicros();
    }

    ArchiveCall.Losses losses() {
        AdminResponse response = world.ask(new AdminRequest.ForwardedRead(new ListLosses(10)));
        return ((LossListing) ((AdminResponse.Answered) response).answer()).losses();
    }

    static AdminRequest accepting(String id) {
        return new AdminRequest.ForwardedWrite(new AcceptLoss(id));
    }

    void lose(Backup backup) {
        wholePins = Set.of();
        lostPins = Map.of(new Pin(source, timeOf(backup)), CAUSE);
        world.run(2_000);
    }

    void repair() {
        wholePins = Set.copyOf(pins());
        lostPins = Map.of();
        world.run(2_000);
    }

    void changeLeader() {
        world.lead(world.systemLeader().orElseThrow().equals(NODE_A) ? NODE_B : NODE_A);
        world.run(2_000);
    }

    void configureArchive(boolean hasKey) {
        world.hosts.forEach((id, host) ->
                host.archive = hasKey ? Optional.ofNullable(nodes.get(id)) : Optional.empty());
        changeLeader();
    }

    boolean isKeptFor(int seconds) {
        world.run(seconds * 1_000);
        return world.store.table(ACCOUNT, SOURCE).isPresent();
    }

    void waitOutLastWatermarks() {
        world.run((int) TimeUnit.NANOSECONDS.toMillis(BackupCreation.LAST_WATERMARKS_NANOS));
    }
}
