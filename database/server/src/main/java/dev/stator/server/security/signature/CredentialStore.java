package dev.stator.server.security.signature;

import dev.stator.model.policy.Principal;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The access keys that are accepted. Many threads query it, for every request. */
@FunctionalInterface
public interface CredentialStore {
    /** Returns the key with this ID, if any. */
    Optional<AccessKey> find(String accessKeyId);

    /** Returns the key of temporary credentials that STS has issued. */
    default Optional<AccessKey> findSession(String accessKeyId, String token) {
        return Optional.empty();
    }

    /** Returns the account of a key, also of one that STS may have issued. */
    default Optional<String> accountOf(String accessKeyId) {
        return find(accessKeyId).map(AccessKey::accountId);
    }

    /** Returns the different principals that an access key ID or an ARN stands for. */
    default List<Principal> principalsNamed(String name) {
        return List.of();
    }

    /** Returns a store of the given keys, by ID. */
    static CredentialStore of(Map<String, AccessKey> keys) {
        Map<String, AccessKey> known = Map.copyOf(keys);
        return accessKeyId -> Optional.ofNullable(known.get(accessKeyId));
    }

    /**
     * The secret of an access key, and the account that it belongs to.
     *
     * @param session present for temporary credentials, and empty for a long-term key
     * @param declared null for a key of the server's own
     */
    record AccessKey(
            String secret,
            String accountId,
            Optional<Session> session,
            @Nullable Principal declared) {
        /** Creates a long-term key without a declared principal. */
        public AccessKey(String secret, String accountId) {
            this(secret, accountId, Optional.empty());
        }

        /** Creates a key without a declared principal. */
        public AccessKey(String secret, String accountId, Optional<Session> session) {
            this(secret, accountId, session, null);
        }

        /** Omits the secret. */
        @Override
        public String toString() {
            return "AccessKey[accountId=" + accountId + "]";
        }
    }

    /**
     * The session of temporary credentials.
     *
     * @param token must accompany every request
     * @param expires when the credentials become invalid; empty for never
     */
    record Session(String token, Optional<Instant> expires) {
        /** Omits the token. */
        @Override
        public String toString() {
            return "Session[expires=" + expires + "]";
        }
    }
}
