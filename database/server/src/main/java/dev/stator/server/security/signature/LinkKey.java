package dev.stator.server.security.signature;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.handler.codec.http.HttpHeaders;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * Signs the calls of one region to another, and their answers. Any thread may use it.
 *
 * <p>A call has a Signature Version 4 for a service of its own, which covers a random nonce. Its
 * answer has an HMAC of the call's signature, the receiver's clock and the body, so it cannot be
 * replayed for another call. The caller signs with that clock's time from then on. The regions'
 * clocks may thus differ by any time, and a recorded call is still refused after {@link #VALIDITY}.
 */
public final class LinkKey {
    public static final String PATH = "/link";
    public static final String TIME_HEADER = "x-stator-time";
    public static final String SIGNATURE_HEADER = "x-stator-signature";

    /** A call that was signed longer ago, or further ahead, gets an empty answer. */
    public static final Duration VALIDITY = Duration.ofMinutes(1);

    private static final String NONCE_HEADER = "x-stator-nonce";
    private static final String SERVICE = "stator-link";

    private final String fromRegion;
    private final String toRegion;
    private final String id;
    private final String secret;
    private final SigV4Verifier verifier;

    public LinkKey(String fromRegion, String toRegion, String secret) {
        this.fromRegion = fromRegion;
        this.toRegion = toRegion;
        this.id = "STATOR.LINK." + fromRegion + "." + toRegion;
        this.secret = secret;
        verifier =
                SigV4Verifier.strict(
                        new SigV4Verifier.StrictConfig(
                                CredentialStore.of(
                                        Map.of(id, new CredentialStore.AccessKey(secret, ""))),
                                SERVICE,
                                Optional.of(toRegion),
                                InstantSource.system()));
    }

    /** Returns the access key ID that a request names. No signature is verified. */
    public static String idIn(SignedMessage message) {
        return CredentialScope.parse(signatureOf(message).credential()).accessKeyId();
    }

    private static Signature signatureOf(SignedMessage message) {
        return Signature.of(message, QueryString.of(message.uri()));
    }

    public String id() {
        return id;
    }

    public String fromRegion() {
        return fromRegion;
    }

    public String toRegion() {
        return toRegion;
    }

    /** Returns the headers of a call, without Host. */
    public Map<String, String> sign(String host, byte[] body, Instant now) {
        return new RequestSigner(id, secret, toRegion, SERVICE)
                .headers(
                        PATH,
                        Map.of("host", host, NONCE_HEADER, UUID.randomUUID().toString()),
                        body,
                        now);
    }

    /**
     * Verifies a call, except for its age, and returns when it was signed.
     *
     * @throws dev.stator.model.error.ApiException if the signature is wrong
     */
    public Instant verify(SignedMessage message) {
        Instant signed = SigningTime.parse(signatureOf(message).date());
        verifier.verify(message, null, signed);
        return signed;
    }

    /**
     * Returns the signature of an answer.
     *
     * @param authorization the call's Authorization header
     * @param time the value of {@link #TIME_HEADER}: milliseconds since 1970
     */
    public String signAnswer(String authorization, String time, byte[] body) {
        SigningCrypto crypto = new SigningCrypto();
        String text =
                String.join("\n", authorization, time, crypto.hexSha256(body, 0, body.length));
        return crypto.sign(text, secret, new SigningCrypto.Scope(id, "answer", toRegion, SERVICE));
    }

    /** Returns the receiver's clock, in milliseconds; empty if the answer is not authentic. */
    public OptionalLong verifyAnswer(Map<String, String> call, HttpHeaders headers, byte[] body) {
        String time = headers.get(TIME_HEADER, "");
        String expected = signAnswer(call.getOrDefault("authorization", ""), time, body);
        return time.matches("-?[0-9]{1,15}")
                        && MessageDigest.isEqual(
                                expected.getBytes(ISO_8859_1),
                                headers.get(SIGNATURE_HEADER, "").getBytes(ISO_8859_1))
                ? OptionalLong.of(Long.parseLong(time))
                : OptionalLong.empty();
    }
}
