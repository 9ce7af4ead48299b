package dev.stator.server.roles.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.archive.objects.StoreCalls;
import dev.stator.interchange.files.ExportLayout;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.EncodingType;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * Sends the requests for one bucket, and checks that the answers come from S3. The SDK treats any
 * status 200 as a success, even a proxy's HTML page. Such a page is never a valid listing, so
 * unusual answers are verified against a listing. Any thread may use this class.
 */
public final class S3Requests {
    /** How often a request is sent whose answer is truncated or is not S3's. */
    private static final int ATTEMPTS_MAX = 3;

    /**
     * Uploads of at least this size send {@code Expect: 100-continue}, because a refusal would
     * break their connection. Java then drops the body of the refusal.
     */
    private static final int EXPECT_BYTES_MIN = 1 << 20;

    private static final int PAGE_KEYS_MAX = 1_000;
    private static final int PAGES_MAX = 100_000;
    private static final int EMPTY_PAGES_MAX = 1_000;

    /** A complete listing with this many keys in order shows that the server sorts. */
    private static final int SORTED_KEYS_MIN = 3_000;

    /**
     * This many keys in order show that the server sorts, even before the listing ends. No import
     * has that many.
     */
    private static final int SORTED_KEYS_MAX = 60_000;

    private static final Comparator<String> KEY_ORDER =
            Comparator.comparing(key -> key.getBytes(UTF_8), Arrays::compareUnsigned);

    private interface S3Call<T> {
        T execute(S3Client client) throws IOException;
    }

    /**
     * The answer to a read.
     *
     * @param bytes empty if there are more than were asked for
     */
    @SuppressWarnings("ArrayRecordComponent")
    public record ObjectContent(GetObjectResponse head, byte[] bytes) {
        /** Returns whether these are the bytes of the range. All of an object may come as 200. */
        public boolean isRange(long offset, int length) {
            String range = head.contentRange();
            return bytes.length == length
                    && (range == null ? offset == 0 : range.startsWith("bytes " + offset + "-"));
        }

        /** Returns whether the answer describes an object of this size. */
        public boolean isOfSize(long sizeBytes) {
            String range = head.contentRange();
            return range == null
                    ? head.contentLength() == sizeBytes
                    : range.endsWith("/" + sizeBytes);
        }
    }

    private final S3Server server;
    private final String bucket;
    private volatile boolean hasSeenOrder;
    private volatile boolean hasSeenDisorder;

    public S3Requests(S3Server server, String bucket) {
        this.server = server;
        this.bucket = bucket;
    }

    public static S3Failure foreignAnswer(String operation) {
        return new S3Failure(
                new IOException(
                        "the answer to "
                                + operation
                                + " is not that of S3: check the endpoint, and any proxy before it"));
    }

    /**
     * Returns an ETag without the quotes and the weak prefix, in which headers and lists may
     * differ.
     */
    public static String plainTag(@Nullable String tag) {
        return tag == null ? "" : tag.replace("W/", "").replace("\"", "");
    }

    public void put(String key, byte[] bytes, Consumer<PutObjectRequest.Builder> customize)
            throws S3Failure {
        byte[] md5 = ExportLayout.md5(bytes).unsafeArray();
        PutObjectRequest request =
                PutObjectRequest.builder()
                        .bucket(bucket)
                        .key(key)
                        .contentMD5(Base64.getEncoder().encodeToString(md5))
                        .overrideConfiguration(call ->
                                call.headers(
                                        bytes.length < EXPECT_BYTES_MIN
                                                ? Map.of()
                                                : Map.of("Expect", List.of("100-continue"))))
                        .applyMutation(customize)
                        .build();
        RequestBody body =
                RequestBody.fromContentProvider(
                        () -> new ByteArrayInputStream(bytes),
                        bytes.length,
                        "application/octet-stream");
        PutObjectResponse answer = send(s3 -> s3.putObject(request, body));
        String tag = plainTag(answer.eTag());
        // The ETag of an encrypted object is not its MD5, and some stores have their own.
        if (!tag.equalsIgnoreCase(HexFormat.of().formatHex(md5))
                && find(key)
                        .filter(it -> it.size() == bytes.length && plainTag(it.eTag()).equals(tag))
                        .isEmpty()) {
            throw foreignAnswer("PutObject");
        }
    }

    /** Reads an object. The caller must check that the answer belongs to that object. */
    public ObjectContent get(String key, int bytesMax, Consumer<GetObjectRequest.Builder> customize)
            throws S3Failure {
        GetObjectRequest request =
                GetObjectRequest.builder().bucket(bucket).key(key).applyMutation(customize).build();
        return retry(
                false,
                s3 -> {
                    try (ResponseInputStream<GetObjectResponse> body = s3.getObject(request)) {
                        Long size = body.response().contentLength();
                        if (size == null || size > bytesMax) {
                            body.abort();
                        }
                        if (size == null) {
                            throw foreignAnswer("GetObject");
                        }
                        return new ObjectContent(
                                body.response(),
                                size > bytesMax ? new byte[0] : read(body, size.intValue()));
                    }
                });
    }

    private static byte[] read(ResponseInputStream<?> body, int length) throws IOException {
        byte[] bytes = new byte[length];
        String cause = "";
        try {
            if (body.readNBytes(bytes, 0, length) == length) {
                return bytes;
            }
        } catch (SocketTimeoutException e) {
            throw e;
        } catch (IOException e) {
            cause = ": " + e.getMessage();
        }
        throw new EOFException("the answer to GetObject was cut short" + cause);
    }

    void delete(String key) throws S3Failure {
        try {
            var answer = send(s3 -> s3.deleteObject(request -> request.bucket(bucket).key(key)));
            if (answer.sdkHttpResponse().statusCode() != HttpURLConnection.HTTP_NO_CONTENT
                    && find(key).isPresent()) {
                throw foreignAnswer("DeleteObject");
            }
        } catch (S3Failure e) {
            if (!e.isNoSuchKey()) { // Amazon S3 answers with success here, and some stores do not.
                throw e;
            }
        }
    }

    public Optional<S3Object> find(String key) throws S3Failure {
        // Use a new instance: the order of these keys proves nothing about a wider listing.
        return new S3Requests(server, bucket)
                .list(key, "", 1, _ -> true).stream()
                        .filter(object -> object.key().equals(key))
                        .findFirst();
    }

    /**
     * Returns the first wanted objects after a key, in order. Until the server has shown that it
     * sorts, any page may have the first, so all are read. Only the result is held in memory.
     */
    public List<S3Object> list(String prefix, String after, int limit, Predicate<String> isWanted)
            throws S3Failure {
        boolean isSorted = hasSeenOrder && !hasSeenDisorder;
        Pages pages = new Pages(prefix, isSorted ? after : "");
        TreeMap<String, S3Object> first = new TreeMap<>(KEY_ORDER);
        String last = "";
        long keys = 0;
        while (pages.hasNext()
                && (first.size() < limit
                        || hasSeenDisorder
                        || (!isSorted && keys < SORTED_KEYS_MAX))) {
            for (S3Object object : pages.next()) {
                if (KEY_ORDER.compare(object.key(), last) < 0) {
                    hasSeenDisorder = true;
                }
                last = object.key();
                keys++;
                if (KEY_ORDER.compare(last, after) > 0 && isWanted.test(last)) {
                    first.put(last, object);
                }
                if (first.size() > limit) {
                    first.pollLastEntry();
                }
            }
        }
        if (keys >= SORTED_KEYS_MIN) {
            hasSeenOrder = true;
        }
        // A server with an order of its own may have applied start-after in that order.
        return isSorted && hasSeenDisorder
                ? list(prefix, after, limit, isWanted)
                : List.copyOf(first.values());
    }

    /** The pages of one list, as the server gives them. */
    final class Pages {
        private final String prefix;
        private final ListObjectsV2Request.Builder request;
        private @Nullable String token;
        private int count;
        private int emptyInRow;

        Pages(String prefix, String after) {
            this.prefix = prefix;
            this.request =
                    ListObjectsV2Request.builder()
                            .bucket(bucket)
                            .prefix(prefix)
                            .startAfter(after.isEmpty() ? null : after)
                            .maxKeys(PAGE_KEYS_MAX)
                            .encodingType(EncodingType.URL);
        }

        boolean hasNext() {
            return count == 0 || token != null;
        }

        List<S3Object> next() throws S3Failure {
            if (count == PAGES_MAX || emptyInRow == EMPTY_PAGES_MAX) {
                throw new S3Failure(new IOException("a list does not end"));
            }
            request.continuationToken(token);
            // After an error the caller would begin at the first page again.
            ListObjectsV2Response page =
                    retry(count > 0, s3 -> checked(s3.listObjectsV2(request.build())));
            String next = page.isTruncated() ? page.nextContinuationToken() : null;
            emptyInRow =
                    page.contents().isEmpty() || (next != null && next.equals(token))
                            ? emptyInRow + 1
                            : 0;
            token = next;
            count++;
            return page.contents();
        }

        private ListObjectsV2Response checked(ListObjectsV2Response page) throws S3Failure {
            if (page.isTruncated() == null
                    || (page.isTruncated() && page.nextContinuationToken() == null)
                    || !page.contents().stream()
                            .allMatch(it ->
                                    it.size() != null
                                            && it.key() != null
                                            && it.key().startsWith(prefix))) {
                throw foreignAnswer("ListObjectsV2");
            }
            return page;
        }
    }

    /**
     * Retries a call. The SDK retries an error only once, and never a failure in an answer's body.
     */
    private <T> T retry(boolean alsoErrors, S3Call<T> call) throws S3Failure {
        for (int attempt = 1; ; attempt++) {
            try {
                return send(call);
            } catch (S3Failure e) {
                if (attempt == ATTEMPTS_MAX
                        || e.isUnanswered()
                        || (!alsoErrors && !e.code().isEmpty())) {
                    throw e;
                }
            }
        }
    }

    /**
     * Runs a call and wraps all its exceptions. The SDK has no common type for a wrong profile, a
     * failing credential_process and bad XML.
     */
    private <T> T send(S3Call<T> call) throws S3Failure {
        try {
            S3Client client = server.client();
            return StoreCalls.execute(() -> call.execute(client));
        } catch (IOException | RuntimeException e) {
            throw new S3Failure(e);
        }
    }
}
