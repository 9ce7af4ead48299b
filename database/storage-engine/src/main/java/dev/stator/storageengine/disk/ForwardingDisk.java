package dev.stator.storageengine.disk;

import java.io.IOException;
import java.util.List;

/**
 * Forwards every call to another directory. Subclasses wrap the files that it opens, and may
 * override other calls.
 */
public abstract class ForwardingDisk implements Disk {
    protected final Disk disk;

    protected ForwardingDisk(Disk disk) {
        this.disk = disk;
    }

    /** Wraps a file that was opened. */
    protected abstract DiskFile opened(DiskFile file);

    @Override
    public List<String> list() throws IOException {
        return disk.list();
    }

    @Override
    public DiskFile create(String name) throws IOException {
        return opened(disk.create(name));
    }

    @Override
    public DiskFile open(String name) throws IOException {
        return opened(disk.open(name));
    }

    @Override
    public DiskFile openForPages(String name) throws IOException {
        return opened(disk.openForPages(name));
    }

    @Override
    public DiskFile openUncached(String name) throws IOException {
        return opened(disk.openUncached(name));
    }

    @Override
    public void delete(String name) throws IOException {
        disk.delete(name);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        disk.rename(from, to);
    }

    @Override
    public void syncDirectory() throws IOException {
        disk.syncDirectory();
    }

    @Override
    public Disk subdirectory(String name) throws IOException {
        return disk.subdirectory(name);
    }

    @Override
    public void close() throws IOException {
        disk.close();
    }

    @Override
    public String toString() {
        return disk.toString();
    }
}
