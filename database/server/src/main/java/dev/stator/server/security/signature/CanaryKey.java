package dev.stator.server.security.signature;

import dev.stator.model.table.CanaryAccount;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;

/**
 * The only key of the canaries' account at one node. The process generates the secret, sends it to
 * the canaries through the rpc port, and never stores it.
 */
public final class CanaryKey {
    static final String ID = "STATOR.CANARY";
    static final String CREDENTIAL_START = ID + "/";

    private static final String REGION = "us-east-1";
    private static final String SERVICE = "dynamodb";
    private static final int SECRET_BYTES = 32;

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

    SigV4Verifier.StrictConfig verifierConfig(InstantSource clock) {
        return new SigV4Verifier.StrictConfig(
                CredentialStore.of(
                        Map.of(ID, new CredentialStore.AccessKey(secret, CanaryAccount.ID))),
                SERVICE,
                Optional.empty(),
                clock);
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
        private final RequestSigner signer = new RequestSigner(ID, secret, REGION, SERVICE);
        private final String host;

        private Signer(String host) {
            this.host = host;
        }

        /** Returns the headers of a POST to the root, without Host. */
        public Map<String, String> headers(String target, byte[] body, Instant now) {
            return signer.headers("/", Map.of("host", host, "x-amz-target", target), body, now);
        }
    }
}
