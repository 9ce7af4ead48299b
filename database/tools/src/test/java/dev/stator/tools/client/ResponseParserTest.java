package dev.stator.tools.client;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;

class ResponseParserTest {
    private static final String BODY = "{\"Item\":{\"pk\":{\"S\":\"user000000000007\"}}}";

    private final ResponseParser parser = new ResponseParser();

    private static String ofLength(String head, String body) {
        return "HTTP/1.1 " + head + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    }

    private boolean feed(String part) throws MalformedAnswerException {
        byte[] bytes = part.getBytes(UTF_8);
        System.arraycopy(bytes, 0, parser.reserve(bytes.length), parser.writeIndex(), bytes.length);
        return parser.advance(bytes.length);
    }

    private static long crc(String body) {
        CRC32 crc = new CRC32();
        crc.update(body.getBytes(UTF_8));
        return crc.getValue();
    }

    private boolean holds(String text) {
        return parser.contains(text.getBytes(US_ASCII), text.length());
    }

    @Test
    void isReadWhereverItIsCut() throws MalformedAnswerException {
        String whole = ofLength("200 OK\r\nx-amz-crc32: " + crc(BODY), BODY);
        for (int cut = 1; cut < whole.length(); cut++) {
            parser.clear();
            assertThat(feed(whole.substring(0, cut))).as("cut at %d", cut).isFalse();
            assertThat(feed(whole.substring(cut))).as("cut at %d", cut).isTrue();
            assertThat(parser.status()).isEqualTo(200);
            assertThat(parser.text()).isEqualTo(BODY);
            assertThat(parser.hasIntactBody()).isTrue();
        }
    }

    @Test
    void chunksAreJoinedWhereverTheyAreCut() throws MalformedAnswerException {
        String chunks =
                "5\r\n"
                        + BODY.substring(0, 5)
                        + "\r\n23;x=y\r\n"
                        + BODY.substring(5)
                        + "\r\n0\r\n\r\n";
        String whole = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n" + chunks;
        assertThat(BODY.length() - 5).isEqualTo(0x23);
        for (int cut = 1; cut < whole.length(); cut++) {
            parser.clear();
            assertThat(feed(whole.substring(0, cut))).as("cut at %d", cut).isFalse();
            assertThat(feed(whole.substring(cut))).as("cut at %d", cut).isTrue();
            assertThat(parser.text()).isEqualTo(BODY);
        }
    }

    @Test
    void anAnswerLargerThanTheOnesBeforeIsRead() throws MalformedAnswerException {
        assertThat(feed(ofLength("200 OK", BODY))).isTrue();
        parser.clear();
        String large = "x".repeat(100_000);
        assertThat(feed(ofLength("200 OK", large))).isTrue();
        assertThat(parser.text()).isEqualTo(large);
    }

    @Test
    void aBodyThatIsNotWhatTheChecksumSaysIsUnsound() throws MalformedAnswerException {
        feed(ofLength("200 OK\r\nX-Amz-Crc32: " + crc("other"), BODY));
        assertThat(parser.hasIntactBody()).isFalse();
    }

    @Test
    void aBodyWithoutAChecksumIsIntact() throws MalformedAnswerException {
        feed(ofLength("200 OK", BODY));
        assertThat(parser.hasIntactBody()).isTrue();
    }

    @Test
    void findsTextInTheBodyOnly() throws MalformedAnswerException {
        feed(ofLength("200 OK\r\nX-Other: needle", BODY));
        assertThat(holds("user000000000007")).isTrue();
        assertThat(holds("user000000000008")).isFalse();
        assertThat(holds("needle")).isFalse();
        assertThat(holds("}}}")).isTrue();
        assertThat(holds("}}}}")).isFalse();
    }

    @Test
    void tellsTheTypeOfAnError() throws MalformedAnswerException {
        feed(
                ofLength(
                        "400 Bad Request",
                        "{\"__type\":\"com.amazonaws.dynamodb.v20120810#ValidationException\",\"message\":\"m\"}"));
        assertThat(parser.status()).isEqualTo(400);
        assertThat(parser.errorType()).contains("ValidationException");
    }

    @Test
    void tellsNoTypeWhereThereIsNone() throws MalformedAnswerException {
        feed(ofLength("500 Oops", "<html>"));
        assertThat(parser.errorType()).isEmpty();
    }

    @Test
    void tellsWhetherTheConnectionEnds() throws MalformedAnswerException {
        feed(ofLength("200 OK\r\nConnection: keep-alive", BODY));
        assertThat(parser.isLastOfConnection()).isFalse();
        parser.clear();
        feed(ofLength("200 OK\r\nConnection: close", BODY));
        assertThat(parser.isLastOfConnection()).isTrue();
    }

    @Test
    void refusesWhatIsNoAnswer() {
        assertThatThrownBy(() -> feed("SSH-2.0-OpenSSH_9.2\r\n\r\n"))
                .isInstanceOf(MalformedAnswerException.class);
        parser.clear();
        assertThatThrownBy(() -> feed("HTTP/1.1 200 OK\r\n\r\n"))
                .isInstanceOf(MalformedAnswerException.class);
        parser.clear();
        assertThatThrownBy(() -> feed(ofLength("200 OK", BODY) + "HTTP"))
                .isInstanceOf(MalformedAnswerException.class);
    }
}
