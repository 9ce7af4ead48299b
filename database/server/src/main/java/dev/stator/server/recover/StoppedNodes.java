package dev.stator.server.recover;

import dev.stator.server.config.ConfigException;
import dev.stator.server.config.EmbeddedConfig;
import dev.stator.server.startup.directory.NodeFiles;
import dev.stator.server.startup.launch.StartException;
import dev.stator.server.startup.launch.StartFailure;
import dev.stator.server.startup.launch.StartFailures;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

/** The directories that a command was given. They belong to one cluster. */
public final class StoppedNodes implements AutoCloseable {
    /** Each directory takes about 10 MiB outside the heap, and up to 64 open files. */
    private static final int DIRECTORIES_MAX = 200;

    private final List<StoppedNode> nodes = new ArrayList<>();

    private StoppedNodes() {}

    /** Returns whether a path is the data directory of a node or of {@code stator start}. */
    public static boolean areIn(Path directory) {
        return !directoriesIn(directory).isEmpty();
    }

    private static List<Path> directoriesIn(Path directory) {
        return StoppedNode.isIn(directory)
                ? List.of(directory)
                : EmbeddedConfig.ZONES.stream()
                        .map(zone -> directory.resolve(EmbeddedConfig.directoryOf(zone)))
                        .filter(StoppedNode::isIn)
                        .toList();
    }

    /**
     * Opens the directories and reads their WALs. No node can start in them until {@link #close}.
     *
     * @throws ConfigException if one is not a data directory, or they belong to several clusters
     * @throws StartException see {@link StoppedNode#open}
     */
    public static StoppedNodes open(List<Path> given, ProgressReporter progress)
            throws StartException, IOException {
        StoppedNodes opened = new StoppedNodes();
        try {
            for (Path directory : directoriesOf(given)) {
                progress.begin("reading the WAL of " + directory);
                opened.add(StoppedNode.open(directory));
            }
            return opened;
        } catch (StartException | RuntimeException e) {
            opened.close();
            throw e;
        }
    }

    private static Collection<Path> directoriesOf(List<Path> given) throws StartException {
        Map<Path, Path> byRealPath = new LinkedHashMap<>();
        for (Path path : given) {
            if (!Files.isDirectory(path)) {
                throw new ConfigException(path + " is no directory");
            }
            if (!Files.isExecutable(path)) {
                throw new StartException(new StartFailure.NoPermission(path));
            }
            if (!areIn(path)) {
                throw new ConfigException(
                        path + " is no data directory: it has no identity, wal, store or zone-a");
            }
            for (Path directory : directoriesIn(path)) {
                try {
                    byRealPath.putIfAbsent(directory.toRealPath(), directory);
                } catch (IOException e) {
                    throw StartFailures.ofDirectory(directory, e);
                }
            }
        }
        if (byRealPath.size() > DIRECTORIES_MAX) {
            throw new ConfigException("at most " + DIRECTORIES_MAX + " directories can be read");
        }
        return byRealPath.values();
    }

    private void add(StoppedNode node) {
        List<StoppedNode> earlier = List.copyOf(nodes);
        nodes.add(node);
        for (StoppedNode other : earlier) {
            if (node.clusterId().isPresent()
                    && other.clusterId().isPresent()
                    && !node.clusterId().equals(other.clusterId())) {
                throw new ConfigException(
                        "%s and %s belong to different clusters"
                                .formatted(other.path(), node.path()));
            }
            node.compareIncarnationsWith(other);
            other.compareIncarnationsWith(node);
        }
    }

    /** Returns a short text that changes when a node runs in one of the directories. */
    String fingerprint() throws IOException {
        SortedSet<String> files = new TreeSet<>();
        for (StoppedNode node : nodes) {
            Path root = node.path().toRealPath();
            List<Path> read = new ArrayList<>(List.of(root.resolve(NodeFiles.WAL_DIRECTORY)));
            node.stores().forEach(store -> read.add(root.resolve(store.path().getFileName())));
            for (Path directory : read.stream().filter(Files::isDirectory).toList()) {
                try (Stream<Path> entries = Files.list(directory)) {
                    for (Path file : entries.filter(Files::exists).toList()) {
                        files.add(
                                file
                                        + " "
                                        + Files.size(file)
                                        + " "
                                        + Files.getLastModifiedTime(file));
                    }
                }
            }
        }
        byte[] text = String.join("\n", files).getBytes(StandardCharsets.UTF_8);
        return UUID.nameUUIDFromBytes(text).toString().substring(0, 13).replace("-", "");
    }

    /** Refuses a folder within the given directories, since nothing may change there. */
    static void checkOutside(Path folder, List<Path> given, String flag) throws IOException {
        Path existing = folder.toAbsolutePath();
        while (!Files.exists(existing)) {
            existing = Objects.requireNonNull(existing.getParent());
        }
        for (Path directory : given) {
            if (existing.toRealPath().startsWith(directory.toRealPath())) {
                throw new ConfigException(
                        "%s would be written in the data directory %s; choose another place for %s"
                                .formatted(folder, directory, flag));
            }
        }
    }

    List<StoppedNode> all() {
        return nodes;
    }

    @Override
    public void close() throws IOException {
        for (StoppedNode node : nodes) {
            node.close();
        }
    }
}
