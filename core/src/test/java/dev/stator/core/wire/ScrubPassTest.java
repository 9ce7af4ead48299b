package dev.stator.core.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.codec.BinaryReader;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class ScrubPassTest {
    /** A pass lies in the position of every replica, which is void if it cannot be read. */
    @Test
    void aStoredPassWithoutAnArchiveEndsWithItsMissedIndexes() {
        byte[] stored = HexFormat.of().parseHex("01020000000500000302");

        ScrubPass pass = ScrubPass.read(new BinaryReader(stored, 0, stored.length));

        assertThat(pass.coverage())
                .isEqualTo(
                        new ScrubPass.Coverage(List.of(), List.of(), 3, 2, ScrubPass.Archive.NONE));
    }
}
