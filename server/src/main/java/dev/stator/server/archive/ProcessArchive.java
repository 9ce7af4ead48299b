package dev.stator.server.archive;

import dev.stator.server.config.ArchiveLocation;
import dev.stator.server.config.ArchiveSettings;
import dev.stator.server.config.DataLocation;
import dev.stator.server.launch.StartException;
import dev.stator.server.launch.StartFailure;
import dev.stator.server.launch.StartFailures;
import dev.stator.server.memory.MemoryBudget;
import dev.stator.storage.archive.objects.BlockSeal;
import dev.stator.storage.archive.objects.CountingObjectStore;
import dev.stator.storage.archive.objects.DirectoryObjectStore;
import dev.stator.storage.archive.objects.MemoryObjectStore;
import dev.stator.storage.archive.objects.ObjectStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * The object store and the keys that the settings of a process name. All its nodes share them.
 * Opening sends no request, so a process starts while its bucket is down.
 */
public final class ProcessArchive {
    /** The directory of the default archive, within the data directory. */
    private static final String DEFAULT_DIRECTORY = "archive";

    private static final String UPLOAD_PROPERTY = "stator.archiveUploadMillis";
    private static final String SETTLE_PROPERTY = "stator.archiveSettleMillis";
    private static final long NODE_UPLOAD_MILLIS = 30_000;
    private static final long NODE_SETTLE_MILLIS = 60_000;
    private static final long EMBEDDED_UPLOAD_MILLIS = 5_000;
    private static final long DEFAULT_SIZE_BYTES = 10L << 30;
    private static final int MIB_SHIFT = 20;

    private final ArchiveSettings settings;
    private final String location;
    private final BlockSeal seal;
    private final CountingObjectStore store;
    private final StoreProbe probe;
    private final boolean isEmbedded;
    private final long sizeBytesMax;

    private ProcessArchive(
            ArchiveSettings settings,
            String location,
            ObjectStore store,
            boolean isEmbedded,
            long sizeBytesMax) {
        this.settings = settings;
        this.location = location;
        this.seal = settings.readKeys();
        this.probe = store instanceof StoreProbe own ? own : _ -> List.of();
        this.store = new CountingObjectStore(store);
        this.isEmbedded = isEmbedded;
        this.sizeBytesMax = sizeBytesMax;
    }

    /** Opens the archive of {@code stator node}, if it has one. */
    public static Optional<ProcessArchive> ofNode(ArchiveSettings settings) throws StartException {
        return settings.location().isEmpty()
                ? Optional.empty()
                : Optional.of(configured(settings, false));
    }

    /**
     * Opens the archive of {@code stator start}. The default one writes nothing until it is used.
     */
    public static ProcessArchive ofEmbedded(
            ArchiveSettings settings, DataLocation data, MemoryBudget memory)
            throws StartException {
        if (settings.location().isPresent()) {
            return configured(settings, true);
        }
        OptionalLong given = bytes(settings.sizeMib());
        if (data instanceof DataLocation.Directory(Path path)) {
            long bytes = given.orElse(DEFAULT_SIZE_BYTES);
            ObjectStore files = new DirectoryObjectStore(path.resolve(DEFAULT_DIRECTORY));
            return new ProcessArchive(
                    settings,
                    path.resolve(DEFAULT_DIRECTORY).toString(),
                    BoundedObjectStore.onDisk(files, bytes, path),
                    true,
                    bytes);
        }
        long bytes = given.orElse(memory.archiveBytes());
        return new ProcessArchive(
                settings,
                "in memory",
                BoundedObjectStore.inMemory(new MemoryObjectStore(), bytes),
                true,
                bytes);
    }

    private static ProcessArchive configured(ArchiveSettings settings, boolean isEmbedded)
            throws StartException {
        String location = settings.location().orElseThrow().toString();
        return new ProcessArchive(settings, location, open(settings), isEmbedded, Long.MAX_VALUE);
    }

    private static ObjectStore open(ArchiveSettings settings) throws StartException {
        return switch (settings.location().orElseThrow()) {
            case ArchiveLocation.Bucket bucket -> S3ObjectStore.of(bucket, settings);
            case ArchiveLocation.Directory(Path path) -> {
                DirectoryObjectStore store = new DirectoryObjectStore(path);
                try {
                    store.prepare();
                } catch (IOException e) {
                    throw new StartException(
                            new StartFailure.WrongSetting(
                                    "the archive cannot be kept in %s: %s"
                                            .formatted(path, StartFailures.describe(e))));
                }
                yield store;
            }
        };
    }

    private static OptionalLong bytes(Optional<Integer> mib) {
        return mib.stream().mapToLong(given -> (long) given << MIB_SHIFT).findAny();
    }

    public ArchiveAccess accessOf(UUID cluster) {
        return new ArchiveAccess(
                cluster,
                location,
                new KeyCheckedObjectStore(store, seal, cluster.toString()),
                seal,
                settings.location().isPresent(),
                Long.getLong(
                        UPLOAD_PROPERTY, isEmbedded ? EMBEDDED_UPLOAD_MILLIS : NODE_UPLOAD_MILLIS),
                Long.getLong(SETTLE_PROPERTY, isEmbedded ? 0 : NODE_SETTLE_MILLIS),
                bytes(settings.spoolMib()),
                sizeBytesMax,
                new OldPlaces(settings, seal),
                probe);
    }

    /** Returns the requests of this process. */
    public CountingObjectStore counts() {
        return store;
    }
}
