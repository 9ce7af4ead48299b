package dev.stator.archive.importexport;

import dev.stator.interchange.DisplayText;
import dev.stator.interchange.UnreadableFileException;
import dev.stator.protocol.importexport.ImportExportFailure;
import dev.stator.protocol.jobs.FileProgress.Position;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The stored bytes of an object. Ranges are fetched ahead of the reader, so a failed call never
 * passes through a decompressor or a parser, and can be retried.
 *
 * <p>No byte is used before it is checked. Where the object's version is its MD5, that checks the
 * last {@link #AHEAD_BYTES}, which are fetched as a whole. Any other range counts when two reads in
 * a row agree. A run that resumes also checks that the earlier one has read the same bytes.
 */
final class ObjectBytes extends InputStream {
    /** One record must come within this many bytes. */
    static final int AHEAD_BYTES = 8 << 20;

    static final int RANGE_BYTES = 1 << 20;

    /** An object that differs from its MD5 this often is damaged in the bucket. */
    private static final int MISMATCHES_MAX = 10;

    private static final Pattern MD5 = Pattern.compile("\"?(\\p{XDigit}{32})\"?");

    private static final String CHECKSUM = " crc32c=";

    private final Bucket bucket;
    private final Position from;
    private final CRC32C readChecksum = new CRC32C();
    private final CRC32C beforeCheckpoint = new CRC32C();
    private final Bucket.Listed object;
    private final Deque<ByteBuffer> ranges = new ArrayDeque<>();

    /** The ranges that wait for the check of the MD5. */
    private final List<byte[]> tail = new ArrayList<>();

    /** The MD5 of the bytes before the tail. */
    private final MessageDigest digest;

    private long fetchedBytes;
    private long readBytes;
    private int mismatches;

    private byte @Nullable [] unconfirmed;

    /** The expected MD5; empty if the object's version is not its MD5. */
    private String md5;

    /** Whether to ask the bucket next if the version only looks like an MD5. */
    private boolean mayBeOpaque;

    ObjectBytes(Bucket bucket, Bucket.Listed object, Position from) {
        this.from = from;
        this.bucket = bucket;
        this.object = object;
        Matcher tag = MD5.matcher(object.version());
        md5 = tag.matches() ? tag.group(1) : "";
        try {
            this.digest = MessageDigest.getInstance("MD5");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("the JDK has MD5", e);
        }
    }

    static boolean isOf(Bucket.Listed object, Position position) {
        return (position.version() + CHECKSUM).startsWith(object.version() + CHECKSUM);
    }

    /** Returns the version for a checkpoint at {@link #readBytes}. */
    String version(boolean withChecksum) {
        return withChecksum
                ? object.version() + CHECKSUM + readChecksum.getValue()
                : object.version();
    }

    long readBytes() {
        return readBytes;
    }

    /** Returns whether {@link #fetch} must succeed before the next record is read. */
    boolean needsFetch() {
        return fetchedBytes < object.sizeBytes() && available() < AHEAD_BYTES;
    }

    /** Makes one call to the bucket. */
    void fetch() throws IOException {
        if (mayBeOpaque) {
            md5 = bucket.hasOpaqueVersion(object) ? "" : md5;
            mayBeOpaque = false;
            return;
        }
        long offset = fetchedBytes + (long) tail.size() * RANGE_BYTES;
        long leftBytes = object.sizeBytes() - offset;
        byte[] range = bucket.read(object, offset, (int) Math.min(RANGE_BYTES, leftBytes));
        if (!md5.isEmpty() && leftBytes <= AHEAD_BYTES) {
            tail.add(range);
            if (range.length == leftBytes) {
                checkTail();
            }
        } else if (isConfirmed(range)) {
            digest.update(range);
            accept(range);
        }
        if (!needsFetch()
                && fetchedBytes >= from.bytesRead()
                && from.version().contains(CHECKSUM)
                && !from.version().endsWith(CHECKSUM + beforeCheckpoint.getValue())) {
            throw new BucketException(ImportExportFailure.BUCKET_ERROR, readsDiffer());
        }
    }

    private String readsDiffer() {
        return "Two reads of the object '"
                + DisplayText.text(object.key())
                + "' gave different bytes";
    }

    private boolean isConfirmed(byte[] range) throws IOException {
        byte[] before = unconfirmed;
        unconfirmed = Arrays.equals(before, range) ? null : range;
        if (before != null && unconfirmed != null) {
            throw new IOException(readsDiffer());
        }
        return unconfirmed == null;
    }

    private void accept(byte[] range) {
        ranges.add(ByteBuffer.wrap(range));
        beforeCheckpoint.update(
                range, 0, Math.clamp(from.bytesRead() - fetchedBytes, 0, range.length));
        fetchedBytes += range.length;
    }

    private void checkTail() throws IOException {
        List<byte[]> fetched = List.copyOf(tail);
        tail.clear();
        MessageDigest whole;
        try {
            whole = (MessageDigest) digest.clone();
        } catch (CloneNotSupportedException e) {
            throw new IllegalStateException("the JDK's MD5 can be cloned", e);
        }
        fetched.forEach(whole::update);
        if (md5.equalsIgnoreCase(HexFormat.of().formatHex(whole.digest()))) {
            fetched.forEach(this::accept);
            return;
        }
        String reason =
                "The bytes of the object '"
                        + DisplayText.text(object.key())
                        + "' do not match the MD5 in its ETag";
        mismatches++;
        if (mismatches == MISMATCHES_MAX) {
            throw new BucketException(ImportExportFailure.BUCKET_ERROR, reason);
        }
        mayBeOpaque = mismatches == 1;
        if (!mayBeOpaque) {
            throw new IOException(reason);
        }
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] target, int at, int length) throws IOException {
        if (readBytes == object.sizeBytes()) {
            return -1;
        }
        ByteBuffer range = ranges.peek();
        if (range == null) {
            throw new UnreadableFileException(
                    "",
                    "more than "
                            + (AHEAD_BYTES >> 20)
                            + " MiB of the object without the end of an item");
        }
        int count = Math.min(length, range.remaining());
        range.get(target, at, count);
        readBytes += count;
        readChecksum.update(target, at, count);
        if (!range.hasRemaining()) {
            ranges.remove();
        }
        return count;
    }

    @Override
    public int available() {
        return (int) (fetchedBytes - readBytes);
    }
}
