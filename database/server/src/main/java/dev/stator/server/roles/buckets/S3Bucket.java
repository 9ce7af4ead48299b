package dev.stator.server.roles.buckets;

import dev.stator.archive.importexport.Bucket;
import dev.stator.archive.importexport.BucketException;
import dev.stator.protocol.importexport.ImportExportFailure;
import dev.stator.protocol.importexport.ImportExportSpec;
import dev.stator.server.config.S3Access;
import dev.stator.server.roles.archive.S3Failure;
import dev.stator.server.roles.archive.S3Requests;
import dev.stator.server.roles.archive.S3Server;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.model.ServerSideEncryption;

/** A bucket of an S3 server, for one job. Only a permanent refusal by S3 itself ends the job. */
public final class S3Bucket implements Bucket {
    /** The statuses below 500 that may be transient. */
    private static final Set<Integer> TRANSIENT_STATUSES = Set.of(200, 302, 307, 408, 409, 429);

    /**
     * The codes of transient errors. A status 400 whose body was dropped counts too, because it may
     * be any of them.
     */
    private static final Pattern TRANSIENT_CODES =
            Pattern.compile(
                    ".*(Throttl|SlowDown|TooManyRequests|RequestLimitExceeded|ExpiredToken).*"
                            + "|TokenRefreshRequired|RequestTimeout|RequestTimeTooSkewed|RequestExpired"
                            + "|BadDigest|IncompleteBody|XAmzContentSHA256Mismatch|HTTP status 400");

    /**
     * Matches the path segments "." and "..". A proxy may resolve them, and so reach another
     * bucket.
     */
    private static final Pattern DOTS = Pattern.compile("(^|[/\\\\])\\.\\.?($|[/\\\\])");

    private final String name;
    private final S3Requests requests;

    public S3Bucket(String name, S3Server server) {
        this.name = name;
        this.requests = new S3Requests(server, name);
    }

    /** Returns a function, so that a process without an S3 server loads no class of the SDK. */
    static Function<String, Bucket> at(Optional<URI> endpoint, S3Access access) {
        S3Server server = new S3Server(endpoint, access);
        return name -> new S3Bucket(name, server);
    }

    @Override
    public List<Listed> list(String prefix, String after) throws IOException {
        try {
            return requests.list(prefix, after, LIST_MAX, _ -> true).stream()
                    .map(S3Bucket::listed)
                    .toList();
        } catch (S3Failure e) {
            throw failureOf(e);
        }
    }

    @Override
    public Optional<Listed> find(String key) throws IOException {
        try {
            return requests.find(key).map(S3Bucket::listed);
        } catch (S3Failure e) {
            throw failureOf(e);
        }
    }

    private static Listed listed(S3Object object) {
        return new Listed(
                object.key(), object.size(), Objects.requireNonNullElse(object.eTag(), ""));
    }

    @Override
    public byte[] read(Listed object, long offset, int length) throws IOException {
        return get(object, offset, length).bytes();
    }

    @Override
    public boolean hasOpaqueVersion(Listed object) throws IOException {
        var head = get(object, 0, 1).head();
        return head.sseCustomerAlgorithm() != null
                || String.valueOf(head.serverSideEncryptionAsString()).startsWith("aws:kms");
    }

    private S3Requests.ObjectContent get(Listed object, long offset, int length)
            throws IOException {
        if (DOTS.matcher(object.key()).find()) {
            BucketException.checkKey(object.key());
        }
        String version = object.version().isEmpty() ? null : object.version();
        String range = "bytes=" + offset + "-" + (offset + length - 1);
        S3Requests.ObjectContent content;
        try {
            content =
                    requests.get(
                            object.key(), length, request -> request.ifMatch(version).range(range));
        } catch (S3Failure e) {
            boolean seemsChanged =
                    e.isNoSuchKey() || e.status() == HttpURLConnection.HTTP_PRECON_FAILED;
            throw seemsChanged ? changedOr(e, object) : failureOf(e);
        }
        String tag = S3Requests.plainTag(content.head().eTag());
        boolean isSame =
                tag.isEmpty()
                        ? content.head().contentRange() != null
                        : tag.equals(S3Requests.plainTag(version));
        if (content.isOfSize(object.sizeBytes()) && (version == null || isSame)) {
            if (content.isRange(offset, length)) {
                return content;
            }
            if (content.head().contentRange() == null) {
                throw new BucketException(
                        ImportExportFailure.BUCKET_ERROR,
                        "The bucket's server does not read a range of an object");
            }
        }
        throw changedOr(S3Requests.foreignAnswer("GetObject"), object);
    }

    /** An object counts as changed only if a listing confirms it. */
    private IOException changedOr(S3Failure failure, Listed object) throws IOException {
        return find(object.key()).equals(Optional.of(object))
                ? outage(failure)
                : BucketException.changed(object.key());
    }

    @Override
    public void write(String key, byte[] content, ImportExportSpec.Sse sse) throws IOException {
        BucketException.checkKey(key);
        try {
            requests.put(
                    key,
                    content,
                    request -> {
                        sse.algorithm()
                                .map(S3Bucket::encryption)
                                .ifPresent(request::serverSideEncryption);
                        sse.keyId().ifPresent(request::ssekmsKeyId);
                    });
        } catch (S3Failure e) {
            throw failureOf(e);
        }
    }

    private static ServerSideEncryption encryption(ImportExportSpec.SseAlgorithm algorithm) {
        return algorithm == ImportExportSpec.SseAlgorithm.KMS
                ? ServerSideEncryption.AWS_KMS
                : ServerSideEncryption.AES256;
    }

    /**
     * Converts a failure. Clients see permanent refusals. Only operators see other failures, which
     * may name the server.
     */
    private IOException failureOf(S3Failure cause) {
        if (cause.code().equals("NoSuchBucket")) {
            return new BucketException(
                    ImportExportFailure.NO_SUCH_BUCKET, "The specified bucket does not exist");
        }
        if (!isPermanent(cause)) {
            return outage(cause);
        }
        return new BucketException(
                cause.status() == HttpURLConnection.HTTP_FORBIDDEN
                        ? ImportExportFailure.ACCESS_DENIED
                        : ImportExportFailure.BUCKET_ERROR,
                "The bucket's server has answered: " + cause.getMessage());
    }

    private IOException outage(S3Failure cause) {
        return new IOException("bucket " + name + ": " + cause.getMessage(), cause);
    }

    private static boolean isPermanent(S3Failure failure) {
        int status = failure.status();
        return !failure.code().isEmpty()
                && !TRANSIENT_CODES.matcher(failure.code()).matches()
                && !TRANSIENT_STATUSES.contains(status)
                && (status < HttpURLConnection.HTTP_INTERNAL_ERROR
                        || status == HttpURLConnection.HTTP_NOT_IMPLEMENTED);
    }
}
