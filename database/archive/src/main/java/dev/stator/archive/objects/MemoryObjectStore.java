package dev.stator.archive.objects;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;

/** An object store on the heap. */
public final class MemoryObjectStore implements ObjectStore {
    private final ConcurrentSkipListMap<String, byte[]> objects = new ConcurrentSkipListMap<>();

    @Override
    public boolean create(String name, byte[] bytes) {
        ObjectNames.checkCreate(name, bytes);
        byte[] present = objects.putIfAbsent(name, bytes);
        return present == null || Arrays.equals(present, bytes);
    }

    @Override
    public byte[] read(String name) throws IOException {
        ObjectNames.check(name);
        return find(name).clone();
    }

    @Override
    public byte[] read(String name, long offset, int length) throws IOException {
        ObjectNames.checkRange(name, offset, length);
        byte[] bytes = find(name);
        if (offset > bytes.length - length) {
            throw DamagedObjectException.endsBefore(name, offset + length);
        }
        return Arrays.copyOfRange(bytes, (int) offset, (int) offset + length);
    }

    @Override
    public List<Listed> list(String prefix, String after, int limit) {
        ObjectNames.checkList(prefix, limit);
        boolean fromPrefix = after.compareTo(prefix) < 0;
        return objects.tailMap(fromPrefix ? prefix : after, fromPrefix).entrySet().stream()
                .takeWhile(object -> object.getKey().startsWith(prefix))
                .limit(limit)
                .map(object -> new Listed(object.getKey(), object.getValue().length))
                .toList();
    }

    @Override
    public void delete(String name) {
        ObjectNames.check(name);
        objects.remove(name);
    }

    private byte[] find(String name) throws MissingObjectException {
        byte[] bytes = objects.get(name);
        if (bytes == null) {
            throw new MissingObjectException(name);
        }
        return bytes;
    }
}
