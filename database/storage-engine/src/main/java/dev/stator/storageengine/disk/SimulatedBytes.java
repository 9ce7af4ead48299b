package dev.stator.storageengine.disk;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A growing sequence of bytes; what lies between an old and a new end reads as zeros.
 *
 * <p>A page whose bytes are all equal is stored as one byte. Large items of the simulator are such
 * padding, and one history puts gigabytes of it into WALs and backlogs.
 */
final class SimulatedBytes {
    private static final int PAGE_BYTES = 4 << 10;

    /** Each has {@link #PAGE_BYTES} or one byte. The last one has zeros beyond the size. */
    private final List<byte[]> pages = new ArrayList<>();

    private int size;

    int size() {
        return size;
    }

    /** Fills the target with bytes that lie below the size. */
    void read(int position, ByteBuffer target) {
        int at = position;
        while (target.hasRemaining()) {
            int offset = at % PAGE_BYTES;
            int length = Math.min(PAGE_BYTES - offset, target.remaining());
            byte[] page = pages.get(at / PAGE_BYTES);
            if (page.length < PAGE_BYTES && target.hasArray()) {
                int from = target.arrayOffset() + target.position();
                Arrays.fill(target.array(), from, from + length, page[0]);
                target.position(target.position() + length);
            } else {
                target.put(expanded(page), offset, length);
            }
            at += length;
        }
    }

    void write(int position, byte[] source, int from, int length) {
        if (length == 0) {
            return;
        }
        size = Math.max(size, Math.addExact(position, length));
        while (pages.size() < Math.ceilDiv(size, PAGE_BYTES)) {
            pages.add(new byte[1]);
        }
        int done = 0;
        while (done < length) {
            int offset = (position + done) % PAGE_BYTES;
            int part = Math.min(PAGE_BYTES - offset, length - done);
            writePage((position + done) / PAGE_BYTES, offset, source, from + done, part);
            done += part;
        }
    }

    private void writePage(int index, int offset, byte[] source, int from, int length) {
        if (length == PAGE_BYTES && isUniform(source, from)) {
            pages.set(index, new byte[] {source[from]});
            return;
        }
        byte[] page = expanded(pages.get(index));
        System.arraycopy(source, from, page, offset, length);
        pages.set(index, isUniform(page, 0) ? new byte[] {page[0]} : page);
    }

    private static boolean isUniform(byte[] bytes, int from) {
        int end = from + PAGE_BYTES;
        return Arrays.equals(bytes, from, end - 1, bytes, from + 1, end);
    }

    private static byte[] expanded(byte[] page) {
        if (page.length == PAGE_BYTES) {
            return page;
        }
        byte[] whole = new byte[PAGE_BYTES];
        Arrays.fill(whole, page[0]);
        return whole;
    }

    void truncate(int newSize) {
        if (newSize < size) {
            pages.subList(Math.ceilDiv(newSize, PAGE_BYTES), pages.size()).clear();
            int rest = Math.floorMod(-newSize, PAGE_BYTES);
            write(newSize, new byte[rest], 0, rest);
            size = newSize;
        }
    }

    /** Flips the bits of a mask in one byte below the size. */
    void flip(int position, byte mask) {
        byte[] one = new byte[1];
        read(position, ByteBuffer.wrap(one));
        one[0] ^= mask;
        write(position, one, 0, 1);
    }

    void copyFrom(SimulatedBytes other) {
        pages.clear();
        other.pages.forEach(page -> pages.add(page.clone()));
        size = other.size;
    }
}
