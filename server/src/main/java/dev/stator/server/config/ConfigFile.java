package dev.stator.server.config;

import dev.stator.core.node.port.ScrubLimits;
import dev.stator.core.wire.FeatureLevel;
import dev.stator.core.wire.NodeRoles;
import dev.stator.core.wire.ThrottlingMode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The configuration file. One layout serves both commands: {@code stator start} reads {@code host},
 * {@code port}, {@code dataDir} and {@code inMemory}; {@code stator node} reads {@code nodes}, the
 * same on all hosts, {@code featureLevel} and {@code rpcTls}; both read {@code credentials} or
 * {@code credentialsFile}, {@code region}, {@code tls}, {@code console}, {@code metrics}, {@code
 * throttling}, and the keys of the scrub and the archive. A key of the other command is refused
 * like an unknown one, but is told apart in the message.
 *
 * <p>Relative paths in the file are taken from the directory that the file is in.
 */
public final class ConfigFile {
    /** A file that is longer is not a configuration. */
    public static final int FILE_BYTES_MAX = 1 << 20;

    /** As many nodes as a cluster may list. */
    public static final int NODES_MAX = 300;

    /** A replication group has one replica in each of three zones. */
    public static final int ZONES = 3;

    private static final int NAME_LENGTH_MAX = 40;
    private static final String METRICS_HOST = "127.0.0.1";

    private final Path directory;
    private final String fileName;
    private final ConfigSection top;
    private Optional<WebOrigins> corsFlag = Optional.empty();

    private ConfigFile(Path directory, String fileName, ConfigSection top) {
        this.directory = directory;
        this.fileName = fileName;
        this.top = top;
    }

    /** A file without any key. */
    public static ConfigFile empty() {
        String name = "stator.yaml";
        YamlNode.Mapping nothing = new YamlNode.Mapping(new LinkedHashMap<>(), 1);
        return new ConfigFile(Path.of(""), name, new ConfigSection(nothing, name, ""));
    }

    /** Reads the file. */
    public static ConfigFile read(Path file) {
        return parse(text(file), file);
    }

    /** The text of a file that is small enough. */
    static String text(Path file) {
        try {
            if (Files.size(file) > FILE_BYTES_MAX) {
                throw new ConfigException(file + ": longer than " + FILE_BYTES_MAX + " bytes");
            }
            return decoded(Files.readAllBytes(file));
        } catch (NoSuchFileException e) {
            throw new ConfigException(file + ": no such file");
        } catch (AccessDeniedException e) {
            throw new ConfigException(file + ": no permission to read it");
        } catch (CharacterCodingException e) {
            throw new ConfigException(file + ": not UTF-8 text");
        } catch (IOException e) {
            throw new ConfigException(file + ": cannot be read: " + e.getMessage());
        }
    }

    /** UTF-8, or UTF-16 where the file begins with the mark of that, as Windows writes it. */
    private static String decoded(byte[] bytes) throws CharacterCodingException {
        int mark = bytes.length < 2 ? 0 : ((bytes[0] & 0xff) << 8) | (bytes[1] & 0xff);
        boolean marked = mark == 0xfeff || mark == 0xfffe;
        Charset charset = marked ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
        return charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    }

    /**
     * Takes the text of a file.
     *
     * @param file where the text came from; names it in errors and anchors relative paths
     */
    public static ConfigFile parse(String text, Path file) {
        Path parent = file.toAbsolutePath().getParent();
        return new ConfigFile(
                parent == null ? file.toAbsolutePath() : parent,
                file.toString(),
                section(text, file));
    }

    private static ConfigSection section(String text, Path file) {
        String name = file.toString();
        return new ConfigSection(YamlDocument.parse(text, name), name, "");
    }

    /** Lets the words of {@code --cors}, if given, win over the key. */
    public ConfigFile withCors(@Nullable List<String> words) {
        corsFlag = Optional.ofNullable(words).map(WebOrigins::parse);
        return this;
    }

    /** What {@code stator start} takes from the file; a flag that is present wins. */
    public EmbeddedConfig embedded(EmbeddedFlags flags) {
        if (top.has("nodes")) {
            throw top.refuse(
                    "nodes", "is for 'stator node'; 'stator start' runs all nodes in one process");
        }
        Optional<String> host = top.parsed("host", text -> new Endpoint(text, 0).host());
        Optional<Integer> port = top.integer("port", 0, Endpoint.PORT_MAX);
        Optional<Path> dataDir = dataDir(top, flags.dataDir().isEmpty() && !flags.inMemory());
        Optional<Boolean> inMemory = top.bool("inMemory");
        ClientAccess access = access();
        Optional<Endpoint> metrics = metrics(flags.metricsPort());
        ScrubLimits scrub = scrub();
        ThrottlingMode throttling = throttling();
        ArchiveSettings archive = archive(top.parsed("archiveSize", ArchiveSettings::mib));
        BucketSettings buckets = BucketSettings.read(top, this::path);
        AlarmSettings alarms = AlarmSettings.read(top);
        top.refuseOtherKeys();
        if (dataDir.isPresent() && inMemory.orElse(false)) {
            throw top.refuse("inMemory", "true contradicts dataDir");
        }
        Endpoint http =
                new Endpoint(
                        flags.host().or(() -> host).orElse(EmbeddedFlags.DEFAULT_HOST),
                        flags.port().or(() -> port).orElse(EmbeddedFlags.DEFAULT_PORT));
        return new EmbeddedConfig(
                http,
                dataLocation(flags, dataDir, inMemory.orElse(false)),
                access,
                metrics,
                Optional.empty(),
                false,
                scrub,
                archive,
                buckets,
                throttling,
                alarms);
    }

    private static DataLocation dataLocation(
            EmbeddedFlags flags, Optional<Path> fromFile, boolean inMemory) {
        if (flags.inMemory()) {
            return new DataLocation.InMemory();
        }
        if (inMemory && flags.dataDir().isEmpty()) {
            return new DataLocation.InMemory();
        }
        return new DataLocation.Directory(
                flags.dataDir().or(() -> fromFile).orElse(Path.of(EmbeddedFlags.DEFAULT_DATA_DIR)));
    }

    /**
     * What {@code stator node} takes from the file.
     *
     * @param dataDir wins over the file for this node
     * @param metricsPort wins over the file's address for metrics
     */
    public NodeConfig node(String name, Optional<Path> dataDir, Optional<Integer> metricsPort) {
        return node(
                name,
                new NodeFlags(
                        dataDir, metricsPort, EmptyDirectory.FORMS_CLUSTER, Optional.empty()));
    }

    /**
     * The same with further flags. A node that joins a cluster needs a file that lists some of the
     * others only.
     */
    public NodeConfig node(String name, NodeFlags flags) {
        for (String key : List.of("host", "port", "dataDir", "inMemory")) {
            if (top.has(key)) {
                throw top.refuse(
                        key,
                        "is for 'stator start'; 'stator node' reads it from the node's entry in nodes");
            }
        }
        List<NodeEntry> nodes = new ArrayList<>();
        for (ConfigSection section : top.sections("nodes", NODES_MAX)) {
            NodeEntry node = clusterNode(section, flags.dataDir().isEmpty() ? name : "");
            refuseClash(section, node, nodes);
            nodes.add(node.name().equals(name) ? node.with(flags) : node);
        }
        ClientAccess access = access();
        Optional<Endpoint> metrics = metrics(flags.metricsPort());
        Optional<Integer> featureLevel =
                top.integer("featureLevel", FeatureLevel.FIRST, FeatureLevel.HIGHEST);
        boolean hasCanaries = top.bool("canaries").orElse(true);
        Optional<RpcTlsConfig> rpcTls = top.section("rpcTls").map(this::rpcTls);
        ScrubLimits scrub = scrub();
        ThrottlingMode throttling = throttling();
        ArchiveSettings archive = archive(Optional.empty());
        BucketSettings buckets = BucketSettings.read(top, this::path);
        AlarmSettings alarms = AlarmSettings.read(top);
        top.refuseOtherKeys();
        Set<String> zones = new LinkedHashSet<>();
        nodes.forEach(node -> zones.add(node.zone()));
        if (zones.size() != ZONES && !flags.whenEmpty().mayJoin()) {
            throw top.refuse(
                    "nodes",
                    "are in %d zones (%s), expected %d: a table has a replica in each of three zones. For a cluster that exists, add --join"
                            .formatted(zones.size(), String.join(", ", zones), ZONES));
        }
        try {
            return new NodeConfig(
                    name,
                    nodes,
                    access,
                    metrics,
                    featureLevel,
                    rpcTls,
                    flags.whenEmpty(),
                    flags.addsZone(),
                    scrub,
                    archive,
                    buckets,
                    throttling,
                    alarms,
                    hasCanaries);
        } catch (ConfigException e) {
            throw new ConfigException(fileName + ": " + e.line());
        }
    }

    /**
     * @param user the node whose dataDir this process uses
     */
    private NodeEntry clusterNode(ConfigSection section, String user) {
        String name = section.requiredParsed("name", ConfigFile::name);
        NodeEntry node =
                new NodeEntry(
                        name,
                        section.requiredParsed("zone", ConfigFile::name),
                        section.requiredParsed("rpc", Endpoint::parse),
                        section.requiredParsed("http", Endpoint::parse),
                        dataDir(section, name.equals(user))
                                .orElseThrow(() -> section.missing("dataDir")),
                        section.parsedWords("roles", NodeFlags::roles).orElse(NodeRoles.ALL),
                        section.parsed("rack", ConfigFile::name).orElse(""));
        section.refuseOtherKeys();
        if (node.rpc().port() == 0) {
            throw section.refuse(
                    "rpc", "the port must be between 1 and 65535, the other nodes have to find it");
        }
        return node;
    }

    private static void refuseClash(ConfigSection section, NodeEntry node, List<NodeEntry> before) {
        for (NodeEntry other : before) {
            if (other.name().equals(node.name())) {
                throw section.refuse("name", "'" + node.name() + "' is the name of another node");
            }
            if (other.rpc().equals(node.rpc())) {
                throw section.refuse("rpc", node.rpc() + " is the address of node " + other.name());
            }
            if (other.rpc().equals(node.http()) || other.http().equals(node.rpc())) {
                throw section.refuse(
                        "http", "shares an address with the rpc of node " + other.name());
            }
            boolean isOnHosts = node.http().isAnyAddress(); // Each host has its own.
            if (node.http().port() != 0 && !isOnHosts && other.http().equals(node.http())) {
                throw section.refuse(
                        "http", node.http() + " is the address of node " + other.name());
            }
        }
        if (node.http().equals(node.rpc())) {
            throw section.refuse("http", node.http() + " is also the node's address for rpc");
        }
    }

    /** Only the host that uses a directory can tell what it holds, and what its variable is. */
    private Optional<Path> dataDir(ConfigSection section, boolean isUsed) {
        return isUsed
                ? Folder.DATA.read(
                        section, "dataDir", this::path, (text, toPath) -> toPath.apply(text))
                : section.verbatim("dataDir", this::path);
    }

    private ThrottlingMode throttling() {
        return top.parsed("throttling", ThrottlingModes::parse).orElse(ThrottlingMode.OFF);
    }

    private ScrubLimits scrub() {
        return ScrubSettings.over(
                ScrubLimits.DEFAULT,
                top.parsed("scrubPeriod", ScrubSettings::period),
                top.parsed("scrubRate", ScrubSettings::rate));
    }

    private ArchiveSettings archive(Optional<Integer> sizeMib) {
        return new ArchiveSettings(
                Folder.ARCHIVE.read(top, "archive", this::path, ArchiveLocation::parse),
                top.parsed("archiveEndpoint", ArchiveSettings::endpoint),
                top.parsed("archiveKeyFile", this::path),
                top.parsed("archiveSpool", ArchiveSettings::mib),
                sizeMib,
                S3Access.read(top, "archive"));
    }

    /** A port alone is one that only this machine reaches. */
    private Optional<Endpoint> metrics(Optional<Integer> port) {
        Optional<Endpoint> fromFile = top.parsed("metrics", Endpoint::parse);
        return port.map(given -> new Endpoint(METRICS_HOST, given)).or(() -> fromFile);
    }

    /** Who clients may be; asked for by both commands. */
    private ClientAccess access() {

        Optional<Path> file = top.parsed("credentialsFile", this::path);
        Optional<String> region = top.parsed("region", ConfigFile::region);
        Optional<TlsFiles> tls = top.section("tls").map(this::tlsFiles);
        List<Credential> inline = CredentialsFile.credentials(top);
        if (file.isPresent() && top.has("credentials")) {
            throw top.refuse("credentials", "contradicts credentialsFile");
        }
        if (inline.isEmpty() && top.has("credentials")) {
            throw top.refuse(
                    "credentials", "names no access key; leave the key out to accept every one");
        }
        Optional<WebOrigins> cors =
                top.isEmptyList("cors")
                        ? Optional.of(WebOrigins.parse(List.of()))
                        : top.parsedWords("cors", WebOrigins::parse);
        return new ClientAccess(
                file.map(CredentialsFile::read).orElse(inline),
                file,
                region,
                tls,
                top.bool("console").orElse(true),
                corsFlag.or(() -> cors).orElse(WebOrigins.ANY));
    }

    private TlsFiles tlsFiles(ConfigSection section) {
        TlsFiles files =
                new TlsFiles(
                        section.requiredParsed("certificate", this::path),
                        section.requiredParsed("key", this::path),
                        section.text("keyPassword"));
        section.refuseOtherKeys();
        return files;
    }

    private RpcTlsConfig rpcTls(ConfigSection section) {
        RpcTlsConfig config =
                new RpcTlsConfig(
                        new CertificateDirectory(
                                section.requiredParsed("certificates", this::path)),
                        section.text("keyPassword"),
                        section.bool("required").orElse(true));
        section.refuseOtherKeys();
        return config;
    }

    private Path path(String text) {
        try {
            return directory.resolve(text).normalize();
        } catch (InvalidPathException e) {
            throw new ConfigException("'" + text + "' is not a path: " + e.getReason());
        }
    }

    /** A name that a node or zone may have. */
    public static String name(String text) {
        if (text.length() > NAME_LENGTH_MAX || !text.matches("[a-z0-9]([a-z0-9-]*[a-z0-9])?")) {
            throw new ConfigException(
                    "'%s' is not a name of 1 to %d characters a-z, 0-9 and - inside"
                            .formatted(text, NAME_LENGTH_MAX));
        }
        return text;
    }

    private static String region(String text) {
        if (text.length() > NAME_LENGTH_MAX || !text.matches("[a-z]+(-[a-z]+)+-[0-9]+")) {
            throw new ConfigException("'" + text + "' is not a region such as us-east-1");
        }
        return text;
    }
}
