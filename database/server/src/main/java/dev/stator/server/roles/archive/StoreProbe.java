package dev.stator.server.roles.archive;

import java.io.IOException;
import java.util.List;

/** Finds out whether an object store does what the archive relies on. */
public interface StoreProbe {
    /**
     * Returns a sentence for each thing that the store does wrong.
     *
     * @param folder has no other writer; the probe creates objects in it and deletes them
     */
    List<String> faults(String folder) throws IOException;
}
