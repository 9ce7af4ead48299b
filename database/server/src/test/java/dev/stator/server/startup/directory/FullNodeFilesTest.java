package dev.stator.server.startup.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.stator.bootstrap.formation.InitialCluster;
import dev.stator.bootstrap.identity.IncarnationHistory;
import dev.stator.bootstrap.identity.NodeIdentity;
import dev.stator.bootstrap.identity.PeerIncarnations;
import dev.stator.bootstrap.join.IdentityFiles;
import dev.stator.bootstrap.join.KnownNodes;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeId;
import dev.stator.server.config.memory.MemoryBudget;
import dev.stator.storageengine.changelog.ChangeLog;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.DiskFile;
import dev.stator.storageengine.disk.DurableFile;
import dev.stator.storageengine.disk.ForwardingDisk;
import dev.stator.storageengine.disk.ForwardingFile;
import dev.stator.storageengine.disk.MemoryDisk;
import dev.stator.storageengine.wal.SharedWal;
import dev.stator.storageengine.wal.WalFailedException;
import dev.stator.storageengine.wal.WalVisitor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What each file of a running node does on a full disk, once the reserve is used up. */
@Timeout(60)
class FullNodeFilesTest {
    private static final GroupId GROUP = new GroupId(7);
    private static final MemoryBudget MEMORY = new MemoryBudget(4L << 30, 2L << 30, 1);

    /** The number of next writes that find the disk full. */
    private final AtomicInteger failingWrites = new AtomicInteger();

    private final AtomicInteger failingSyncs = new AtomicInteger();
    private final Disk directory = new FullDisk(new MemoryDisk());
    private NodeFiles files;

    private final class FullDisk extends ForwardingDisk {
        FullDisk(Disk disk) {
            super(disk);
        }

        @Override
        public Disk subdirectory(String name) throws IOException {
            return new FullDisk(disk.subdirectory(name));
        }

        @Override
        protected DiskFile opened(DiskFile opened) {
            return new ForwardingFile(opened) {
                @Override
                public void write(ByteBuffer source, long position) throws IOException {
                    failIfAny(failingWrites);
                    file.write(source, position);
                }

                @Override
                public void sync() throws IOException {
                    failIfAny(failingSyncs);
                    file.sync();
                }
            };
        }
    }

    private static void failIfAny(AtomicInteger failures) throws IOException {
        if (failures.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
            throw new IOException("No space left on device");
        }
    }

    @BeforeEach
    void open() throws IOException {
        files = NodeFiles.inMemory(directory);
        files.diskFullRetry().setWaiting(true);
    }

    @AfterEach
    void close() throws IOException {
        files.diskFullRetry().setWaiting(false);
        files.close();
    }

    /** An event loop takes the list, perhaps on the only thread of the node. */
    @Test
    void aListOfNodesCountsWithoutWaitingForSpace() throws IOException {
        var initialNodes = List.of(new InitialCluster.InitialNode("a", "a", files.nodeId()));
        KnownNodes nodes =
                KnownNodes.open(files.disk(), new InitialCluster(new UUID(1, 2), initialNodes, 1));
        NodeList more = nodes.current().adding(new ClusterNode(new NodeId(0, 2), "b"));
        failingWrites.set(3);

        nodes.update(more);

        assertThat(nodes.current()).isEqualTo(more);
        assertThat(failingWrites).as("one write was tried").hasValue(2);
    }

    /** The node takes part in its groups until the call returns. */
    @Test
    void aStaleCopyDoesNotWaitForSpaceBeforeItStops() {
        failingWrites.set(1);
        assertThatThrownBy(() -> files.markStaleCopy("older")).hasMessageContaining("No space");
    }

    @Test
    void theChangeLogWaitsForSpaceAndTakesEntriesMeanwhile() throws Exception {
        try (ChangeLog changes = files.openChanges(_ -> {})) {
            changes.add(GROUP, entry(1), 0);
            failingWrites.set(Integer.MAX_VALUE);
            FutureTask<Void> flush =
                    new FutureTask<>(() -> {
                        changes.flush();
                        return null;
                    });
            Thread.ofPlatform().daemon().start(flush);
            await().until(() -> failingWrites.get() < Integer.MAX_VALUE - 1);
            changes.add(GROUP, entry(2), 0);
            assertThat(flush).isNotDone();

            failingWrites.set(0);
            flush.get();
        }
        try (ChangeLog again = files.openChanges(_ -> {})) {
            assertThat(again.isComplete()).isTrue();
            assertThat(again.lastLsns()).containsEntry(GROUP.value(), 2L);
        }
    }

    /** An event loop raises the level. */
    @Test
    void aHigherLevelCountsAtOnceAndIsRecordedBeforeTheNextWrite() throws IOException {
        try (SharedWal wal = files.openWal(MEMORY, new Unread())) {
            failingWrites.set(3);

            files.raise(FeatureLevel.HIGHEST);

            assertThat(failingWrites).as("one write was tried").hasValue(2);
            assertThat(files.featureLevel()).isEqualTo(FeatureLevel.HIGHEST);
            assertThat(recordedLevel()).isEqualTo(FeatureLevel.FIRST);

            wal.append(GROUP.value(), true, new byte[] {7});
            wal.sync();
            assertThat(recordedLevel()).isEqualTo(FeatureLevel.HIGHEST);
        }
    }

    private int recordedLevel() throws IOException {
        return NodeIdentity.read(directory).orElseThrow().level();
    }

    @Test
    void anIncarnationOfAnotherNodeThatFindsNoSpaceFailsAloneAndIsRecordedLater()
            throws IOException {
        UUID peer = new UUID(0, 2);
        Map<UUID, IncarnationHistory> runs = Map.of(peer, new IncarnationHistory(1, List.of(11L)));
        failingWrites.set(1);

        assertThatThrownBy(() -> files.peerIncarnations().admit(runs))
                .hasMessageContaining("No space");
        assertThat(files.peerIncarnations().admit(runs)).isTrue();

        assertThat(PeerIncarnations.open(directory).latest(peer)).isPresent();
    }

    @Test
    void theStartOfAMemberWaitsForSpaceAndThatOfANewNodeFails() throws IOException {
        failingWrites.set(1);
        assertThatThrownBy(() -> NodeFiles.inMemory(directory)).hasMessageContaining("No space");

        new DurableFile(directory, IdentityFiles.CLUSTER_FILE).replace(new byte[0]);
        failingWrites.set(1);
        failingSyncs.set(1);
        assertThat(NodeFiles.inMemory(directory).incarnations().incarnation()).isEqualTo(2);
    }

    private static LogEntry entry(long lsn) {
        return new LogEntry(lsn, Ballot.NONE, LogEntry.Kind.COMMAND, new byte[] {7});
    }

    @Test
    void theWalRepeatsAWriteButFailsForGoodWithASync() throws IOException {
        try (SharedWal wal = files.openWal(MEMORY, new Unread())) {
            failingWrites.set(1);
            wal.append(GROUP.value(), true, new byte[] {7});
            wal.sync();
            assertThat(failingWrites).hasValue(0);

            failingSyncs.set(1);
            wal.append(GROUP.value(), true, new byte[] {7});
            assertThatThrownBy(wal::sync).hasMessageContaining("No space left");
            assertThatThrownBy(wal::sync).isInstanceOf(WalFailedException.class);
        }
    }

    static final class Unread implements WalVisitor {
        @Override
        public void record(long groupId, boolean reset, byte[] payload) {}

        @Override
        public void forgotten(long groupId) {}
    }
}
