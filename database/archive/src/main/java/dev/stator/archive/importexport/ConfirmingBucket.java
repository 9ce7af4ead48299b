package dev.stator.archive.importexport;

import dev.stator.interchange.DisplayText;
import dev.stator.protocol.importexport.ImportExportSpec;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Wraps a bucket so that no single answer fails a job, hides an object or confirms a write. */
record ConfirmingBucket(Bucket bucket) implements Bucket {
    private static final int ATTEMPTS_MAX = 3;

    private interface Call<T> {
        T run() throws IOException;
    }

    private static <T> T withRetries(Call<T> call) throws IOException {
        for (int attempts = 1; ; attempts++) {
            try {
                return call.run();
            } catch (BucketException e) {
                if (attempts == ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
    }

    /**
     * Runs a listing twice, since it has no checksum. If the results differ, a third one decides,
     * since the bucket may be changing.
     */
    private static <T> T confirmed(Call<T> call) throws IOException {
        T first = withRetries(call);
        return first.equals(withRetries(call)) ? first : withRetries(call);
    }

    @Override
    public List<Listed> list(String prefix, String after) throws IOException {
        return confirmed(() -> bucket.list(prefix, after));
    }

    @Override
    public Optional<Listed> find(String key) throws IOException {
        return confirmed(() -> bucket.find(key));
    }

    @Override
    public byte[] read(Listed object, long offset, int length) throws IOException {
        return withRetries(() -> bucket.read(object, offset, length));
    }

    @Override
    public boolean hasOpaqueVersion(Listed object) throws IOException {
        return withRetries(() -> bucket.hasOpaqueVersion(object));
    }

    @Override
    public void write(String key, byte[] content, ImportExportSpec.Sse sse) throws IOException {
        var _ =
                withRetries(() -> {
                    bucket.write(key, content, sse);
                    return key;
                });
        if (withRetries(() -> bucket.find(key))
                .filter(object -> object.sizeBytes() == content.length)
                .isEmpty()) {
            throw new IOException(
                    "the bucket does not list '" + DisplayText.text(key) + "' as it was written");
        }
    }
}
