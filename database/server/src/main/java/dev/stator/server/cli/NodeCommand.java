package dev.stator.server.cli;

import dev.stator.server.config.ConfigFile;
import dev.stator.server.config.NodeConfig;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.server.startup.launch.ServerLauncher;
import dev.stator.server.startup.launch.StartException;
import java.security.Security;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;

/** {@code stator node}: one node of a cluster of processes. */
final class NodeCommand implements Callable<Integer> {
    /**
     * How long DNS results are cached, including negative ones. A node may restart at another
     * address, as a pod does, and Java's default would hide it from the others for 30 s.
     */
    private static final String DNS_CACHE_SECONDS = "1";

    private final ServerLauncher launcher;
    private final Console console;

    private final SettingFlags flags = new SettingFlags(Setting.of(Setting.Command.NODE));

    NodeCommand(ServerLauncher launcher, Console console) {
        this.launcher = launcher;
        this.console = console;
    }

    CommandSpec spec() {
        CommandSpec spec = SharedOptions.withHelp(CommandSpec.wrapWithoutInspection(this));
        flags.addTo(spec.name("node"));
        spec.usageMessage()
                .description(
                        "All nodes read the same configuration file. A new cluster forms once every node in the file is running. From then on it serves requests while two of its three zones are up.",
                        "A node's identity is stored in its data directory. With an empty directory, a node enters an existing cluster only with --join or --disk-replaced.")
                .footer(
                        SettingFlags.keysOf(Setting.Command.NODE),
                        "The file of a new cluster lists its nodes, in three zones:",
                        "  nodes:",
                        "    - name: alpha",
                        "      zone: a",
                        "      rpc: 10.0.0.1:7400             # for the other nodes",
                        "      http: 10.0.0.1:8000            # for clients",
                        "      dataDir: /var/lib/stator",
                        "    - {name: beta, zone: b, rpc: \"10.0.0.2:7400\", http: \"10.0.0.2:8000\", dataDir: /data}",
                        "    - {name: gamma, zone: c, rpc: \"10.0.0.3:7400\", http: \"10.0.0.3:8000\", dataDir: /data}",
                        "  archive: s3://bucket/prefix        # needed for backups and point-in-time recovery",
                        "  archiveEndpoint: https://s3.example:9000     # leave out for Amazon S3",
                        "  credentials:                       # without this key, every access key is accepted",
                        "    - {accessKeyId: AKIDEXAMPLE, secretAccessKey: choose-your-own}",
                        "  tls: {certificate: cert.pem, key: key.pem}   # HTTPS for clients",
                        "  rpcTls: {certificates: DIR}        # TLS between nodes; see 'stator certificates'",
                        "  metrics: 0.0.0.0:9464              # Prometheus scrapes /metrics here",
                        "The roles of a node:",
                        "  router    serves the requests of clients",
                        "  memds     keeps the locations of partitions in memory, for the routers",
                        "  storage   stores items and replication logs",
                        "  log       stores replication logs only, in place of storage nodes that are down",
                        "Example, on the first host:",
                        "  stator node --config cluster.yaml --name alpha");
        return spec;
    }

    @Override
    public Integer call() throws StartException, InterruptedException {
        Settings given = flags.given();
        LogSetup.setLevel(given.get(Setting.NODE_LOG_LEVEL));
        Security.setProperty("networkaddress.cache.ttl", DNS_CACHE_SECONDS);
        Security.setProperty("networkaddress.cache.negative.ttl", DNS_CACHE_SECONDS);
        NodeConfig config = ConfigFile.read(given.get(Setting.NODE_CONFIG)).node(given);
        return ServerLifecycle.run(
                        () -> launcher.start(config),
                        server ->
                                StartupBanner.node(config, server).forEach(console.out()::println),
                        console,
                        false)
                .number();
    }
}
