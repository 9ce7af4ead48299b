package dev.stator.storagenode.shard.scrub;

import dev.stator.model.Bytes;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.scrub.ScrubMessage.Digest;
import dev.stator.protocol.scrub.ScrubMessage.RowDigest;
import dev.stator.protocol.store.StoreRange;
import dev.stator.storagenode.partition.PartitionHost.Collector;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Digests the rows of one range. One thread at a time uses it. */
final class Digester implements Collector {
    /** The end of the last range of a replica. */
    static final Bytes END = Bytes.wrap(new byte[] {(byte) 0xFF});

    /** Bounds the keys and digests in one message. */
    static final int LISTED_BYTES_MAX = 128 << 10;

    /** A digest is the start of a SHA-256. */
    private static final int DIGEST_BYTES = 16;

    private final int bytesMax;
    private final boolean ofEachRow;
    private final MessageDigest sha = sha256();
    private final ByteBuffer lengths = ByteBuffer.allocate(2 * Integer.BYTES);
    private final List<RowDigest> rows = new ArrayList<>();
    private long bytes;
    private long listedBytes;
    private byte[] lastKey = {};

    /** The digest of the items, which come first. It is null until they have ended. */
    private @Nullable Bytes ofItems;

    Digester(int bytesMax, boolean ofEachRow) {
        this.bytesMax = bytesMax;
        this.ofEachRow = ofEachRow;
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    @Override
    public boolean collect(byte[] key, byte[] value) {
        if (!StoreKey.isItem(key)) {
            endItems();
        }
        sha.update(lengths.clear().putInt(key.length).putInt(value.length).array());
        sha.update(key);
        sha.update(value);
        if (ofEachRow) {
            rows.add(new RowDigest(Bytes.wrap(key), takeDigest()));
            listedBytes += key.length + DIGEST_BYTES;
        }
        bytes += key.length + value.length;
        lastKey = key;
        return !isFull();
    }

    private Bytes endItems() {
        if (ofItems == null) {
            ofItems = takeDigest();
        }
        return ofItems;
    }

    boolean isFull() {
        return bytes > 0 && (bytes >= bytesMax || listedBytes >= LISTED_BYTES_MAX);
    }

    private Bytes takeDigest() {
        return Bytes.copyOf(sha.digest(), 0, DIGEST_BYTES);
    }

    /** Returns the result, with the digest of the position's state. */
    Digest finish(byte[] state) {
        Bytes items = endItems();
        Bytes ofOthers = takeDigest();
        sha.update(state);
        Bytes to = isFull() ? Bytes.wrap(StoreRange.after(lastKey)) : END;
        return new Digest(to, bytes, takeDigest(), items, ofOthers, rows);
    }
}
