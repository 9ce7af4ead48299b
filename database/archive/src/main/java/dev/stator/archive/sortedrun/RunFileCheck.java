package dev.stator.archive.sortedrun;

import dev.stator.archive.objects.BlockSeal;
import dev.stator.archive.objects.DamagedObjectException;
import dev.stator.archive.objects.MissingObjectException;
import dev.stator.archive.objects.ObjectStore;
import dev.stator.archive.objects.WrongKeyException;
import dev.stator.model.Bytes;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads a whole run file, and finds which of its blocks are intact and which are lost. */
public final class RunFileCheck {
    private final BlockSeal seal;
    private final String name;
    private final SortedRun.RunFile file;
    private final SortedRunRange keys;
    private final List<RunFileFormat.Block> blocks = new ArrayList<>();
    private final List<SortedRunRange> lost = new ArrayList<>();
    private byte[] bytes = {};
    private @Nullable IOException failure;

    private RunFileCheck(Epoch epoch, SortedRun sortedRun, int index) {
        seal = epoch.seal();
        file = sortedRun.files().get(index);
        name = epoch.nameOf(sortedRun.id(), file.number());
        keys = sortedRun.keysOf(index);
    }

    /**
     * Fails if the encryption key for the rest of a damaged file is missing, which {@link
     * #damageOf} ignores. No merge encrypts such a file again while a backup needs its intact
     * blocks.
     */
    public static void checkKey(Epoch epoch, SortedRun sortedRun, int index)
            throws WrongKeyException {
        try {
            var _ = check(epoch, sortedRun, index);
        } catch (WrongKeyException e) {
            throw e;
        } catch (IOException _) {
            // The damage is known.
        }
    }

    /**
     * Returns what is wrong with the run file at an index, or with its copy.
     *
     * @throws IOException if the store does not answer, or the key is wrong, unless the run file is
     *     known to be damaged
     */
    public static Optional<Damage> damageOf(Epoch epoch, SortedRun sortedRun, int index)
            throws IOException {
        for (int reads = 1; ; reads++) {
            try {
                return check(epoch, sortedRun, index);
            } catch (IOException e) {
                Damage known = sortedRun.files().get(index).damage().orElseThrow(() -> e);
                if (reads == Epoch.READS || e instanceof InterruptedIOException) {
                    return Optional.of(known);
                }
            }
        }
    }

    private static Optional<Damage> check(Epoch epoch, SortedRun sortedRun, int index)
            throws IOException {
        RunFileCheck first = read(epoch, sortedRun, index, "");
        RunFileCheck copy =
                first.file.hasCopy() ? read(epoch, sortedRun, index, Epoch.COPY) : first;
        return Optional.ofNullable(first.failure)
                .or(() -> Optional.ofNullable(copy.failure))
                .map(failure ->
                        new Damage(
                                failure instanceof MissingObjectException,
                                String.valueOf(failure.getMessage()),
                                first.orBetter(copy).lost));
    }

    /** Reads as much of a run file as possible. */
    static RunFileCheck salvage(Epoch epoch, SortedRun sortedRun, int index) throws IOException {
        if (!sortedRun.files().get(index).hasCopy()) {
            return read(epoch, sortedRun, index, "");
        }
        RunFileCheck copy = read(epoch, sortedRun, index, Epoch.COPY);
        return copy.lost.isEmpty() ? copy : read(epoch, sortedRun, index, "").orBetter(copy);
    }

    private static RunFileCheck read(Epoch epoch, SortedRun sortedRun, int index, String suffix)
            throws IOException {
        RunFileCheck best =
                new RunFileCheck(epoch, sortedRun, index).readOnce(epoch.store(), suffix);
        for (int reads = 1; reads < Epoch.READS && best.failure != null; reads++) {
            best =
                    best.orBetter(
                            new RunFileCheck(epoch, sortedRun, index)
                                    .readOnce(epoch.store(), suffix));
        }
        return best;
    }

    private RunFileCheck orBetter(RunFileCheck other) {
        return other.failure == null || other.blocks.size() > blocks.size() ? other : this;
    }

    private RunFileCheck readOnce(ObjectStore store, String suffix) throws IOException {
        try {
            bytes = store.read(name + suffix);
        } catch (MissingObjectException | DamagedObjectException e) {
            failure = e;
            lost.add(keys);
            return this;
        }
        openBlocks();
        ByteBuffer head = ByteBuffer.wrap(bytes);
        if (bytes.length != file.sizeBytes()) {
            failure =
                    new DamagedObjectException(
                            name,
                            "it has " + bytes.length + " bytes instead of " + file.sizeBytes());
        } else if (head.getInt() != RunFileFormat.MAGIC || head.getInt() != RunFileFormat.VERSION) {
            failure =
                    new DamagedObjectException(name, "it does not begin as a part of a data file");
        }
        if (failure != null && !suffix.isEmpty()) {
            failure = new DamagedObjectException(name + suffix, "it is not as it was written");
        }
        return this;
    }

    private void openBlocks() throws IOException {
        List<RunFileFormat.Block> all;
        try {
            all =
                    RunFileFormat.index(
                            seal, name, file, slice(file.indexOffset(), file.sizeBytes()));
        } catch (DamagedObjectException e) {
            failure = e;
            findBlocks();
            return;
        }
        Bytes before = keys.from();
        for (RunFileFormat.Block block : all) {
            try {
                var _ = open(block.offset(), block.end());
                blocks.add(block);
            } catch (DamagedObjectException e) {
                failure = e;
                TableId table = SortedRunKey.table(block.lastKey());
                boolean beginsTable =
                        !file.tables().isEmpty() && !SortedRunKey.table(before).equals(table);
                lose(
                        SortedRunRange.between(
                                beginsTable ? SortedRunKey.of(table, PlacementKey.FIRST) : before,
                                block.lastKey()));
            }
            before = block.lastKey();
        }
    }

    private void lose(SortedRunRange more) {
        boolean adjoins = !lost.isEmpty() && lost.getLast().overlaps(more.from(), more.end());
        lost.add(adjoins ? new SortedRunRange(lost.removeLast().from(), more.end()) : more);
    }

    /**
     * Finds the blocks without the index: each block's checksum shows where it ends. Everything
     * after a bad block is lost.
     */
    private void findBlocks() throws IOException {
        Bytes last = keys.from();
        for (int offset = RunFileFormat.HEAD_BYTES; offset < file.indexOffset(); ) {
            int length = BlockSeal.lengthOf(name, offset, slice(offset, file.indexOffset()));
            try {
                last = lastKeyOf(new BinaryReader(open(offset, offset + length)));
            } catch (DamagedObjectException | MalformedEncodingException _) {
                lose(SortedRunRange.between(last, file.lastBound()));
                return;
            }
            blocks.add(new RunFileFormat.Block(offset, length, last));
            offset += length;
        }
    }

    private static Bytes lastKeyOf(BinaryReader block) {
        Bytes key;
        do {
            key = block.readBytes();
            block.readVarint();
            block.readFixed64();
            block.skip(block.readCount(1));
        } while (block.remaining() > 0);
        return key;
    }

    private byte[] open(int offset, int end) throws IOException {
        return seal.open(name, offset, slice(offset, end), RunFileFormat.BLOCK_BYTES_MAX);
    }

    /** Returns what the object has of a range of bytes. */
    ByteBuffer slice(int offset, int end) {
        return ByteBuffer.wrap(bytes)
                .limit(Math.min(end, bytes.length))
                .position(Math.min(offset, bytes.length));
    }

    /**
     * Returns the intact blocks.
     *
     * @throws IOException if keys of the range are lost, and the manifest does not know that
     */
    List<RunFileFormat.Block> blocksFor(Bytes from, Bytes end) throws IOException {
        if (failure != null
                && lost.stream()
                        .anyMatch(each -> each.overlaps(from, end) && !file.hasLost(each))) {
            throw failure;
        }
        return blocks;
    }
}
