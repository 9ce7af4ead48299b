package dev.stator.tools.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Writes signed requests. Owned by one thread. The headers of each operation are built once a
 * second, so a request costs only the hash of its body and the signature.
 */
public final class RequestSigner {
    static final String REQUEST_LINE = "POST / HTTP/1.1\r\n";

    private static final String TARGET_PREFIX = "DynamoDB_20120810.";
    private static final DateTimeFormatter BASIC =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);
    private static final int DAY_LENGTH = 8;

    /** Longer than any head: the fixed parts and an Authorization header. */
    private static final int HEAD_SIZE_BYTES = 640;

    private static final String TOKEN_HEADER = "x-amz-security-token";

    private static final byte[] CONTENT_LENGTH = "\r\nContent-Length: ".getBytes(ISO_8859_1);
    private static final byte[] END_OF_HEAD = "\r\n\r\n".getBytes(ISO_8859_1);

    private final Credentials credentials;
    private final String host;
    private final InstantSource clock;
    private final Map<String, Head> heads = new LinkedHashMap<>();
    private long second = Long.MIN_VALUE;
    private String day = "";
    private AccessKey accessKey;
    private @Nullable SigningKey key;

    /**
     * @param host host and port as they go into the Host header
     */
    public RequestSigner(Credentials credentials, String host, InstantSource clock) {
        this.credentials = credentials;
        this.accessKey = credentials.key();
        this.host = host;
        this.clock = clock;
    }

    /** What requests of one operation in one second have in common. */
    private record Head(byte[] canonical, byte[] stringToSign, byte[] wire) {}

    /**
     * The size of a buffer that holds a request with such a body; a session token may need more.
     */
    public static int sizeBytesMax(int bodyLength) {
        return HEAD_SIZE_BYTES + bodyLength;
    }

    /**
     * Appends a request to a buffer of {@link #sizeBytesMax}, or one that grows.
     *
     * @param operation by its name, or as a whole target such as
     *     DynamoDBStreams_20120810.GetRecords
     */
    public void write(String operation, byte[] body, int bodyLength, ByteBuf target) {
        write(operation, "", body, bodyLength, target);
    }

    /**
     * @param headers further ones, which are not signed; each begins with CR LF
     */
    void write(String operation, String headers, byte[] body, int bodyLength, ByteBuf target) {
        refresh();
        Head head = heads.computeIfAbsent(operation, this::head);
        byte[] signature =
                Objects.requireNonNull(key)
                        .sign(head.canonical, head.stringToSign, body, bodyLength);
        target.writeBytes(head.wire).writeBytes(signature).writeBytes(CONTENT_LENGTH);
        target.writeCharSequence(Integer.toString(bodyLength), ISO_8859_1);
        target.writeCharSequence(headers, ISO_8859_1);
        target.writeBytes(END_OF_HEAD).writeBytes(body, 0, bodyLength);
    }

    private void refresh() {
        long now = clock.millis() / 1000;
        AccessKey present = credentials.key();
        if (now != second || !present.equals(accessKey)) {
            credentials.refreshIfDue(clock.instant());
            second = now;
            heads.clear();
            String today = date().substring(0, DAY_LENGTH);
            if (!today.equals(day) || !present.equals(accessKey)) {
                day = today;
                accessKey = present;
                key = new SigningKey(present.secret(), credentials, day);
            }
        }
    }

    private String date() {
        return BASIC.format(Instant.ofEpochSecond(second));
    }

    private Head head(String operation) {
        String date = date();
        String scope =
                day + "/" + credentials.region() + "/" + credentials.service() + "/aws4_request";
        String target = operation.indexOf('.') < 0 ? TARGET_PREFIX + operation : operation;
        String token = accessKey.sessionToken();
        boolean hasToken = !token.isEmpty();
        String signedHeaders =
                "host;x-amz-date;" + (hasToken ? TOKEN_HEADER + ";" : "") + "x-amz-target";
        String canonical =
                "POST\n/\n\nhost:"
                        + host
                        + "\nx-amz-date:"
                        + date
                        + (hasToken ? "\n" + TOKEN_HEADER + ":" + token : "")
                        + "\nx-amz-target:"
                        + target
                        + "\n\n"
                        + signedHeaders
                        + "\n";
        String stringToSign = "AWS4-HMAC-SHA256\n" + date + "\n" + scope + "\n";
        String wire =
                REQUEST_LINE
                        + "Host: "
                        + host
                        + "\r\nContent-Type: application/x-amz-json-1.0\r\nX-Amz-Date: "
                        + date
                        + "\r\nX-Amz-Target: "
                        + target
                        + (hasToken ? "\r\n" + TOKEN_HEADER + ": " + token : "")
                        + "\r\nAuthorization: AWS4-HMAC-SHA256 Credential="
                        + accessKey.id()
                        + "/"
                        + scope
                        + ", SignedHeaders="
                        + signedHeaders
                        + ", Signature=";
        return new Head(
                canonical.getBytes(ISO_8859_1),
                stringToSign.getBytes(ISO_8859_1),
                wire.getBytes(ISO_8859_1));
    }
}
