package dev.stator.server.security.signature;

import dev.stator.model.policy.Principal;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The access keys that are accepted. Asked by many threads, for every request. */
@FunctionalInterface
public interface CredentialStore {
    /** The key of that id; empty if there is none. */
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

    /** The given keys, by id. */
    static CredentialStore of(Map<String, AccessKey> keys) {
        Map<String, AccessKey> known = Map.copyOf(keys);
        return accessKeyId -> Optional.ofNullable(known.get(accessKeyId));
    }

    /**
     * The secret of an access key, and the account that it belongs to.
     *
     * @param session of temporary credentials; empty for a key that lasts
     * @param declared null for a key of the server's own
     */
    record AccessKey(
            String secret,
            String accountId,
            Optional<Session> session,
            @Nullable Principal declared) {
        /** A key of a user that lasts. */
        public AccessKey(String secret, String accountId) {
            this(secret, accountId, Optional.empty());
        }

        /** A key of a user. */
        public AccessKey(String secret, String accountId, Optional<Session> session) {
            this(secret, accountId, session, null);
        }

        /** Without the secret. */
        @Override
        public String toString() {
            return "AccessKey[accountId=" + accountId + "]";
        }
    }

    /**
     * What makes credentials temporary.
     *
     * @param token that comes along with every request
     * @param expires from when on it is good no more; empty for never
     */
    record Session(String token, Optional<Instant> expires) {
        /** Without the token. */
        @Override
        public String toString() {
            return "Session[expires=" + expires + "]";
        }
    }
}
