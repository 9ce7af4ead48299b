package dev.stator.archive.compaction;

import dev.stator.archive.log.LogObjectName;
import dev.stator.archive.manifest.Manifests;
import dev.stator.archive.objects.DamagedObjectException;
import dev.stator.archive.objects.MissingObjectException;
import dev.stator.archive.objects.ObjectStore;
import dev.stator.archive.sortedrun.Epoch;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.AccessDeniedException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Wraps an epoch's object store, and reports an object as damaged once its reads have failed for
 * five minutes while manifests were readable. Only a read shows that the store works: one that
 * refuses all reads may still list and create. A wrong key, a refused access and a timeout do not
 * count, since the object is intact once the operator has removed their cause.
 */
public final class UnreadableObjects implements ObjectStore {
    private static final long STRIKE_MICROS = TimeUnit.SECONDS.toMicros(30);

    /**
     * The failures in a row after which an object is damaged. They are counted, so that a clock
     * that jumps does not shorten the wait.
     */
    private static final int STRIKES_MAX = 10;

    private static final int FAILURES_MAX = 2048;
    private static final long WHOLE = -1;

    private final Epoch epoch;
    private final ObjectStore store;
    private final LongSupplier clockMicros;
    private final SequencedMap<ReadPosition, Failure> failures = new LinkedHashMap<>();

    /** Where a read begins. A bad sector fails only the reads that touch it. */
    private record ReadPosition(String name, long offset) {}

    private record Failure(int strikes, long lastMicros) {}

    private interface Read {
        byte[] run() throws IOException;
    }

    public UnreadableObjects(Epoch epoch, LongSupplier clockMicros) {
        this.epoch = epoch;
        this.store = epoch.store();
        this.clockMicros = clockMicros;
    }

    @Override
    public byte[] read(String name) throws IOException {
        return monitor(new ReadPosition(name, WHOLE), () -> store.read(name));
    }

    @Override
    public byte[] read(String name, long offset, int length) throws IOException {
        return monitor(new ReadPosition(name, offset), () -> store.read(name, offset, length));
    }

    private byte[] monitor(ReadPosition position, Read read) throws IOException {
        try {
            byte[] bytes = read.run();
            failures.remove(position);
            return bytes;
        } catch (MissingObjectException
                | DamagedObjectException
                | AccessDeniedException
                | InterruptedIOException e) {
            throw e;
        } catch (IOException e) {
            if (isOwn(position.name()) && strike(position) >= STRIKES_MAX) {
                // The caller reads the whole object next, which need not wait as long again.
                failures.putLast(
                        new ReadPosition(position.name(), WHOLE),
                        new Failure(STRIKES_MAX, clockMicros.getAsLong()));
                throw damage(position.name(), e);
            }
            throw e;
        }
    }

    /** Returns the exception for an unreadable object that now counts as damaged. */
    public static DamagedObjectException damage(String name, IOException failure) {
        return new DamagedObjectException(
                name, "it has been unreadable for minutes: " + failure.getMessage());
    }

    /** Returns the objects that count as damaged. */
    public Set<String> names() {
        return failures.entrySet().stream()
                .filter(each -> each.getValue().strikes() >= STRIKES_MAX)
                .map(each -> each.getKey().name())
                .collect(Collectors.toSet());
    }

    private boolean isOwn(String name) {
        return name.startsWith(epoch.prefix()) || LogObjectName.parse(name).isPresent();
    }

    /** Notes a failure, and returns the strikes in a row. */
    private int strike(ReadPosition position) {
        long nowMicros = clockMicros.getAsLong();
        Failure last = failures.get(position);
        if (last != null && Math.abs(nowMicros - last.lastMicros()) < STRIKE_MICROS) {
            return last.strikes();
        }
        int strikes = last != null && readsOtherThan(position.name()) ? last.strikes() + 1 : 0;
        failures.putLast(position, new Failure(strikes, nowMicros));
        while (failures.size() > FAILURES_MAX) {
            failures.pollFirstEntry();
        }
        return strikes;
    }

    private boolean readsOtherThan(String name) {
        Manifests manifests = new Manifests(epoch);
        try {
            for (long number : manifests.numbersAbove(0).reversed()) {
                if (!name.startsWith(manifests.nameOf(number))) {
                    manifests.read(number);
                    return true;
                }
            }
            return false;
        } catch (IOException _) {
            // The caller reports the failure of its own read.
            return false;
        }
    }

    @Override
    public boolean create(String name, byte[] bytes) throws IOException {
        return store.create(name, bytes);
    }

    @Override
    public List<Listed> list(String prefix, String after, int limit) throws IOException {
        return store.list(prefix, after, limit);
    }

    @Override
    public void delete(String name) throws IOException {
        store.delete(name);
    }
}
