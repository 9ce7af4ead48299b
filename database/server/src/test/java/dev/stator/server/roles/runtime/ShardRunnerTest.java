package dev.stator.server.roles.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admission.Throttling;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.Recipients;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.Limits;
import dev.stator.replication.LogEntry;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import dev.stator.replication.NodeMessage;
import dev.stator.replication.Timing;
import dev.stator.storageengine.changelog.Backlog;
import dev.stator.storageengine.changelog.ChangeLog;
import dev.stator.storageengine.disk.SimulatedDisk;
import dev.stator.storageengine.store.MemoryPartitionStore;
import dev.stator.storageengine.store.PartitionStore;
import dev.stator.storageengine.store.SharedVectorCache;
import dev.stator.storageengine.wal.SharedWal;
import dev.stator.storageengine.wal.WalOptions;
import dev.stator.storagenode.shard.ReplicaStatus;
import dev.stator.storagenode.shard.port.IncomingFile;
import dev.stator.storagenode.shard.port.ScrubLimits;
import dev.stator.storagenode.shard.port.ShardPort;
import dev.stator.storagenode.shard.port.ShardSetup;
import dev.stator.storagenode.shard.port.SnapshotView;
import dev.stator.storagenode.vector.VectorCache;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a shard hears of what it has asked WAL and store for. */
class ShardRunnerTest {
    private static final NodeId SELF = new NodeId(0, 1);
    private static final NodeId PEER = new NodeId(0, 3);
    private static final GroupId GROUP = new GroupId(7);
    private static final byte[] KEY = {1};
    private static final byte[] VALUE = {2, 3};
    private static final StoreBatch BATCH =
            new StoreBatch(GROUP.value(), 1, List.of(new StoreWrite.Put(KEY, VALUE)), List.of());
    private static final StoreRange ALL = new StoreRange(new byte[] {0}, new byte[] {9});
    private static final long WAIT_SECONDS_MAX = 60;

    private static final int INCOMING_BYTES = 64 << 20;

    private final StoreReaders readers = new StoreReaders("node", 1, 1 << 20);
    private final MemoryPartitionStore store = new MemoryPartitionStore();
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private final EventLoop loop = new EventLoop(new LoopThread("shard"), failure::complete);
    private final Queue<Envelope> sent = new ConcurrentLinkedQueue<>();
    private Node node;
    private ShardRunner runner;

    /** A node of which only the store may run. */
    private static final LogEntry ENTRY =
            new LogEntry(1, Ballot.NONE, LogEntry.Kind.COMMAND, new byte[] {7});

    private final class Node implements ShardNode, StoreLoop.Listener, RecordLog.Listener {
        private final WalLoop wal;
        private final ScrubEvidence evidence = new ScrubEvidence(new SimulatedDisk().open(), 0);
        private final ChangeLog changes = StoreLoopTest.changes();
        private final StoreLoop.Stores stores = StoreLoopTest.stores(store, changes);
        private volatile PartitionStore read = store;
        private volatile StoreLoop storeLoop =
                new StoreLoop(
                        "store",
                        stores,
                        StoreLoopTest.bounds(StoreLoop.GATHER_NANOS_MAX),
                        System::currentTimeMillis,
                        this,
                        failure::complete);

        Node() throws IOException {
            SharedWal empty =
                    SharedWal.create(
                            new SimulatedDisk().open(), new UUID(1, 2), WalOptions.DEFAULT);
            wal = new WalLoop("wal", empty, 1, this, failure::complete);
        }

        @Override
        public void send(Envelope envelope) {
            sent.add(envelope);
        }

        @Override
        public long timedCallNanos() {
            return Long.MAX_VALUE;
        }

        @Override
        public long shardCapacityUnits() {
            return Long.MAX_VALUE;
        }

        @Override
        public RecordLog log() {
            return wal;
        }

        @Override
        public StoreLoop storeLoop() {
            return storeLoop;
        }

        @Override
        public PartitionStore store() {
            return read;
        }

        @Override
        public Backlog backlog() {
            return stores.backlog();
        }

        @Override
        public ChangeLog changes() {
            return changes;
        }

        @Override
        public VectorCache vectors() {
            return SharedVectorCache.soft(0);
        }

        @Override
        public StoreReaders readers() {
            return readers;
        }

        @Override
        public long incomingBytesMax() {
            return INCOMING_BYTES;
        }

        @Override
        public Executor copiers() {
            return Runnable::run;
        }

        @Override
        public int featureLevel() {
            return FeatureLevel.HIGHEST;
        }

        @Override
        public Optional<NodeScrub> scrub() {
            return Optional.of(
                    new NodeScrub(
                            ScrubLimits.DEFAULT, evidence, NodeId::toString, Optional.empty()));
        }

        @Override
        public Optional<IndexProgress> indexes() {
            return Optional.empty();
        }

        @Override
        public Optional<NodeSpool> spool() {
            return Optional.empty();
        }

        @Override
        public boolean diskIsFull() {
            return false;
        }

        @Override
        public boolean diskIsExhausted() {
            return false;
        }

        @Override
        public Throttling throttling() {
            return Throttling.OFF;
        }

        @Override
        public void itemExpired(TableId table) {}

        @Override
        public ClusterContext clusterContext() {
            return ClusterContext.NONE;
        }

        @Override
        public void systemLeadership(boolean leads, long ballotRound) {}

        @Override
        public void fail(Throwable cause) {
            failure.complete(cause);
        }

        @Override
        public void applied(int shard, Map<GroupId, Long> lsns) {}

        @Override
        public void flushed(Map<Long, Long> lsns) {}

        @Override
        public int shards() {
            return 1;
        }

        @Override
        public void synced(int shard, long records) {}

        @Override
        public void wantsCheckpoint(GroupId group) {}
    }

    @BeforeEach
    void start() throws IOException {
        node = new Node();
        runner =
                new ShardRunner(
                        node,
                        new ShardSetup(
                                SELF,
                                List.of(SELF, PEER),
                                0,
                                1,
                                Timing.DEFAULT,
                                Limits.DEFAULT,
                                1 << 20,
                                1 << 20),
                        loop);
        runner.start(Map.of(), Optional.empty());
    }

    @AfterEach
    void stop() {
        loop.close();
        assertThat(readers.stop(TimeUnit.SECONDS.toMillis(WAIT_SECONDS_MAX))).isTrue();
        node.storeLoop.close();
        assertThat(failure).isNotDone();
    }

    /** Returns when the loop has run all that it was given before, and sent what follows. */
    private void settle() throws InterruptedException {
        CountDownLatch settled = new CountDownLatch(1);
        runner.resignAll(settled::countDown);
        assertThat(settled.await(WAIT_SECONDS_MAX, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void aBadSectorThatOnlyTheScrubReadsIsDamageAndStopsNoNode() throws Exception {
        node.read = BadSector.under(store);
        CompletableFuture<String> damaged = new CompletableFuture<>();
        var scan = new ShardPort.StoreScan(ALL, true, (_, _) -> true);
        runner.port()
                .scrub()
                .orElseThrow()
                .viewAfterBatches(view ->
                        view.scan(scan, () -> damaged.complete("sound"), damaged::complete));
        node.storeLoop.start();
        assertThat(damaged.get(WAIT_SECONDS_MAX, TimeUnit.SECONDS)).contains(BadSector.ERROR);
        runner.closeViews();
    }

    /** Otherwise half of a snapshot would be taken for all of it after a crash. */
    @Test
    void aFlushThatIsAskedForIsDoneWhenItsEndIsReported() throws Exception {
        CompletableFuture<Boolean> durable = new CompletableFuture<>();
        AtomicBoolean inLoop = new AtomicBoolean();
        runner.port().applyToStore(BATCH);
        runner.port()
                .flushStore(() -> {
                    inLoop.set(loop.inLoop());
                    durable.complete(
                            store.copyOfDurable().appliedPositions().containsKey(GROUP.value()));
                });
        settle();
        assertThat(durable).isNotDone();
        node.storeLoop.start();
        assertThat(durable.get(WAIT_SECONDS_MAX, TimeUnit.SECONDS)).isTrue();
        assertThat(inLoop).isTrue();
    }

    /** Otherwise the WAL would forget what a crash can still take from the change log. */
    @Test
    void theChangeLogIsFlushedBeforeTheEndOfAFlushIsReported() throws Exception {
        CompletableFuture<Boolean> durable = new CompletableFuture<>();
        runner.port().applyToStore(BATCH.logging(ENTRY));
        assertThat(node.changes.isFlushed()).isFalse();
        runner.port().flushStore(() -> durable.complete(node.changes.isFlushed()));
        node.storeLoop.start();
        assertThat(durable.get(WAIT_SECONDS_MAX, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void anEntryCanBeReadAsSoonAsItIsGiven() throws Exception {
        runner.port().applyToStore(BATCH.logging(ENTRY));
        runner.port().recordChangeLogGap(GROUP, ENTRY.lsn() + 5);
        List<Long> lsns = new ArrayList<>();
        CompletableFuture<Long> completeFrom = new CompletableFuture<>();
        runner.port()
                .readChangeLog(
                        GROUP,
                        0,
                        ENTRY.lsn(),
                        (entry, _) -> lsns.add(entry.lsn()),
                        completeFrom::complete);
        assertThat(completeFrom.get(WAIT_SECONDS_MAX, TimeUnit.SECONDS)).isZero();
        assertThat(lsns).containsExactly(ENTRY.lsn());
    }

    @Test
    void whatIsReadIsDeliveredOnTheLoopAndNotFromWithinTheCall() throws Exception {
        store.write(List.of(BATCH));
        CompletableFuture<byte[]> value = new CompletableFuture<>();
        AtomicBoolean returned = new AtomicBoolean();
        AtomicBoolean early = new AtomicBoolean();
        loop.execute(() -> {
            runner.port()
                    .readStore(
                            KEY,
                            read -> {
                                early.set(!returned.get() || !loop.inLoop());
                                value.complete(read);
                            },
                            _ -> {});
            returned.set(true);
        });
        assertThat(value.get(WAIT_SECONDS_MAX, TimeUnit.SECONDS)).containsExactly(2, 3);
        assertThat(early).isFalse();
    }

    @Test
    void damageIsReportedAndDoesNotStopTheNode() throws Exception {
        store.write(List.of(BATCH));
        store.flipBit(KEY, 0);
        CountDownLatch damaged = new CountDownLatch(2);
        runner.port().readStore(KEY, _ -> {}, _ -> damaged.countDown());
        runner.port()
                .scanStore(
                        new ShardPort.StoreScan(ALL, true, (_, _) -> true),
                        () -> {},
                        _ -> damaged.countDown());
        assertThat(damaged.await(WAIT_SECONDS_MAX, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void theEndOfAScanIsReportedAfterItsLastRow() throws Exception {
        store.write(List.of(BATCH));
        CountDownLatch ended = new CountDownLatch(1);
        AtomicBoolean early = new AtomicBoolean();
        runner.port()
                .scanStore(
                        new ShardPort.StoreScan(
                                ALL,
                                true,
                                (_, _) -> {
                                    settleUnchecked();
                                    early.set(ended.getCount() == 0);
                                    return true;
                                }),
                        ended::countDown,
                        _ -> {});
        assertThat(ended.await(WAIT_SECONDS_MAX, TimeUnit.SECONDS)).isTrue();
        assertThat(early).isFalse();
    }

    private void settleUnchecked() {
        try {
            settle();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** A snapshot is made of it while writes go on. */
    @Test
    void aViewIsOfOnePointInTimeWithItsPosition() throws Exception {
        store.write(List.of(BATCH));
        SnapshotView view = runner.port().viewStore();
        StoreWrite later = new StoreWrite.Put(KEY, new byte[] {7});
        store.write(List.of(new StoreBatch(GROUP.value(), 2, List.of(later), List.of())));
        CompletableFuture<byte[]> value = new CompletableFuture<>();
        view.scan(
                new ShardPort.StoreScan(ALL, true, (_, read) -> value.complete(read)),
                () -> {},
                _ -> {});
        assertThat(value.get(WAIT_SECONDS_MAX, TimeUnit.SECONDS)).isEqualTo(VALUE);
        assertThat(view.position(GROUP).appliedLsn()).isEqualTo(1);
        view.close();
    }

    @Test
    void callsOfOtherProcessesAreRefusedWhileTooManyBytesWait() throws Exception {
        int quarter = INCOMING_BYTES / 4;
        CompletableFuture<Void> goOn = new CompletableFuture<>();
        loop.execute(goOn::join);
        for (int id = 1; id <= 5; id++) {
            runner.deliver(call(id), quarter);
        }
        runner.deliver(call(6), 0);
        List<Long> refused = answered(PartitionResponse.Unavailable.class);
        goOn.complete(null);
        settle();
        runner.deliver(call(7), quarter);
        settle();

        assertThat(refused).containsExactly(5L);
        assertThat(answered(PartitionResponse.NotHere.class))
                .containsExactly(1L, 2L, 3L, 4L, 6L, 7L);
    }

    @Test
    void theMessagesOfABundleAreTakenInTurnAndTheirAnswersLeaveTogether() throws Exception {
        Address other = Address.storage(new NodeId(0, 2));
        GroupMessage asked = new GroupMessage.Removed(Ballot.NONE, 1);
        List<GroupId> groups = List.of(new GroupId(9), GROUP);
        Message bundle =
                new Message.MessageBatch(
                        groups.stream().map(each -> new Message.Replication(each, asked)).toList());
        CompletableFuture<Boolean> sentEarly = new CompletableFuture<>();
        loop.execute(() -> {
            runner.port().send(call(1));
            sentEarly.complete(sent.contains(call(1)));
        });
        runner.deliver(new Envelope(other, Address.storage(SELF), bundle), 100);
        settle();

        assertThat(sentEarly).isCompletedWithValue(false);
        assertThat(sent)
                .contains(call(1))
                .filteredOn(envelope -> envelope.to().equals(other))
                .map(envelope -> Recipients.groupOf(envelope.message()))
                .containsExactlyElementsOf(groups);
    }

    private void fromPeer(Message message, int wireBytes) {
        runner.deliver(
                new Envelope(Address.storage(PEER), Address.storage(SELF), message), wireBytes);
    }

    /** Hosts a replica whose leader has committed and cut the first entry. */
    private LogEntry follow() throws InterruptedException {
        Ballot led = new Ballot(1, PEER);
        LogEntry first = new LogEntry(1, led, LogEntry.Kind.BALLOT_START, new byte[0]);
        List<Member> members =
                List.of(
                        new Member(PEER, Member.Role.STORAGE),
                        new Member(SELF, Member.Role.STORAGE));
        fromPeer(
                new Message.HostReplica(1, new ReplicaDescriptor(GROUP, 1, KeyRange.ALL, members)),
                0);
        fromPeer(
                new Message.Replication(
                        GROUP,
                        new GroupMessage.Accept(led, 0, Ballot.NONE, List.of(first), 1, 1, 1)),
                0);
        settle();
        return first;
    }

    private ReplicaStatus status() throws Exception {
        return runner.status().result().get(WAIT_SECONDS_MAX, TimeUnit.SECONDS).getFirst();
    }

    @Test
    void noLogIsCutAboveWhatTheChangeLogHasFlushed() throws Exception {
        runner.port().appendToChangeLog(GROUP, follow());
        runner.onFlushed(Map.of(GROUP.value(), 1L));
        assertThat(status().baseLsn()).isZero();

        CompletableFuture<Boolean> flushed = new CompletableFuture<>();
        runner.port()
                .flushChangeLog(() -> flushed.complete(node.changes.isFlushed() && loop.inLoop()));
        assertThat(flushed.get(WAIT_SECONDS_MAX, TimeUnit.SECONDS)).isTrue();
        runner.onFlushed(Map.of(GROUP.value(), 1L));
        assertThat(status().baseLsn()).isOne();
    }

    @Test
    void whatIsNotInMemoryIsReadFromTheDiskAndDeliveredOnTheLoop() throws Exception {
        SlowDisk cold = new SlowDisk();
        cold.write(List.of(BATCH));
        cold.isCold = true;
        node.read = cold;
        CompletableFuture<Boolean> found = new CompletableFuture<>();

        loop.execute(() ->
                runner.port()
                        .readStore(
                                KEY,
                                value ->
                                        found.complete(
                                                Arrays.equals(value, VALUE) && loop.inLoop()),
                                _ -> {}));

        assertThat(found.get(WAIT_SECONDS_MAX, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void heartbeatsAreAnsweredHoweverManyBytesWait() throws Exception {
        settle();
        CompletableFuture<Void> goOn = new CompletableFuture<>();
        loop.execute(goOn::join);
        runner.deliver(call(1), INCOMING_BYTES);

        fromPeer(new Message.BetweenNodes(new NodeMessage.Heartbeat(1, 1, 0, List.of())), 100);
        goOn.complete(null);
        settle();

        assertThat(sent)
                .anyMatch(envelope ->
                        envelope.message()
                                instanceof Message.BetweenNodes(NodeMessage.HeartbeatAnswer _));
    }

    @Test
    void theShardLearnsThatItsStoreIsBehind() {
        StoreWrite large = new StoreWrite.Put(KEY, new byte[1 << 20]);
        for (int lsn = 1; lsn <= 128; lsn++) {
            assertThat(runner.port().storeKeepsUp()).isTrue();
            runner.port()
                    .applyToStore(new StoreBatch(GROUP.value(), lsn, List.of(large), List.of()));
        }

        assertThat(runner.port().storeKeepsUp()).isFalse();
        assertThat(runner.port().storeBehindNanos()).isPositive();
    }

    @Test
    void aFileThatCannotBeWrittenIsSaidToHaveFailedUnlessItWasDiscarded() throws Exception {
        Queue<String> reported = new ConcurrentLinkedQueue<>();
        IncomingFile file = runner.port().newStoreFile(() -> reported.add("failed"));

        file.append(BATCH.writes(), () -> reported.add("appended"));
        file.append(BATCH.writes(), () -> reported.add("out of order"));
        file.discard();
        file.finish(() -> reported.add("finished"));
        settle();

        assertThat(reported).containsExactly("appended", "failed");
    }

    @Test
    void aViewThatIsClosedHoldsTheStoreNoLonger() {
        SnapshotView view = runner.port().viewStore();

        view.close();

        assertThatThrownBy(() -> view.position(GROUP)).isInstanceOf(IllegalStateException.class);
    }

    private static Envelope call(long id) {
        return new Envelope(
                new Address(SELF, Address.Role.ROUTER, 0),
                Address.storage(SELF),
                new Message.PartitionCall(
                        id,
                        GROUP,
                        new PartitionRequest.Get(PlacementKey.FIRST, true, Optional.empty())));
    }

    private List<Long> answered(Class<? extends PartitionResponse> kind) {
        List<Long> ids = new ArrayList<>();
        for (Envelope envelope : sent) {
            if (envelope.message() instanceof Message.PartitionAnswer(long id, var response)
                    && kind.isInstance(response)) {
                ids.add(id);
            }
        }
        return ids;
    }

    @Test
    void otherTasksRunWhileAllReplicasAreRead() throws Exception {
        int groups = 2 * ReplicaWalk.SLICE_GROUPS + 1;
        List<Member> members =
                List.of(
                        new Member(PEER, Member.Role.STORAGE),
                        new Member(SELF, Member.Role.STORAGE));
        for (int id = 2; id < groups + 2; id++) {
            fromPeer(
                    new Message.HostReplica(
                            id, new ReplicaDescriptor(new GroupId(id), id, KeyRange.ALL, members)),
                    0);
        }
        CompletableFuture<Void> goOn = new CompletableFuture<>();
        loop.execute(goOn::join);
        ReplicaWalk<ReplicaStatus> walk = runner.status();
        var wasDone = CompletableFuture.supplyAsync(walk.result()::isDone, loop::execute);
        try {
            assertThatThrownBy(() -> runner.status().await(1)).isInstanceOf(TimeoutException.class);
        } finally {
            goOn.complete(null);
        }
        assertThat(walk.await(TimeUnit.SECONDS.toMillis(WAIT_SECONDS_MAX)))
                .map(ReplicaStatus::group)
                .hasSize(groups)
                .doesNotHaveDuplicates();
        assertThat(wasDone).isCompletedWithValue(false);
    }
}
