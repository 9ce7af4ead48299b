package dev.stator.server.roles.archive;

import dev.stator.archive.objects.DamagedObjectException;
import dev.stator.archive.objects.MissingLocationException;
import dev.stator.archive.objects.MissingObjectException;
import dev.stator.archive.objects.ObjectNames;
import dev.stator.archive.objects.ObjectStore;
import dev.stator.server.config.ArchiveLocation.Bucket;
import dev.stator.server.config.S3Access;
import dev.stator.server.roles.archive.S3Requests.ObjectContent;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.AccessDeniedException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/**
 * An object store in a bucket of S3, or of a store with the same API.
 *
 * <p>A wrong answer from a proxy must not pass for lost data. So an object counts as missing only
 * on NoSuchKey, and as too short or too long only if a listing confirms its size.
 */
public final class S3ObjectStore implements ObjectStore, StoreProbe {
    private static final int RANGE_NOT_SATISFIABLE = 416;
    private static final int READS_MAX = 3;

    /** How often an object is read before it counts as that of another writer. */
    private static final int COMPARISONS = 3;

    private static final Pattern S3_TAG = Pattern.compile("\"?\\p{XDigit}{32}(-[0-9]+)?\"?");
    private static final String IGNORES_RANGE =
            " ignores the Range of a read, so the archive cannot be read there";

    private final Bucket bucket;
    private final S3Requests requests;
    private volatile boolean ignoresConditions;

    public S3ObjectStore(Bucket bucket, S3Server server) {
        this.bucket = bucket;
        this.requests = new S3Requests(server, bucket.name());
    }

    /** Returns the interface, so that a process without a bucket loads no class of the SDK. */
    static ObjectStore of(Bucket bucket, Optional<URI> endpoint, S3Access access) {
        return new S3ObjectStore(bucket, new S3Server(endpoint, access));
    }

    @Override
    public boolean create(String name, byte[] bytes) throws IOException {
        ObjectNames.checkCreate(name, bytes);
        try {
            if (ignoresConditions && requests.find(keyOf(name)).isPresent()) {
                return isOwn(
                        name, bytes, new IOException(bucket + name + " is listed, and missing"));
            }
            putIfAbsent(name, bytes);
            return true;
        } catch (S3Failure e) {
            if (e.status() == HttpURLConnection.HTTP_NOT_IMPLEMENTED) {
                throw new IOException(
                        bucket
                                + " refuses conditional writes (If-None-Match), which the archive needs: "
                                + e.getMessage(),
                        e);
            }
            // A store may refuse the name before it has read a large body, which the client sees
            // as a broken connection.
            if (e.status() == HttpURLConnection.HTTP_PRECON_FAILED
                    || (e.status() == 0 && !e.isUnanswered())) {
                return isOwn(name, bytes, outage(e));
            }
            throw outage(e);
        }
    }

    private void putIfAbsent(String name, byte[] bytes) throws S3Failure {
        requests.put(keyOf(name), bytes, request -> request.ifNoneMatch("*"));
    }

    /**
     * Reads an object back after a failed create, and returns whether it has the given bytes.
     * Throws the create's failure if the object is missing or the reads disagree.
     */
    private boolean isOwn(String name, byte[] bytes, IOException failure) throws IOException {
        try {
            byte[] before = bytes;
            boolean isConfirmed = false;
            for (int i = 0; i < COMPARISONS; i++) {
                byte[] found = read(name);
                if (Arrays.equals(found, bytes)) {
                    return true;
                }
                isConfirmed = Arrays.equals(found, before);
                before = found;
            }
            if (isConfirmed) {
                return false;
            }
        } catch (MissingObjectException _) {
            // The name is free.
        }
        throw failure;
    }

    private interface ObjectRead<T> {
        T run() throws IOException;
    }

    /**
     * Retries a read, because a command ends at its first failed call. Damage is not retried, since
     * callers confirm it themselves. Nor are unanswered requests, which are slow.
     */
    private static <T> T retry(ObjectRead<T> read) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return read.run();
            } catch (MissingObjectException | DamagedObjectException e) {
                throw e;
            } catch (IOException e) {
                if (attempt == READS_MAX
                        || (e.getCause() instanceof S3Failure cause && cause.isUnanswered())) {
                    throw e;
                }
            }
        }
    }

    @Override
    public byte[] read(String name) throws IOException {
        return retry(() -> readOnce(name));
    }

    @Override
    public byte[] read(String name, long offset, int length) throws IOException {
        return retry(() -> readOnce(name, offset, length));
    }

    private byte[] readOnce(String name) throws IOException {
        ObjectNames.check(name);
        try {
            ObjectContent content = requests.get(keyOf(name), OBJECT_BYTES_MAX, _ -> {});
            long size = content.head().contentLength();
            if ((!looksLikeS3(content.head()) || !content.isOfSize(size) || size > OBJECT_BYTES_MAX)
                    && listedSize(name) != size) {
                throw S3Requests.foreignAnswer("GetObject");
            }
            if (size > OBJECT_BYTES_MAX) {
                throw DamagedObjectException.tooLarge(name, size);
            }
            return content.bytes();
        } catch (S3Failure e) {
            throw e.isNoSuchKey() ? new MissingObjectException(name) : outage(e);
        }
    }

    private byte[] readOnce(String name, long offset, int length) throws IOException {
        ObjectNames.checkRange(name, offset, length);
        try {
            ObjectContent content = getRange(name, offset, length);
            boolean isRange = content.isRange(offset, length);
            if (isRange && looksLikeS3(content.head())) {
                return content.bytes();
            }
            if (content.isOfSize(requireSizeAtLeast(name, offset + length))) {
                if (isRange) {
                    return content.bytes();
                }
                if (content.head().contentRange() == null) {
                    throw new InterruptedIOException(bucket + IGNORES_RANGE);
                }
            }
            throw S3Requests.foreignAnswer("GetObject");
        } catch (S3Failure e) {
            if (e.status() == RANGE_NOT_SATISFIABLE) {
                var _ = requireSizeAtLeast(name, offset + length);
            }
            throw e.isNoSuchKey() ? new MissingObjectException(name) : outage(e);
        }
    }

    private ObjectContent getRange(String name, long offset, int length) throws S3Failure {
        String range = "bytes=" + offset + "-" + (offset + length - 1);
        return requests.get(keyOf(name), length, request -> request.range(range));
    }

    /**
     * Returns whether the ETag and content type are typical of S3. A web server's page may also
     * have an ETag and support ranges.
     */
    private static boolean looksLikeS3(GetObjectResponse head) {
        return head.eTag() != null
                && S3_TAG.matcher(head.eTag()).matches()
                && (head.contentType() == null || head.contentType().endsWith("/octet-stream"));
    }

    private long requireSizeAtLeast(String name, long end) throws IOException {
        long size = listedSize(name);
        if (size < end) {
            throw DamagedObjectException.endsBefore(name, end);
        }
        return size;
    }

    private long listedSize(String name) throws IOException {
        try {
            return requests.find(keyOf(name))
                    .orElseThrow(() -> S3Requests.foreignAnswer("GetObject"))
                    .size();
        } catch (S3Failure e) {
            throw outage(e);
        }
    }

    /** A list has no checksum, so it is read twice. If the two differ, a third is returned. */
    @Override
    public List<Listed> list(String prefix, String after, int limit) throws IOException {
        ObjectRead<List<Listed>> list = () -> listOnce(prefix, after, limit);
        List<Listed> first = retry(list);
        return first.equals(retry(list)) ? first : retry(list);
    }

    private List<Listed> listOnce(String prefix, String after, int limit) throws IOException {
        ObjectNames.checkList(prefix, limit);
        if (!after.startsWith(prefix) && after.compareTo(prefix) > 0) {
            return List.of();
        }
        String from = after.startsWith(prefix) && !after.isEmpty() ? keyOf(after) : "";
        try {
            return requests
                    .list(keyOf(prefix), from, limit, key -> ObjectNames.isValid(nameOf(key)))
                    .stream()
                    .map(object -> new Listed(nameOf(object.key()), object.size()))
                    .toList();
        } catch (S3Failure e) {
            throw e.code().equals("NoSuchBucket")
                    ? new MissingLocationException(bucket + ": " + e.getMessage(), e)
                    : outage(e);
        }
    }

    @Override
    public void delete(String name) throws IOException {
        ObjectNames.check(name);
        try {
            requests.delete(keyOf(name));
        } catch (S3Failure e) {
            throw outage(e);
        }
    }

    @Override
    public List<String> faults(String folder) throws IOException {
        String first = folder + "a/1";
        String second = folder + "b/1";
        byte[] bytes = {1, 2, 3};
        List<String> faults = new ArrayList<>();
        create(first, bytes);
        create(second, bytes);
        try {
            ignoresConditions = overwrites(first);
            if (ignoresConditions) {
                faults.add(
                        bucket
                                + " ignores conditional writes (If-None-Match), so two nodes can overwrite each other's manifests");
            }
            if (!namesAfter(folder, first).equals(Set.of(second))
                    || !namesAfter(folder, folder + "a/~").equals(Set.of(second))) {
                faults.add(
                        bucket
                                + " ignores or misapplies start-after, so lists of a large archive are slow or incomplete");
            }
            if (getRange(second, 1, 1).head().contentLength() == bytes.length) {
                faults.add(bucket + IGNORES_RANGE);
            }
        } catch (S3Failure e) {
            throw outage(e);
        }
        delete(first);
        delete(second);
        return faults;
    }

    private boolean overwrites(String name) throws S3Failure {
        try {
            putIfAbsent(name, new byte[1]);
            return true;
        } catch (S3Failure e) {
            if (e.status() != HttpURLConnection.HTTP_PRECON_FAILED) {
                throw e;
            }
            return false;
        }
    }

    private Set<String> namesAfter(String folder, String after) throws S3Failure {
        Set<String> names = new TreeSet<>();
        for (var pages = requests.new Pages(keyOf(folder), keyOf(after)); pages.hasNext(); ) {
            pages.next().stream()
                    .map(object -> nameOf(object.key()))
                    .filter(ObjectNames::isValid)
                    .forEach(names::add);
        }
        return names;
    }

    private String keyOf(String name) {
        return bucket.prefix() + name;
    }

    private String nameOf(String key) {
        return key.substring(bucket.prefix().length());
    }

    /**
     * Converts a failure for the archiver. Only a truncated answer or a server error of S3 itself
     * becomes a plain {@link IOException}. If that persists, the archiver attributes it to the
     * object.
     */
    private IOException outage(S3Failure cause) {
        String message = bucket + ": " + cause.getMessage();
        IOException outage;
        if (cause.code().isEmpty() && !cause.isTruncated()) {
            outage = new InterruptedIOException(message);
        } else if (cause.status() > 0 && cause.status() < HttpURLConnection.HTTP_INTERNAL_ERROR) {
            outage = new AccessDeniedException(bucket.toString(), null, cause.getMessage());
        } else {
            outage = new IOException(message);
        }
        outage.initCause(cause);
        return outage;
    }
}
