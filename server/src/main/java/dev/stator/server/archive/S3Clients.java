package dev.stator.server.archive;

import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/** Builds the clients of the archive and of the buckets, and reads their failures. */
public final class S3Clients {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration CALL_TIMEOUT = Duration.ofMinutes(2);

    /** The second attempt replaces a stale connection. The callers do all further retries. */
    private static final int ATTEMPTS_MAX = 2;

    private static final int CAUSES_MAX = 10;
    private static final int MESSAGE_LENGTH_MAX = 200;

    private S3Clients() {}

    /** Prepares a client with the SDK's chains of credentials and regions. */
    public static S3ClientBuilder ofEnvironment(Optional<URI> configured) {
        Optional<URI> endpoint =
                configured
                        .or(() -> variable("AWS_ENDPOINT_URL_S3"))
                        .or(() -> variable("AWS_ENDPOINT_URL"));
        S3ClientBuilder builder = builder();
        endpoint.ifPresent(
                uri -> builder.endpointOverride(uri).forcePathStyle(true).region(localRegion()));
        return builder;
    }

    /** Leaves out the checksums in trailers, which many stores other than Amazon's refuse. */
    private static S3ClientBuilder builder() {
        return S3Client.builder()
                .httpClientBuilder(
                        UrlConnectionHttpClient.builder()
                                .connectionTimeout(CONNECT_TIMEOUT)
                                .socketTimeout(SILENCE_TIMEOUT))
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
                .overrideConfiguration(calls ->
                        calls.apiCallTimeout(CALL_TIMEOUT)
                                .retryStrategy(
                                        AwsRetryStrategy.standardRetryStrategy().toBuilder()
                                                .maxAttempts(ATTEMPTS_MAX)
                                                .build()));
    }

    private static Optional<URI> variable(String name) {
        return Optional.ofNullable(System.getenv(name))
                .filter(text -> !text.isBlank())
                .map(URI::create);
    }

    /** Returns the region for a store other than Amazon's, without asking the metadata service. */
    private static Region localRegion() {
        try {
            return new AwsRegionProviderChain(
                            new SystemSettingsRegionProvider(), new AwsProfileRegionProvider())
                    .getRegion();
        } catch (SdkClientException _) {
            return Region.US_EAST_1;
        }
    }

    /** Returns whether the store was not reached, or has let a request time out. */
    static boolean isUnanswered(RuntimeException failure) {
        Throwable cause = rootOf(failure);
        return failure instanceof ApiCallTimeoutException
                || cause instanceof ConnectException
                || cause instanceof SocketTimeoutException
                || cause instanceof UnknownHostException;
    }

    /** Returns the cause of a failure in one short line. */
    public static String describe(RuntimeException failure) {
        if (failure instanceof AwsServiceException refusal && refusal.awsErrorDetails() != null) {
            var details = refusal.awsErrorDetails();
            return details.errorCode() == null
                    ? "HTTP status " + refusal.statusCode()
                    : shortened(details.errorCode() + ": " + details.errorMessage());
        }
        Throwable cause = rootOf(failure);
        String message = String.valueOf(cause.getMessage());
        if (message.startsWith("Unable to load credentials")) {
            return "no credentials: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or a profile";
        }
        if (message.startsWith("Unable to load region")) {
            return "no region: set AWS_REGION, or archiveEndpoint for a store other than Amazon S3";
        }
        return shortened(
                cause instanceof UnknownHostException ? "unknown host " + message : message);
    }

    private static Throwable rootOf(Throwable failure) {
        Throwable root = failure;
        for (int i = 0; i < CAUSES_MAX && root.getCause() != null; i++) {
            root = root.getCause();
        }
        return root;
    }

    private static String shortened(String message) {
        String line = message.lines().findFirst().orElse("");
        return line.substring(0, Math.min(line.length(), MESSAGE_LENGTH_MAX));
    }
}
