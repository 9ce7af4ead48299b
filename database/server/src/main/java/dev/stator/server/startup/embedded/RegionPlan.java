package dev.stator.server.startup.embedded;

import dev.stator.bootstrap.identity.NodeIdentity;
import dev.stator.bootstrap.join.IdentityFiles;
import dev.stator.server.config.ClientAccess;
import dev.stator.server.config.DataLocation;
import dev.stator.server.config.EmbeddedConfig;
import dev.stator.server.config.RemoteRegionEntry;
import dev.stator.server.config.Setting;
import dev.stator.server.startup.launch.StartException;
import dev.stator.server.startup.launch.StartFailure;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * One cluster of {@code stator start}. With {@code --regions}, each has a directory of its own
 * within the data directory, which is laid out like any other data directory.
 *
 * @param name empty without {@code --regions}
 */
record RegionPlan(
        Optional<String> name,
        DataLocation data,
        ClientAccess access,
        List<RemoteRegionEntry> remoteRegions) {
    private static final String DIRECTORY_PREFIX = "region-";

    static List<RegionPlan> of(EmbeddedConfig config) throws StartException {
        List<String> names = config.settings().get(Setting.REGIONS);
        if (config.data() instanceof DataLocation.Directory(Path root)) {
            refuseOtherLayout(root, names);
        }
        if (names.isEmpty()) {
            return List.of(
                    new RegionPlan(
                            Optional.empty(),
                            config.data(),
                            config.access(),
                            config.settings().get(Setting.PEERS)));
        }
        // The secret stays in this process, whose regions need not be guarded from each other.
        String secret = UUID.randomUUID().toString();
        return names.stream()
                .map(name ->
                        new RegionPlan(
                                Optional.of(name),
                                config.data() instanceof DataLocation.Directory(Path root)
                                        ? new DataLocation.Directory(
                                                root.resolve(DIRECTORY_PREFIX + name))
                                        : config.data(),
                                config.access().inRegion(name),
                                names.stream()
                                        .filter(other -> !other.equals(name))
                                        .map(other ->
                                                new RemoteRegionEntry(
                                                        other,
                                                        List.of(),
                                                        secret,
                                                        Optional.empty(),
                                                        List.of(),
                                                        Optional.empty()))
                                        .toList()))
                .toList();
    }

    /**
     * Refuses a data directory whose layout does not match the use of {@code --regions}. Creating
     * new clusters beside the old ones would look as if all data were lost.
     */
    private static void refuseOtherLayout(Path root, List<String> names) throws StartException {
        List<String> stored = regionsIn(root);
        if (names.isEmpty() && !stored.isEmpty() && !holdsCluster(root)) {
            throw refusal(
                    "the data directory %s holds several regions: start it with --regions %s"
                            .formatted(root, String.join(",", stored)));
        }
        if (!names.isEmpty() && holdsCluster(root)) {
            throw refusal(
                    "the data directory %s was used without --regions: give another one, or move all in it but buckets/ into its new folder %s"
                            .formatted(root, DIRECTORY_PREFIX + names.getFirst()));
        }
    }

    private static StartException refusal(String reason) {
        return new StartException(new StartFailure.NotInCluster(reason));
    }

    private static boolean holdsCluster(Path directory) {
        return Files.exists(directory.resolve(NodeIdentity.FILE_NAME))
                || EmbeddedConfig.ZONES.stream()
                        .map(zone -> directory.resolve(EmbeddedConfig.directoryOf(zone)))
                        .anyMatch(zone -> Files.exists(zone.resolve(IdentityFiles.CLUSTER_FILE)));
    }

    private static List<String> regionsIn(Path root) {
        return Stream.ofNullable(root.toFile().list())
                .flatMap(Stream::of)
                .filter(entry ->
                        entry.startsWith(DIRECTORY_PREFIX) && holdsCluster(root.resolve(entry)))
                .map(entry -> entry.substring(DIRECTORY_PREFIX.length()))
                .sorted()
                .toList();
    }

    /** Returns a warning for each region of the data directory that does not run. */
    static List<String> warningsOf(EmbeddedConfig config) {
        if (!(config.data() instanceof DataLocation.Directory(Path root))) {
            return List.of();
        }
        return regionsIn(root).stream()
                .filter(name -> !config.settings().get(Setting.REGIONS).contains(name))
                .map(name ->
                        "the region %s is in the data directory but not in --regions. It is down, and its data stays."
                                .formatted(name))
                .toList();
    }

    Optional<Path> directory() {
        return data instanceof DataLocation.Directory(Path path)
                ? Optional.of(path)
                : Optional.empty();
    }
}
