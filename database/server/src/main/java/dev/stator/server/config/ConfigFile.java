package dev.stator.server.config;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The configuration file. One layout serves both commands, and {@link Setting} says which of them
 * reads a key. Relative paths in the file are taken from the directory that the file is in.
 */
public final class ConfigFile {
    /** A replication group has one replica in each of three zones. */
    public static final int ZONES = 3;

    private final String fileName;
    private final ConfigSection top;

    /** The file's text, or null if there is no file. */
    private final @Nullable String text;

    private ConfigFile(String fileName, YamlNode.Mapping content, @Nullable String text) {
        this.fileName = fileName;
        this.text = text;
        this.top = new ConfigSection(content, fileName, "");
    }

    /** Returns a configuration without any key. */
    public static ConfigFile empty() {
        return new ConfigFile("", new YamlNode.Mapping(new LinkedHashMap<>(), 1), null);
    }

    public static ConfigFile read(Path file) {
        return parse(TextFile.read(file), file);
    }

    /**
     * Parses the text of a file.
     *
     * @param file the text's source, which errors name and against which relative paths are
     *     resolved
     */
    public static ConfigFile parse(String text, Path file) {
        return new ConfigFile(file.toString(), YamlDocument.parse(text, file.toString()), text);
    }

    /** Returns the configuration of {@code stator start}. The flags win over the file. */
    public EmbeddedConfig embedded(Settings flags) {
        if (flags.has(Setting.IN_MEMORY) && flags.has(Setting.DATA_DIR)) {
            throw new ConfigException("--in-memory and --data-dir exclude each other");
        }
        refuseKey(
                Setting.NODES,
                "is for 'stator node'; 'stator start' runs all nodes in one process");
        Settings settings = readKeys(Setting.Command.START, flags);
        checkArchive(settings);
        return new EmbeddedConfig(
                new Endpoint(settings.get(Setting.HOST), settings.get(Setting.PORT)),
                settings.get(Setting.IN_MEMORY)
                        ? new DataLocation.InMemory()
                        : new DataLocation.Directory(settings.get(Setting.DATA_DIR)),
                ClientAccess.of(settings),
                settings);
    }

    /**
     * Returns the configuration of {@code stator node}. The flags win over the file, which may list
     * only some of the other nodes if this one joins them.
     */
    public NodeConfig node(Settings flags) {
        if (flags.get(Setting.NEW_ZONE) && !flags.get(Setting.JOIN)) {
            throw new ConfigException("--new-zone is for a node that joins a cluster: add --join");
        }
        for (Setting<?> setting :
                List.of(Setting.HOST, Setting.PORT, Setting.DATA_DIR, Setting.IN_MEMORY)) {
            refuseKey(
                    setting,
                    "is for 'stator start'; 'stator node' reads it from the node's entry in nodes");
        }
        Settings settings = readKeys(Setting.Command.NODE, flags);
        List<NodeEntry> nodes = settings.get(Setting.NODES);
        List<String> zones = nodes.stream().map(NodeEntry::zone).distinct().toList();
        if (zones.size() != ZONES && !settings.get(Setting.JOIN)) {
            throw top.refuse(
                    Setting.NODES.key(),
                    "are in %d zones (%s), expected %d: a table has a replica in each of three zones. For a cluster that exists, add --join"
                            .formatted(zones.size(), String.join(", ", zones), ZONES));
        }
        String name = settings.get(Setting.NAME);
        List<String> names = nodes.stream().map(NodeEntry::name).toList();
        if (!names.contains(name)) {
            throw new ConfigException(
                    "%s: no node is called '%s'; the file lists %s"
                            .formatted(fileName, name, String.join(", ", names)));
        }
        if (!settings.has(Setting.ARCHIVE)
                && Setting.of(Setting.Command.NODE).stream()
                        .anyMatch(other ->
                                other.key().startsWith(Setting.ARCHIVE.key())
                                        && settings.has(other))) {
            throw new ConfigException(
                    "the other settings of the archive need the key archive (--archive)");
        }
        checkArchive(settings);
        return new NodeConfig(name, nodes, ClientAccess.of(settings), settings);
    }

    /** Refuses settings of the archive that would have no effect. */
    public static void checkArchive(Settings settings) {
        if (settings.has(Setting.ARCHIVE_ENDPOINT)
                && !(settings.get(Setting.ARCHIVE).orElse(null)
                        instanceof ArchiveLocation.Bucket)) {
            throw new ConfigException(
                    "archiveEndpoint (--archive-endpoint) needs an archive of the form s3://BUCKET/PREFIX");
        }
        if (settings.has(Setting.ARCHIVE_SIZE_MIB) && settings.has(Setting.ARCHIVE)) {
            throw new ConfigException(
                    "archiveSize (--archive-size) bounds the default archive only: leave it out, or archive (--archive)");
        }
    }

    private void refuseKey(Setting<?> setting, String problem) {
        if (top.has(setting.key())) {
            throw top.refuse(setting.key(), problem);
        }
    }

    /** Merges the file's keys into the flags. A key is validated even if a flag overrides it. */
    private Settings readKeys(Setting.Command command, Settings flags) {
        Settings settings = flags;
        for (Setting<?> setting : Setting.of(command)) {
            if (!setting.key().isEmpty()) {
                Optional<?> value = setting.parser().ofKey().read(top, setting.key(), flags);
                if (value.isPresent() && !flags.has(setting)) {
                    settings = settings.withValue(setting, value.get());
                }
            }
        }
        top.refuseOtherKeys(Setting.keysOf(command));
        checkRegions(settings);
        if (settings.get(Setting.STRICT)) {
            strictErrors(settings).stream()
                    .findFirst()
                    .ifPresent(line -> {
                        throw new ConfigException(line);
                    });
        }
        if (settings.has(Setting.FUNCTIONS_FILE)) {
            for (Setting<?> list : List.of(Setting.FUNCTIONS, Setting.QUEUES)) {
                refuseKey(
                        list, "contradicts functionsFile (--functions-file); move it to that file");
            }
        }
        return settings;
    }

    /**
     * Returns the errors that only a strict server finds in this file, except those within the
     * credentials.
     */
    public List<String> strictErrors(Settings settings) {
        List<String> lines = new ArrayList<>();
        if (text != null) {
            YamlDocument.strictErrorOf(text, fileName).ifPresent(lines::add);
        }
        if (!settings.has(Setting.CREDENTIALS) && !settings.has(Setting.CREDENTIALS_FILE)) {
            lines.add(
                    (text == null ? "" : fileName + ": ")
                            + "a strict server needs credentials or credentialsFile");
        }
        return lines;
    }

    public boolean isStrict() {
        return top.bool(Setting.STRICT.key()).orElse(false);
    }

    /** Returns the name of the first node; empty if the file is one of {@code stator start}. */
    public Optional<String> firstNode() {
        return NodeEntries.firstName(top, Setting.NODES.key());
    }

    private void checkRegions(Settings settings) {
        Optional<String> own = settings.get(Setting.REGION);
        if (settings.has(Setting.REGIONS)) {
            refuseKey(Setting.REGION, "contradicts regions (--regions)");
            refuseKey(
                    Setting.PEERS,
                    "contradicts regions (--regions), which links its regions itself");
        } else if (settings.has(Setting.PEERS) && own.isEmpty()) {
            refuseKey(Setting.PEERS, "needs the key region, which names this cluster's own");
        } else if (settings.get(Setting.PEERS).stream()
                .anyMatch(remote -> own.get().equals(remote.region()))) {
            refuseKey(Setting.PEERS, "lists this cluster's own region, " + own.get());
        }
    }
}
