package dev.stator.server.security.signature;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Map;
import java.util.TreeMap;

/** Signs the server's own calls by Signature Version 4. Owned by one thread. */
final class RequestSigner {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

    private final SigningCrypto crypto = new SigningCrypto();
    private final String accessKeyId;
    private final String secret;
    private final String region;
    private final String service;

    RequestSigner(String accessKeyId, String secret, String region, String service) {
        this.accessKeyId = accessKeyId;
        this.secret = secret;
        this.region = region;
        this.service = service;
    }

    /**
     * Returns the headers of a POST, without Host.
     *
     * @param given the headers to sign, in lower case and with the host
     */
    Map<String, String> headers(String path, Map<String, String> given, byte[] body, Instant now) {
        String time = TIME.format(now);
        String day = time.substring(0, time.indexOf('T'));
        String scope = String.join("/", day, region, service, SigV4Verifier.TERMINATOR);
        Map<String, String> headers = new TreeMap<>(given);
        headers.put("x-amz-date", time);
        String names = String.join(";", headers.keySet());
        StringBuilder canonical = new StringBuilder("POST\n" + path + "\n\n");
        headers.forEach((name, value) -> canonical.append(name + ":" + value + "\n"));
        canonical.append("\n" + names + "\n" + hash(body));
        String signed =
                String.join(
                        "\n",
                        SigV4Verifier.ALGORITHM,
                        time,
                        scope,
                        hash(canonical.toString().getBytes(ISO_8859_1)));
        String signature =
                crypto.sign(
                        signed, secret, new SigningCrypto.Scope(accessKeyId, day, region, service));
        headers.remove("host");
        headers.put(
                "authorization",
                "%s Credential=%s/%s, SignedHeaders=%s, Signature=%s"
                        .formatted(SigV4Verifier.ALGORITHM, accessKeyId, scope, names, signature));
        return headers;
    }

    private String hash(byte[] bytes) {
        return crypto.hexSha256(bytes, 0, bytes.length);
    }
}
