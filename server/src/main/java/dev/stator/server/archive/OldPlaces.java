package dev.stator.server.archive;

import dev.stator.server.config.ArchiveLocation;
import dev.stator.server.config.ArchiveSettings;
import dev.stator.server.config.ConfigException;
import dev.stator.storage.archive.objects.BlockSeal;
import dev.stator.storage.archive.objects.DirectoryObjectStore;
import dev.stator.storage.archive.objects.ObjectStore;
import dev.stator.storage.archive.old.Place;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Opens the places of old archives for reading. A bucket is reached at the endpoint and with the
 * credentials of the process's own archive, so no request can name a host.
 */
public final class OldPlaces implements Place.Opener {
    /** Each bucket's store has a client with connections of its own. */
    private static final int BUCKETS_MAX = 16;

    private final ArchiveSettings settings;
    private final BlockSeal seal;
    private final SequencedMap<ArchiveLocation.Bucket, ObjectStore> buckets = new LinkedHashMap<>();

    public OldPlaces(ArchiveSettings settings, BlockSeal seal) {
        this.settings = settings;
        this.seal = seal;
    }

    @Override
    public Place open(String name) throws IOException {
        ArchiveLocation location;
        try {
            location =
                    ArchiveLocation.parse(name, text -> Path.of(text).toAbsolutePath().normalize());
        } catch (ConfigException | InvalidPathException e) {
            throw new IOException(e.getMessage(), e);
        }
        ObjectStore store =
                switch (location) {
                    case ArchiveLocation.Bucket bucket -> storeOf(bucket);
                    case ArchiveLocation.Directory(Path path) -> {
                        if (!Files.isDirectory(path) || !Files.isReadable(path)) {
                            throw new IOException(
                                    path + " is not a directory that this process can read");
                        }
                        yield new DirectoryObjectStore(path);
                    }
                };
        return new Place(location.toString(), store, seal);
    }

    private synchronized ObjectStore storeOf(ArchiveLocation.Bucket bucket) {
        ObjectStore store =
                buckets.computeIfAbsent(bucket, _ -> S3ObjectStore.of(bucket, settings));
        if (buckets.size() > BUCKETS_MAX) {
            buckets.pollFirstEntry();
        }
        return store;
    }
}
