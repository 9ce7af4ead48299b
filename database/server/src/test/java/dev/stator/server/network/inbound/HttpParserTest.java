package dev.stator.server.network.inbound;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Netty's decoder is the second opinion: no input may mean one thing here and another there. */
class HttpParserTest {
    private static final int LIMIT = 2_000;
    private static final String MALFORMED = "malformed";
    private static final List<String> NAMES = List.of("host", "a", "X-Long");
    private static final List<String> VALID =
            List.of(
                    "GET / HTTP/1.1\r\n\r\n",
                    "\r\n\nGET /a?b=\u00e9 HTTP/1.0\r\nConnection: Keep-Alive\r\nHost:h\r\n\r\n",
                    "POST  /  HTTP/1.1\r\nHOST: \t h \t\r\nContent-Length: 05\r\n\r\nab\r\nc",
                    "PUT * HTTP/1.1\r\nA: 1\r\na:\r\nA: x\ty \u0080\u00ff\r\nconnection: a, close\r\n\r\n",
                    "POST / HTTP/1.1\r\nA: one\r\n \t two \r\n\tthree\r\nContent-Length: 0\r\n\r\n",
                    "POST / HTTP/1.1\r\nX-Long: "
                            + "v".repeat(1_700)
                            + "\r\nContent-Length: 900\r\n\r\n"
                            + "b".repeat(900),
                    "POST / HTTP/1.1\r\nTransfer-Encoding: Chunked\r\n\r\n2\r\nab\r\n0A;x=y\r\n0123456789\r\n0\r\nA: t\r\n\r\n",
                    "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\nExpect: 100-Continue\r\n\r\n0\r\n\r\n");

    private static String describe(
            Object method,
            String uri,
            boolean keepsAlive,
            boolean expects,
            Function<String, List<String>> headers) {
        // The two put different numbers of spaces in place of an empty folded line.
        String values =
                NAMES.stream()
                        .map(headers)
                        .toList()
                        .toString()
                        .replaceAll(" +(?=[] ,])|(?<=\\[) +", "");
        return List.of(method, uri, keepsAlive, expects, values) + " ";
    }

    /** Returns the complete requests, and then the refusal if there is one. */
    private static List<String> parse(String input, IntSupplier bufferBytes) {
        List<String> found = new ArrayList<>();
        StringBuilder request = new StringBuilder();
        HttpParser parser =
                new HttpParser(
                        LIMIT,
                        LIMIT,
                        new HttpParser.Listener() {
                            @Override
                            public void onHead(HttpHead head) {
                                request.append(
                                        describe(
                                                head.method(),
                                                head.uri(),
                                                head.isKeepAlive(),
                                                head.expectsContinue(),
                                                head.headers()::getAll));
                            }

                            @Override
                            public void onBody(ByteBuf part) {
                                request.append(part.toString(ISO_8859_1));
                            }

                            @Override
                            public void onEnd() {
                                found.add(request.toString());
                                request.setLength(0);
                            }
                        });
        ByteBuf all = Unpooled.wrappedBuffer(input.getBytes(ISO_8859_1));
        try {
            while (all.isReadable()) {
                ByteBuf next = all.readSlice(Math.min(all.readableBytes(), bufferBytes.getAsInt()));
                while (next.isReadable()) {
                    parser.step(next);
                }
            }
        } catch (MalformedRequestException refused) {
            found.add(MALFORMED);
        }
        return found;
    }

    private static List<String> parse(String input) {
        return parse(input, () -> Integer.MAX_VALUE);
    }

    private static List<String> parseByNetty(String input) {
        EmbeddedChannel channel = new EmbeddedChannel(new HttpRequestDecoder());
        channel.writeInbound(Unpooled.wrappedBuffer(input.getBytes(ISO_8859_1)));
        List<String> found = new ArrayList<>();
        StringBuilder request = new StringBuilder();
        for (HttpObject part = channel.readInbound(); part != null; part = channel.readInbound()) {
            if (part.decoderResult().isFailure()) {
                found.add(MALFORMED);
            } else if (part instanceof HttpRequest head) {
                request.append(
                        describe(
                                head.method(),
                                head.uri(),
                                HttpUtil.isKeepAlive(head),
                                HttpUtil.is100ContinueExpected(head),
                                head.headers()::getAll));
            } else if (part instanceof HttpContent content) {
                request.append(content.content().toString(ISO_8859_1));
                if (content instanceof LastHttpContent) {
                    found.add(request.toString());
                    request.setLength(0);
                }
            }
            ReferenceCountUtil.release(part);
        }
        channel.finishAndReleaseAll();
        return found;
    }

    private static Random seeded() {
        long seed = Long.getLong("stator.seed", new Random().nextLong());
        System.out.println("HttpParserTest: -Dstator.seed=" + seed);
        return new Random(seed);
    }

    @Test
    void requestsInARowAreReadHoweverTheInputIsDivided() {
        Random random = seeded();
        String input = String.join("", VALID);
        List<String> expected = parseByNetty(input);
        assertThat(expected).hasSameSizeAs(VALID).doesNotContain(MALFORMED);
        for (int bytes = 1; bytes < 1_000; bytes++) {
            int most = bytes;
            assertThat(parse(input, () -> most)).isEqualTo(expected);
            assertThat(parse(input, () -> 1 + random.nextInt(most))).isEqualTo(expected);
        }
    }

    @Test
    void damagedInputIsRefusedOrMeansWhatItMeansToNetty() {
        Random random = seeded();
        List<String> pieces =
                List.of(
                        "\r",
                        "\n",
                        "\r\n",
                        " ",
                        "\t",
                        ":",
                        ";",
                        ",",
                        "\0",
                        "\u000b",
                        "\u007f",
                        "\u00a0",
                        "0",
                        "+",
                        "-",
                        "Content-Length: 3\r\n",
                        "Transfer-Encoding: chunked\r\n",
                        "");
        for (int round = 0; round < 30_000; round++) {
            StringBuilder text = new StringBuilder(VALID.get(random.nextInt(VALID.size())));
            for (int change = random.nextInt(2); change >= 0; change--) {
                int at = random.nextInt(Math.min(text.length(), 100));
                text.replace(at, at + random.nextInt(2), pieces.get(random.nextInt(pieces.size())));
            }
            String input = text + VALID.getFirst();
            List<String> own = parse(input);
            assertThat(parse(input, () -> 1 + random.nextInt(20))).as(input).isEqualTo(own);
            List<String> other = parseByNetty(input);
            for (int i = 0; i < Math.min(own.size(), other.size()); i++) {
                if (!own.get(i).equals(MALFORMED) && !other.get(i).equals(MALFORMED)) {
                    assertThat(own.get(i)).as(input).isEqualTo(other.get(i));
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET / HTTP/1.1\n\n",
                "GET / HTTP/1.1\r\nA: b\n\r\n",
                "GET / HTTP/1.1\r\nA: b\rc\r\n\r\n",
                "GET / HTTP/1.1\r\nA: 12345678\u00001234567\r\n\r\n",
                "GET / HTTP/1.1\r\nA: 12345678\u007f1234567\r\n\r\n",
                "GET / HTTP/1.1\r\nA : b\r\n\r\n",
                "GET / HTTP/1.1\r\n: b\r\n\r\n",
                "GET / HTTP/1.1\r\nA\r\n\r\n",
                "GET / HTTP/1.1\r\n A: b\r\n\r\n",
                "GET /a b HTTP/1.1\r\n\r\n",
                "GET HTTP/1.1\r\n\r\n",
                "GET / HTTP/1.\r\n\r\n",
                "PRI * HTTP/2.0\r\n\r\n",
                "POST / HTTP/1.1\r\nContent-Length: +1\r\n\r\na",
                "POST / HTTP/1.1\r\nContent-Length:\r\n\r\n",
                "POST / HTTP/1.1\r\nContent-Length: 1, 1\r\n\r\na",
                "POST / HTTP/1.1\r\nContent-Length: 99999999999999999999\r\n\r\n",
                "POST / HTTP/1.1\r\nContent-Length: 1\r\nContent-Length: 1\r\n\r\na",
                "POST / HTTP/1.1\r\nContent-Length: 5\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
                "POST / HTTP/1.1\r\nTransfer-Encoding: chunked, gzip\r\n\r\n0\r\n\r\n",
                "POST / HTTP/1.1\r\nTransfer-Encoding: gzip, chunked\r\n\r\n0\r\n\r\n",
                "POST / HTTP/1.1\r\nTransfer-Encoding: identity\r\nContent-Length: 1\r\n\r\na",
                "POST / HTTP/1.0\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
                "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n\r\n",
                "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n1x\r\na\r\n0\r\n\r\n",
                "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nab\r\n0\r\n\r\n",
                "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n1;a\nb\r\na\r\n0\r\n\r\n",
                "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n10000000b\r\n",
                "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n10000000000000000\r\n\r\n"
            })
    void whatCouldBeReadInTwoWaysIsRefused(String input) {
        assertThat(parse(input)).containsExactly(MALFORMED);
    }

    @Test
    void theLimitsAreExactAndHoldBeforeALineEnds() {
        String line = "GET /" + "a".repeat(LIMIT - 14) + " HTTP/1.1\r\n";
        String half = "A:" + "b".repeat(LIMIT / 2 - 2) + "\r\n";
        String chunked = "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n";
        assertThat(parse(line + half + half + "\r\n")).hasSize(1).doesNotContain(MALFORMED);
        for (String tooLong :
                List.of(
                        "a".repeat(LIMIT + 1),
                        "\r\n".repeat(LIMIT),
                        line + half + half + "c",
                        chunked + "0".repeat(LIMIT + 1),
                        chunked + "0\r\n" + half + half + "c")) {
            assertThat(parse(tooLong)).containsExactly(MALFORMED);
            assertThat(parse(tooLong, () -> 1)).containsExactly(MALFORMED);
        }
    }
}
