package dev.stator.server.buckets;

import dev.stator.core.transfer.TransferFailure;
import dev.stator.core.transfer.TransferSpec;
import dev.stator.interchange.files.ExportLayout;
import dev.stator.server.archive.S3Clients;
import dev.stator.storage.transfer.Bucket;
import dev.stator.storage.transfer.BucketException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.EncodingType;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchBucketException;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.ServerSideEncryption;

/** The buckets of an S3 server. The first request builds the client, which takes about a second. */
public final class S3Buckets {
    /** The statuses below 500 that may pass, and the one above that does not. */
    private static final Set<Integer> PASSING = Set.of(408, 409, 429);

    private static final int NOT_IMPLEMENTED = 501;

    /** A list gives up among so many pages that are not full. */
    private static final int PAGES_MAX = 1_000;

    private interface Call<T> {
        T make(S3Client client) throws IOException;
    }

    private final Supplier<S3Client> connect;
    private @Nullable S3Client client;

    private S3Buckets(Supplier<S3Client> connect) {
        this.connect = connect;
    }

    /** Returns a function, so that a process without an S3 server loads no class of the SDK. */
    static Function<String, Bucket> at(Optional<URI> endpoint) {
        return new S3Buckets(() -> S3Clients.ofEnvironment(endpoint).build())::bucket;
    }

    /** Returns a bucket that signs with these credentials, not with those of the environment. */
    public static Bucket of(String name, URI endpoint, AwsCredentialsProvider credentials) {
        return new S3Buckets(() ->
                S3Clients.ofEnvironment(Optional.of(endpoint))
                        .credentialsProvider(credentials)
                        .build())
                .bucket(name);
    }

    private Bucket bucket(String name) {
        return new Named(name);
    }

    private final class Named implements Bucket {
        private final String name;

        Named(String name) {
            this.name = name;
        }

        @Override
        public List<Listed> list(String prefix, String after) throws IOException {
            return list(prefix, after, LIST_MAX);
        }

        private List<Listed> list(String prefix, String after, int limit) throws IOException {
            ListObjectsV2Request.Builder request =
                    ListObjectsV2Request.builder()
                            .bucket(name)
                            .prefix(prefix)
                            .startAfter(after.isEmpty() ? null : after)
                            .encodingType(EncodingType.URL);
            List<Listed> found = new ArrayList<>();
            for (int pages = 0; pages < PAGES_MAX; pages++) {
                request.maxKeys(limit - found.size());
                ListObjectsV2Response page = call(s3 -> s3.listObjectsV2(request.build()));
                page.contents()
                        .forEach(object ->
                                found.add(
                                        new Listed(
                                                object.key(),
                                                object.size(),
                                                Objects.requireNonNullElse(object.eTag(), ""))));
                if (found.size() >= limit || !Boolean.TRUE.equals(page.isTruncated())) {
                    return found;
                }
                request.continuationToken(page.nextContinuationToken());
            }
            throw new IOException("the list of bucket " + name + " does not end");
        }

        @Override
        public Optional<Listed> find(String key) throws IOException {
            return list(key, "", 1).stream().filter(object -> object.key().equals(key)).findFirst();
        }

        @Override
        public byte[] read(Listed object, long offset, int length) throws IOException {
            BucketException.checkKey(object.key());
            GetObjectRequest request =
                    GetObjectRequest.builder()
                            .bucket(name)
                            .key(object.key())
                            .ifMatch(object.version().isEmpty() ? null : object.version())
                            .range("bytes=" + offset + "-" + (offset + length - 1))
                            .build();
            return call(s3 -> {
                try (ResponseInputStream<GetObjectResponse> body = s3.getObject(request)) {
                    if (!Long.valueOf(length).equals(body.response().contentLength())) {
                        body.abort();
                        throw new BucketException(
                                TransferFailure.BUCKET_ERROR,
                                "The bucket's server does not read a range of an object");
                    }
                    byte[] bytes = body.readNBytes(length);
                    if (bytes.length < length) {
                        throw new IOException(
                                "the server of bucket " + name + " has cut its answer short");
                    }
                    return bytes;
                } catch (S3Exception e) {
                    if (e instanceof NoSuchKeyException
                            || e.statusCode() == HttpURLConnection.HTTP_PRECON_FAILED) {
                        throw BucketException.changed(object.key());
                    }
                    throw e;
                }
            });
        }

        @Override
        public void write(String key, byte[] content, TransferSpec.Sse sse) throws IOException {
            BucketException.checkKey(key);
            PutObjectRequest.Builder request =
                    PutObjectRequest.builder()
                            .bucket(name)
                            .key(key)
                            .contentMD5(
                                    Base64.getEncoder()
                                            .encodeToString(
                                                    ExportLayout.md5(content).unsafeArray()));
            sse.algorithm()
                    .ifPresent(algorithm ->
                            request.serverSideEncryption(
                                    algorithm == TransferSpec.SseAlgorithm.KMS
                                            ? ServerSideEncryption.AWS_KMS
                                            : ServerSideEncryption.AES256));
            sse.keyId().ifPresent(request::ssekmsKeyId);
            RequestBody body =
                    RequestBody.fromContentProvider(
                            () -> new ByteArrayInputStream(content),
                            content.length,
                            "application/octet-stream");
            var _ = call(s3 -> s3.putObject(request.build(), body));
        }

        private <T> T call(Call<T> call) throws IOException {
            try {
                return call.make(client());
            } catch (SdkException | UncheckedIOException e) {
                throw failureOf(e);
            }
        }

        /**
         * Clients learn of a refusal. Only operators learn of other failures, which may name the
         * server.
         */
        private IOException failureOf(RuntimeException cause) {
            String reason = S3Clients.describe(cause);
            if (cause instanceof NoSuchBucketException) {
                return new BucketException(
                        TransferFailure.NO_SUCH_BUCKET, "The specified bucket does not exist");
            }
            if (cause instanceof S3Exception refusal && isLasting(refusal)) {
                return new BucketException(
                        refusal.statusCode() == HttpURLConnection.HTTP_FORBIDDEN
                                ? TransferFailure.ACCESS_DENIED
                                : TransferFailure.BUCKET_ERROR,
                        "The bucket's server has answered: " + reason);
            }
            return new IOException("bucket " + name + ": " + reason, cause);
        }
    }

    private static boolean isLasting(S3Exception refusal) {
        int status = refusal.statusCode();
        boolean isSlow =
                refusal.awsErrorDetails() != null
                        && "RequestTimeout".equals(refusal.awsErrorDetails().errorCode());
        return status == NOT_IMPLEMENTED
                || (status < HttpURLConnection.HTTP_INTERNAL_ERROR
                        && !PASSING.contains(status)
                        && !isSlow);
    }

    private synchronized S3Client client() throws IOException {
        if (client == null) {
            try {
                client = connect.get();
            } catch (RuntimeException e) { // The SDK has no one type for a wrong profile or URL.
                throw new IOException("the server of the buckets: " + S3Clients.describe(e), e);
            }
        }
        return client;
    }
}
