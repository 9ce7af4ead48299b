package dev.stator.server.recover;

import dev.stator.bootstrap.identity.NodeIdentity;
import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Item;
import dev.stator.model.ItemSize;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.format.ReplicaRecordCodec;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupRecord;
import dev.stator.replication.LogEntry;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import dev.stator.storageengine.disk.FileDisk;
import dev.stator.storageengine.store.RocksPartitionStore;
import dev.stator.storageengine.store.RocksStoreOptions;
import dev.stator.storageengine.wal.SharedWal;
import dev.stator.storageengine.wal.WalOptions;
import dev.stator.storagenode.partition.LogReplay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Writes the directory of a stopped node from logs, as far as its replicas had got with them. */
final class WrittenDirectory implements AutoCloseable {
    static final List<Member> MEMBERS =
            IntStream.range(0, 3)
                    .mapToObj(node -> new Member(new NodeId(1, node), Member.Role.STORAGE))
                    .toList();
    static final ProgressReporter SILENT = new ProgressReporter(_ -> {});

    private final FileDisk disk;
    private final SharedWal wal;
    private final RocksPartitionStore store;

    WrittenDirectory(Path path, int node) throws IOException {
        UUID id = new UUID(1, node);
        disk = FileDisk.open(path);
        NodeIdentity.openOrCreate(disk, id).markInitialized(disk);
        wal = SharedWal.create(disk.subdirectory("wal"), id, new WalOptions(16 << 10, 0, 4 << 10));
        store =
                RocksPartitionStore.create(
                        path.resolve("store"), new RocksStoreOptions(1 << 20, 8 << 20));
    }

    static LogEntry entry(long lsn, long round, Command command) {
        Ballot ballot = new Ballot(round, new NodeId(1, 0));
        return new LogEntry(lsn, ballot, LogEntry.Kind.COMMAND, CommandCodec.encode(command));
    }

    static PlacementKey key(String name) {
        return PlacementKey.of(new AttributeValue.S(name));
    }

    static Item item(String name, String value) {
        AttributesBuilder item = new AttributesBuilder();
        item.put("k", new AttributeValue.S(name));
        item.put("v", new AttributeValue.S(value));
        return item.toItem();
    }

    static Command.Change put(PlacementKey key, Item item, long micros) {
        return new Command.Change.Put(key, StoredItem.of(item, micros, ItemSize.of(item)));
    }

    /**
     * Adds a replica whose store has the first entries, and whose log has lost the first entries.
     *
     * @param baseLsn above which the group's log begins
     */
    void host(
            ReplicaDescriptor replica, long baseLsn, List<LogEntry> log, int applied, int truncated)
            throws IOException {
        long group = replica.group().value();
        LogReplay replay = new LogReplay(replica);
        byte[] state = {};
        for (LogEntry entry : log.subList(0, applied)) {
            StoreBatch batch = replay.batchOf(entry, state);
            store.write(List.of(batch.withoutChild(batch.rangeDeletes())));
            if (batch.child().isPresent()) {
                store.write(List.of(batch.child().get()));
            }
            state = batch.state();
        }
        Ballot baseBallot = truncated == 0 ? Ballot.NONE : log.get(truncated - 1).ballot();
        GroupRecord.Checkpoint first =
                new GroupRecord.Checkpoint(baseBallot, baseLsn + truncated, baseBallot, List.of());
        wal.append(
                group, true, ReplicaRecordCodec.encode(new ReplicaRecord.Hosted(replica, first)));
        for (int from = truncated; from < log.size(); from += 3) {
            GroupRecord more =
                    new GroupRecord.Appended(log.subList(from, Math.min(log.size(), from + 3)));
            wal.append(group, false, ReplicaRecordCodec.encode(new ReplicaRecord.Progress(more)));
            if (from % 20 == 0) {
                wal.sync();
            }
        }
        wal.sync();
    }

    /** Flips a bit in the largest file of a directory, within a share of its bytes. */
    static void damage(Path directory, String suffix, double at) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            Path largest =
                    files.filter(file -> file.toString().endsWith(suffix))
                            .max(Comparator.comparingLong(file -> file.toFile().length()))
                            .orElseThrow();
            byte[] bytes = Files.readAllBytes(largest);
            bytes[(int) (at * bytes.length)] ^= 4;
            Files.write(largest, bytes);
        }
    }

    @Override
    public void close() throws IOException {
        try (disk) {
            wal.writeSyncPoint();
            wal.close();
            store.close();
        }
    }
}
