package dev.stator.server.security.audit;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.stator.storageengine.disk.DiskSpace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The files of one series. They are listed for each write and never renamed, so an operator may
 * follow, move or delete them at any time. One thread writes them.
 *
 * <p>A name has the series, the time of creation, the node and a random part, and is never used
 * again. Names sort by age: the time is later than that of any existing file, even if the clock is
 * not, and the numbered files of earlier releases sort before all times.
 */
final class AuditFiles {
    private static final int FILES = 8;

    /**
     * The disk space that the audit log leaves free. It exceeds a node's reserve for accepted
     * writes, so the audit log stops first.
     */
    private static final long KEPT_FREE_BYTES = 512L << 20;

    /**
     * On a small disk, its size divided by this is left free. For the series of changes, the space
     * to leave free is divided by this once more.
     */
    private static final int KEPT_DIVISOR = 4;

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);
    private static final String TIME_FORM = "[0-9]{8}T[0-9]{6}\\.[0-9]{3}Z";

    private final Path directory;
    private final String node;
    private final AuditSeries series;
    private final long bytesMax;
    private final Pattern names;
    private final AtomicLong deletedBytes = new AtomicLong();

    /**
     * @param node empty where the process is the whole cluster
     */
    AuditFiles(Path directory, String node, AuditSeries series, long bytesMax) {
        this.directory = directory;
        this.node = node;
        this.series = series;
        this.bytesMax = bytesMax;
        names =
                Pattern.compile(
                        "%s-(?:[0-9]{8}|(%s)-(?:.+-)?[0-9a-f]{8})\\.jsonl"
                                .formatted(series.label(), TIME_FORM));
    }

    /** Appends at least one of the lines, and returns how many. A failure appends none. */
    int append(List<byte[]> lines) throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory, permissions(directory, "rwx------"));
        }
        NavigableMap<String, Long> sizes = sizes();
        Optional<Instant> newest = sizes.isEmpty() ? Optional.empty() : timeOf(sizes.lastKey());
        boolean isNew = newest.isEmpty() || sizes.lastEntry().getValue() >= bytesMax / FILES;
        String name = isNew ? nameAfter(newest.orElse(Instant.EPOCH)) : sizes.lastKey();
        long remainingBytes = bytesMax / FILES - sizes.getOrDefault(name, 0L);
        int count = 0;
        int bytes = 0;
        while (count < lines.size() && bytes < remainingBytes) {
            bytes += lines.get(count++).length;
        }
        checkFreeSpace(DiskSpace.of(directory), series, bytes);
        long total = bytes + sizes.values().stream().mapToLong(Long::longValue).sum();
        for (var oldest : sizes.headMap(name).entrySet()) {
            if (total > bytesMax && Files.deleteIfExists(directory.resolve(oldest.getKey()))) {
                total -= oldest.getValue();
                deletedBytes.addAndGet(oldest.getValue());
            }
        }
        try (FileChannel file = open(name, isNew)) {
            write(file, lines.subList(0, count), bytes);
        } catch (NoSuchFileException moved) {
            if (isNew) {
                throw moved;
            }
            return append(lines);
        }
        return count;
    }

    /**
     * Returns the creation time in a file's name. It is empty for a numbered file, to which nothing
     * is appended.
     */
    private Optional<Instant> timeOf(String name) {
        Matcher parts = names.matcher(name);
        try {
            return Optional.ofNullable(parts.matches() ? parts.group(1) : null)
                    .map(time -> TIME.parse(time, Instant::from));
        } catch (DateTimeParseException _) {
            return Optional.empty();
        }
    }

    private String nameAfter(Instant newest) {
        long millis = Math.max(System.currentTimeMillis(), newest.toEpochMilli() + 1);
        return "%s-%s-%s%s.jsonl"
                .formatted(
                        series.label(),
                        TIME.format(Instant.ofEpochMilli(millis)),
                        node.isEmpty() ? "" : node + "-",
                        HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt()));
    }

    /** A file that was moved away since the listing is not created again. */
    private FileChannel open(String name, boolean isNew) throws IOException {
        return FileChannel.open(
                directory.resolve(name),
                isNew ? Set.of(CREATE_NEW, READ, WRITE) : Set.of(READ, WRITE),
                permissions(directory, "rw-r-----"));
    }

    static void checkFreeSpace(DiskSpace space, AuditSeries series, long bytes) throws IOException {
        long kept = Math.min(KEPT_FREE_BYTES, space.totalBytes() / KEPT_DIVISOR);
        if (space.freeBytes() - bytes
                < (series == AuditSeries.CHANGES ? kept / KEPT_DIVISOR : kept)) {
            throw new IOException("its disk has only " + (space.freeBytes() >> 20) + " MiB free");
        }
    }

    private void write(FileChannel file, List<byte[]> lines, int bytes) throws IOException {
        long size = file.size();
        ByteBuffer text = ByteBuffer.allocate(1 + bytes);
        ByteBuffer last = ByteBuffer.allocate(1);
        if (size > 0 && file.read(last, size - 1) == 1 && last.get(0) != '\n') {
            text.put((byte) '\n'); // A power failure has torn the last line.
        }
        lines.forEach(text::put);
        text.flip();
        try {
            while (text.hasRemaining()) {
                file.write(text, size + text.position());
            }
            if (series == AuditSeries.CHANGES) {
                file.force(false);
            }
        } catch (IOException e) {
            file.truncate(size);
            throw e;
        }
    }

    private NavigableMap<String, Long> sizes() throws IOException {
        NavigableMap<String, Long> sizes = new TreeMap<>();
        try (Stream<Path> all = Files.list(directory)) {
            all.forEach(path -> {
                String name = path.getFileName().toString();
                // A dangling link would be listed but never opened, and append would retry forever.
                if (names.matcher(name).matches() && Files.isRegularFile(path)) {
                    sizes.put(name, path.toFile().length());
                }
            });
        }
        return sizes;
    }

    static FileAttribute<?>[] permissions(Path path, String text) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(text))
                }
                : new FileAttribute<?>[0];
    }

    long deletedBytes() {
        return deletedBytes.get();
    }
}
