package dev.stator.interchange.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.interchange.UnreadableFileException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class GzipStreamTest {
    /** The text "abc", behind a header with an extra field, a name, a comment and a checksum. */
    private static final String MEMBER =
            "1f8b081e0000000000030400414200006e0063001e144b4c4a0600c241243503000000";

    private static String read(byte[] file) throws IOException {
        try (InputStream in =
                TextFile.open(new ByteArrayInputStream(file), Path.of("f"), null, _ -> {})) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void onlyZerosAndLineEndsMayFollowTheLastMember() throws IOException {
        assertThat(read(HexFormat.of().parseHex(MEMBER.repeat(2_000) + "00000d0a")))
                .isEqualTo("abc".repeat(2_000));
        assertThatThrownBy(() -> read(HexFormat.of().parseHex(MEMBER + "00" + MEMBER)))
                .hasMessageContaining("from offset " + MEMBER.length() / 2);
    }

    @Test
    void everyByteOfALaterMemberIsChecked() {
        for (int at = MEMBER.length() / 2; at < MEMBER.length(); at++) {
            byte[] file = HexFormat.of().parseHex(MEMBER + MEMBER);
            file[at] ^= 1;
            assertThatThrownBy(() -> read(file), "byte %d", at)
                    .isInstanceOf(UnreadableFileException.class);
        }
    }
}
