package dev.stator.tools.client;

import java.io.IOException;
import java.time.Instant;

/** A source from which an access key can be read again after it was rotated. */
@FunctionalInterface
public interface KeySource {
    /** Reads the key. This may block while a credential process runs. */
    CachedKey read() throws IOException, InterruptedException;

    /**
     * A key as it was read.
     *
     * @param refreshAt when it is to be read again, even though no server has refused it
     */
    record CachedKey(AccessKey key, Instant refreshAt) {}
}
