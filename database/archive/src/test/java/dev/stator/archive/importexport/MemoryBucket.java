package dev.stator.archive.importexport;

import dev.stator.interchange.files.ExportLayout;
import dev.stator.protocol.importexport.ImportExportSpec;
import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** A bucket in memory, whose reads can fail. */
final class MemoryBucket implements Bucket {
    final NavigableMap<String, byte[]> objects = new TreeMap<>();

    /** Reads from this offset on fail. */
    long failsFrom = Long.MAX_VALUE;

    /** Changes or fails an answer. */
    interface Fault {
        void apply(int read, byte[] answer) throws IOException;
    }

    Fault fault = (_, _) -> {};
    boolean isEncrypted;
    int reads;
    Fault writeFault = (_, _) -> {};
    private int writes;

    /** Whether every other write succeeds without an effect. */
    boolean dropsWrites;

    /** What follows the digits in the ETag of an object that was uploaded in parts. */
    String parts = "";

    /** Whether every third list is empty. */
    boolean emptiesLists;

    private int lists;

    @Override
    public boolean hasOpaqueVersion(Listed object) {
        return isEncrypted;
    }

    private String versionOf(byte[] bytes) {
        return isEncrypted
                ? "0".repeat(32)
                : HexFormat.of().formatHex(ExportLayout.md5(bytes).unsafeArray());
    }

    @Override
    public List<Listed> list(String prefix, String after) {
        return objects.tailMap(after, false).keySet().stream()
                .filter(key -> key.startsWith(prefix))
                .limit(emptiesLists && ++lists % 3 == 0 ? 0 : LIST_MAX)
                .flatMap(key -> find(key).stream())
                .toList();
    }

    @Override
    public Optional<Listed> find(String key) {
        return Optional.ofNullable(objects.get(key))
                .map(bytes -> new Listed(key, bytes.length, versionOf(bytes) + parts));
    }

    @Override
    public byte[] read(Listed object, long offset, int length) throws IOException {
        if (offset >= failsFrom) {
            throw new IOException("the bucket is away");
        }
        byte[] answer =
                Arrays.copyOfRange(
                        Objects.requireNonNull(objects.get(object.key())),
                        (int) offset,
                        (int) offset + length);
        fault.apply(++reads, answer);
        return answer;
    }

    @Override
    public void write(String key, byte[] content, ImportExportSpec.Sse sse) throws IOException {
        writeFault.apply(++writes, content);
        if (!dropsWrites || writes % 2 == 0) {
            objects.put(key, content);
        }
    }
}
