package dev.stator.archive.sortedrun;

import dev.stator.archive.objects.BlockSeal;
import dev.stator.archive.objects.ObjectStore;
import java.util.HexFormat;

/**
 * The location of one history of a cluster in an object store.
 *
 * @param cluster the first part of the names of all objects of the cluster, without a slash
 */
public record Epoch(ObjectStore store, BlockSeal seal, String cluster, long number) {
    /** The suffix of an object's second copy. */
    public static final String COPY = ".copy";

    /** How often an object is read before a bad answer of the store counts as damage. */
    public static final int READS = 3;

    /** Returns the name prefix of the epoch's objects. */
    public String prefix() {
        return cluster + "/" + digits(number) + "/";
    }

    /** Returns the name prefix of all run files. */
    public String sortedRunsPrefix() {
        return prefix() + "layers/";
    }

    /** Returns the name prefix of one sorted run's files. */
    public String prefixOf(SortedRun.Id sortedRun) {
        return sortedRunsPrefix()
                + digits(sortedRun.manifest())
                + "-"
                + digits(sortedRun.serial())
                + "/";
    }

    /**
     * Returns this epoch with a seal that compresses less and faster, for short-lived sorted runs.
     */
    public Epoch quick() {
        return new Epoch(store, seal.quick(), cluster, number);
    }

    public String nameOf(SortedRun.Id sortedRun, int file) {
        return prefixOf(sortedRun) + HexFormat.of().toHexDigits(file);
    }

    /** Formats a number for use in names, so that names sort as their numbers do. */
    public static String digits(long number) {
        return HexFormat.of().toHexDigits(number);
    }
}
