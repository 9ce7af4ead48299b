package dev.stator.storageengine.changelog;

import dev.stator.storageengine.disk.DiskFile;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;

/** Stands for a file that another program has removed. Readers find all its blocks damaged. */
record MissingFile(String name) implements DiskFile {
    @Override
    public long size() {
        return 0;
    }

    @Override
    public void read(ByteBuffer target, long position) throws IOException {
        throw new EOFException(name);
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
        throw new NoSuchFileException(name);
    }

    @Override
    public void truncate(long size) throws IOException {
        throw new NoSuchFileException(name);
    }

    @Override
    public void sync() throws IOException {
        throw new NoSuchFileException(name);
    }

    @Override
    public void close() {}
}
