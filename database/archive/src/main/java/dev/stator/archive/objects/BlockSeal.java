package dev.stator.archive.objects;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.github.luben.zstd.ZstdException;
import dev.stator.storageengine.background.BackgroundWork;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Seals the blocks of which objects consist: compresses them, encrypts them where there is a key,
 * and adds a checksum. A block opens only under the name and the <i>position</i> with which it was
 * sealed. The position is any number that tells an object's blocks apart, such as the offset. The
 * same input gives the same bytes. Any thread may call.
 *
 * <pre>
 * flags         1   1: compressed with Zstandard, 2: encrypted
 * plain length  4   big-endian, as all numbers
 * key id        8   if encrypted
 * payload           if encrypted: nonce (12), ciphertext, tag (16)
 * checksum      4   CRC-32C of name, position (8) and all bytes above
 * </pre>
 *
 * The checksum needs no key, so a wrong key is told apart from damage. A block does not hold its
 * own length.
 */
public final class BlockSeal {
    /** Seals without encryption. */
    public static final BlockSeal PLAIN = new BlockSeal(List.of());

    private static final int COMPRESSED = 1;
    private static final int ENCRYPTED = 2;
    private static final int HEAD_BYTES = 1 + Integer.BYTES;
    private static final int CHECKSUM_BYTES = Integer.BYTES;
    private static final int ENCRYPTION_BYTES = Long.BYTES + ArchiveKey.OVERHEAD_BYTES;
    private static final int ZSTD_LEVEL = 1;

    /** Below zero, Zstandard finds repetitions and leaves out the entropy coding of literals. */
    private static final int QUICK_ZSTD_LEVEL = -5;

    /** A sealed block is at most this much longer than its content. */
    public static final int OVERHEAD_BYTES_MAX = HEAD_BYTES + ENCRYPTION_BYTES + CHECKSUM_BYTES;

    private final List<ArchiveKey> keys;
    private final int zstdLevel;
    private final boolean opensPlain;

    /**
     * Creates a seal that encrypts with the first key. It opens blocks of every key, and
     * unencrypted blocks.
     */
    public BlockSeal(List<ArchiveKey> keys) {
        this(keys, ZSTD_LEVEL, true);
    }

    private BlockSeal(List<ArchiveKey> keys, int zstdLevel, boolean opensPlain) {
        this.keys = List.copyOf(keys);
        this.zstdLevel = zstdLevel;
        this.opensPlain = opensPlain;
    }

    /**
     * Returns a seal with the same keys that is faster and compresses less, for short-lived
     * objects.
     */
    public BlockSeal quick() {
        return new BlockSeal(keys, QUICK_ZSTD_LEVEL, opensPlain);
    }

    /** Returns a seal that refuses blocks without encryption, which need no key to be forged. */
    public BlockSeal encryptedOnly() {
        return new BlockSeal(keys, zstdLevel, false);
    }

    /** Returns the identifier of the key that seals; empty without one. */
    public String keyId() {
        return encrypts() ? HexFormat.of().toHexDigits(keys.getFirst().id()) : "";
    }

    /** Returns a text that is the same only for seals that open the same blocks. */
    public String fingerprint() {
        return keys.stream().map(ArchiveKey::id).sorted().toList() + " " + opensPlain;
    }

    private boolean encrypts() {
        return !keys.isEmpty();
    }

    public byte[] seal(String name, long position, byte[] plain) {
        return seal(name, position, plain, 0, plain.length);
    }

    public byte[] seal(String name, long position, byte[] plain, int offset, int length) {
        BackgroundWork.yieldIfDue();
        try (Compressor compressor = Compressor.borrow()) {
            ByteBuffer compressed = compressor.compress(plain, offset, length, zstdLevel);
            return frame(
                    name,
                    position,
                    compressed.remaining() < length
                            ? compressed
                            : ByteBuffer.wrap(plain, offset, length),
                    length);
        }
    }

    /** Builds a block. The payload counts as compressed if it is shorter than the content. */
    private byte[] frame(String name, long position, ByteBuffer payload, int length) {
        boolean compressed = payload.remaining() < length;
        int flags = (compressed ? COMPRESSED : 0) | (encrypts() ? ENCRYPTED : 0);
        int overhead = OVERHEAD_BYTES_MAX - (encrypts() ? 0 : ENCRYPTION_BYTES);
        ByteBuffer block = ByteBuffer.allocate(payload.remaining() + overhead);
        block.put((byte) flags).putInt(length);
        if (encrypts()) {
            ArchiveKey key = keys.getFirst();
            block.putLong(key.id())
                    .put(key.encrypt(name, context(position, flags, length), payload));
        } else {
            block.put(payload);
        }
        return block.putInt(checksum(name, position, block.slice(0, block.position()))).array();
    }

    /** Opens a block that fills the array. */
    public byte[] open(String name, long position, byte[] sealed, int plainBytesMax)
            throws IOException {
        return open(name, position, ByteBuffer.wrap(sealed), plainBytesMax);
    }

    /**
     * Returns the content of the block that is the remainder of a buffer on the heap.
     *
     * @throws DamagedObjectException if the block is not what was sealed for this name and
     *     position, or its content is longer than {@code plainBytesMax}
     * @throws WrongKeyException if it is intact, and its key is not among this seal's
     */
    public byte[] open(String name, long position, ByteBuffer sealed, int plainBytesMax)
            throws IOException {
        BackgroundWork.yieldIfDue();
        int end = sealed.remaining() - CHECKSUM_BYTES;
        if (end < HEAD_BYTES) {
            throw damaged(name, position, "is cut short");
        }
        ByteBuffer block = sealed.slice(sealed.position(), end);
        if (sealed.slice().getInt(end) != checksum(name, position, block.duplicate())) {
            throw damaged(name, position, "fails its checksum");
        }
        int flags = block.get();
        int length = block.getInt();
        if ((flags & ~(COMPRESSED | ENCRYPTED)) != 0 || length < 0 || length > plainBytesMax) {
            throw damaged(name, position, "has the flags " + flags + " and " + length + " bytes");
        }
        if ((flags & ENCRYPTED) != 0) {
            if (block.remaining() < ENCRYPTION_BYTES) {
                throw damaged(name, position, "is cut short");
            }
            block =
                    key(name, block.getLong())
                            .decrypt(name, context(position, flags, length), block);
        } else if (!opensPlain) {
            throw new WrongKeyException(
                    "the object "
                            + name
                            + " is not encrypted, and the key file says encrypted-only");
        }
        byte[] plain = new byte[length];
        if ((flags & COMPRESSED) != 0 ? !decompress(block, plain) : block.remaining() != length) {
            throw damaged(name, position, "does not hold the " + length + " bytes that it names");
        }
        if ((flags & COMPRESSED) == 0) {
            block.get(plain);
        }
        return plain;
    }

    private ArchiveKey key(String name, long id) throws WrongKeyException {
        for (ArchiveKey key : keys) {
            if (key.id() == id) {
                return key;
            }
        }
        String cause = encrypts() ? "the key file lacks that key" : "no key file is configured";
        throw new WrongKeyException(
                "the object %s is encrypted with the key %016x, and %s".formatted(name, id, cause));
    }

    private static boolean decompress(ByteBuffer from, byte[] to) {
        try (Compressor compressor = Compressor.borrow()) {
            return to.length == compressor.decompress(from, to);
        } catch (ZstdException _) {
            return false;
        }
    }

    private static byte[] context(long position, int flags, int length) {
        ByteBuffer context = ByteBuffer.allocate(Long.BYTES + HEAD_BYTES);
        return context.putLong(position).put((byte) flags).putInt(length).array();
    }

    /** Returns the length of the block with which some bytes begin, or zero if no checksum fits. */
    public static int lengthOf(String name, long position, ByteBuffer bytes) {
        CRC32C crc = checksumOf(name, position);
        for (int at = bytes.position(); at + CHECKSUM_BYTES <= bytes.limit(); at++) {
            if (bytes.getInt(at) == (int) crc.getValue()) {
                return at + CHECKSUM_BYTES - bytes.position();
            }
            crc.update(bytes.get(at));
        }
        return 0;
    }

    private static int checksum(String name, long position, ByteBuffer bytes) {
        CRC32C crc = checksumOf(name, position);
        crc.update(bytes);
        return (int) crc.getValue();
    }

    private static CRC32C checksumOf(String name, long position) {
        CRC32C crc = new CRC32C();
        crc.update(name.getBytes(US_ASCII));
        crc.update(ByteBuffer.allocate(Long.BYTES).putLong(position).array());
        return crc;
    }

    private static DamagedObjectException damaged(String name, long position, String what) {
        return new DamagedObjectException(name, "the block at " + position + " " + what);
    }
}
