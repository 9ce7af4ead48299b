package dev.stator.storageengine.disk;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** The bytes of a simulated file: in the page cache, on the device, and the writes in between. */
final class SimulatedContent {

    private sealed interface Change {
        void applyTo(SimulatedBytes target);

        record Write(int position, byte[] bytes) implements Change {
            @Override
            public void applyTo(SimulatedBytes target) {
                target.write(position, bytes, 0, bytes.length);
            }
        }

        record Truncate(int size) implements Change {
            @Override
            public void applyTo(SimulatedBytes target) {
                target.truncate(size);
            }
        }
    }

    private final SimulatedBytes cached = new SimulatedBytes();
    private final SimulatedBytes durable = new SimulatedBytes();
    private final List<Change> unsynced = new ArrayList<>();
    // Set once the cache holds what no sync will ever write: it then differs from the device.
    private boolean forgotten;

    int size() {
        return cached.size();
    }

    /** Fills the target with what a running process reads, below {@link #size}. */
    void read(int position, ByteBuffer target) {
        cached.read(position, target);
    }

    void write(int position, byte[] bytes) {
        change(new Change.Write(position, bytes));
    }

    void truncate(int size) {
        change(new Change.Truncate(size));
    }

    private void change(Change change) {
        change.applyTo(cached);
        unsynced.add(change);
    }

    void sync() {
        unsynced.forEach(change -> change.applyTo(durable));
        unsynced.clear();
    }

    /** Simulates a failed sync: the writes stay in the cache, and count as written. */
    void forgetUnsynced() {
        forgotten |= !unsynced.isEmpty();
        unsynced.clear();
    }

    void flipBit(long bit) {
        int index = Math.toIntExact(bit / Byte.SIZE);
        if (index >= cached.size()) {
            throw new IllegalArgumentException("bit " + bit + " of " + cached.size() + " bytes");
        }
        byte mask = (byte) (1 << (bit % Byte.SIZE));
        cached.flip(index, mask);
        if (index < durable.size()) {
            durable.flip(index, mask);
        }
    }

    void crash(RandomGenerator choices) {
        switch (choices.nextInt(4)) {
            case 0 -> {}
            case 1 -> unsynced.forEach(change -> change.applyTo(durable));
            case 2 -> keepPrefix(choices);
            default -> keepSectors(choices);
        }
        loseUnsynced();
    }

    private void keepPrefix(RandomGenerator choices) {
        int whole = choices.nextInt(unsynced.size() + 1);
        unsynced.subList(0, whole).forEach(change -> change.applyTo(durable));
        if (whole < unsynced.size() && unsynced.get(whole) instanceof Change.Write torn) {
            int kept = choices.nextInt(torn.bytes.length + 1);
            durable.write(torn.position, torn.bytes, 0, kept);
        }
    }

    private void keepSectors(RandomGenerator choices) {
        for (Change change : unsynced) {
            switch (change) {
                case Change.Write write -> keepSectors(write, choices);
                case Change.Truncate truncate -> {
                    if (choices.nextBoolean()) {
                        truncate.applyTo(durable);
                    }
                }
            }
        }
    }

    private void keepSectors(Change.Write write, RandomGenerator choices) {
        int from = 0;
        while (from < write.bytes.length) {
            int position = write.position + from;
            int sectorEnd =
                    (position / SimulatedDisk.SECTOR_BYTES + 1) * SimulatedDisk.SECTOR_BYTES;
            int length = Math.min(sectorEnd - position, write.bytes.length - from);
            if (choices.nextBoolean()) {
                durable.write(position, write.bytes, from, length);
            }
            from += length;
        }
    }

    void loseUnsynced() {
        if (forgotten || !unsynced.isEmpty()) {
            unsynced.clear();
            cached.copyFrom(durable);
            forgotten = false;
        }
    }

    SimulatedContent copyOfDurable() {
        SimulatedContent copy = new SimulatedContent();
        copy.durable.copyFrom(durable);
        copy.cached.copyFrom(durable);
        return copy;
    }
}
