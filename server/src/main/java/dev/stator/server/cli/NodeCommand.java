package dev.stator.server.cli;

import dev.stator.server.config.ConfigFile;
import dev.stator.server.config.NodeConfig;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.server.launch.ServerLauncher;
import dev.stator.server.launch.StartException;
import java.security.Security;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;

/** {@code stator node}: one node of a cluster of processes. */
final class NodeCommand implements Callable<Integer> {
    /**
     * For how long the address of a name, or its lack, is remembered. A node may come back at
     * another address, as a pod does, and Java's default would hide it from the others for 30 s.
     */
    private static final String NAME_CACHE_SECONDS = "1";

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
                .header("Runs one node of a cluster of processes.", "")
                .description(
                        "Runs one node of a cluster whose nodes are processes, on one machine or on several. All of"
                                + " them read the same file. The first time, the cluster is formed when all nodes of the file"
                                + " are up; from then on it serves while two of three zones are. A node is its data directory:"
                                + " with an empty one it is a new node, which belongs to no cluster, unless --join or --disk-replaced is given.")
                .footer(
                        "",
                        "The file lists the nodes, in exactly three zones:",
                        "",
                        "  nodes:",
                        "    - name: alpha",
                        "      zone: a",
                        "      rpc: 10.0.0.1:7400             # for the other nodes",
                        "      http: 10.0.0.1:8000            # for clients",
                        "      dataDir: /var/lib/stator",
                        "    - {name: beta, zone: b, rpc: \"10.0.0.2:7400\", http: \"10.0.0.2:8000\", dataDir: /data}",
                        "    - {name: gamma, zone: c, rpc: \"10.0.0.3:7400\", http: \"10.0.0.3:8000\", dataDir: /data}",
                        "  credentials:                       # without any, every access key is accepted",
                        "    - {accessKeyId: AKIDEXAMPLE, secretAccessKey: choose-your-own}",
                        "  tls: {certificate: cert.pem, key: key.pem}   # clients speak HTTPS",
                        "  rpcTls: {certificates: DIR}        # TLS between nodes, see 'stator certificates'",
                        "  metrics: 0.0.0.0:9464              # where Prometheus finds /metrics of each host",
                        "  archive: s3://bucket/prefix        # for point-in-time restore; or a shared directory",
                        "",
                        "A node may have some roles only, by --role or the key roles of its entry:",
                        "",
                        "  router    takes requests of clients",
                        "  memds     knows in memory which partition is where, and tells routers",
                        "  storage   holds items, and the logs of their changes",
                        "  log       holds logs only, for storage nodes that are away",
                        "",
                        "credentialsFile: PATH names a file with such a list, which is read again whenever it changes.",
                        "",
                        "Example, on the first host:",
                        "  stator node --config cluster.yaml --name alpha",
                        "");
        return spec;
    }

    @Override
    public Integer call() throws StartException, InterruptedException {
        Settings given = flags.given();
        LogSetup.setLevel(given.get(Setting.NODE_LOG_LEVEL));
        Security.setProperty("networkaddress.cache.ttl", NAME_CACHE_SECONDS);
        Security.setProperty("networkaddress.cache.negative.ttl", NAME_CACHE_SECONDS);
        NodeConfig read = ConfigFile.read(given.get(Setting.NODE_CONFIG)).node(given);
        return ServerRun.run(
                        () -> launcher.start(read),
                        server -> Announcement.node(read, server).forEach(console.out()::println),
                        console)
                .number();
    }
}
