package dev.stator.tools.credentials;

import dev.stator.tools.client.AccessKey;
import dev.stator.tools.client.KeySource.CachedKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.model.Credentials;

/**
 * Asks STS for a session of a role.
 *
 * @param name null for the default
 * @param durationSeconds null for the default of STS
 */
record RoleSession(
        StsEndpoint sts, String roleArn, @Nullable String name, @Nullable Integer durationSeconds) {
    private static final String DEFAULT_NAME = "stator";
    private static final int SERVER_ERROR = 500;
    private static final int ERROR_LENGTH_MAX = 2_000;

    CachedKey byKey(AccessKey key, @Nullable String externalId)
            throws IOException, InterruptedException {
        AwsCredentialsProvider caller =
                () ->
                        key.sessionToken().isEmpty()
                                ? AwsBasicCredentials.create(key.id(), key.secret())
                                : AwsSessionCredentials.create(
                                        key.id(), key.secret(), key.sessionToken());
        return call(
                caller,
                key.sessionToken(),
                client ->
                        client.assumeRole(it ->
                                        it.roleArn(roleArn)
                                                .roleSessionName(
                                                        Objects.requireNonNullElse(
                                                                name, DEFAULT_NAME))
                                                .durationSeconds(durationSeconds)
                                                .externalId(externalId))
                                .credentials());
    }

    CachedKey byWebIdentity(Path tokenFile) throws IOException, InterruptedException {
        String token = AwsEnvironment.text(tokenFile).strip();
        if (token.isEmpty()) {
            throw new IOException("the token file " + tokenFile + " is empty");
        }
        return call(
                AnonymousCredentialsProvider.create(),
                token,
                client ->
                        client.assumeRoleWithWebIdentity(it ->
                                        it.roleArn(roleArn)
                                                .roleSessionName(
                                                        Objects.requireNonNullElse(
                                                                name, DEFAULT_NAME))
                                                .durationSeconds(durationSeconds)
                                                .webIdentityToken(token))
                                .credentials());
    }

    /**
     * @param token the secret that the request carries, which an error may quote; may be empty
     */
    private CachedKey call(
            AwsCredentialsProvider caller, String token, Function<StsClient, Credentials> request)
            throws IOException, InterruptedException {
        Credentials issued;
        try (StsClient client = sts.client(caller)) {
            issued = request.apply(client);
        } catch (AwsServiceException e) {
            throw refusal(e, token);
        } catch (RuntimeException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            throw failure(e);
        }
        if (issued == null
                || !isWord(issued.accessKeyId())
                || !isWord(issued.secretAccessKey())
                || !isWord(issued.sessionToken())
                || issued.expiration() == null) {
            throw new IOException(describe("the answer has no credentials"));
        }
        return CachedKey.expiring(
                new AccessKey(
                        issued.accessKeyId(), issued.secretAccessKey(), issued.sessionToken()),
                issued.expiration());
    }

    /** Returns whether the text is one that a header can carry. */
    private static boolean isWord(@Nullable String text) {
        return text != null && text.matches("[!-~]+");
    }

    private IOException refusal(AwsServiceException e, String token) {
        AwsErrorDetails error = e.awsErrorDetails();
        String text =
                error == null || error.errorCode() == null
                        ? "status " + e.statusCode()
                        : error.errorCode() + ": " + error.errorMessage();
        String safe = token.isEmpty() ? text : text.replace(token, "(token)");
        String message = describe(safe.substring(0, Math.min(safe.length(), ERROR_LENGTH_MAX)));
        return e.statusCode() >= SERVER_ERROR || e.isThrottlingException()
                ? new StsUnavailableException(message)
                : new IOException(message);
    }

    /** Omits the SDK's messages, which may quote an answer with its secret. */
    private IOException failure(RuntimeException e) {
        if (e instanceof ApiCallTimeoutException) {
            return new StsUnavailableException(
                    describe("no answer in " + StsEndpoint.CALL_TIMEOUT.toSeconds() + " s"));
        }
        Throwable cause = e;
        while (!(cause instanceof IOException) && cause.getCause() != null) {
            cause = cause.getCause();
        }
        String type = cause.getClass().getSimpleName();
        return cause instanceof IOException
                ? new StsUnavailableException(describe(type + ": " + cause.getMessage()))
                : new IOException(describe("a malformed setting or answer (" + type + ")"));
    }

    private String describe(String problem) {
        return "the role %s cannot be assumed at %s: %s"
                .formatted(roleArn, sts.endpoint().route(), problem);
    }
}
