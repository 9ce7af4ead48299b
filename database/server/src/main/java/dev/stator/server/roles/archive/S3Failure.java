package dev.stator.server.roles.archive;

import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.cert.CertPathBuilderException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** A request to an S3 server has failed. The message is the cause, in one short line. */
public final class S3Failure extends IOException {
    private static final long serialVersionUID = 1;

    private static final int CAUSES_MAX = 10;
    private static final int MESSAGE_LENGTH_MAX = 200;

    S3Failure(Exception cause) {
        super(shortened(describe(cause)), cause);
    }

    /** Returns the HTTP status of an error, from S3 or from a proxy; 0 for other failures. */
    public int status() {
        return getCause() instanceof S3Exception error ? error.statusCode() : 0;
    }

    /** Returns S3's code of the error; empty if the answer has none, as that of a proxy. */
    public String code() {
        return getCause() instanceof S3Exception error ? codeOf(error) : "";
    }

    /**
     * Returns S3's error code, or the HTTP status if the body is missing. Java drops the body of an
     * error that arrives before a large upload has begun.
     */
    private static String codeOf(AwsServiceException error) {
        var details = error.awsErrorDetails();
        if (details == null) {
            return "";
        }
        boolean isDropped =
                error.requestId() != null
                        && (details.rawResponse() == null
                                || details.rawResponse().asByteArrayUnsafe().length == 0);
        return Objects.requireNonNullElse(
                details.errorCode(), isDropped ? "HTTP status " + error.statusCode() : "");
    }

    public boolean isNoSuchKey() {
        return code().equals("NoSuchKey");
    }

    boolean isTruncated() {
        return getCause() instanceof EOFException;
    }

    /** Returns whether the server was not reached, or has let the request time out. */
    boolean isUnanswered() {
        return causesOf(this).stream()
                .anyMatch(cause ->
                        cause instanceof ApiCallTimeoutException
                                || cause instanceof ConnectException
                                || cause instanceof SocketTimeoutException
                                || cause instanceof UnknownHostException);
    }

    private static String describe(Exception failure) {
        if (failure instanceof AwsServiceException error) {
            if (codeOf(error).isEmpty()) {
                return "HTTP status " + error.statusCode() + ", without an error of S3";
            }
            String text = error.awsErrorDetails().errorMessage();
            return codeOf(error) + (text == null ? "" : ": " + text);
        }
        Throwable root = causesOf(failure).getLast();
        String message = Objects.requireNonNullElse(root.getMessage(), root.toString());
        if (String.valueOf(failure.getMessage()).contains("process-based credentials")) {
            return "the profile's credential_process fails"; // What it has printed may be secret.
        }
        if (message.startsWith("Unable to load credentials")) {
            return "no credentials: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or a profile";
        }
        if (message.startsWith("Unable to load region")) {
            return "no region: set AWS_REGION, or archiveEndpoint for a store other than Amazon S3";
        }
        return switch (root) {
            case UnknownHostException _ -> "unknown host " + message;
            case CertPathBuilderException _ -> message + ": name the authority in AWS_CA_BUNDLE";
            default -> message.replaceFirst(": ProfileFile\\(.*", "");
        };
    }

    private static List<Throwable> causesOf(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .toList();
    }

    private static String shortened(String message) {
        String line = message.lines().findFirst().orElse("");
        return line.substring(0, Math.min(line.length(), MESSAGE_LENGTH_MAX));
    }
}
