package dev.stator.archive.manifest;

import dev.stator.archive.objects.ObjectStore;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Finds the folders of clusters and of epochs in an object store. */
public final class Folders {
    /** The most folders, and the most pages of a listing, that are read on one level. */
    private static final int FOLDERS_MAX = 1_000;

    private static final Pattern EPOCH = Pattern.compile("[0-7][0-9a-f]{15}");

    private Folders() {}

    public static boolean isEpoch(String folder) {
        return EPOCH.matcher(folder).matches();
    }

    /** Returns the numbers of a cluster's epochs, in order. */
    public static List<Long> epochsOf(ObjectStore store, String cluster) throws IOException {
        return below(store, cluster + "/").stream()
                .filter(Folders::isEpoch)
                .map(HexFormat::fromHexDigitsToLong)
                .toList();
    }

    /** Returns the names of the folders right below a prefix. */
    public static SortedSet<String> below(ObjectStore store, String prefix) throws IOException {
        SortedSet<String> folders = new TreeSet<>();
        String after = "";
        for (int pages = 0; pages < FOLDERS_MAX && folders.size() < FOLDERS_MAX; pages++) {
            List<ObjectStore.Listed> page = store.list(prefix, after, ObjectStore.LIST_MAX);
            for (ObjectStore.Listed object : page) {
                after = object.name();
                int slash = after.indexOf('/', prefix.length());
                if (slash >= 0) {
                    folders.add(after.substring(prefix.length(), slash));
                    // The tilde sorts after every character of a name.
                    after = after.substring(0, slash) + "/~";
                }
            }
            if (page.size() < ObjectStore.LIST_MAX) {
                return folders;
            }
        }
        throw new IOException(
                "the archive has more than %d folders and files%s"
                        .formatted(
                                FOLDERS_MAX,
                                prefix.isEmpty()
                                        ? ": name the cluster with --cluster"
                                        : " in " + prefix));
    }
}
