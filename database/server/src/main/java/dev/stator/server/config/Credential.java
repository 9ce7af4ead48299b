package dev.stator.server.config;

import dev.stator.model.policy.Principal;
import java.time.Instant;
import java.util.Optional;

/**
 * An access key that requests may be signed with.
 *
 * @param secretAccessKey never printed
 * @param sessionToken the token that requests must carry, which is never printed; empty for a
 *     long-term key
 * @param expires when the session token expires; empty if it never does
 * @param principal the user who owns the key
 */
public record Credential(
        String accessKeyId,
        String secretAccessKey,
        Optional<String> sessionToken,
        Optional<Instant> expires,
        Principal principal) {
    /** The account of keys that name none, and of clients if no keys are configured. */
    public static final String DEFAULT_ACCOUNT_ID = "123456789012";

    /** Creates a long-term key. */
    public Credential(String accessKeyId, String secretAccessKey, String accountId) {
        this(
                accessKeyId,
                secretAccessKey,
                Optional.empty(),
                Optional.empty(),
                Principal.user(accountId, accessKeyId, false));
    }

    /** Returns the twelve-digit ID of the account whose tables the key uses. */
    public String accountId() {
        return principal.accountId();
    }

    @Override
    public String toString() {
        return "Credential[" + accessKeyId + ", account " + accountId() + "]";
    }
}
