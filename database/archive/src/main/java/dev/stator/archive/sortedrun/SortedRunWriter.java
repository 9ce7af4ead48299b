package dev.stator.archive.sortedrun;

import dev.stator.archive.objects.DamagedObjectException;
import dev.stator.archive.objects.MissingObjectException;
import dev.stator.model.Bytes;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.table.TableId;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.replication.Invariants;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Writes a sorted run, and holds one run file at a time. The caller adds versions in the sorted
 * run's order and calls {@link #flush} whenever the writer {@link #isFull}. A call that has failed
 * can be retried.
 */
public final class SortedRunWriter {
    private static final int BLOCK_BYTES = 64 << 10;

    /** A full run file has at least this many blocks, however small files are. */
    private static final int BLOCKS_MIN = 4;

    private static final int INDEX_BYTES = 256 << 10;

    private final Epoch epoch;
    private final Names names;
    private final int fileBytes;
    private final boolean separatesTables;
    private final List<SortedRun.RunFile> files = new ArrayList<>();
    private final BinaryWriter block = new BinaryWriter();
    private final BinaryWriter index = new BinaryWriter();
    private final BinaryWriter file = new BinaryWriter();
    private String name;
    private Bytes firstKey = Bytes.EMPTY;
    private Bytes lastKey = Bytes.EMPTY;
    private long oldestMicros = Long.MAX_VALUE;
    private SortedMap<TableId, Long> tables = new TreeMap<>();

    /** The run files that are finished and that the store has not confirmed yet; two at most. */
    private final Deque<FinishedFile> finished = new ArrayDeque<>();

    private record FinishedFile(SortedRun.RunFile file, Bytes bytes) {}

    /**
     * The run files that one writer may create. Several writers of a sorted run have different
     * numbers.
     *
     * @param endFile the first number that it must not use
     */
    public record Names(SortedRun.Id sortedRun, int firstFile, int endFile) {
        public static Names all(SortedRun.Id sortedRun) {
            return new Names(sortedRun, 0, Integer.MAX_VALUE);
        }
    }

    /**
     * Begins a sorted run.
     *
     * @param level the feature level in force
     */
    public SortedRunWriter(Epoch epoch, Names names, int fileBytes, int level) {
        this.separatesTables = level >= FeatureLevel.MANIFESTS_2;
        this.epoch = epoch;
        this.names = names;
        this.fileBytes = fileBytes;
        this.name = epoch.nameOf(names.sortedRun(), names.firstFile());
    }

    /**
     * Adds a version.
     *
     * @param item empty for a delete
     */
    public void add(Bytes key, long rank, long timestampMicros, Bytes item) {
        begin(key, rank, timestampMicros);
        block.writeBytes(item);
        end();
    }

    /** Adds the version at which a cursor stands. */
    public void add(SortedRunCursor cursor) {
        begin(cursor.key(), cursor.rank(), cursor.timestampMicros());
        cursor.writeItemTo(block);
        end();
    }

    private void begin(Bytes key, long rank, long timestampMicros) {

        Invariants.check(lastKey.compareTo(key) <= 0, "a sorted run's keys rise", lastKey, key);
        if (firstKey.isEmpty()) {
            firstKey = key;
        }
        if (separatesTables) {
            enter(SortedRunKey.table(key), timestampMicros);
        }
        lastKey = key;
        oldestMicros = Math.min(oldestMicros, timestampMicros);
        block.writeBytes(key);
        block.writeVarint(rank);
        block.writeFixed64(timestampMicros);
    }

    /**
     * Gives each table its own blocks, and the system group its own files, so that damage affects
     * only one table.
     */
    private void enter(TableId table, long timestampMicros) {
        if (!tables.isEmpty() && !tables.lastKey().equals(table)) {
            if (tables.containsKey(TableId.NONE)) {
                finishFile();
            } else if (block.size() > 0) {
                sealBlock();
            }
        }
        tables.merge(table, timestampMicros, Math::min);
    }

    private void end() {
        if (block.size() >= Math.min(BLOCK_BYTES, fileBytes / BLOCKS_MIN)) {
            sealBlock();
        }
    }

    private void sealBlock() {
        if (file.size() == 0) {
            file.writeFixed32(RunFileFormat.MAGIC);
            file.writeFixed32(RunFileFormat.VERSION);
        }
        index.writeVarint(append(block));
        index.writeBytes(lastKey);
    }

    private int append(BinaryWriter content) {
        byte[] sealed =
                epoch.seal().seal(name, file.size(), content.unsafeArray(), 0, content.size());
        file.writeRaw(sealed);
        content.reset();
        return sealed.length;
    }

    public boolean isFull() {
        return !finished.isEmpty()
                || file.size() + Math.min(BLOCK_BYTES, fileBytes / BLOCKS_MIN) >= fileBytes
                || index.size() >= INDEX_BYTES;
    }

    /** Returns the size of the blocks that are sealed so far. */
    public long sizeBytes() {
        return files.stream().mapToLong(SortedRun.RunFile::sizeBytes).sum() + file.size();
    }

    /**
     * Stores the file that is full, and reads it back. So no log object or merge input is deleted
     * for a file that the store has only acknowledged.
     *
     * @throws DamagedObjectException if the store has other bytes under the file's name
     * @throws MissingObjectException if it has none
     */
    public void flush() throws IOException {
        if (finished.isEmpty()) {
            finishFile();
        }
        for (; !finished.isEmpty(); finished.removeFirst()) {
            FinishedFile next = finished.getFirst();
            String first = epoch.nameOf(names.sortedRun(), next.file().number());
            for (String each :
                    next.file().hasCopy() ? List.of(first, first + Epoch.COPY) : List.of(first)) {
                if (!epoch.store().create(each, next.bytes().unsafeArray())) {
                    throw new DamagedObjectException(each, "it exists with other bytes");
                }
                readBack(each, next.bytes().unsafeArray());
            }
        }
    }

    private void readBack(String object, byte[] written) throws IOException {
        for (int reads = 1; ; reads++) {
            try {
                if (!Arrays.equals(epoch.store().read(object), written)) {
                    throw new DamagedObjectException(object, "it is not as it was written");
                }
                return;
            } catch (MissingObjectException | DamagedObjectException e) {
                if (reads == Epoch.READS) {
                    throw e;
                }
            }
        }
    }

    private void finishFile() {
        if (block.size() > 0) {
            sealBlock();
        }
        if (file.size() > 0) {
            int number = names.firstFile() + files.size();
            Invariants.check(
                    number < names.endFile(), "a writer creates only its own files", names, number);
            int indexOffset = file.size();
            append(index);
            files.add(
                    new SortedRun.RunFile(
                            number,
                            SortedRunKey.bound(lastKey),
                            indexOffset,
                            file.size(),
                            oldestMicros,
                            tables,
                            Optional.empty()));
            finished.add(new FinishedFile(files.getLast(), file.toBytes()));
            file.reset();
            oldestMicros = Long.MAX_VALUE;
            tables = new TreeMap<>();
            name = epoch.nameOf(names.sortedRun(), number + 1);
        }
    }

    /**
     * Stores the last file, and returns all. The result has no time of its check yet, and is empty
     * without versions.
     */
    public Optional<SortedRun> finish() throws IOException {
        finishFile();
        flush();
        return files.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new SortedRun(names.sortedRun(), SortedRunKey.bound(firstKey), files, 0));
    }
}
