package dev.stator.storageengine.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Files that only occupy space, so that no other program can take it. A node deletes them one by
 * one when the disk is full, to start, to elect leaders and to delete tables. Any thread may call.
 */
public final class SpaceReserve {
    public static final int FILE_BYTES = 4 << 20;

    private static final int WRITE_BYTES = 64 << 10;

    private final Path directory;
    private final TreeSet<Path> files = new TreeSet<>();

    /** The files that an earlier incarnation has not completed. */
    private final List<Path> unfinished = new ArrayList<>();

    /**
     * Takes over the files of an earlier incarnation, and changes nothing. The directory is created
     * with the first file.
     */
    public SpaceReserve(Path directory) throws IOException {
        this.directory = directory;
        if (Files.isDirectory(directory)) {
            List<Path> found;
            try (Stream<Path> entries = Files.list(directory)) {
                found = entries.toList();
            }
            for (Path file : found) {
                if (Files.size(file) == FILE_BYTES) {
                    files.add(file);
                } else {
                    unfinished.add(file);
                }
            }
        }
    }

    public synchronized long sizeBytes() {
        return (long) files.size() * FILE_BYTES;
    }

    /** Adds a file. To be called by one thread. */
    public void grow() throws IOException {
        deleteUnfinished();
        Files.createDirectories(directory);
        int number = 0;
        while (Files.exists(directory.resolve(Integer.toString(number)))) {
            number++;
        }
        Path file = directory.resolve(Integer.toString(number));
        try {
            fill(file);
        } catch (IOException e) {
            Files.deleteIfExists(file);
            throw e;
        }
        synchronized (this) {
            files.add(file);
        }
    }

    /**
     * Writes random bytes, which no file system compresses or shares. It needs no sync: a file
     * system sets the space aside with the write.
     */
    private static void fill(Path file) throws IOException {
        SplittableRandom random = new SplittableRandom();
        byte[] part = new byte[WRITE_BYTES];
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            for (int i = 0; i < FILE_BYTES / WRITE_BYTES; i++) {
                random.nextBytes(part);
                ByteBuffer bytes = ByteBuffer.wrap(part);
                while (bytes.hasRemaining()) {
                    channel.write(bytes);
                }
            }
        }
    }

    /** Deletes a file, and returns false if none is left. */
    public synchronized boolean release() throws IOException {
        if (deleteUnfinished()) {
            return true;
        }
        Path file = files.pollLast();
        if (file != null) {
            Files.deleteIfExists(file);
        }
        return file != null;
    }

    /** Deletes the incomplete files, and returns whether there were any. */
    private synchronized boolean deleteUnfinished() throws IOException {
        boolean hadAny = !unfinished.isEmpty();
        while (!unfinished.isEmpty()) {
            Files.deleteIfExists(unfinished.removeLast());
        }
        return hadAny;
    }

    /** Returns whether a write to the reserve's disk has failed for lack of space. */
    public boolean wouldHelp(IOException failure) {
        return DiskSpace.isExhaustedBy(failure, directory);
    }
}
