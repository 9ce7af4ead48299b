package dev.stator.core.autoadmin.backups;

import static dev.stator.core.metadata.SampleTables.ACCOUNT;
import static dev.stator.core.metadata.SampleTables.NODE_A;
import static dev.stator.core.metadata.SampleTables.NODE_B;
import static dev.stator.core.metadata.SampleTables.wanted;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.core.autoadmin.SmallWorld;
import dev.stator.core.autoadmin.jobs.ScriptedNode;
import dev.stator.core.format.ArchiveRecord;
import dev.stator.core.jobs.JobOrder;
import dev.stator.core.jobs.JobProgress;
import dev.stator.core.jobs.JobWorker;
import dev.stator.core.operations.tables.RestoredTables;
import dev.stator.core.wire.AdminRequest;
import dev.stator.core.wire.AdminRequest.ForwardedRead;
import dev.stator.core.wire.AdminResponse;
import dev.stator.core.wire.ArchiveAssignment.Pin;
import dev.stator.core.wire.ArchiveStatus.Gap;
import dev.stator.core.wire.ArchiveStatus.Window;
import dev.stator.core.wire.ArchivedMoments;
import dev.stator.core.wire.ArchivedMoments.Reach;
import dev.stator.core.wire.Backup;
import dev.stator.core.wire.BackupQuery;
import dev.stator.core.wire.FeatureLevel;
import dev.stator.model.admin.ArchiveCall;
import dev.stator.model.admin.ControlCall.AcceptLoss;
import dev.stator.model.admin.ControlCall.ListEvents;
import dev.stator.model.admin.ControlCall.ListLosses;
import dev.stator.model.admin.ControlCall.LossListing;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.TableId;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how auto-admin takes backups through their states, with a scripted archive. */
class BackupAdminTest {
    private static final String SOURCE = "orders";
    private static final String BEFORE_LOSSES = "before-losses";
    private static final String CAUSE = "part 7 is missing";
    private static final long MICROS = 1_000;

    private final SmallWorld world = new SmallWorld(1);
    private final Map<NodeId, ScriptedNode> nodes = new TreeMap<>();
    private final Map<TableId, Reach> reaches = new TreeMap<>();
    private List<Window> windows = List.of();
    private Set<Pin> wholePins = Set.of();
    private boolean isFull;
    private long retentionMicros;
    private boolean isStoreDown;
    private Map<Pin, String> lostPins = Map.of();
    private List<ArchivedMoments.Loss> lostMoments = List.of();
    private TableId source = TableId.NONE;

    @BeforeEach
    void createSource(TestInfo test) {
        if (test.getTags().contains(BEFORE_LOSSES)) {
            world.offeredLevel = FeatureLevel.LOSSES - 1;
        }
        world.hosts.forEach((id, host) -> {
            ScriptedNode node =
                    new ScriptedNode(world, () -> Optional.of(windows).filter(_ -> !isStoreDown));
            node.moments =
                    () ->
                            new ArchivedMoments(
                                    wholePins,
                                    reaches::get,
                                    Set.of(),
                                    isFull,
                                    lostMoments,
                                    lostPins,
                                    retentionMicros,
                                    Map.of(),
                                    Map.of(),
                                    0);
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

    private ScriptedNode leader() {
        return Objects.requireNonNull(nodes.get(world.systemLeader().orElseThrow()));
    }

    private List<Pin> pins() {
        return Objects.requireNonNull(leader().assignment).pins();
    }

    private static AdminRequest creation() {
        return new AdminRequest.CreateBackup(ACCOUNT, SOURCE, "nightly");
    }

    private List<Backup> ask(AdminRequest request) {
        return ((AdminResponse.Backups) world.ask(request)).backups();
    }

    private Backup create() {
        return ask(creation()).getFirst();
    }

    private Backup now(Backup backup) {
        return ask(new AdminRequest.DescribeBackup(backup.key())).getFirst();
    }

    private List<Backup> systemBackups() {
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

    private ApiError refused(AdminRequest request) {
        return ((AdminResponse.Failed) world.ask(request)).error();
    }

    private AdminRequest restore(Backup backup, String target) {
        return new AdminRequest.RestoreBackup(
                backup.key(), RestoredTables.copyOf(backup.table(), target, 0));
    }

    /** Lets the archive have a table up to a demand that begins after this call. */
    private void reach(TableId table, long highestMicros) {
        long before = leader().demand;
        for (int i = 0; i < 100 && leader().demand == before; i++) {
            world.run(500);
        }
        reaches.put(table, new Reach(leader().demand, highestMicros));
        world.run(300);
    }

    private Backup complete(Backup backup) {
        reach(source, 0);
        wholePins = Set.copyOf(pins());
        reach(TableId.NONE, 0);
        assertThat(now(backup).state()).isInstanceOf(Backup.Available.class);
        return now(backup);
    }

    private static long momentOf(Backup backup) {
        return backup.moment().orElseThrow().atMicros();
    }

    @Test
    void aBackupDemandsOnlyTheMarksOfItsTableAndOfTheSystemGroup() {
        var _ = create();
        reach(source, 0);
        assertThat(leader().demanded).containsExactly(TableId.NONE, source);
    }

    @Test
    void aBackupGivesUpTheMomentOfAClockThatWasAhead() {
        world.wallAheadMillis = TimeUnit.DAYS.toMillis(365);
        Backup backup = create();
        reach(source, 0);
        world.wallAheadMillis = 0;
        assertThat(momentOf(complete(backup))).isLessThan(world.wallMillis() * MICROS);
    }

    @Test
    void aBackupWaitsForADemandAfterItsCallAndTakesTheHighestTimestamp() {
        create();
        reach(source, 0);
        Backup backup = create();
        long aheadMicros = (backup.createdMillis() + 60_000) * MICROS;
        world.run(1_000);
        assertThat(now(backup).moment()).isEmpty();

        reach(source, aheadMicros);
        assertThat(momentOf(now(backup))).isEqualTo(aheadMicros + MICROS - 1);
        reach(TableId.NONE, 0);
        assertThat(now(backup).isCreating()).isTrue();
        assertThat(refused(restore(backup, "early"))).isInstanceOf(ApiError.BackupInUse.class);
        assertThat(refused(new AdminRequest.DeleteBackup(backup.key())))
                .isInstanceOf(ApiError.BackupInUse.class);

        assertThat(momentOf(complete(backup))).isEqualTo(aheadMicros + MICROS - 1);
    }

    @Test
    void aBackupIsAvailableOnlyOnceTheArchiveHasItsRecord() {
        Backup backup = create();
        reach(source, 0);
        wholePins = Set.copyOf(pins());
        world.run(2_000);

        assertThat(now(backup).isCreating()).isTrue();
        complete(backup);
    }

    @Test
    void aMomentInAGapGivesWayToALaterOne() {
        Backup backup = create();
        reach(source, 0);
        long first = momentOf(now(backup));

        windows =
                List.of(
                        new Window(
                                source, 0, first + 5_000, List.of(new Gap(first - 9, first + 9))));
        reach(source, 0);

        assertThat(pins()).containsExactly(new Pin(source, first + 5_000));
    }

    @Test
    void aDeletedTableStaysUntilItsBackupIsAvailableAndEveryAssignmentHasThePin() {
        Backup backup = create();
        world.ask(new AdminRequest.DeleteTable(ACCOUNT, SOURCE));
        world.run(5_000);
        world.lead(NODE_B);
        world.run(5_000);
        assertThat(world.store.table(ACCOUNT, SOURCE)).isPresent();
        assertThat(refused(creation())).isInstanceOf(ApiError.TableInUse.class);

        Pin pin = new Pin(source, momentOf(complete(backup)));
        world.run(5_000);
        world.lead(NODE_A);
        leader().assignments.clear();
        world.run(1_000);

        assertThat(world.store.table(ACCOUNT, SOURCE)).isEmpty();
        assertThat(systemBackups()).isEmpty();
        assertThat(leader().assignments)
                .isNotEmpty()
                .allMatch(each -> each.pins().equals(List.of(pin)));
        ask(new AdminRequest.DeleteBackup(backup.key()));
        world.run(300);
        assertThat(pins()).isEmpty();
    }

    @Test
    void aBackupFeedsOneRestoreAtATime() {
        Backup backup = complete(create());
        long first = world.begin(restore(backup, "first"));
        long second = world.begin(restore(backup, "second"));
        world.run(4_000);

        assertThat(List.of(world.answer(first), world.answer(second)))
                .hasExactlyElementsOfTypes(AdminResponse.Table.class, AdminResponse.Failed.class);
        assertThat(((JobOrder.Load) leader().orders.getFirst().task()).source())
                .isEqualTo(backup.moment().orElseThrow());
        assertThat(refused(new AdminRequest.DeleteBackup(backup.key())))
                .isInstanceOf(ApiError.BackupInUse.class);

        leader().report(JobWorker.State.DONE, JobProgress.NONE, "");
        world.run(3_000);
        assertThat(ask(new AdminRequest.DeleteBackup(backup.key()))).containsExactly(backup);
    }

    private ArchiveCall.Losses losses() {
        AdminResponse told = world.ask(new AdminRequest.ForwardedRead(new ListLosses(10)));
        return ((LossListing) ((AdminResponse.Answered) told).answer()).losses();
    }

    private static AdminRequest accepting(String id) {
        return new AdminRequest.ForwardedWrite(new AcceptLoss(id));
    }

    private void lose(Backup backup) {
        wholePins = Set.of();
        lostPins = Map.of(new Pin(source, momentOf(backup)), CAUSE);
        world.run(2_000);
    }

    private void repair() {
        wholePins = Set.copyOf(pins());
        lostPins = Map.of();
        world.run(2_000);
    }

    private void changeLeader() {
        world.lead(world.systemLeader().orElseThrow().equals(NODE_A) ? NODE_B : NODE_A);
        world.run(2_000);
    }

    private void configureArchive(boolean hasKey) {
        world.hosts.forEach((id, host) ->
                host.archive = hasKey ? Optional.ofNullable(nodes.get(id)) : Optional.empty());
        changeLeader();
    }

    @Test
    void aLostBackupNamesItsCauseAndKeepsItsPinUntilItReadsWell() {
        Backup backup = complete(create());

        lose(backup);
        world.ask(new AdminRequest.DeleteTable(ACCOUNT, SOURCE));
        world.run(5_000);

        assertThat(world.store.table(ACCOUNT, SOURCE)).isEmpty();
        assertThat(now(backup).isLost()).isTrue();
        assertThat(losses().lostBackups()).isOne();
        assertThat(refused(restore(backup, "lost")).message()).contains("has lost items", CAUSE);
        assertThat(world.ask(new ForwardedRead(new ListEvents())).toString()).contains(backup.id());

        repair();
        assertThat(now(backup)).isEqualTo(backup);
        assertThat(losses()).isEqualTo(LossListing.NONE.losses());
    }

    @Test
    void aNewLeaderThatCannotReachTheStoreChangesNoState() {
        Backup backup = complete(create());
        lose(backup);

        isStoreDown = true;
        changeLeader();
        assertThat(now(backup).isLost()).isTrue();
        assertThat(losses().lostBackups()).isOne();

        isStoreDown = false;
        repair();
        isStoreDown = true;
        changeLeader();
        assertThat(now(backup)).isEqualTo(backup);
    }

    @Test
    void onlyALostBackupCanBeGivenUp() {
        Backup backup = complete(create());
        AdminRequest acceptance = accepting(backup.key().path());
        assertThat(refused(acceptance).message()).contains("is not lost");

        lose(backup);
        assertThat(world.ask(acceptance)).isEqualTo(new AdminResponse.Answered(LossListing.NONE));
        changeLeader();

        assertThat(now(backup).state()).isInstanceOf(Backup.GivenUp.class);
        assertThat(pins()).isEmpty();
        assertThat(refused(restore(backup, "gone"))).isInstanceOf(ApiError.BackupNotFound.class);
        world.wallAheadMillis = TimeUnit.DAYS.toMillis(7);
        world.run(11_000);
        assertThat(ask(new AdminRequest.DescribeBackup(backup.key()))).isEmpty();
    }

    @Test
    @Tag(BEFORE_LOSSES)
    void beforeItsFeatureLevelALossIsShownAndNotRecorded() {
        Backup backup = complete(create());
        lose(backup);

        assertThat(now(backup).isCreating()).isTrue();
        assertThat(refused(accepting(backup.key().path())).message())
                .contains("finish the upgrade");
        isStoreDown = true;
        assertThat(now(backup)).isEqualTo(backup);
    }

    @Test
    void withoutTheArchiveAllIsLostMeanwhileAndADeletedTableStillGetsItsBackup() {
        Backup backup = complete(create());
        world.ask(new AdminRequest.ChangeRecovery(ACCOUNT, SOURCE, 1));
        windows = List.of(new Window(source, 0, world.wallMillis() * MICROS, List.of()));

        configureArchive(false);
        assertThat(losses().losses())
                .hasSize(2)
                .allMatch(loss -> loss.detail().contains("lacks the key 'archive'"));
        world.ask(new AdminRequest.DeleteTable(ACCOUNT, SOURCE));
        world.run(5_000);
        assertThat(world.store.table(ACCOUNT, SOURCE)).isEmpty();
        assertThat(systemBackups()).singleElement().matches(Backup::isLost);

        configureArchive(true);
        assertThat(now(backup)).isEqualTo(backup);
        waitOutLastMarks();
        assertThat(complete(systemBackups().getFirst()).isShort()).isTrue();
    }

    @Test
    void aWindowIsGivenUpOnlyOnceTheArchiveSaysSo() {
        lostMoments =
                List.of(new ArchivedMoments.Loss(source, 0, world.wallMillis() * MICROS, CAUSE));
        ArchiveCall.Loss loss = losses().losses().getFirst();
        assertThat(loss.detail()).contains(SOURCE, CAUSE);

        long early = world.begin(accepting(loss.id()));
        world.run(3_000);
        assertThat(world.answer(early)).isInstanceOf(AdminResponse.Failed.class);
        assertThat(leader().assignments.getLast().acceptedLosses()).containsExactly(source);

        long stored = world.begin(accepting(loss.id()));
        world.run(500);
        lostMoments = List.of();
        world.run(3_000);
        assertThat(world.answer(stored)).isEqualTo(new AdminResponse.Answered(LossListing.NONE));
    }

    @Test
    void givingUpAWindowWithoutAnArchiveEndsPointInTimeRecovery() {
        world.ask(new AdminRequest.ChangeRecovery(ACCOUNT, SOURCE, 1));
        configureArchive(false);

        world.ask(accepting(losses().losses().getFirst().id()));

        assertThat(losses()).isEqualTo(LossListing.NONE.losses());
    }

    @Test
    void aTimestampFarAheadFailsTheBackupWithItsCause() {
        Backup backup = create();

        reach(source, (world.wallMillis() + 3_600_000) * MICROS);

        assertThat(((Backup.Failed) now(backup).state()).reason()).contains("a clock was ahead");
        assertThat(pins()).isEmpty();
        assertThat(refused(creation()).message()).contains("a clock was ahead");
    }

    @Test
    void anOutageAndAFullArchiveRefuseNewBackups() {
        Backup stuck = create();
        leader().error = "connection refused";
        assertThat(refused(creation()))
                .isInstanceOf(ApiError.ContinuousBackupsUnavailable.class)
                .matches(error -> error.message().contains("connection refused"));
        assertThat(ask(new AdminRequest.DeleteBackup(stuck.key()))).hasSize(1);

        leader().error = "";
        Backup kept = complete(create());
        isFull = true;
        assertThat(refused(creation())).isInstanceOf(ApiError.LimitExceeded.class);
        assertThat(now(kept)).isEqualTo(kept);
    }

    @Test
    void anAccountHasAThousandBackupsAtMost() {
        for (int i = 0; i < BackupRules.PER_ACCOUNT_MAX; i++) {
            create();
        }

        assertThat(refused(creation()).message()).contains("limit of 1000 backups");
    }

    private long deleteWithRecovery() {
        world.ask(new AdminRequest.ChangeRecovery(ACCOUNT, SOURCE, 1));
        long settledMicros = world.wallMillis() * MICROS;
        windows = List.of(new Window(source, 0, settledMicros, List.of()));
        world.ask(new AdminRequest.DeleteTable(ACCOUNT, SOURCE));
        world.run(5_000);
        assertThat(world.store.table(ACCOUNT, SOURCE)).isEmpty();
        return settledMicros;
    }

    @Test
    void aSystemBackupTakesTheEndOfTheWindowAfterTheLastMarks() {
        long settledMicros = deleteWithRecovery();
        Backup backup = systemBackups().getFirst();
        assertThat(backup.name()).isEqualTo("orders$DeletedTableBackup");
        assertThat(backup.id()).endsWith("-00000000");
        assertThat(backup.moment()).isEmpty();

        windows = List.of(new Window(source, 0, settledMicros + 7_500, List.of()));
        reaches.put(source, new Reach(ArchiveRecord.Mark.LAST, 0));
        world.run(300);

        assertThat(momentOf(now(backup))).isEqualTo(settledMicros + 6_999);
        assertThat(now(backup).isShort()).as("although its leader's clock is behind").isFalse();
        assertThat(refused(new AdminRequest.DeleteBackup(backup.key())))
                .isInstanceOf(ApiError.Validation.class);
    }

    @Test
    void aSystemBackupWithoutLastMarksTakesWhatThereIsAndExpires() {
        long settledMicros = deleteWithRecovery();
        waitOutLastMarks();
        Backup backup = complete(systemBackups().getFirst());
        assertThat(momentOf(backup)).isEqualTo(settledMicros - 1);
        assertThat(backup.reachedMillis()).isEqualTo(settledMicros / MICROS - 1);
        assertThat(losses().shortBackups()).isOne();
        assertThat(world.ask(new ForwardedRead(new ListEvents())).toString())
                .contains("it is short");

        world.wallAheadMillis = TimeUnit.DAYS.toMillis(35);
        retentionMicros = settledMicros;
        world.run(11_000);
        assertThat(systemBackups())
                .as("while the wall clock alone has reached the expiry")
                .hasSize(1);

        retentionMicros = world.wallMillis() * MICROS;
        world.run(11_000);
        assertThat(systemBackups()).isEmpty();
        assertThat(pins()).isEmpty();
    }

    private void waitOutLastMarks() {
        world.run((int) TimeUnit.NANOSECONDS.toMillis(Creation.LAST_MARKS_NANOS));
    }

    @Test
    void aSystemBackupWithoutLastMarksIsShortWhateverTheClocksSay() {
        windows = List.of(new Window(source, 0, deleteWithRecovery() + 9_000_000, List.of()));
        waitOutLastMarks();

        assertThat(systemBackups().getFirst().isShort()).isTrue();
    }

    @Test
    void aSystemBackupWithoutAnyMomentIsLost() {
        deleteWithRecovery();
        windows = List.of();
        waitOutLastMarks();

        assertThat(losses().losses())
                .singleElement()
                .matches(loss -> loss.detail().contains("no restore point"));
    }

    @Test
    void aSystemBackupKeepsADamagedLastMomentAndNoEarlierOne() {
        long settledMicros = deleteWithRecovery();
        lostMoments =
                List.of(
                        new ArchivedMoments.Loss(
                                source, settledMicros + 1, settledMicros + 7_999, CAUSE));
        reaches.put(source, new Reach(ArchiveRecord.Mark.LAST, settledMicros + 5_000));
        world.run(300);
        Backup backup = systemBackups().getFirst();
        assertThat(momentOf(backup)).isEqualTo(settledMicros + 7_999);

        lose(backup);
        assertThat(now(backup).isLost()).isTrue();
        repair();
        assertThat(now(backup)).matches(Backup::isAvailable).matches(whole -> !whole.isShort());
    }

    /** The archive wants bases of so many of the table's groups, and of so many others. */
    private void wantBases(int own, int others) {
        var table = world.store.table(ACCOUNT, SOURCE).orElseThrow().table();
        List<GroupId> groups =
                LongStream.concat(
                                table.partitions().subList(0, own).stream()
                                        .mapToLong(partition -> partition.groupId()),
                                LongStream.range(1_000, 1_000 + others))
                        .sorted()
                        .mapToObj(GroupId::new)
                        .toList();
        nodes.values().forEach(node -> node.wantedBases = groups);
    }

    private void deleteBeforeItsBase(int others) {
        world.ask(new AdminRequest.ChangeRecovery(ACCOUNT, SOURCE, 1));
        wantBases(2, others);
        world.ask(new AdminRequest.DeleteTable(ACCOUNT, SOURCE));
        assertThat(isKeptFor(10)).isTrue();
    }

    private boolean isKeptFor(int seconds) {
        world.run(seconds * 1_000);
        return world.store.table(ACCOUNT, SOURCE).isPresent();
    }

    @Test
    void aDeletedTableKeepsItsReplicasForABaseWhileTheStoreWorks() {
        deleteBeforeItsBase(0);
        leader().error = "connection refused";
        assertThat(isKeptFor(25)).isTrue();
        leader().error = "";
        assertThat(isKeptFor(5)).isTrue();
        leader().error = "connection refused";
        assertThat(isKeptFor(25)).isTrue();
        assertThat(isKeptFor(10)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {-11, 11})
    void aJumpOfTheClockEndsNoWaitForABase(int minutes) {
        deleteBeforeItsBase(0);
        world.wallAheadMillis = TimeUnit.MINUTES.toMillis(minutes);
        assertThat(isKeptFor(10)).isTrue();
        leader().wantedBases = List.of();
        windows = List.of(new Window(source, 0, 1, List.of()));
        assertThat(isKeptFor(5)).isFalse();
    }

    @Test
    void aNewLeaderWaitsUntilTheArchiveHasTheTable() {
        deleteBeforeItsBase(0);
        isStoreDown = true;
        changeLeader();
        assertThat(isKeptFor(10)).isTrue();
        isStoreDown = false;
        leader().wantedBases = List.of();
        assertThat(isKeptFor(10)).as("before the archive knows what it wants").isTrue();
        reaches.put(source, new Reach(leader().demand, 0));
        assertThat(isKeptFor(5)).isFalse();
    }

    @Test
    void theWaitForABaseEndsTenMinutesAfterTheQueueWasShortest() {
        deleteBeforeItsBase(2);
        assertThat(isKeptFor(60)).isTrue();
        wantBases(2, 1);
        assertThat(isKeptFor(60)).isTrue();
        wantBases(3, 3);
        assertThat(isKeptFor(60)).isTrue();
        wantBases(2, 2);
        assertThat(isKeptFor(470)).isTrue();
        assertThat(isKeptFor(20)).isFalse();
    }

    @Test
    void aBaseOfTheDeletedTableIsProgressWhileTheQueueGrows() {
        deleteBeforeItsBase(0);
        assertThat(isKeptFor(60)).isTrue();
        wantBases(1, 5);
        assertThat(isKeptFor(590)).isTrue();
        assertThat(isKeptFor(20)).isFalse();
    }

    @Test
    void aBaseThatIsUnderWayHasAnHour() {
        deleteBeforeItsBase(0);
        nodes.values().forEach(node -> node.basesUnderWay = node.wantedBases);
        assertThat(isKeptFor(3_580)).isTrue();
        assertThat(isKeptFor(20)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aLongBaseThatComesRenewsTheWait(int left) {
        deleteBeforeItsBase(0);
        nodes.values().forEach(node -> node.basesUnderWay = List.of(node.wantedBases.getLast()));
        assertThat(isKeptFor(660)).isTrue();
        wantBases(left, 0);
        assertThat(isKeptFor(60)).isTrue();
    }

    @Test
    void aClockThatIsBehindDoesNotDateASystemBackup() {
        long rightMillis = world.wallMillis();
        world.wallAheadMillis = -TimeUnit.DAYS.toMillis(365);
        deleteWithRecovery();
        windows = List.of(new Window(source, 0, rightMillis * MICROS + 999, List.of()));
        reaches.put(source, new Reach(ArchiveRecord.Mark.LAST, 0));
        world.run(300);

        assertThat(systemBackups().getFirst().createdMillis()).isEqualTo(rightMillis);
    }
}
