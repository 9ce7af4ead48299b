package dev.stator.storageengine.disk;

import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A directory in memory, for a node that keeps nothing after its process ends. */
public final class MemoryDisk implements Disk {
    private final TreeMap<String, Content> files = new TreeMap<>();
    private final TreeMap<String, MemoryDisk> directories = new TreeMap<>();

    private static final class Content {
        private byte[] bytes = {};
    }

    @Override
    public List<String> list() {
        List<String> names = new ArrayList<>(files.keySet());
        names.addAll(directories.keySet());
        names.sort(null);
        return names;
    }

    @Override
    public DiskFile create(String name) throws IOException {
        if (files.containsKey(name) || directories.containsKey(name)) {
            throw new FileAlreadyExistsException(name);
        }
        files.put(name, new Content());
        return open(name);
    }

    @Override
    public DiskFile open(String name) throws IOException {
        return new OpenFile(name, existing(name, files.get(name)));
    }

    @Override
    public DiskFile openForPages(String name) throws IOException {
        return open(name);
    }

    private static Content existing(String name, @Nullable Content content) throws IOException {
        if (content == null) {
            throw new FileNotFoundException(name);
        }
        return content;
    }

    @Override
    public void delete(String name) throws IOException {
        existing(name, files.remove(name));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        files.put(to, existing(from, files.remove(from)));
    }

    @Override
    public void syncDirectory() {}

    @Override
    public Disk subdirectory(String name) throws IOException {
        if (files.containsKey(name)) {
            throw new FileAlreadyExistsException(name);
        }
        return directories.computeIfAbsent(name, _ -> new MemoryDisk());
    }

    @Override
    public void close() {}

    private record OpenFile(String name, Content content) implements DiskFile {
        @Override
        public long size() {
            return content.bytes.length;
        }

        @Override
        public void read(ByteBuffer target, long position) throws IOException {
            if (position + target.remaining() > size()) {
                throw new EOFException(name + " ends at byte " + size());
            }
            target.put(content.bytes, (int) position, target.remaining());
        }

        @Override
        public void write(ByteBuffer source, long position) {
            int length = source.remaining();
            int end = Math.toIntExact(position + length);
            if (end > content.bytes.length) {
                content.bytes = Arrays.copyOf(content.bytes, end);
            }
            source.get(content.bytes, (int) position, length);
        }

        @Override
        public void truncate(long size) {
            if (size < content.bytes.length) {
                content.bytes = Arrays.copyOf(content.bytes, (int) size);
            }
        }

        @Override
        public void sync() {}

        @Override
        public void close() {}
    }
}
