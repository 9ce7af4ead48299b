package dev.stator.server.auth;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.stator.model.table.CanaryAccount;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;

/**
 * The only key of the canaries' account at one node. The process draws the secret, tells it to the
 * canaries through the rpc port, and never stores it.
 */
public final class CanaryKey {
    static final String ID = "STATOR.CANARY";
    static final String CREDENTIAL_START = ID + "/";

    private static final String REGION = "us-east-1";
    private static final String SERVICE = "dynamodb";
    private static final String SIGNED_HEADERS = "host;x-amz-date;x-amz-target";
    private static final int SECRET_BYTES = 32;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

    private final String secret;

    public CanaryKey(String secret) {
        this.secret = secret;
    }

    public static CanaryKey random() {
        byte[] bytes = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(bytes);
        return new CanaryKey(HexFormat.of().formatHex(bytes));
    }

    public String secret() {
        return secret;
    }

    SigV4Verifier.Keys keys() {
        return new SigV4Verifier.Keys(
                CredentialStore.of(
                        Map.of(ID, new CredentialStore.AccessKey(secret, CanaryAccount.ID))),
                SERVICE,
                Optional.empty(),
                InstantSource.system());
    }

    /**
     * Returns a signer for one thread.
     *
     * @param host the value of the header Host
     */
    public Signer signerFor(String host) {
        return new Signer(host);
    }

    /** Signs the calls to one endpoint. */
    public final class Signer {
        private final SigningCrypto crypto = new SigningCrypto();
        private final String host;

        private Signer(String host) {
            this.host = host;
        }

        /** Returns the headers of a POST to the root, without Host. */
        public Map<String, String> headers(String target, byte[] body, Instant now) {
            String time = TIME.format(now);
            String day = time.substring(0, time.indexOf('T'));
            String scope = String.join("/", day, REGION, SERVICE, SigV4Verifier.TERMINATOR);
            byte[] canonical =
                    String.join(
                                    "\n",
                                    "POST\n/\n",
                                    "host:" + host,
                                    "x-amz-date:" + time,
                                    "x-amz-target:" + target + "\n",
                                    SIGNED_HEADERS,
                                    crypto.hexSha256(body, 0, body.length))
                            .getBytes(ISO_8859_1);
            String signed =
                    String.join(
                            "\n",
                            SigV4Verifier.ALGORITHM,
                            time,
                            scope,
                            crypto.hexSha256(canonical, 0, canonical.length));
            String signature =
                    crypto.sign(signed, secret, new SigningCrypto.Scope(ID, day, REGION, SERVICE));
            return Map.of(
                    "X-Amz-Date",
                    time,
                    "X-Amz-Target",
                    target,
                    "Authorization",
                    "%s Credential=%s%s, SignedHeaders=%s, Signature=%s"
                            .formatted(
                                    SigV4Verifier.ALGORITHM,
                                    CREDENTIAL_START,
                                    scope,
                                    SIGNED_HEADERS,
                                    signature));
        }
    }
}
