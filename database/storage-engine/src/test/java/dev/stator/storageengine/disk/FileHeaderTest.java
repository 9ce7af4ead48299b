package dev.stator.storageengine.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class FileHeaderTest {
    private static final FileHeader HEADER =
            new FileHeader(0x53544154_4F57414CL, 1, true, new UUID(0x1234, 0x5678), 9);

    /** Files of earlier versions begin like this. */
    private static final String GOLDEN =
            "535441544f57414c0000000100000001"
                    + "00000000000012340000000000005678"
                    + "00000000000000090000000000000000"
                    + "00000000000000000000000071f15e6c";

    @Test
    void aHeaderIsWrittenAsItAlwaysWas() {
        assertThat(HexFormat.of().formatHex(HEADER.encode().array())).isEqualTo(GOLDEN);
        assertThat(FileHeader.decode(HEADER.encode())).isEqualTo(HEADER);
    }

    @Test
    void aDamagedHeaderIsNone() {
        for (int at = 0; at < FileHeader.BYTES; at++) {
            ByteBuffer bytes = HEADER.encode();
            bytes.put(at, (byte) (bytes.get(at) ^ 4));
            assertThat(FileHeader.decode(bytes)).as("byte %s", at).isNull();
        }
        assertThat(FileHeader.decode(ByteBuffer.allocate(FileHeader.BYTES))).isNull();
    }
}
