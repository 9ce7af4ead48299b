package dev.stator.archive.objects;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class BlockSealTest {
    private static final String NAME = "cluster/layer";
    private static final int MAX = 1 << 20;
    private static final byte[] TEXT = "a secret, ".repeat(100).getBytes(ISO_8859_1);
    private static final BlockSeal KEYED = new BlockSeal(List.of(key(1)));
    private static final List<BlockSeal> SEALS = List.of(BlockSeal.PLAIN, KEYED);

    private static ArchiveKey key(int filling) {
        byte[] secret = new byte[ArchiveKey.BYTES];
        Arrays.fill(secret, (byte) filling);
        return new ArchiveKey(secret);
    }

    @Test
    void blocksOpenAsTheyWereAndGrowByTheOverheadAtMost() throws IOException {
        byte[] noise = new byte[70_000];
        new Random(1).nextBytes(noise);
        for (BlockSeal seal : SEALS) {
            for (byte[] plain : List.of(new byte[0], new byte[1], TEXT, noise)) {
                byte[] sealed = seal.seal(NAME, 5, plain);
                assertThat(sealed.length - plain.length)
                        .isLessThanOrEqualTo(BlockSeal.OVERHEAD_BYTES_MAX);
                ByteBuffer within = ByteBuffer.allocate(sealed.length + 9).put(4, sealed);
                assertThat(seal.open(NAME, 5, within.position(4).limit(4 + sealed.length), MAX))
                        .isEqualTo(plain);
            }
            assertThat(seal.open(NAME, 5, seal.quick().seal(NAME, 5, TEXT), MAX)).isEqualTo(TEXT);
            assertThat(seal.seal(NAME, 5, TEXT)).hasSizeLessThan(TEXT.length / 5);
            assertThat(seal.open(NAME, 5, seal.seal(NAME, 5, TEXT, 2, 6), MAX))
                    .asString(ISO_8859_1)
                    .isEqualTo("secret");
        }
    }

    @Test
    void noBlockDependsOnAnEarlierOneOrItsFailure() throws IOException {
        byte[] sealed = BlockSeal.PLAIN.seal(NAME, 5, TEXT);
        byte[] cut = withChecksum(Arrays.copyOf(sealed, sealed.length - 3), NAME, 5);
        for (int i = 0; i < 4; i++) {
            assertDamaged(BlockSeal.PLAIN, NAME, 5, cut);
            assertThat(BlockSeal.PLAIN.quick().seal(NAME, 5, new byte[70_000])).isNotEmpty();
            assertThat(BlockSeal.PLAIN.open(NAME, 5, sealed, MAX)).isEqualTo(TEXT);
            assertThat(BlockSeal.PLAIN.seal(NAME, 5, TEXT)).isEqualTo(sealed);
        }
    }

    @Test
    void onlyAKeyHidesTheContent() {
        assertThat(BlockSeal.PLAIN.seal(NAME, 0, TEXT)).asString(ISO_8859_1).contains("secret");
        assertThat(KEYED.seal(NAME, 0, TEXT)).asString(ISO_8859_1).doesNotContain("secret");
        assertThat(KEYED.quick().seal(NAME, 0, TEXT)).asString(ISO_8859_1).doesNotContain("secret");
    }

    @Test
    void differentContentsForOnePlaceHaveDifferentNonces() {
        byte[] one = KEYED.seal(NAME, 0, new byte[] {1});
        assertThat(Arrays.copyOfRange(one, 13, 25))
                .isNotEqualTo(Arrays.copyOfRange(KEYED.seal(NAME, 0, new byte[] {2}), 13, 25));
        assertThat(KEYED.seal(NAME, 0, new byte[] {1})).isEqualTo(one);
    }

    @Test
    void everyFlippedBitCutAndMoveIsDamage() {
        for (BlockSeal seal : SEALS) {
            byte[] sealed = seal.seal(NAME, 5, TEXT);
            for (int bit = 0; bit < sealed.length * 8; bit++) {
                byte[] flipped = sealed.clone();
                flipped[bit / 8] ^= (byte) (1 << (bit % 8));
                assertDamaged(seal, NAME, 5, flipped);
                assertDamaged(seal, NAME, 5, Arrays.copyOf(sealed, bit / 8));
            }
            assertDamaged(seal, NAME, 6, sealed);
            assertDamaged(seal, NAME + "2", 5, sealed);
            assertThatThrownBy(() -> seal.open(NAME, 5, sealed, TEXT.length - 1))
                    .isInstanceOf(DamagedObjectException.class);
        }
    }

    @Test
    void aValidChecksumDoesNotHideAChangeOfAnEncryptedBlock() {
        byte[] sealed = KEYED.seal(NAME, 5, TEXT);
        assertDamaged(KEYED, NAME, 6, withChecksum(sealed, NAME, 6));
        assertDamaged(KEYED, "other", 5, withChecksum(sealed, "other", 5));
        sealed[30] ^= 1;
        assertThatThrownBy(() -> KEYED.open(NAME, 5, withChecksum(sealed, NAME, 5), MAX))
                .hasMessageContaining("authentication");
    }

    @Test
    void aWrongOrMissingKeyIsNoDamage() {
        byte[] sealed = KEYED.seal(NAME, 0, TEXT);
        assertThatThrownBy(() -> BlockSeal.PLAIN.open(NAME, 0, sealed, MAX))
                .isInstanceOf(WrongKeyException.class)
                .hasMessageContaining("no key file is configured");
        assertThatThrownBy(() -> new BlockSeal(List.of(key(2))).open(NAME, 0, sealed, MAX))
                .isInstanceOf(WrongKeyException.class)
                .hasMessageContaining("lacks that key");
    }

    @Test
    void aNewKeySealsAndOlderBlocksStillOpen() throws IOException {
        BlockSeal rotated = new BlockSeal(List.of(key(2), key(1)));
        for (BlockSeal older : SEALS) {
            assertThat(rotated.open(NAME, 0, older.seal(NAME, 0, TEXT), MAX)).isEqualTo(TEXT);
        }
        assertThat(new BlockSeal(List.of(key(2))).open(NAME, 0, rotated.seal(NAME, 0, TEXT), MAX))
                .isEqualTo(TEXT);
    }

    private static void assertDamaged(BlockSeal seal, String name, long place, byte[] sealed) {
        assertThatThrownBy(() -> seal.open(name, place, sealed, MAX))
                .isInstanceOf(DamagedObjectException.class);
    }

    private static byte[] withChecksum(byte[] sealed, String name, long place) {
        CRC32C crc = new CRC32C();
        crc.update(name.getBytes(ISO_8859_1));
        crc.update(ByteBuffer.allocate(8).putLong(place).array());
        crc.update(sealed, 0, sealed.length - 4);
        return ByteBuffer.wrap(sealed.clone())
                .putInt(sealed.length - 4, (int) crc.getValue())
                .array();
    }
}
