package dev.stator.archive.objects;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/** Counts the requests to an object store, and their bytes. */
public final class CountingObjectStore implements ObjectStore {
    /** The kinds of requests. */
    public enum Request {
        CREATE,
        READ,
        LIST,
        DELETE
    }

    private interface Call<T> {
        T run() throws IOException;
    }

    private final ObjectStore store;
    private final AtomicLongArray requests = new AtomicLongArray(Request.values().length);
    private final AtomicLong failures = new AtomicLong();
    private final AtomicLong writtenBytes = new AtomicLong();
    private final AtomicLong readBytes = new AtomicLong();

    public CountingObjectStore(ObjectStore store) {
        this.store = store;
    }

    @SuppressWarnings("EnumOrdinal")
    public long requests(Request kind) {
        return requests.get(kind.ordinal());
    }

    /** Returns the number of requests that the store has not answered. */
    public long failures() {
        return failures.get();
    }

    public long writtenBytes() {
        return writtenBytes.get();
    }

    public long readBytes() {
        return readBytes.get();
    }

    @Override
    public boolean create(String name, byte[] bytes) throws IOException {
        boolean isOwn = count(Request.CREATE, () -> store.create(name, bytes));
        writtenBytes.addAndGet(bytes.length);
        return isOwn;
    }

    @Override
    public byte[] read(String name) throws IOException {
        return countRead(() -> store.read(name));
    }

    @Override
    public byte[] read(String name, long offset, int length) throws IOException {
        return countRead(() -> store.read(name, offset, length));
    }

    @Override
    public List<Listed> list(String prefix, String after, int limit) throws IOException {
        return count(Request.LIST, () -> store.list(prefix, after, limit));
    }

    @Override
    public void delete(String name) throws IOException {
        count(
                Request.DELETE,
                () -> {
                    store.delete(name);
                    return name;
                });
    }

    private byte[] countRead(Call<byte[]> read) throws IOException {
        byte[] bytes = count(Request.READ, read);
        readBytes.addAndGet(bytes.length);
        return bytes;
    }

    @SuppressWarnings("EnumOrdinal")
    private <T> T count(Request kind, Call<T> call) throws IOException {
        requests.incrementAndGet(kind.ordinal());
        try {
            return call.run();
        } catch (MissingObjectException | DamagedObjectException answer) {
            throw answer;
        } catch (IOException e) {
            failures.incrementAndGet();
            throw e;
        }
    }
}
