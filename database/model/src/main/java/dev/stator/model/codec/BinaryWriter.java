package dev.stator.model.codec;

import dev.stator.model.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Appends to a growing array. Fixed-width integers are big-endian; varints are little-endian groups
 * of seven bits (LEB128), at most ten bytes. Owned by one thread; {@link #reset} prepares it for
 * the next message.
 */
public final class BinaryWriter {
    private static final VarHandle INT =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final int MAX_VARINT_BYTES = 10;
    private static final int DEFAULT_CAPACITY = 256;

    private byte[] buffer;
    private int size;

    public BinaryWriter() {
        this(DEFAULT_CAPACITY);
    }

    public BinaryWriter(int capacity) {
        buffer = new byte[capacity];
    }

    /** The number of bytes written. */
    public int size() {
        return size;
    }

    /** Forgets what was written and keeps the memory. */
    public void reset() {
        size = 0;
    }

    public byte[] toByteArray() {
        return Arrays.copyOf(buffer, size);
    }

    /**
     * Returns the written bytes, without a copy if they fill the array. Nothing may be written
     * afterwards.
     */
    public byte[] finish() {
        return size == buffer.length ? buffer : toByteArray();
    }

    public Bytes toBytes() {
        return Bytes.wrap(toByteArray());
    }

    /**
     * Returns the backing array, whose first {@link #size} bytes are valid until the next write.
     * The caller must not change it.
     */
    public byte[] unsafeArray() {
        return buffer;
    }

    public void writeByte(int value) {
        reserve(1);
        buffer[size++] = (byte) value;
    }

    public void writeBoolean(boolean value) {
        writeByte(value ? 1 : 0);
    }

    public void writeFixed32(int value) {
        reserve(Integer.BYTES);
        INT.set(buffer, size, value);
        size += Integer.BYTES;
    }

    public void writeFixed64(long value) {
        reserve(Long.BYTES);
        LONG.set(buffer, size, value);
        size += Long.BYTES;
    }

    /**
     * Overwrites four bytes that were written before: a length or checksum that is known only
     * afterwards.
     */
    public void setFixed32(int position, int value) {
        checkWritten(position, Integer.BYTES);
        INT.set(buffer, position, value);
    }

    private void checkWritten(int position, int length) {
        if (position < 0 || position > size - length) {
            throw new IndexOutOfBoundsException("nothing written at " + position + " of " + size);
        }
    }

    /** Writes an unsigned value; negative ones take ten bytes. */
    public void writeVarint(long value) {
        reserve(MAX_VARINT_BYTES);
        byte[] bytes = buffer;
        int at = size;
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            bytes[at++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        bytes[at] = (byte) rest;
        size = at + 1;
    }

    /** Writes a signed value; small magnitudes of either sign are short. */
    public void writeZigzag(long value) {
        writeVarint((value << 1) ^ (value >> 63));
    }

    /** Writes the bytes alone, without a length. */
    public void writeRaw(byte[] bytes, int from, int length) {
        reserve(length);
        System.arraycopy(bytes, from, buffer, size, length);
        size += length;
    }

    public void writeRaw(byte[] bytes) {
        writeRaw(bytes, 0, bytes.length);
    }

    /** Writes a length and the bytes. */
    public void writeBytes(byte[] bytes) {
        writeVarint(bytes.length);
        writeRaw(bytes, 0, bytes.length);
    }

    public void writeBytes(Bytes bytes) {
        writeBytes(bytes.unsafeArray());
    }

    /** Writes the length of the UTF-8 form and the UTF-8 form. */
    public void writeString(String text) {
        writeBytes(text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Ensures space for this many more bytes. One call before a large output avoids repeated
     * doubling and copying.
     */
    public void reserve(int more) {
        if (more > buffer.length - size) {
            grow(more);
        }
    }

    private void grow(int more) {
        int needed = Math.addExact(size, more);
        int doubled = (int) Math.min((long) buffer.length * 2, Integer.MAX_VALUE - 16);
        byte[] larger = new byte[Math.max(needed, doubled)];
        System.arraycopy(buffer, 0, larger, 0, size);
        buffer = larger;
    }
}
