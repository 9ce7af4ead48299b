package dev.stator.storage.transfer;

import dev.stator.core.transfer.TransferSpec;
import java.io.IOException;
import java.util.Arrays;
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

    @Override
    public List<Listed> list(String prefix, String after) {
        return objects.tailMap(after, false).keySet().stream()
                .filter(key -> key.startsWith(prefix))
                .limit(LIST_MAX)
                .flatMap(key -> find(key).stream())
                .toList();
    }

    @Override
    public Optional<Listed> find(String key) {
        return Optional.ofNullable(objects.get(key))
                .map(bytes -> new Listed(key, bytes.length, "v" + Arrays.hashCode(bytes)));
    }

    @Override
    public byte[] read(Listed object, long offset, int length) throws IOException {
        if (offset >= failsFrom) {
            throw new IOException("the bucket is away");
        }
        return Arrays.copyOfRange(
                Objects.requireNonNull(objects.get(object.key())),
                (int) offset,
                (int) offset + length);
    }

    @Override
    public void write(String key, byte[] content, TransferSpec.Sse sse) {
        objects.put(key, content);
    }
}
