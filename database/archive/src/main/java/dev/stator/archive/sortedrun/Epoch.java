package dev.stator.archive.sortedrun;

import dev.stator.archive.objects.BlockSeal;
import dev.stator.archive.objects.ObjectStore;
import java.util.HexFormat;

/**
 * The place of one history of a cluster in an object store.
 *
 * @param cluster the first part of the names of all objects of the cluster, without a slash
 */
public record Epoch(ObjectStore store, BlockSeal seal, String cluster, long number) {
    /** Ends the name of an object that has the same bytes as the one without this ending. */
    public static final String COPY = ".copy";

    /** An object is read so often before a bad answer of the store is taken for damage. */
    public static final int READS = 3;

    /** Returns what the names of the epoch's objects begin with. */
    public String prefix() {
        return cluster + "/" + digits(number) + "/";
    }

    /** Returns what the names of the parts of all layers begin with. */
    public String sortedRunsPrefix() {
        return prefix() + "layers/";
    }

    /** Returns what the names of a layer's parts begin with. */
    public String prefixOf(SortedRun.Id sortedRun) {
        return sortedRunsPrefix()
                + digits(sortedRun.manifest())
                + "-"
                + digits(sortedRun.serial())
                + "/";
    }

    /**
     * Returns the same place with a seal that compresses less and sooner, for short-lived layers.
     */
    public Epoch quick() {
        return new Epoch(store, seal.quick(), cluster, number);
    }

    public String nameOf(SortedRun.Id sortedRun, int file) {
        return prefixOf(sortedRun) + HexFormat.of().toHexDigits(file);
    }

    /** Returns a number as names have it, so that names sort as their numbers do. */
    public static String digits(long number) {
        return HexFormat.of().toHexDigits(number);
    }
}
