package dev.stator.server.endpoint.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.stator.model.error.ApiException;
import java.util.Base64;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the service made of texts in November 2026. */
class Base64TextTest {
    private static String decoded(String text) {
        return Base64.getEncoder().encodeToString(Base64Text.decode(text).unsafeArray());
    }

    @ParameterizedTest
    @CsvSource({
        "QQ, QQ==",
        "QQ=, QQ==",
        "QUI, QUI=",
        "abcdefg, abcdefg=",
        "QQQQQQ, QQQQQQ==",
        "abcdQQ=, abcdQQ==",
        "-Q==, /Q==",
        "(Q==, /Q==",
        "=Q==, /Q==",
        "Q-Q=, //Q=",
        "Q=Q=, //Q=",
        "-QQ=, /QQ=",
        "QQQQ-Q==, QQQQ/Q==",
        "QQQQQ-Q=, QQQQ//Q=",
        "--Q=, //Q=",
        "/-Q=, //Q="
    })
    void whatIsAlmostBase64IsRead(String text, String same) {
        assertThat(decoded(text)).isEqualTo(same);
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '`',
            value = {
                "!, Buffer is too short for base64 encoding",
                "!!, Base64 encoded length is expected a multiple of 4 bytes but found: 2",
                "ab, Base64 encoded length is expected a multiple of 4 bytes but found: 2",
                "é, Base64 encoded length is expected a multiple of 4 bytes but found: 2",
                "-Q, Base64 encoded length is expected a multiple of 4 bytes but found: 2",
                "===, Base64 encoded length is expected a multiple of 4 bytes but found: 3",
                "QQQQQ, Base64 encoded length is expected a multiple of 4 bytes but found: 5",
                "Q--=, Invalid last non-pad Base64 character dectected",
                "Q(==, Invalid last non-pad Base64 character dectected",
                "QR==, Invalid last non-pad Base64 character dectected",
                "QQ~=, Invalid last non-pad Base64 character dectected",
                "==, ``",
                "!Q==, ``",
                ".QQQ, ``",
                "QQQ-, ``",
                "QQ-QQQ==, ``",
                "é==, ``"
            })
    void whatIsNoneIsRefused(String text, String message) {
        assertThatExceptionOfType(ApiException.class)
                .isThrownBy(() -> Base64Text.decode(text))
                .withMessage(message);
    }

    @Test
    void bytesComeBack() {
        Random random = new Random(7);
        for (int length = 0; length < 50; length++) {
            byte[] bytes = new byte[length];
            random.nextBytes(bytes);
            String text = Base64.getEncoder().encodeToString(bytes);
            assertThat(Base64Text.decode(text).unsafeArray()).isEqualTo(bytes);
            assertThat(Base64Text.decodePadded(text).unsafeArray()).isEqualTo(bytes);
            assertThat(Base64Text.decode(text.replace("=", "")).unsafeArray()).isEqualTo(bytes);
        }
    }
}
