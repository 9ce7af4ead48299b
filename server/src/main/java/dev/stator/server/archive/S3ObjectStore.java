package dev.stator.server.archive;

import dev.stator.server.config.ArchiveLocation.Bucket;
import dev.stator.storage.archive.objects.DamagedObjectException;
import dev.stator.storage.archive.objects.MissingObjectException;
import dev.stator.storage.archive.objects.ObjectNames;
import dev.stator.storage.archive.objects.ObjectStore;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.AccessDeniedException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * An object store in a bucket of S3, or of a store that speaks its API. The store must support
 * {@code If-None-Match} on PutObject. The first request builds the client, which takes about a
 * second.
 */
public final class S3ObjectStore implements ObjectStore {
    private static final int RANGE_NOT_SATISFIABLE = 416;

    /** A list gives up among so many pages of objects with foreign names. */
    private static final int PAGES_MAX = 1_000;

    private interface Call<T> {
        T make(S3Client client) throws IOException;
    }

    private final Bucket bucket;
    private final Supplier<S3Client> connect;
    private @Nullable S3Client client;

    private S3ObjectStore(Bucket bucket, Supplier<S3Client> connect) {
        this.bucket = bucket;
        this.connect = connect;
    }

    /** Returns the interface, so that a process without a bucket loads no class of the SDK. */
    static ObjectStore of(Bucket bucket, Optional<URI> endpoint) {
        return new S3ObjectStore(bucket, () -> S3Clients.ofEnvironment(endpoint).build());
    }

    /** Returns a store that signs with these credentials, not with those of the environment. */
    public static ObjectStore of(Bucket bucket, URI endpoint, AwsCredentialsProvider credentials) {
        return new S3ObjectStore(
                bucket,
                () ->
                        S3Clients.ofEnvironment(Optional.of(endpoint))
                                .credentialsProvider(credentials)
                                .build());
    }

    @Override
    public boolean create(String name, byte[] bytes) throws IOException {
        ObjectNames.checkCreate(name, bytes);
        PutObjectRequest request =
                PutObjectRequest.builder()
                        .bucket(bucket.name())
                        .key(keyOf(name))
                        .ifNoneMatch("*")
                        .contentMD5(md5(bytes))
                        .build();
        RequestBody body =
                RequestBody.fromContentProvider(
                        () -> new ByteArrayInputStream(bytes),
                        bytes.length,
                        "application/octet-stream");
        return call(s3 -> {
            try {
                s3.putObject(request, body);
                return true;
            } catch (SdkException | UncheckedIOException e) {
                return isOwn(name, bytes, e);
            }
        });
    }

    /**
     * Decides a create that has failed, if the name is taken. A store may refuse the name before it
     * has read a large body, which the client sees as a broken connection.
     */
    private boolean isOwn(String name, byte[] bytes, RuntimeException failure) throws IOException {
        boolean mayBeTaken =
                failure instanceof S3Exception refusal
                        ? refusal.statusCode() == HttpURLConnection.HTTP_PRECON_FAILED
                        : !S3Clients.isUnanswered(failure);
        try {
            if (mayBeTaken) {
                return Arrays.equals(read(name), bytes);
            }
        } catch (MissingObjectException _) {
            // The name is free, so the failure stands.
        }
        throw failure;
    }

    private static String md5(byte[] bytes) {
        try {
            return Base64.getEncoder()
                    .encodeToString(MessageDigest.getInstance("MD5").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public byte[] read(String name) throws IOException {
        ObjectNames.check(name);
        return call(s3 -> get(s3, name, getRequest(name).build()));
    }

    @Override
    public byte[] read(String name, long offset, int length) throws IOException {
        ObjectNames.checkRange(name, offset, length);
        String range = "bytes=" + offset + "-" + (offset + length - 1);
        byte[] bytes = call(s3 -> get(s3, name, getRequest(name).range(range).build()));
        if (bytes.length < length) {
            throw DamagedObjectException.endsBefore(name, offset + length);
        }
        if (bytes.length > length) {
            throw new IOException(bucket + " does not support reads of a range");
        }
        return bytes;
    }

    private GetObjectRequest.Builder getRequest(String name) {
        return GetObjectRequest.builder().bucket(bucket.name()).key(keyOf(name));
    }

    private byte[] get(S3Client s3, String name, GetObjectRequest request) throws IOException {
        try (ResponseInputStream<GetObjectResponse> body = s3.getObject(request)) {
            Long size = body.response().contentLength();
            if (size == null || size > OBJECT_BYTES_MAX) {
                body.abort();
                throw size == null
                        ? new IOException(bucket + " has answered without a length")
                        : DamagedObjectException.tooLarge(name, size);
            }
            byte[] bytes = new byte[size.intValue()];
            if (body.readNBytes(bytes, 0, bytes.length) < bytes.length) {
                throw new IOException(bucket + " has cut its answer short");
            }
            return bytes;
        } catch (NoSuchKeyException _) {
            throw new MissingObjectException(name);
        } catch (S3Exception e) {
            if (e.statusCode() == RANGE_NOT_SATISFIABLE) {
                return new byte[0];
            }
            throw e;
        }
    }

    @Override
    public List<Listed> list(String prefix, String after, int limit) throws IOException {
        ObjectNames.checkList(prefix, limit);
        ListObjectsV2Request.Builder request =
                ListObjectsV2Request.builder().bucket(bucket.name()).prefix(keyOf(prefix));
        if (after.startsWith(prefix) && !after.isEmpty()) {
            request.startAfter(keyOf(after));
        } else if (after.compareTo(prefix) > 0) {
            return List.of();
        }
        List<Listed> found = new ArrayList<>();
        for (int pages = 0; pages < PAGES_MAX; pages++) {
            request.maxKeys(limit - found.size());
            ListObjectsV2Response page = call(s3 -> s3.listObjectsV2(request.build()));
            for (S3Object object : page.contents()) {
                String name = object.key().substring(bucket.prefix().length());
                if (ObjectNames.isValid(name)) {
                    found.add(new Listed(name, object.size()));
                }
            }
            if (found.size() >= limit || !Boolean.TRUE.equals(page.isTruncated())) {
                return found;
            }
            request.continuationToken(page.nextContinuationToken());
        }
        throw new IOException(bucket + prefix + " has too many objects of other programs");
    }

    @Override
    public void delete(String name) throws IOException {
        ObjectNames.check(name);
        call(s3 -> {
            try {
                s3.deleteObject(request -> request.bucket(bucket.name()).key(keyOf(name)));
            } catch (NoSuchKeyException _) {
                // Amazon S3 answers with success here, and some other stores do not.
            }
            return name;
        });
    }

    private String keyOf(String name) {
        return bucket.prefix() + name;
    }

    private <T> T call(Call<T> call) throws IOException {
        try {
            return call.make(client());
        } catch (SdkException | UncheckedIOException e) {
            IOException failure = failureOf(e, bucket + ": " + S3Clients.describe(e));
            failure.initCause(e);
            throw failure;
        }
    }

    private static IOException failureOf(RuntimeException cause, String message) {
        if (cause instanceof S3Exception refusal
                && refusal.statusCode() < HttpURLConnection.HTTP_INTERNAL_ERROR) {
            return new AccessDeniedException(null, null, message);
        }
        return S3Clients.isUnanswered(cause)
                ? new InterruptedIOException(message)
                : new IOException(message);
    }

    private synchronized S3Client client() throws IOException {
        if (client == null) {
            try {
                client = connect.get();
            } catch (RuntimeException e) { // The SDK has no one type for a wrong profile or URL.
                throw new IOException(bucket + ": " + S3Clients.describe(e), e);
            }
        }
        return client;
    }
}
