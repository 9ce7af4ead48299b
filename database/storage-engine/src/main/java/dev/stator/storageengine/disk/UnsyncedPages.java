package dev.stator.storageengine.disk;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * What was written to a file of a {@link VolatileDisk} and not synced. As systems do, it can write
 * a page to the device early, whatever was written before it.
 */
final class UnsyncedPages {
    private static final int PAGE_BYTES = DiskFile.PAGE_BYTES;

    /** One in this many writes sends a page to the device early. */
    private static final int EARLY_WRITE_ONE_IN = 8;

    private final RandomGenerator random;
    private final TreeMap<Long, byte[]> pages = new TreeMap<>();
    private boolean opened;
    private long size;

    /** Below this offset the device has the file's content, except for the unsynced pages. */
    private long deviceEnd;

    private String deviceName;

    UnsyncedPages(String deviceName, RandomGenerator random) {
        this.deviceName = deviceName;
        this.random = random;
    }

    /** Returns the name that the file has on the device. */
    synchronized String deviceName() {
        return deviceName;
    }

    synchronized void renamed(String to) {
        deviceName = to;
    }

    synchronized void open(DiskFile device) throws IOException {
        if (!opened) {
            opened = true;
            size = device.size();
            deviceEnd = size;
        }
    }

    synchronized long size() {
        return size;
    }

    synchronized void read(DiskFile device, ByteBuffer target, long position) throws IOException {
        if (position + target.remaining() > size) {
            throw new EOFException(device.name() + " ends at byte " + size);
        }
        long at = position;
        while (target.hasRemaining()) {
            int from = (int) (at % PAGE_BYTES);
            int length = Math.min(PAGE_BYTES - from, target.remaining());
            byte[] page = pages.get(at / PAGE_BYTES);
            target.put(page == null ? load(device, at / PAGE_BYTES) : page, from, length);
            at += length;
        }
    }

    private byte[] load(DiskFile device, long number) throws IOException {
        byte[] page = new byte[PAGE_BYTES];
        long start = number * PAGE_BYTES;
        int length = Math.clamp(deviceEnd - start, 0, PAGE_BYTES);
        device.read(ByteBuffer.wrap(page, 0, length), start);
        return page;
    }

    private byte[] toChange(DiskFile device, long number) throws IOException {
        byte[] page = pages.get(number);
        if (page == null) {
            page = load(device, number);
            pages.put(number, page);
        }
        return page;
    }

    synchronized void write(DiskFile device, ByteBuffer source, long position) throws IOException {
        long at = position;
        while (source.hasRemaining()) {
            int from = (int) (at % PAGE_BYTES);
            int length = Math.min(PAGE_BYTES - from, source.remaining());
            source.get(toChange(device, at / PAGE_BYTES), from, length);
            at += length;
        }
        size = Math.max(size, at);
    }

    /** Now and then writes one page of a range that was just changed. */
    synchronized void writeEarly(DiskFile device, long from, long to) throws IOException {
        if (to > from && random.nextInt(EARLY_WRITE_ONE_IN) == 0) {
            writePage(device, random.nextLong(from, to) / PAGE_BYTES);
        }
    }

    private void writePage(DiskFile device, long number) throws IOException {
        long start = number * PAGE_BYTES;
        int length = (int) Math.min(PAGE_BYTES, size - start);
        device.write(ByteBuffer.wrap(toChange(device, number), 0, length), start);
    }

    synchronized void truncate(DiskFile device, long newSize) throws IOException {
        if (newSize >= size) {
            return;
        }
        int kept = (int) (newSize % PAGE_BYTES);
        if (kept > 0) {
            Arrays.fill(toChange(device, newSize / PAGE_BYTES), kept, PAGE_BYTES, (byte) 0);
        }
        pages.tailMap((newSize + PAGE_BYTES - 1) / PAGE_BYTES).clear();
        size = newSize;
        deviceEnd = Math.min(deviceEnd, newSize);
    }

    synchronized void sync(DiskFile device) throws IOException {
        if (device.size() > deviceEnd) {
            device.truncate(deviceEnd);
        }
        for (long number : pages.keySet()) {
            writePage(device, number);
        }
        device.sync();
        pages.clear();
        deviceEnd = size;
    }
}
