package dev.stator.archive.spool;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.archive.log.LogObjectName;
import dev.stator.archive.log.LogObjectReader;
import dev.stator.archive.objects.BlockSeal;
import dev.stator.archive.objects.MemoryObjectStore;
import dev.stator.archive.objects.ObjectStore;
import dev.stator.archive.objects.ObjectStore.Listed;
import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveOrders;
import dev.stator.protocol.archive.ArchiveReport;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeId;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.DiskFile;
import dev.stator.storageengine.disk.ForwardingDisk;
import dev.stator.storageengine.disk.SimulatedDisk;
import dev.stator.storagenode.shard.spool.FullCopies;
import dev.stator.storagenode.shard.spool.Watermarks;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;

/** The spool and the uploader of a node with one shard, on a simulated disk. */
abstract class SpoolFixture implements SpoolHost, Uploader.Shard {
    static final GroupId GROUP = new GroupId(5);
    static final TableId TABLE = new TableId(6);
    static final int FILE_BYTES = 4_000;
    static final long PERIOD_NANOS = 30_000_000_000L;
    static final long LAG_MICROS = 60_000_000;

    static final NodeId NODE = new NodeId(1, 2);

    enum Store {
        ANSWERS,
        IS_DOWN,
        LOSES_ANSWERS
    }

    final SimulatedDisk disk = new SimulatedDisk();
    final MemoryObjectStore objects = new MemoryObjectStore();
    final List<String> reported = new ArrayList<>();
    SpoolOptions options = new SpoolOptions(true, FILE_BYTES, 1 << 20, 10 * FILE_BYTES);
    Store store = Store.ANSWERS;
    boolean isAllowed = true;
    boolean givesWatermarks = true;
    boolean leads = true;
    boolean opensFiles = true;
    boolean hasBug;
    long spareBytes = Long.MAX_VALUE;
    long nowNanos = 100 * PERIOD_NANOS;
    long lastLsn;
    long run;
    List<ArchiveOrders.FullCopyOrder> fullCopyOrders = List.of();
    FullCopies.Listener fullCopyListener = (_, _) -> {};
    Spool spool;
    Uploader uploader;
    private Disk directory;
    private boolean isWoken;

    /** Ends the present run, if there is one, without a close, and begins the next. */
    @BeforeEach
    void start() throws IOException {
        disk.killProcess();
        directory = disk.open();
        spool = Spool.open(this, options);
        var setup =
                new Uploader.Setup(
                        new Faulty(), BlockSeal.PLAIN, "c", NODE, ++run, PERIOD_NANOS, LAG_MICROS);
        uploader = new Uploader(spool, this, setup, List.of(this), nowNanos);
    }

    /** Gives the spool the next entries. Each takes about 120 bytes of a file. */
    void give(int count) {
        PlacementKey key = new PlacementKey(Bytes.wrap(new byte[100]));
        for (int i = 0; i < count; i++) {
            var command = new Command.Changes(List.of(new Command.Change.Delete(key, ++lastLsn)));
            byte[] payload = CommandCodec.encode(command);
            var entry = new LogEntry(lastLsn, Ballot.NONE, LogEntry.Kind.COMMAND, payload);
            spool.submit(GROUP, TABLE.value(), entry, leads);
        }
    }

    /** Takes steps until the uploader waits or fails. */
    void work() {
        try {
            int steps = 0;
            do {
                assertThat(++steps).isLessThan(1_000);
                isWoken = false;
            } while (uploader.step(nowNanos) == 0 || isWoken);
        } catch (IOException e) {
            assertThat(uploader.report().spool().lastError()).isEqualTo(e.getMessage());
        }
    }

    void passPeriod() {
        nowNanos += PERIOD_NANOS;
        work();
    }

    /** Returns the records of the objects that the node confirms. */
    List<ArchiveRecord> uploaded() throws IOException {
        List<ArchiveRecord> records = new ArrayList<>();
        for (ArchiveReport.Uploaded each : uploader.report().uploads()) {
            for (long sequence = 1; sequence <= each.sequence(); sequence++) {
                var name = new LogObjectName("c", NODE, each.incarnation(), sequence);
                var reader =
                        new LogObjectReader(name, objects.read(name.toString()), BlockSeal.PLAIN);
                for (ArchiveRecord next = reader.next(); next != null; next = reader.next()) {
                    records.add(next);
                }
            }
        }
        return records;
    }

    List<Long> uploadedLsns() throws IOException {
        return uploaded().stream()
                .filter(ArchiveRecord.Entry.class::isInstance)
                .map(ArchiveRecord::lsn)
                .toList();
    }

    static List<Long> lsns(long first, long last) {
        return LongStream.rangeClosed(first, last).boxed().toList();
    }

    final List<List<TableId>> markedTables = new ArrayList<>();

    List<String> files() throws IOException {
        return disk.list("spool").stream()
                .filter(name -> name.endsWith(".spool") || name.endsWith(".held"))
                .toList();
    }

    @Override
    public void collectWatermarks(Watermarks.Order order, Runnable then) {
        markedTables.add(order.tables());
        if (!leads) {
            then.run();
        } else if (givesWatermarks) {
            spool.submit(
                    new ArchiveRecord.Watermark(
                            GROUP,
                            TABLE,
                            lastLsn,
                            KeyRange.ALL,
                            order.wantedMicros(),
                            order.uploadRequest()));
            then.run();
        }
    }

    @Override
    public void orderFullCopies(
            List<ArchiveOrders.FullCopyOrder> orders, FullCopies.Listener listener) {
        fullCopyOrders = orders;
        fullCopyListener = listener;
    }

    @Override
    public Optional<Disk> existingDirectory() throws IOException {
        return directory.list().isEmpty() ? Optional.empty() : Optional.of(createDirectory());
    }

    @Override
    public Disk createDirectory() throws IOException {
        return new ForwardingDisk(directory.subdirectory("spool")) {
            @Override
            protected DiskFile opened(DiskFile file) {
                return file;
            }

            @Override
            public DiskFile open(String name) throws IOException {
                if (!opensFiles) {
                    throw new IOException("too many open files");
                }
                return super.open(name);
            }

            @Override
            public DiskFile create(String name) throws IOException {
                if (hasBug) {
                    throw new IllegalStateException("a bug");
                }
                return super.create(name);
            }
        };
    }

    @Override
    public boolean isAllowed() {
        return isAllowed;
    }

    @Override
    public long spareBytes() {
        return spareBytes;
    }

    @Override
    public long wallClockMillis() {
        return nowNanos / 1_000_000;
    }

    @Override
    public void wantsWrite() {}

    @Override
    public void wantsUpload() {
        isWoken = true;
    }

    @Override
    public void lost(String what) {
        reported.add(what);
    }

    private final class Faulty implements ObjectStore {
        @Override
        public boolean create(String name, byte[] bytes) throws IOException {
            boolean created = store != Store.IS_DOWN && objects.create(name, bytes);
            if (store != Store.ANSWERS) {
                throw new IOException("no answer");
            }
            return created;
        }

        @Override
        public byte[] read(String name) {
            throw new AssertionError("an uploader only creates");
        }

        @Override
        public byte[] read(String name, long offset, int length) {
            return read(name);
        }

        @Override
        public List<Listed> list(String prefix, String after, int limit) {
            throw new AssertionError("an uploader only creates");
        }

        @Override
        public void delete(String name) {
            throw new AssertionError("an uploader only creates");
        }
    }
}
