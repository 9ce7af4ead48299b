package dev.stator.tools.client;

import java.io.IOException;
import java.time.Instant;

/** A place from which an access key can be read again, after it has been replaced there. */
@FunctionalInterface
public interface KeySource {
    /** Reads the key. This may take as long as another program runs. */
    CachedKey read() throws IOException, InterruptedException;

    /**
     * A key as it was read.
     *
     * @param refreshAt when it is to be read again, even though no server has refused it
     */
    record CachedKey(AccessKey key, Instant refreshAt) {}
}
