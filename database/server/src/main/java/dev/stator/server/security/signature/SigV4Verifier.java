package dev.stator.server.security.signature;

import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.policy.Principal;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates a request by Signature Version 4, with DynamoDB's errors in DynamoDB's order. Any
 * thread may call it. Each thread keeps its own digests and up to 512 signing keys.
 *
 * <p>A strict verifier checks the time, the scope, the key, the signature and the session token. A
 * permissive verifier accepts any access key and any signature, and all keys except account numbers
 * share one account. It still refuses a missing or malformed signature, since such a client would
 * fail on other servers.
 */
public final class SigV4Verifier {
    static final String TERMINATOR = "aws4_request";
    static final String ALGORITHM = "AWS4-HMAC-SHA256";

    private final @Nullable StrictConfig config;
    private final InstantSource clock;
    private final @Nullable SigV4Verifier canaryVerifier;
    private final ThreadLocal<SignatureCheck> checks = ThreadLocal.withInitial(SignatureCheck::new);

    private SigV4Verifier(
            @Nullable StrictConfig config,
            InstantSource clock,
            @Nullable SigV4Verifier canaryVerifier) {
        this.config = config;
        this.clock = clock;
        this.canaryVerifier = canaryVerifier;
    }

    /**
     * What a strict verifier checks against.
     *
     * @param service the name that scopes must have, dynamodb
     * @param region the one that scopes must have; empty if any is accepted
     * @param clock supplies the wall-clock time
     */
    public record StrictConfig(
            CredentialStore store, String service, Optional<String> region, InstantSource clock) {}

    public static SigV4Verifier strict(StrictConfig config) {
        return new SigV4Verifier(config, config.clock, null);
    }

    public static SigV4Verifier permissive(InstantSource clock) {
        return new SigV4Verifier(null, clock, null);
    }

    /**
     * Returns a verifier that also accepts the canaries' key, and that one only with its secret.
     */
    public SigV4Verifier with(CanaryKey key) {
        return new SigV4Verifier(config, clock, strict(key.verifierConfig(clock)));
    }

    /** See {@link CredentialStore#principalsNamed}. A permissive verifier knows keys only. */
    public List<Principal> principalsNamed(String name) {
        if (config != null) {
            return config.store.principalsNamed(name);
        }
        String account = CallerIdentity.ofAnyKey(name, "").accountId();
        return name.contains("/") ? List.of() : List.of(Principal.user(account, name, true));
    }

    /**
     * Returns the sender of the request.
     *
     * @throws ApiException if authentication fails
     */
    public CallerIdentity verify(SignedMessage message) {
        return verify(message, null);
    }

    /**
     * Returns the sender of a request that is signed for the given service.
     *
     * @param service null for the configured one
     */
    public CallerIdentity verify(SignedMessage message, @Nullable String service) {
        return verify(message, service, null);
    }

    /**
     * @param at the time to verify against; null for the configured clock's
     */
    CallerIdentity verify(SignedMessage message, @Nullable String service, @Nullable Instant at) {
        QueryString query = QueryString.of(message.uri());
        Signature signature = Signature.of(message, query);
        if (canaryVerifier != null
                && signature.credential().startsWith(CanaryKey.CREDENTIAL_START)) {
            return canaryVerifier.verify(message);
        }
        if (config == null) {
            checkAlgorithm(signature);
            CredentialScope scope = checks.get().scope(signature);
            return CallerIdentity.ofAnyKey(scope.accessKeyId(), scope.region());
        }
        Instant now = at == null ? now() : at;
        SigningTime.check(signature.date(), signature.expiresSeconds(), now);
        SignatureCheck check = checks.get();
        if (!check.signedHeaders(signature).contains("host")) {
            throw invalid("'Host' must be a 'SignedHeader' in the AWS Authorization.");
        }
        checkAlgorithm(signature);
        CredentialScope scope = check.scope(signature);
        checkScope(scope, signature.date(), config, service == null ? config.service : service);
        CredentialStore.AccessKey key = config.store.find(scope.accessKeyId()).orElse(null);
        if (key == null) {
            key = SessionToken.keyOf(message, query, scope.accessKeyId(), config.store);
        }
        check.verify(message, query, signature, key.secret());
        SessionToken.check(message, query, key.session(), now);
        Principal declared = key.declared();
        return new CallerIdentity(
                key.accountId(),
                scope.accessKeyId(),
                scope.region(),
                declared != null && declared.isOperator(),
                declared);
    }

    /** Returns the time against which signatures and sessions are checked. */
    public Instant now() {
        return clock.instant();
    }

    public boolean isPermissive() {
        return config == null;
    }

    /** Returns the account of an access key. No signature is verified. */
    public Optional<String> accountOf(String accessKeyId) {
        if (canaryVerifier != null && accessKeyId.equals(CanaryKey.ID)) {
            return canaryVerifier.accountOf(accessKeyId);
        }
        return config == null
                ? Optional.of(CallerIdentity.ofAnyKey(accessKeyId, "").accountId())
                : config.store.accountOf(accessKeyId);
    }

    private static void checkAlgorithm(Signature signature) {
        if (!signature.algorithm().equals(ALGORITHM)) {
            throw Signature.incomplete(
                    "Unsupported AWS 'algorithm': '"
                            + signature.algorithm()
                            + "' (only AWS4-HMAC-SHA256 for now). ");
        }
    }

    private static void checkScope(
            CredentialScope scope, String date, StrictConfig config, String service) {
        List<String> errors = new ArrayList<>(0);
        boolean regionAccepted =
                config.region.map(scope.region()::equals).orElse(!scope.region().isEmpty());
        if (!regionAccepted) {
            errors.add(
                    "Credential should be scoped to a valid region, not '" + scope.region() + "'.");
        }
        if (!scope.service().equals(service)) {
            errors.add("Credential should be scoped to correct service: '" + service + "'.");
        }
        if (!scope.terminator().equals(TERMINATOR)) {
            errors.add(
                    "Credential should be scoped with a valid terminator: 'aws4_request', not '"
                            + scope.terminator()
                            + "'.");
        }
        String day = date.substring(0, 8);
        if (!scope.date().equals(day)) {
            errors.add(
                    "Date in Credential scope does not match YYYYMMDD from ISO-8601 version of"
                            + " date from HTTP: '"
                            + scope.date()
                            + "' != '"
                            + day
                            + "', from '"
                            + date
                            + "'.");
        }
        if (!errors.isEmpty()) {
            throw invalid(String.join(" ", errors));
        }
    }

    static ApiException invalid(String message) {
        return new ApiException(new ApiError.InvalidSignature(message));
    }
}
