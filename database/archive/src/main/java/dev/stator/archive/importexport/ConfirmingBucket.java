package dev.stator.archive.importexport;

import dev.stator.interchange.Shown;
import dev.stator.protocol.importexport.TransferSpec;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Asks a bucket again before one answer fails a job, hides an object or confirms a write. */
record ConfirmingBucket(Bucket bucket) implements Bucket {
    private static final int ASKS_MAX = 3;

    private interface Call<T> {
        T make() throws IOException;
    }

    private static <T> T insisting(Call<T> call) throws IOException {
        for (int asks = 1; ; asks++) {
            try {
                return call.make();
            } catch (BucketException e) {
                if (asks == ASKS_MAX) {
                    throw e;
                }
            }
        }
    }

    /**
     * A list has no checksum. Where two differ, the third one holds, since the bucket may be
     * changing.
     */
    private static <T> T confirmed(Call<T> call) throws IOException {
        T first = insisting(call);
        return first.equals(insisting(call)) ? first : insisting(call);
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
        return insisting(() -> bucket.read(object, offset, length));
    }

    @Override
    public boolean hasOpaqueVersion(Listed object) throws IOException {
        return insisting(() -> bucket.hasOpaqueVersion(object));
    }

    @Override
    public void write(String key, byte[] content, TransferSpec.Sse sse) throws IOException {
        var _ =
                insisting(() -> {
                    bucket.write(key, content, sse);
                    return key;
                });
        if (insisting(() -> bucket.find(key))
                .filter(object -> object.sizeBytes() == content.length)
                .isEmpty()) {
            throw new IOException(
                    "the bucket does not list '" + Shown.text(key) + "' as it was written");
        }
    }
}
