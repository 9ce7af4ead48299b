package dev.stator.server.roles.archive;

import dev.stator.archive.objects.BlockSeal;
import dev.stator.archive.objects.CountingObjectStore;
import dev.stator.archive.objects.DirectoryObjectStore;
import dev.stator.archive.objects.MemoryObjectStore;
import dev.stator.archive.objects.ObjectStore;
import dev.stator.archive.old.Location;
import dev.stator.server.config.ArchiveKeyFile;
import dev.stator.server.config.ArchiveLocation;
import dev.stator.server.config.DataLocation;
import dev.stator.server.config.JavaProperty;
import dev.stator.server.config.S3Access;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.server.config.memory.MemoryBudget;
import dev.stator.server.startup.launch.StartException;
import dev.stator.server.startup.launch.StartFailure;
import dev.stator.server.startup.launch.StartFailures;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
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

    private static final long EMBEDDED_UPLOAD_MILLIS = 5_000;

    private static final int MIB_SHIFT = 20;

    private final Settings settings;
    private final String location;
    private final BlockSeal seal;
    private final CountingObjectStore store;
    private final StoreProbe probe;

    /** Where {@code stator start} keeps its data; empty in {@code stator node}. */
    private final Optional<DataLocation> embedded;

    private final long sizeBytesMax;

    private ProcessArchive(
            Settings settings,
            String location,
            ObjectStore store,
            Optional<DataLocation> embedded,
            long sizeBytesMax) {
        this.settings = settings;
        this.location = location;
        this.seal = ArchiveKeyFile.sealOf(settings);
        this.probe = store instanceof StoreProbe own ? own : _ -> List.of();
        this.store = new CountingObjectStore(store);
        this.embedded = embedded;
        this.sizeBytesMax = sizeBytesMax;
    }

    /** Opens the archive of {@code stator node}, if it has one. */
    public static Optional<ProcessArchive> ofNode(Settings settings) throws StartException {
        return settings.get(Setting.ARCHIVE).isEmpty()
                ? Optional.empty()
                : Optional.of(configured(settings, Optional.empty()));
    }

    /**
     * Opens the archive of {@code stator start}. The default one writes nothing until it is used.
     */
    public static ProcessArchive ofEmbedded(
            Settings settings, DataLocation data, MemoryBudget memory) throws StartException {
        if (settings.get(Setting.ARCHIVE).isPresent()) {
            return configured(settings, Optional.of(data));
        }
        long bytes = (long) settings.get(Setting.ARCHIVE_SIZE_MIB) << MIB_SHIFT;
        if (data instanceof DataLocation.Directory(Path path)) {

            ObjectStore files = new DirectoryObjectStore(path.resolve(DEFAULT_DIRECTORY));
            return new ProcessArchive(
                    settings,
                    path.resolve(DEFAULT_DIRECTORY).toString(),
                    BoundedObjectStore.onDisk(files, bytes, path),
                    Optional.of(data),
                    bytes);
        }
        long inMemory = settings.has(Setting.ARCHIVE_SIZE_MIB) ? bytes : memory.archiveBytes();
        return new ProcessArchive(
                settings,
                "in memory",
                BoundedObjectStore.inMemory(new MemoryObjectStore(), inMemory),
                Optional.of(data),
                inMemory);
    }

    private static ProcessArchive configured(Settings settings, Optional<DataLocation> embedded)
            throws StartException {
        String location = settings.get(Setting.ARCHIVE).orElseThrow().toString();
        return new ProcessArchive(settings, location, open(settings), embedded, Long.MAX_VALUE);
    }

    private static ObjectStore open(Settings settings) throws StartException {
        return switch (settings.get(Setting.ARCHIVE).orElseThrow()) {
            case ArchiveLocation.Bucket bucket ->
                    S3ObjectStore.of(
                            bucket,
                            settings.get(Setting.ARCHIVE_ENDPOINT),
                            S3Access.ofArchive(settings));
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

    /**
     * Returns the archive's locations, the current one first. The default archive moves with its
     * data directory, so it is always included.
     */
    private List<String> locations(OldLocations old) {
        List<String> locations =
                new ArrayList<>(settings.get(Setting.ARCHIVE).map(old::nameOf).stream().toList());
        if (embedded.orElse(null) instanceof DataLocation.Directory(Path path)) {
            locations.add(
                    old.nameOf(new ArchiveLocation.Directory(path.resolve(DEFAULT_DIRECTORY))));
        }
        return locations.isEmpty() ? List.of(location) : List.copyOf(locations);
    }

    public ArchiveAccess accessOf(UUID cluster) {

        OldLocations old = new OldLocations(settings, seal);
        List<String> locations = locations(old);
        return new ArchiveAccess(
                cluster,
                location,
                new KeyCheckedObjectStore(store, seal, cluster.toString()),
                seal,
                settings.get(Setting.ARCHIVE).isPresent(),
                millis(JavaProperty.ARCHIVE_UPLOAD_MILLIS, EMBEDDED_UPLOAD_MILLIS),
                millis(JavaProperty.ARCHIVE_SETTLE_MILLIS, 0),
                bytes(settings.get(Setting.ARCHIVE_SPOOL_MIB)),
                sizeBytesMax,
                name ->
                        name.equals(locations.getFirst())
                                ? new Location(name, store, seal)
                                : old.open(name),
                locations,
                probe);
    }

    private long millis(JavaProperty property, long embeddedDefault) {
        return embedded.isPresent()
                ? property.givenNumber().orElse(embeddedDefault)
                : property.number();
    }

    /** Returns the store that counts this process's requests. */
    public CountingObjectStore counts() {
        return store;
    }
}
