package dev.stator.controlplane.autoadmin.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * The tags and the policy that clients attach to the ARN of a stream.
 *
 * @param policy null if the stream never had one
 */
public record StreamResource(SequencedMap<String, String> tags, @Nullable ResourcePolicy policy) {
    public static final StreamResource NONE = new StreamResource(new LinkedHashMap<>(), null);

    /**
     * The bound for all streams of a table together, as they lie in the table's item of 400 KB. One
     * stream takes less than 80 KB at the limits of the API.
     */
    public static final int TABLE_BYTES_MAX = 128 << 10;

    public StreamResource {
        tags = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(tags));
    }

    /** Returns the size of its texts in UTF-8. */
    public int sizeBytes() {
        String document = policy == null ? null : policy.document();
        return (document == null ? 0 : sizeOf(document))
                + tags.entrySet().stream()
                        .mapToInt(tag -> sizeOf(tag.getKey()) + sizeOf(tag.getValue()))
                        .sum();
    }

    private static int sizeOf(String text) {
        return text.getBytes(UTF_8).length;
    }
}
