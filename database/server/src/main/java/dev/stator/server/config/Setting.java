package dev.stator.server.config;

import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.nodes.NodeRoles;
import dev.stator.protocol.throttling.ThrottlingMode;
import dev.stator.replication.Timing;
import dev.stator.server.faults.kinds.FaultKind;
import dev.stator.server.faults.kinds.FaultRates;
import dev.stator.storagenode.shard.port.ScrubLimits;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * A setting of {@code stator start} or {@code stator node}. Each is declared here and nowhere else:
 * the keys of the file, the flags and their help follow from the declarations. {@link Settings}
 * holds the values. {@link JavaProperty} and {@link EnvironmentVariable} have the settings of the
 * JVM and of the environment.
 */
public final class Setting<T> {
    public enum Command {
        START,
        NODE
    }

    /** Replaces a value that may be secret. */
    public static final String REDACTED = "(set, left out)";

    /** All settings. Each declaration below registers itself here. */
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
                    .notSecret()
                    .help(
                            "Listen on this address. localhost means 127.0.0.1 and ::1, which only this machine can reach. With 0.0.0.0 other machines can connect too, so configure credentials.")
                    .orElse("localhost");
    public static final Setting<Integer> PORT =
            key("port", Parsers.PORT)
                    .flag("--port")
                    .only(Command.START)
                    .notSecret()
                    .help("Serve clients on this TCP port; 0 takes any free one.")
                    .orElse("8000");
    public static final Setting<Path> DATA_DIR =
            key(
                            "dataDir",
                            Parser.text("DIR", DirectorySetting.DATA::parse)
                                    .inFile(Setting::dataDir))
                    .flag("--data-dir")
                    .only(Command.START)
                    .notSecret()
                    .help("Store the data in this directory, which is created if it is missing.")
                    .orElse("stator-data");
    public static final Setting<Boolean> IN_MEMORY =
            key("inMemory", Parsers.SWITCH.inFile(Setting::inMemory))
                    .flag("--in-memory")
                    .only(Command.START)
                    .notSecret()
                    .help(
                            "Write nothing to disk. All data is lost when the process ends. This is meant for tests.")
                    .orElse("false");
    public static final Setting<Optional<Path>> SEED =
            flag("--seed", Parsers.path("DIR"))
                    .only(Command.START)
                    .notSecret()
                    .help(
                            "Create tables and load their items from this directory, once for each table. It may hold CreateTable and CreateEventSourceMapping requests, CloudFormation templates, a serverless.yml, dynamodump folders, NoSQL Workbench models, and item files named after the tables. A request overrides a template, and both override a dump or model. A request or template may have 1 MiB.")
                    .optional();
    public static final Setting<Boolean> SEED_EACH_ACCOUNT =
            flag("--seed-each-account", Parsers.SWITCH)
                    .only(Command.START)
                    .notSecret()
                    .help(
                            "Load the seed into every empty account, at its first request. Without credentials, each access key of twelve digits is an account. It needs --in-memory.")
                    .orElse("false");

    public static final Setting<Boolean> ALLOW_RESET =
            key("allowReset", Parsers.SWITCH)
                    .flag("--allow-reset")
                    .only(Command.START)
                    .notSecret()
                    .help(
                            "Serve 'stator reset' and the other calls for tests on a data directory too. They delete tables and backups, whatever protects these. With --in-memory they are always served.")
                    .orElse("false");

    public static final Setting<Boolean> REQUEST_LOG =
            key("requestLog", Parsers.SWITCH)
                    .flag("--request-log")
                    .only(Command.START)
                    .notSecret()
                    .help(
                            "Keep the last 10,000 requests in memory, with their bodies, for 'stator requests'. They take 16 MiB at most, and a body is cut at 64 KiB.")
                    .orElse(false, "true with --in-memory or --faults");

    public static final Setting<FaultRates> FAULTS =
            key("faults", Parser.words("KINDS", Parsers::faults))
                    .flag("--faults")
                    .only(Command.START)
                    .notSecret()
                    .help(
                            "Do now and then what DynamoDB is allowed to do, to find an application's bugs. Give all, or some kinds, each with an optional rate: all,slow-answer=0,stale-read=0.5. The kinds are "
                                    + FaultKind.words()
                                    + ".")
                    .orElse("none");

    public static final Setting<Optional<Integer>> FAULT_SEED =
            key("faultSeed", Parsers.number("N", 0, Integer.MAX_VALUE))
                    .flag("--fault-seed")
                    .only(Command.START)
                    .notSecret()
                    .help(
                            "Draw the faults from this seed. The same requests of an account then get the same faults.")
                    .optional("a new one at each start");

    public static final Setting<Integer> MAX_FAULTS_IN_A_ROW =
            key("maxFaultsInARow", Parsers.number("N", 1, Integer.MAX_VALUE))
                    .flag("--max-faults-in-a-row")
                    .only(Command.START)
                    .notSecret()
                    .help(
                            "Let --faults fail one request at most so often in a row. With 2, the third attempt of an SDK gets through.")
                    .orElse("2");

    public static final Setting<Boolean> JSON =
            flag("--json", Parsers.SWITCH)
                    .only(Command.START)
                    .notSecret()
                    .help(
                            "When the server is ready, print one line of JSON with its endpoint and pid, in place of the text.")
                    .orElse("false");

    public static final Setting<Boolean> STOP_ON_EOF =
            flag("--stop-on-eof", Parsers.SWITCH)
                    .only(Command.START)
                    .notSecret()
                    .help(
                            "Stop when the standard input ends. A program that starts the server with a pipe then never leaves it behind, even if it is killed.")
                    .orElse("false");

    public static final Setting<Boolean> AS_DYNAMODB_LOCAL =
            flag("--as-dynamodb-local", Parsers.SWITCH)
                    .only(Command.START)
                    .hidden()
                    .notSecret()
                    .help("Refuse GET / as DynamoDB Local does, whose command line this is.")
                    .orElse("false");

    // ---- stator node

    public static final Setting<String> NAME =
            flag("--name", Parser.text("NAME", text -> text))
                    .only(Command.NODE)
                    .notSecret()
                    .help("The name of this node in the configuration file.")
                    .required();
    public static final Setting<List<NodeEntry>> NODES =
            key("nodes", Parser.structured(NodeEntries.KEYS, NodeEntries::read))
                    .only(Command.NODE)
                    .shownAs(Setting::describeNodes)
                    .help(
                            "The nodes of the cluster, 300 at most. A new cluster has them in exactly three zones.")
                    .required();
    public static final Setting<Optional<Path>> NODE_DATA_DIR =
            flag("--data-dir", Parser.text("DIR", DirectorySetting.DATA::parse))
                    .only(Command.NODE)
                    .notSecret()
                    .help("Store this node's data in this directory.")
                    .optional("the dataDir in the file");
    public static final Setting<Optional<NodeRoles>> ROLES =
            flag("--role", Parser.words("ROLE", Parsers::roles))
                    .only(Command.NODE)
                    .notSecret()
                    .help(
                            "Give the node only these roles: router, memds, storage, log. Repeat the flag or use commas for more.")
                    .optional("the roles in the file, else router, memds and storage");
    public static final Setting<Boolean> JOIN =
            flag("--join", Parsers.SWITCH)
                    .only(Command.NODE)
                    .notSecret()
                    .help(
                            "Join the cluster of the other nodes in the file, which may list only some of them. It has no effect on a node that is already a member.")
                    .orElse("false");
    public static final Setting<Boolean> NEW_ZONE =
            flag("--new-zone", Parsers.SWITCH)
                    .only(Command.NODE)
                    .notSecret()
                    .help(
                            "With --join: allow a zone that the cluster does not have yet. Replicas are then placed in that zone, so it must fail independently of the others.")
                    .orElse("false");
    public static final Setting<Boolean> DISK_REPLACED =
            flag("--disk-replaced", Parsers.SWITCH)
                    .only(Command.NODE)
                    .notSecret()
                    .help(
                            "Rebuild a member's empty data directory from the other nodes, which must all be up. It has no effect on a directory that is not empty, or before the cluster has formed.")
                    .orElse("false");
    public static final Setting<Integer> FEATURE_LEVEL =
            key("featureLevel", Parsers.number("LEVEL", FeatureLevel.FIRST, FeatureLevel.HIGHEST))
                    .only(Command.NODE)
                    .notSecret()
                    .help(
                            "Keep the cluster at or below this feature level, so that an upgrade can be rolled back. A cluster that forms below level 7 has one node shard.")
                    .orElse(Integer.toString(FeatureLevel.HIGHEST));
    public static final Setting<Integer> SHUTDOWN_DELAY_SECONDS =
            key("shutdownDelay", Parsers.number("SECONDS", 0, 300))
                    .only(Command.NODE)
                    .notSecret()
                    .help(
                            "After SIGTERM, fail GET /ready and keep serving for this many seconds, from 0 to 300. Make it longer than your load balancer needs to take the node out.")
                    .orElse("0");
    public static final Setting<Integer> ZONE_ROUND_TRIP_MILLIS =
            key(
                            "zoneRoundTrip",
                            Parsers.number(
                                    "MILLIS",
                                    "a number of milliseconds from %d to %d",
                                    0,
                                    Timing.ROUND_TRIP_MILLIS_MAX))
                    .only(Command.NODE)
                    .notSecret()
                    .help(
                            "The longest round trip between two zones, in milliseconds, from 0 to 200. Set it if the zones are regions; the node then waits that much longer for answers. It is safe for nodes to differ, so change it by a rolling restart.")
                    .orElse("0");
    public static final Setting<Boolean> AVOID_IF_SLOW =
            key("avoidIfSlow", Parsers.SWITCH)
                    .only(Command.NODE)
                    .notSecret()
                    .help(
                            "Give up the node's leaderships, and later its replicas, while its disk, processor or network is much slower than those of the other nodes. Set false on a node that is meant to be slower.")
                    .orElse("true");
    public static final Setting<Boolean> CANARIES =
            key("canaries", Parsers.SWITCH)
                    .only(Command.NODE)
                    .notSecret()
                    .help(
                            "Run a canary in each zone, which sends test requests through the http port of every router. It accepts any certificate that has not expired. Its periods grow with every ten nodes. The canaries share a hidden table, whose partitions count among the nodes' replicas. To turn the canaries off, set false on all nodes; their table stays.")
                    .orElse("true");
    public static final Setting<Optional<RpcTlsConfig>> RPC_TLS =
            key("rpcTls", Parsers.section(RpcTlsConfig.KEYS, RpcTlsConfig::read))
                    .only(Command.NODE)
                    .shownAs(tls -> tls.certificates().path() + ", required: " + tls.required())
                    .help("Use TLS between the nodes.")
                    .optional("no TLS");

    // ---- Clients

    public static final Setting<Optional<Path>> CREDENTIALS_FILE =
            key(CredentialsFile.KEY, Parsers.path("FILE"))
                    .notSecret()
                    .help(
                            "Read the list 'credentials' from this file instead. Changes of it and of policy files take effect within two seconds. An invalid file is ignored and raises an alarm, unless the server is starting.")
                    .optional();
    public static final Setting<Optional<String>> REGION =
            key("region", Parser.text("NAME", RegionNames::region))
                    .notSecret()
                    .help(
                            "The region in ARNs. With credentials, requests that are signed for another region are rejected.")
                    .optional("the region that each request is signed for");
    public static final Setting<Optional<TlsFiles>> TLS =
            key("tls", Parsers.section(TlsFiles.KEYS, TlsFiles::read))
                    .shownAs(files -> files.paths().toString())
                    .help(
                            "Serve clients with HTTPS only. Renewed files take effect within a second.")
                    .optional();
    public static final Setting<Optional<CredentialsFile>> CREDENTIALS =
            key(
                            "credentials",
                            Parser.structured(
                                    CredentialsFile.KEYS,
                                    (top, key, _) -> CredentialsFile.inline(top, key)))
                    .secret()
                    .help(
                            "Accept only these access keys, 10,000 at most. Without credentials, a key of twelve digits is the account of that number, and all other keys share the account 123456789012.")
                    .optional("every key is accepted");
    public static final Setting<PolicyMode> POLICY_MODE =
            key(PolicyMode.KEY, Parser.text("MODE", PolicyMode::parse))
                    .notSecret()
                    .help(
                            "enforce or log. log serves the requests that policies deny, and logs them; operators' calls are still refused. With credentialsFile, this key belongs in that file, where it takes effect without a restart.")
                    .orElse("enforce");
    public static final Setting<Boolean> STRICT =
            key("strict", Parsers.SWITCH)
                    .flag("--strict")
                    .notSecret()
                    .help(
                            "Refuse likely mistakes: no credentials, a key without account or policies, a secret of the form $NAME, a policy statement with a mistake, and a configuration or credentials file that does not end with a line '...'. Put this key first, so that it is never cut off.")
                    .orElse("false");
    public static final Setting<Optional<Boolean>> IAM_ROLES =
            key(IamRolesReader.ROLES, Parsers.besideCredentials(IamRolesReader.ROLE_KEYS))
                    .secret()
                    .help(
                            "Up to 1,000 roles, whose temporary credentials STS issues on the client port. This key, issuers and sessionKeys belong in the file that has 'credentials'.")
                    .optional();
    public static final Setting<Optional<Boolean>> ISSUERS =
            key(IamRolesReader.ISSUERS, Parsers.besideCredentials(Issuer.KEYS))
                    .secret()
                    .help("Up to 100 issuers of web tokens, such as a Kubernetes cluster.")
                    .optional();
    public static final Setting<Optional<Boolean>> SESSION_KEYS =
            key(
                            IamRolesReader.SESSION_KEYS,
                            Parsers.besideCredentials(IamRolesReader.SESSION_KEY_KEYS))
                    .secret()
                    .help(
                            "Required with iamRoles. A session holds on every router that has its key.")
                    .optional();
    public static final Setting<WebOrigins> ALLOWED_ORIGINS =
            key("allowedOrigins", Parsers.ORIGINS)
                    .flag("--allowed-origins")
                    .notSecret()
                    .help(
                            "Allow only web pages of these origins to call the API, separated by commas. An entry is an origin such as http://localhost:3000, a pattern such as https://*.example.com or http://localhost:*, or a host with any scheme and port. 'none' allows no page, and * every page.")
                    .orElse("*");
    public static final Setting<HostNames> ALLOWED_HOSTS =
            key("allowedHosts", Parser.words("NAMES", HostNames::parse))
                    .flag("--allowed-hosts")
                    .notSecret()
                    .help(
                            "Answer browsers, and serve the console and the metrics, only under local host names and these, such as the name of a proxy. *.example.com allows every subdomain, and * every name.")
                    .orElse(
                            HostNames.NONE,
                            "local names on a loopback address without credentials, otherwise every name");
    public static final Setting<TrustedProxies> TRUSTED_PROXIES =
            key("trustedProxies", Parser.words("ADDRESSES", TrustedProxies::parse))
                    .notSecret()
                    .help(
                            "Take the client's address and scheme from X-Forwarded-For and X-Forwarded-Proto in requests from these proxies: up to 100 IP addresses and ranges such as 10.0.1.0/24.")
                    .orElse(TrustedProxies.NONE, "none");
    public static final Setting<Boolean> CONSOLE =
            key("console", Parsers.SWITCH).notSecret().help("Serve the console.").orElse("true");

    // ---- The audit log

    public static final Setting<Boolean> AUDIT_LOG =
            key("auditLog", Parsers.SWITCH)
                    .notSecret()
                    .help(
                            "Record the calls of the control plane, of operators and of STS, and all refusals.")
                    .orElse("true");

    public static final Setting<Optional<Path>> AUDIT_LOG_DIR =
            key(
                            "auditLogDir",
                            Parser.text("DIR", DirectorySetting.DATA::parse)
                                    .inFile((top, key, _) ->
                                            DirectorySetting.readData(top, key, true)))
                    .flag("--audit-log-dir")
                    .notSecret()
                    .help(
                            "Write the audit log to this directory; 'stator node' writes to a folder of the node's name in it.")
                    .optional("audit/ in the data directory; no log with --in-memory");

    public static final Setting<Integer> AUDIT_LOG_MIB =
            key("auditLogSize", Parsers.MIB)
                    .flag("--audit-log-size")
                    .notSecret()
                    .help(
                            "Keep this many MiB of the audit log. Each kind of record has a fixed share, whose oldest file is deleted when it is full.")
                    .orElse("256");

    public static final Setting<List<String>> AUDIT_TABLES =
            key("auditTables", Parser.words("TABLES", Parsers::tables))
                    .flag("--audit-tables")
                    .notSecret()
                    .help(
                            "Also record the data calls of these tables, with keys and expressions but no other values. An entry is TABLE or ACCOUNT/TABLE, and * is every table; 1,000 at most.")
                    .orElse(List.of(), "none");

    // ---- Operation

    public static final Setting<Optional<Endpoint>> METRICS =
            key("metrics", Parsers.LISTENER)
                    .flag("--metrics-port")
                    .notSecret()
                    .help(
                            "Serve Prometheus metrics at /metrics, without authentication. The flag takes a port on 127.0.0.1, or 0 for any free one. The key takes HOST:PORT.")
                    .optional("none");
    public static final Setting<Duration> SCRUB_PERIOD =
            key("scrubPeriod", Parser.text("TIME", Parsers::period))
                    .flag("--scrub-period")
                    .notSecret()
                    .help(
                            "Compare the replicas of each partition once in this period, from 1s to 365d, such as 12h or 7d.")
                    .orElse(Duration.ofMillis(ScrubLimits.DEFAULT.periodMillis()).toDays() + "d");
    public static final Setting<Integer> SCRUB_RATE_MIB =
            key(
                            "scrubRate",
                            Parsers.number(
                                    "MIB", "a number of MiB per second from %d to %d", 1, 10_000))
                    .flag("--scrub-rate")
                    .notSecret()
                    .help(
                            "Limit how fast a node checks the partitions that it leads, in MiB per second. A pass uses an eighth of it, unless it is a quarter of a period late, or an operator waits for it.")
                    .orElse(Long.toString(ScrubLimits.DEFAULT.bytesPerSecond() >> 20));
    public static final Setting<ThrottlingMode> THROTTLING =
            key("throttling", Parser.text("MODE", Parsers::throttling))
                    .flag("--throttling")
                    .notSecret()
                    .help(
                            "off, provisioned or report. provisioned throttles requests that exceed a table's capacity, as DynamoDB does. report only counts them.")
                    .orElse("off");
    public static final Setting<Optional<Integer>> NODE_CAPACITY =
            key("nodeCapacity", Parsers.number("UNITS", 100, 100_000_000))
                    .notSecret()
                    .help(
                            "The read units a second that a node can serve. A write unit counts as three, on each of its replicas. With throttling on, it limits what is provisioned on the node, and the bursts of tables.")
                    .optional("20,000 for each node shard");
    public static final Setting<Integer> SLOW_REQUEST_MILLIS =
            key(
                            "slowRequestTime",
                            Parsers.number(
                                    "MILLIS", "a number of milliseconds from %d to %d", 1, 60_000))
                    .flag("--slow-request-time")
                    .notSecret()
                    .help(
                            "List the requests that take this many milliseconds or more in 'stator admin slow'.")
                    .orElse("50");
    public static final Setting<List<URI>> ALARM_WEBHOOKS =
            key("alarmWebhooks", Parser.words("URLS", Parsers::webhooks))
                    .secret()
                    .help(
                            "Post alarms to these URLs in the format of Alertmanager, 8 URLs at most. A URL without a path gets /api/v2/alerts; USER:PASSWORD@HOST uses basic authentication. Each change is posted, and all firing alarms every 30 s. The labels are alertname, severity, cluster, node and subject, and the annotations are summary and page. Alertmanager ends the alarms of a dead node after 4 minutes.")
                    .orElse(List.of(), "none");

    // ---- The archive

    public static final Setting<Optional<ArchiveLocation>> ARCHIVE =
            key("archive", Parsers.location(DirectorySetting.ARCHIVE, ArchiveLocation::parse))
                    .flag("--archive")
                    .notSecret()
                    .help(
                            "The archive, which holds backups and the changes for point-in-time recovery: a directory or s3://BUCKET/PREFIX. Several clusters may share it. Without it, 'stator start' keeps an archive in its data directory, and a cluster of 'stator node' has no backups.")
                    .optional();
    public static final Setting<Optional<URI>> ARCHIVE_ENDPOINT =
            key("archiveEndpoint", Parser.text("URL", Parsers::s3Endpoint))
                    .flag("--archive-endpoint")
                    .shownAs(CallTarget::serverOf)
                    .help("The URL of the S3 server that has the archive's bucket.")
                    .optional("AWS_ENDPOINT_URL_S3, AWS_ENDPOINT_URL, else Amazon S3");
    public static final Setting<Optional<String>> ARCHIVE_PROFILE =
            key("archiveProfile", Parsers.S3_NAME)
                    .flag("--archive-profile")
                    .notSecret()
                    .help(
                            "The AWS profile with the credentials for the archive's bucket. Without it, the AWS SDK's default credentials are used.")
                    .optional();
    public static final Setting<Optional<String>> ARCHIVE_REGION =
            key("archiveRegion", Parsers.S3_NAME)
                    .flag("--archive-region")
                    .notSecret()
                    .help(
                            "The region of the archive's bucket. Without it, the profile's region or AWS_REGION is used, else us-east-1 if an endpoint is set.")
                    .optional();
    public static final Setting<Optional<S3Access.Addressing>> ARCHIVE_ADDRESSING =
            key("archiveAddressing", Parsers.S3_STYLE)
                    .flag("--archive-addressing")
                    .notSecret()
                    .help("path or host: which part of the URL names the archive's bucket.")
                    .optional("path if an endpoint is set");
    public static final Setting<Optional<Path>> ARCHIVE_KEY_FILE =
            key("archiveKeyFile", Parsers.path("FILE"))
                    .flag("--archive-key-file")
                    .notSecret()
                    .help(
                            "Encrypt the archive with the first key in this file. Further keys, one per line, only decrypt. It may hold 100, and is read at the start. 'openssl rand -hex 32' creates a key.")
                    .optional();
    public static final Setting<Optional<Integer>> ARCHIVE_SPOOL_MIB =
            key("archiveSpool", Parsers.MIB)
                    .flag("--archive-spool")
                    .notSecret()
                    .help(
                            "Queue at most this many MiB of changes on each node's disk while the archive is unreachable. Beyond that, the recovery windows get a gap.")
                    .optional(
                            "a tenth of the free disk space, and at least 1 GiB (a tenth of a disk below 10 GiB)");
    public static final Setting<Integer> ARCHIVE_SIZE_MIB =
            key("archiveSize", Parsers.MIB)
                    .flag("--archive-size")
                    .only(Command.START)
                    .notSecret()
                    .help(
                            "The size limit in MiB of the archive in the data directory. The oldest restore points are dropped to stay below it. With --in-memory, the default is about a tenth of the heap.")
                    .orElse("10240");

    // ---- The buckets of exports and imports

    public static final Setting<Optional<BucketStore>> BUCKET_STORE =
            key("bucketStore", Parsers.location(DirectorySetting.BUCKETS, BucketStore::parse))
                    .flag("--bucket-store")
                    .shownAs(Setting::locationOf)
                    .help(
                            "Where the buckets for exports and imports are: the URL of an S3 server, s3:// for Amazon S3, or a directory whose folders are the buckets. That directory must not overlap with a data directory, the archive, its key file or the credentials file. Symbolic links below it are not followed. Without it, 'stator start' uses buckets/ in its data directory.")
                    .optional();
    public static final Setting<Map<String, List<String>>> BUCKETS =
            key(
                            "buckets",
                            Parser.structured(
                                    BucketAccounts.KEYS,
                                    (top, key, _) -> BucketAccounts.read(top, key)))
                    .notSecret()
                    .help(
                            "The buckets that accounts may use for exports, imports and the failed batches of triggers, 1,000 at most. An S3 server requires this key.")
                    .orElse(Map.of(), "account 123456789012 may use every folder");
    public static final Setting<Optional<String>> BUCKET_PROFILE =
            key("bucketProfile", Parsers.S3_NAME)
                    .notSecret()
                    .help(
                            "The AWS profile with the credentials for the buckets. Without it, the AWS SDK's default credentials are used.")
                    .optional();
    public static final Setting<Optional<String>> BUCKET_REGION =
            key("bucketRegion", Parsers.S3_NAME)
                    .notSecret()
                    .help("The region of the buckets.")
                    .optional();
    public static final Setting<Optional<S3Access.Addressing>> BUCKET_ADDRESSING =
            key("bucketAddressing", Parsers.S3_STYLE)
                    .notSecret()
                    .help("path or host: which part of the URL names a bucket.")
                    .optional("path if bucketStore is a URL");

    // ---- The functions of triggers

    public static final Setting<Map<String, FunctionEntry>> FUNCTIONS =
            key(
                            Functions.FUNCTIONS_KEY,
                            Parser.structured(
                                    FunctionEntry.KEYS,
                                    (top, key, _) -> FunctionEntry.read(top, key)))
                    .shownAs(Setting::linesOf)
                    .help(
                            "The functions that triggers may invoke, 1,000 at most. Give every router the same list. To change it without a restart, use functionsFile.")
                    .orElse(Map.of(), "none");
    public static final Setting<Map<String, QueueEntry>> QUEUES =
            key(
                            Functions.QUEUES_KEY,
                            Parser.structured(
                                    QueueEntry.KEYS, (top, key, _) -> QueueEntry.read(top, key)))
                    .shownAs(Setting::linesOf)
                    .help(
                            "The SQS queues that triggers may name as their failure destination, 1,000 at most.")
                    .orElse(Map.of(), "none");
    public static final Setting<Optional<Path>> FUNCTIONS_FILE =
            key(Functions.FILE_KEY, Parsers.path("FILE"))
                    .flag("--functions-file")
                    .notSecret()
                    .help(
                            "Read the lists 'functions' and 'queues' from this file, of 1 MiB at most. Changes take effect within two seconds. An invalid file is ignored and raises an alarm, unless the server is starting.")
                    .optional();
    public static final Setting<Optional<URI>> LAMBDA_ENDPOINT =
            key("lambdaEndpoint", Parser.text("URL", CallTarget::endpointOf))
                    .flag("--lambda-endpoint")
                    .only(Command.START)
                    .shownAs(CallTarget::serverOf)
                    .help(
                            "Let the triggers of every account invoke any function at URL/2015-03-31/functions/NAME/invocations, one call at a time and for up to 1 minute. A name in the key 'functions' uses its entry instead.")
                    .optional();

    // ---- Global tables

    public static final Setting<List<RemoteRegionEntry>> PEERS =
            key(
                            "peers",
                            Parser.structured(
                                    RemoteRegionEntry.KEYS,
                                    (top, key, _) -> RemoteRegionEntry.read(top, key)))
                    .shownAs(remoteRegions ->
                            remoteRegions.stream()
                                    .map(remote -> "\n  " + remote)
                                    .collect(Collectors.joining()))
                    .help(
                            "The other regions in which tables may have replicas, 16 at most. It needs the key 'region'. Give every router the same list.")
                    .orElse(List.of(), "none");

    public static final Setting<List<String>> REGIONS =
            key("regions", Parser.words("NAMES", RegionNames::regions))
                    .flag("--regions")
                    .only(Command.START)
                    .notSecret()
                    .help(
                            "Run a cluster for each of these regions, 5 at most, to test global tables. They share the port and the memory, and a request goes to the region for which it is signed. Each has the folder region-NAME in the data directory, and its metrics have the label 'region'. A seed goes into the first one, and its global tables get their replicas.")
                    .orElse(List.of(), "all regions share their tables");

    private final SettingDeclaration<?> declaration;
    private final Parser<T> parser;
    private final @Nullable T defaultValue;
    private final String defaultText;

    Setting(
            SettingDeclaration<?> declaration,
            Parser<T> parser,
            @Nullable T defaultValue,
            String defaultText) {
        this.declaration = declaration;
        this.parser = parser;
        this.defaultValue = defaultValue;
        this.defaultText = defaultText;
    }

    static <V> Setting<V> declare(Setting<V> setting) {
        ALL.add(setting);
        return setting;
    }

    /** Returns the settings of a command, in the order of their declarations. */
    public static List<Setting<?>> of(Command command) {
        return ALL.stream().filter(setting -> setting.declaration.isOf(command)).toList();
    }

    /** Returns the keys that the file of a command may have at its top level. */
    public static List<String> keysOf(Command command) {
        return of(command).stream().map(Setting::key).filter(key -> !key.isEmpty()).toList();
    }

    /** Returns the key of the configuration file; empty if it has none. */
    public String key() {
        return declaration.key();
    }

    /** Returns the flag, with its dashes; empty if it has none. */
    public String flag() {
        return declaration.flag();
    }

    /** Returns the placeholder for the flag's value in the help. */
    public String label() {
        return parser.label();
    }

    /** Returns the keys inside the value, or inside each entry of its list. */
    public List<NestedKey<?>> nestedKeys() {
        return parser.nested();
    }

    public String help() {
        return declaration.help();
    }

    /** Returns the default as the help shows it, or an empty text if there is none. */
    public String defaultText() {
        return defaultText;
    }

    public boolean isRequired() {
        return defaultValue == null;
    }

    /** Returns whether the help and the manual leave it out. */
    public boolean isHidden() {
        return declaration.isHidden();
    }

    public boolean isSwitch() {
        return parser.form() == Parser.FlagForm.SWITCH;
    }

    public boolean takesWords() {
        return parser.form() == Parser.FlagForm.WORDS;
    }

    /**
     * Returns the setting's line in a bug report: its name, and the parts of the value that are not
     * secret.
     */
    String lineOf(Object value) {
        Object given = value instanceof Optional<?> optional ? optional.orElseThrow() : value;
        return (key().isEmpty() ? flag() : key()) + ": " + declaration.show(given);
    }

    Parser<T> parser() {
        return parser;
    }

    T defaultValue() {
        return Objects.requireNonNull(defaultValue, "a required setting is not given");
    }

    private static <T> SettingDeclaration<T> key(String key, Parser<T> parser) {
        return new SettingDeclaration<>(key, parser);
    }

    private static <T> SettingDeclaration<T> flag(String flag, Parser<T> parser) {
        return key("", parser).flag(flag);
    }

    private static SettingDeclaration<Path> config(Command command) {
        return flag("--config", Parsers.path("FILE"))
                .only(command)
                .notSecret()
                .help("Read the configuration from this YAML file, of at most 1 MiB.");
    }

    private static SettingDeclaration<Level> logLevel(Command command) {
        return flag("--log-level", Parser.text("LEVEL", Parsers::level))
                .only(command)
                .notSecret()
                .help(
                        "Log messages of this level and above to the standard error: error, warn, info, debug or trace.");
    }

    private static Optional<Path> dataDir(ConfigSection top, String key, Settings flags) {
        return DirectorySetting.readData(top, key, !flags.has(DATA_DIR) && !flags.has(IN_MEMORY));
    }

    /** Reads the key {@code inMemory}, which the flag {@code --data-dir} overrides. */
    private static Optional<Boolean> inMemory(ConfigSection top, String key, Settings flags) {
        Optional<Boolean> inMemory = top.bool(key);
        if (inMemory.orElse(false) && top.has(DATA_DIR.key())) {
            throw top.refuse(key, "true contradicts " + DATA_DIR.key());
        }
        return flags.has(DATA_DIR) ? Optional.empty() : inMemory;
    }

    private static String linesOf(Map<String, ?> entries) {
        return entries.values().stream()
                .map(entry -> "\n  " + entry)
                .sorted()
                .collect(Collectors.joining());
    }

    private static String describeNodes(List<NodeEntry> nodes) {
        return nodes.stream()
                .map(node ->
                        "\n  %s: zone %s, rack '%s', rpc %s, http %s, clientUrl '%s', dataDir %s, roles %s"
                                .formatted(
                                        node.name(),
                                        node.zone(),
                                        node.rack(),
                                        node.rpc(),
                                        node.http(),
                                        node.clientUrl(),
                                        node.dataDir(),
                                        node.roles()))
                .collect(Collectors.joining());
    }

    private static String locationOf(BucketStore store) {
        return switch (store) {
            case BucketStore.Directory(Path path) -> path.toString();
            case BucketStore.Server(var endpoint) ->
                    endpoint.map(CallTarget::serverOf).orElse("s3://");
        };
    }
}
