package dev.stator.server.security.signature;

import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The token that comes along with temporary credentials (IAM user guide, "Using temporary
 * credentials with AWS resources").
 */
final class SessionToken {
    private static final String NAME = "X-Amz-Security-Token";

    private SessionToken() {}

    private static ApiException invalid() {
        return new ApiException(
                new ApiError.UnrecognizedClient(
                        "The security token included in the request is invalid."));
    }

    /** Refuses a token that is missing, wrong or expired. A long-term key must come without one. */
    static void check(
            SignedMessage message,
            QueryString query,
            Optional<CredentialStore.Session> session,
            Instant now) {
        String given = given(message, query);
        if (session.isEmpty()) {
            if (given != null) {
                throw invalid();
            }
            return;
        }
        if (given == null || !constantTimeEquals(given, session.get().token())) {
            throw invalid();
        }
        if (session.get().expires().filter(end -> !now.isBefore(end)).isPresent()) {
            throw new ApiException(
                    new ApiError.ExpiredToken(
                            "The security token included in the request is expired"));
        }
    }

    /** Returns the key that STS has issued with the request's token. */
    static CredentialStore.AccessKey keyOf(
            SignedMessage message, QueryString query, String accessKeyId, CredentialStore store) {
        return Optional.ofNullable(given(message, query))
                .flatMap(token -> store.findSession(accessKeyId, token))
                .orElseThrow(SessionToken::invalid);
    }

    private static @Nullable String given(SignedMessage message, QueryString query) {
        String inHeader = message.headers().get(NAME);
        return inHeader == null || inHeader.isEmpty() ? query.get(NAME) : inHeader;
    }

    private static boolean constantTimeEquals(String given, String expected) {
        return MessageDigest.isEqual(
                given.getBytes(StandardCharsets.ISO_8859_1),
                expected.getBytes(StandardCharsets.ISO_8859_1));
    }
}
