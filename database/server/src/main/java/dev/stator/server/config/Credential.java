package dev.stator.server.config;

import dev.stator.model.policy.Principal;
import java.time.Instant;
import java.util.Optional;

/**
 * An access key that requests may be signed with.
 *
 * @param secretAccessKey never printed
 * @param sessionToken that requests must carry; empty for a key that lasts. Never printed
 * @param expires from when on the session token is good no more; empty for never
 * @param principal the user whose key it is
 */
public record Credential(
        String accessKeyId,
        String secretAccessKey,
        Optional<String> sessionToken,
        Optional<Instant> expires,
        Principal principal) {
    /**
     * The account of keys for which none is named, and of everybody where no keys are configured.
     */
    public static final String DEFAULT_ACCOUNT_ID = "123456789012";

    /** A key that lasts. */
    public Credential(String accessKeyId, String secretAccessKey, String accountId) {
        this(
                accessKeyId,
                secretAccessKey,
                Optional.empty(),
                Optional.empty(),
                Principal.user(accountId, accessKeyId, false));
    }

    /** Returns twelve digits. Tables belong to an account. */
    public String accountId() {
        return principal.accountId();
    }

    @Override
    public String toString() {
        return "Credential[" + accessKeyId + ", account " + accountId() + "]";
    }
}
