package dev.stator.server.config;

import dev.stator.core.node.port.ScrubLimits;
import dev.stator.core.wire.FeatureLevel;
import dev.stator.core.wire.NodeRoles;
import dev.stator.core.wire.ThrottlingMode;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * A setting of {@code stator start} or {@code stator node}. Each is declared here and nowhere else:
 * the keys of the file, the flags and their help follow from the declarations. {@link Settings}
 * holds the values. {@link JavaProperty} has the settings that are properties of the JVM.
 */
public final class Setting<T> {
    public enum Command {
        START,
        NODE
    }

    /** The declarations below add themselves. */
    private static final List<Setting<?>> ALL = new ArrayList<>();

    // ---- The process

    public static final Setting<Optional<Path>> START_CONFIG = config(Command.START).optional();
    public static final Setting<Path> NODE_CONFIG = config(Command.NODE).required();
    public static final Setting<Level> START_LOG_LEVEL = logLevel(Command.START).orElse("warn");
    public static final Setting<Level> NODE_LOG_LEVEL = logLevel(Command.NODE).orElse("info");

    // ---- stator start

    public static final Setting<String> HOST =
            key("host", Parser.text("HOST", text -> new Endpoint(text, 0).host()))
                    .flag("--host")
                    .only(Command.START)
                    .help(
                            "Listen on this address. localhost is 127.0.0.1 and ::1, which only this machine reaches. With 0.0.0.0 other machines reach it too: configure credentials then.")
                    .orElse("localhost");
    public static final Setting<Integer> PORT =
            key("port", Parsers.PORT)
                    .flag("--port")
                    .only(Command.START)
                    .help("Serve clients on this TCP port; 0 takes any free one.")
                    .orElse("8000");
    public static final Setting<Path> DATA_DIR =
            key("dataDir", Parser.text("DIR", Folder.DATA::parse).inFile(Setting::dataDir))
                    .flag("--data-dir")
                    .only(Command.START)
                    .help("Keep the data here; made where missing.")
                    .orElse("stator-data");
    public static final Setting<Boolean> IN_MEMORY =
            key("inMemory", Parsers.SWITCH.inFile(Setting::inMemory))
                    .flag("--in-memory")
                    .only(Command.START)
                    .help(
                            "Write nothing to disk. Everything is gone when the process ends: for tests.")
                    .orElse("false");
    public static final Setting<Optional<Path>> SEED =
            flag("--seed", Parsers.path("DIR"))
                    .only(Command.START)
                    .help(
                            "Create the tables of this directory: CreateTable requests, CloudFormation templates, dynamodump folders, NoSQL Workbench models, and files with items named after the tables. Each is loaded once.")
                    .optional();
    public static final Setting<Boolean> AS_DYNAMODB_LOCAL =
            flag("--as-dynamodb-local", Parsers.SWITCH)
                    .only(Command.START)
                    .hidden()
                    .help("Refuse GET / as DynamoDB Local does, whose command line this is.")
                    .orElse("false");

    // ---- stator node

    public static final Setting<String> NAME =
            flag("--name", Parser.text("NAME", text -> text))
                    .only(Command.NODE)
                    .help("Run the node of this name in the file.")
                    .required();
    public static final Setting<List<NodeEntry>> NODES =
            key("nodes", Parser.structured(NodeEntries::read))
                    .only(Command.NODE)
                    .help(
                            "The nodes of the cluster, in three zones. Each has a name, zone, rpc, http and dataDir, and may have roles and a rack.")
                    .required();
    public static final Setting<Optional<Path>> NODE_DATA_DIR =
            flag("--data-dir", Parser.text("DIR", Folder.DATA::parse))
                    .only(Command.NODE)
                    .help("Keep this node's data here.")
                    .optional("what the file says");
    public static final Setting<Optional<NodeRoles>> ROLES =
            flag("--role", Parser.words("ROLE", Parsers::roles))
                    .only(Command.NODE)
                    .help(
                            "Give the node these roles only: router, memds, storage, log. May be repeated, or list several with commas.")
                    .optional("what the file says, else router, memds and storage");
    public static final Setting<Boolean> JOIN =
            flag("--join", Parsers.SWITCH)
                    .only(Command.NODE)
                    .help(
                            "Join the cluster of the other nodes in the file where this node is in none. The file may list some of them only.")
                    .orElse("false");
    public static final Setting<Boolean> NEW_ZONE =
            flag("--new-zone", Parsers.SWITCH)
                    .only(Command.NODE)
                    .help(
                            "With --join: join although the cluster has no node in this node's zone. Partitions then have replicas in that zone, so it must fail apart from the others.")
                    .orElse("false");
    public static final Setting<Boolean> DISK_REPLACED =
            flag("--disk-replaced", Parsers.SWITCH)
                    .only(Command.NODE)
                    .help(
                            "Fill an empty data directory from the other nodes, which must all be up, if it was that of a member. Without effect on one that is not empty, and where no cluster is formed yet.")
                    .orElse("false");
    public static final Setting<Integer> FEATURE_LEVEL =
            key("featureLevel", Parsers.number("LEVEL", FeatureLevel.FIRST, FeatureLevel.HIGHEST))
                    .only(Command.NODE)
                    .help("Hold the cluster's feature level back during an upgrade.")
                    .orElse(Integer.toString(FeatureLevel.HIGHEST));
    public static final Setting<Boolean> CANARIES =
            key("canaries", Parsers.SWITCH)
                    .only(Command.NODE)
                    .help("Run a canary in each zone.")
                    .orElse("true");
    public static final Setting<Optional<RpcTlsConfig>> RPC_TLS =
            key("rpcTls", Parsers.section(RpcTlsConfig::read))
                    .only(Command.NODE)
                    .help(
                            "Use TLS between nodes: {certificates: DIR, keyPassword: TEXT, required: BOOLEAN}.")
                    .optional("plain connections");

    // ---- Clients

    public static final Setting<Optional<Path>> CREDENTIALS_FILE =
            key("credentialsFile", Parsers.path("FILE"))
                    .help("Read the credentials from this file, and again whenever it changes.")
                    .optional();
    public static final Setting<Optional<String>> REGION =
            key("region", Parser.text("NAME", Parsers::region))
                    .help(
                            "Name this region in ARNs. With credentials, refuse signatures for other regions.")
                    .optional("that of each signature");
    public static final Setting<Optional<TlsFiles>> TLS =
            key("tls", Parsers.section(TlsFiles::read))
                    .help(
                            "Serve clients by HTTPS only: {certificate: FILE, key: FILE, keyPassword: TEXT}.")
                    .optional();
    public static final Setting<List<Credential>> CREDENTIALS =
            key("credentials", Parser.structured((top, key, _) -> CredentialsFile.inline(top, key)))
                    .help(
                            "Accept these access keys only. Each has an accessKeyId and a secretAccessKey, and may have account, sessionToken, expires and operator.")
                    .orElse(List.of(), "every key is accepted");
    public static final Setting<WebOrigins> ALLOWED_ORIGINS =
            key("allowedOrigins", Parsers.ORIGINS)
                    .flag("--allowed-origins")
                    .help(
                            "Let only web pages of these origins call the API, with commas between them; or none. * is every page.")
                    .orElse("*");
    public static final Setting<HostNames> ALLOWED_HOSTS =
            key("allowedHosts", Parser.words("NAMES", HostNames::parse))
                    .flag("--allowed-hosts")
                    .help(
                            "Answer only under local host names and these, such as that of a proxy. *.example.com is every subdomain, * every name.")
                    .orElse(
                            HostNames.NONE,
                            "local names on a loopback address without credentials, otherwise every name");
    public static final Setting<Boolean> CONSOLE =
            key("console", Parsers.SWITCH).help("Serve the console.").orElse("true");

    // ---- Operation

    public static final Setting<Optional<Endpoint>> METRICS =
            key("metrics", Parsers.LISTENER)
                    .flag("--metrics-port")
                    .help(
                            "Answer http://127.0.0.1:PORT/metrics with metrics in the text format of Prometheus; 0 takes any free port. The key is HOST:PORT.")
                    .optional("none");
    public static final Setting<Duration> SCRUB_PERIOD =
            key("scrubPeriod", Parser.text("TIME", Parsers::period))
                    .flag("--scrub-period")
                    .help(
                            "Compare the replicas of each partition once in this time, such as 12h or 7d.")
                    .orElse(Duration.ofMillis(ScrubLimits.DEFAULT.periodMillis()).toDays() + "d");
    public static final Setting<Integer> SCRUB_RATE_MIB =
            key(
                            "scrubRate",
                            Parsers.number(
                                    "MIB", "a number of MiB per second from %d to %d", 1, 10_000))
                    .flag("--scrub-rate")
                    .help(
                            "Compare at most this many MiB a second of the partitions that a node leads.")
                    .orElse(Long.toString(ScrubLimits.DEFAULT.bytesPerSecond() >> 20));
    public static final Setting<ThrottlingMode> THROTTLING =
            key("throttling", Parser.text("MODE", Parsers::throttling))
                    .flag("--throttling")
                    .help(
                            "provisioned: throttle requests beyond a table's capacity, as the service does; report: only count them.")
                    .orElse("off");
    public static final Setting<List<URI>> ALARM_WEBHOOKS =
            key("alarmWebhooks", Parser.words("URLS", Parsers::webhooks))
                    .help("Post every alarm to these URLs. One without a path is an Alertmanager.")
                    .orElse(List.of(), "none");

    // ---- The archive

    public static final Setting<Optional<ArchiveLocation>> ARCHIVE =
            key("archive", Parsers.place(Folder.ARCHIVE, ArchiveLocation::parse))
                    .flag("--archive")
                    .help(
                            "Archive every change of every table in this directory, or in s3://BUCKET/PREFIX.")
                    .optional();
    public static final Setting<Optional<URI>> ARCHIVE_ENDPOINT =
            key("archiveEndpoint", Parser.text("URL", Parsers::s3Endpoint))
                    .flag("--archive-endpoint")
                    .help("Reach the archive's bucket at this address.")
                    .optional("Amazon S3");
    public static final Setting<Optional<String>> ARCHIVE_PROFILE =
            key("archiveProfile", Parsers.S3_NAME)
                    .flag("--archive-profile")
                    .help("Sign for the archive's bucket with this AWS profile.")
                    .optional();
    public static final Setting<Optional<String>> ARCHIVE_REGION =
            key("archiveRegion", Parsers.S3_NAME)
                    .flag("--archive-region")
                    .help("The region of the archive's bucket.")
                    .optional();
    public static final Setting<Optional<S3Access.Addressing>> ARCHIVE_ADDRESSING =
            key("archiveAddressing", Parsers.S3_STYLE)
                    .flag("--archive-addressing")
                    .help("Name the archive's bucket in the URL's 'path' or 'host'.")
                    .optional("path with an endpoint");
    public static final Setting<Optional<Path>> ARCHIVE_KEY_FILE =
            key("archiveKeyFile", Parsers.path("FILE"))
                    .flag("--archive-key-file")
                    .help(
                            "Encrypt the archive with the first key of this file, as 'openssl rand -hex 32' prints one.")
                    .optional();
    public static final Setting<Optional<Integer>> ARCHIVE_SPOOL_MIB =
            key("archiveSpool", Parsers.MIB)
                    .flag("--archive-spool")
                    .help(
                            "Keep at most this many MiB on each node's disk while the archive's store is down.")
                    .optional("a tenth of the free disk");
    public static final Setting<Integer> ARCHIVE_SIZE_MIB =
            key("archiveSize", Parsers.MIB)
                    .flag("--archive-size")
                    .only(Command.START)
                    .help(
                            "Without --archive: shorten the restore windows when the archive exceeds this many MiB. With --in-memory the default is a share of the memory.")
                    .orElse("10240");

    // ---- The buckets of exports and imports

    public static final Setting<Optional<BucketStore>> BUCKET_STORE =
            key("bucketStore", Parsers.place(Folder.BUCKETS, BucketStore::parse))
                    .flag("--bucket-store")
                    .help(
                            "Find the buckets of exports and imports as folders of this directory, or at this URL of an S3 server.")
                    .optional();
    public static final Setting<Map<String, List<String>>> BUCKETS =
            key("buckets", Parser.structured((top, key, _) -> BucketAccounts.read(top, key)))
                    .help("The buckets that accounts may use. Each has a name and accounts.")
                    .orElse(Map.of(), "the default account may use every folder");
    public static final Setting<Optional<String>> BUCKET_PROFILE =
            key("bucketProfile", Parsers.S3_NAME)
                    .help("Sign for the buckets with this AWS profile.")
                    .optional();
    public static final Setting<Optional<String>> BUCKET_REGION =
            key("bucketRegion", Parsers.S3_NAME).help("The region of the buckets.").optional();
    public static final Setting<Optional<S3Access.Addressing>> BUCKET_ADDRESSING =
            key("bucketAddressing", Parsers.S3_STYLE)
                    .help("Name a bucket in the URL's 'path' or 'host'.")
                    .optional("path with a URL");

    private final Declaration<?> declared;
    private final Parser<T> parser;
    private final @Nullable T defaultValue;
    private final String defaultText;

    private Setting(
            Declaration<?> declared,
            Parser<T> parser,
            @Nullable T defaultValue,
            String defaultText) {
        this.declared = declared;
        this.parser = parser;
        this.defaultValue = defaultValue;
        this.defaultText = defaultText;
    }

    /** Returns the settings of a command, in the order of their declarations. */
    public static List<Setting<?>> of(Command command) {
        return ALL.stream().filter(setting -> setting.declared.commands.contains(command)).toList();
    }

    /** Returns the key of the configuration file; empty if it has none. */
    public String key() {
        return declared.key;
    }

    /** Returns the flag, with its dashes; empty if it has none. */
    public String flag() {
        return declared.flag;
    }

    /** Returns what stands for the flag's value in the help. */
    public String label() {
        return parser.label();
    }

    public String help() {
        return declared.help;
    }

    /** Returns the default as the help names it; empty if nothing takes the setting's place. */
    public String defaultText() {
        return defaultText;
    }

    public boolean isRequired() {
        return defaultValue == null;
    }

    /** Returns whether the help and the manual leave it out. */
    public boolean isHidden() {
        return declared.isHidden;
    }

    public boolean isSwitch() {
        return parser.form() == Parser.Form.SWITCH;
    }

    public boolean takesWords() {
        return parser.form() == Parser.Form.WORDS;
    }

    Parser<T> parser() {
        return parser;
    }

    T defaultValue() {
        return Objects.requireNonNull(defaultValue, "a required setting is not given");
    }

    private static <T> Declaration<T> key(String key, Parser<T> parser) {
        return new Declaration<>(key, parser);
    }

    private static <T> Declaration<T> flag(String flag, Parser<T> parser) {
        return key("", parser).flag(flag);
    }

    private static Declaration<Path> config(Command command) {
        return flag("--config", Parsers.path("FILE"))
                .only(command)
                .help("Read the configuration from this YAML file.");
    }

    private static Declaration<Level> logLevel(Command command) {
        return flag("--log-level", Parser.text("LEVEL", Parsers::level))
                .only(command)
                .help(
                        "Write log messages of this level and above to the standard error: error, warn, info, debug, trace.");
    }

    private static Optional<Path> dataDir(ConfigSection top, String key, Settings flags) {
        return Folder.readData(top, key, !flags.has(DATA_DIR) && !flags.has(IN_MEMORY));
    }

    /** The flag of a data directory wins over this key too. */
    private static Optional<Boolean> inMemory(ConfigSection top, String key, Settings flags) {
        Optional<Boolean> inMemory = top.bool(key);
        if (inMemory.orElse(false) && top.has(DATA_DIR.key())) {
            throw top.refuse(key, "true contradicts " + DATA_DIR.key());
        }
        return flags.has(DATA_DIR) ? Optional.empty() : inMemory;
    }

    /** Collects the parts of a setting. The default comes last, and completes it. */
    private static final class Declaration<T> {
        private final String key;
        private final Parser<T> parser;
        private String flag = "";
        private String help = "";
        private Set<Command> commands = EnumSet.allOf(Command.class);
        private boolean isHidden;

        Declaration(String key, Parser<T> parser) {
            this.key = key;
            this.parser = parser;
        }

        Declaration<T> flag(String name) {
            flag = name;
            return this;
        }

        Declaration<T> only(Command command) {
            commands = EnumSet.of(command);
            return this;
        }

        Declaration<T> hidden() {
            isHidden = true;
            return this;
        }

        Declaration<T> help(String text) {
            help = text;
            return this;
        }

        /** Takes the default as a flag would give it. */
        Setting<T> orElse(String text) {
            return orElse(parser.ofFlag().apply(text), text);
        }

        Setting<T> orElse(T value, String text) {
            return add(new Setting<>(this, parser, value, text));
        }

        Setting<Optional<T>> optional() {
            return optional("");
        }

        /** Takes the words for what holds without the setting. */
        Setting<Optional<T>> optional(String text) {
            return add(new Setting<>(this, parser.optional(), Optional.empty(), text));
        }

        Setting<T> required() {
            return add(new Setting<>(this, parser, null, ""));
        }

        private static <V> Setting<V> add(Setting<V> setting) {
            ALL.add(setting);
            return setting;
        }
    }
}
