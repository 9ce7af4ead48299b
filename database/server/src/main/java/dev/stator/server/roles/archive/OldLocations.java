package dev.stator.server.roles.archive;

import dev.stator.archive.objects.BlockSeal;
import dev.stator.archive.objects.DirectoryCalls;
import dev.stator.archive.objects.DirectoryObjectStore;
import dev.stator.archive.objects.ObjectStore;
import dev.stator.archive.old.Location;
import dev.stator.model.table.OldEpoch;
import dev.stator.server.config.ArchiveLocation;
import dev.stator.server.config.ConfigException;
import dev.stator.server.config.Parsers;
import dev.stator.server.config.S3Access;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Opens the locations of old archives for reading. A bucket is reached with the credentials of the
 * process's own archive, and at its endpoint unless the cluster has recorded another.
 */
public final class OldLocations implements Location.Opener {
    /** Each bucket's store has a client with connections of its own. */
    private static final int BUCKETS_MAX = 16;

    private final Optional<URI> ownEndpoint;
    private final S3Access access;
    private final BlockSeal seal;
    private final DirectoryCalls calls = new DirectoryCalls();
    private final SequencedMap<String, ObjectStore> buckets = new LinkedHashMap<>();

    public OldLocations(Settings settings, BlockSeal seal) {
        this.ownEndpoint = settings.get(Setting.ARCHIVE_ENDPOINT);
        this.access = S3Access.ofArchive(settings);
        this.seal = seal;
    }

    /** Returns a name by which a later start finds the location, even with other settings. */
    String nameOf(ArchiveLocation location) {
        if (location instanceof ArchiveLocation.Directory(Path path)) {
            return path.toAbsolutePath().normalize().toString();
        }
        try {
            return location
                    + new S3Server(ownEndpoint, access)
                            .endpoint()
                            .map(uri -> OldEpoch.AT + uri)
                            .orElse("");
        } catch (ConfigException _) {
            // The store's first request reports a malformed variable.
            return location.toString();
        }
    }

    @Override
    public Location open(String name) throws IOException {
        String[] parts = name.split(OldEpoch.AT, name.startsWith("s3:") ? 2 : 1);
        ArchiveLocation location;
        Optional<URI> endpoint;
        try {
            endpoint =
                    parts.length > 1 ? Optional.of(Parsers.s3Endpoint(parts[1])) : Optional.empty();
            location =
                    ArchiveLocation.parse(
                            parts[0], text -> Path.of(text).toAbsolutePath().normalize());
        } catch (ConfigException | InvalidPathException e) {
            throw new IOException(e.getMessage(), e);
        }
        ObjectStore store =
                switch (location) {
                    case ArchiveLocation.Bucket bucket -> storeOf(bucket, endpoint);
                    case ArchiveLocation.Directory(Path path) -> {
                        if (!calls.execute(
                                name, () -> Files.isDirectory(path) && Files.isReadable(path))) {
                            throw new IOException(
                                    path + " is not a directory that this process can read");
                        }
                        yield new DirectoryObjectStore(path);
                    }
                };
        return new Location(endpoint.isPresent() ? name : location.toString(), store, seal);
    }

    private synchronized ObjectStore storeOf(
            ArchiveLocation.Bucket bucket, Optional<URI> endpoint) {
        ObjectStore store =
                buckets.computeIfAbsent(
                        bucket + OldEpoch.AT + endpoint,
                        _ -> S3ObjectStore.of(bucket, endpoint.or(() -> ownEndpoint), access));
        if (buckets.size() > BUCKETS_MAX) {
            buckets.pollFirstEntry();
        }
        return store;
    }
}
