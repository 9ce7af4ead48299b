package dev.stator.server.cli;

import dev.stator.core.wire.NodeRole;
import dev.stator.core.wire.NodeRoles;
import dev.stator.server.config.ConfigException;
import dev.stator.server.config.ConfigFile;
import dev.stator.server.config.EmptyDirectory;
import dev.stator.server.config.Folder;
import dev.stator.server.config.NodeConfig;
import dev.stator.server.config.NodeFlags;
import dev.stator.server.launch.ServerLauncher;
import dev.stator.server.launch.StartException;
import java.nio.file.Path;
import java.security.Security;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** {@code stator node}: one node of a cluster of processes. */
final class NodeCommand implements Callable<Integer> {
    /**
     * For how long the address of a name, or its lack, is remembered. A node may come back at
     * another address, as a pod does, and Java's default would hide it from the others for 30 s.
     */
    private static final String NAME_CACHE_SECONDS = "1";

    private final ServerLauncher launcher;
    private final Console console;

    private final OptionSpec config = SharedOptions.config(true);
    private final OptionSpec name =
            OptionSpec.builder("--name")
                    .type(String.class)
                    .paramLabel("NAME")
                    .required(true)
                    .description("Run the node of this name in the file.")
                    .build();
    private final OptionSpec dataDir =
            OptionSpec.builder("--data-dir")
                    .type(Path.class)
                    .converters(SharedOptions.converter(Folder.DATA::parse))
                    .paramLabel("DIR")
                    .description("Keep this node's data here instead of where the file says.")
                    .build();
    private final OptionSpec diskReplaced =
            OptionSpec.builder("--disk-replaced")
                    .type(boolean.class)
                    .description(
                            "Fill an empty data directory from the other nodes, which must all be up, if it was that of a"
                                    + " member. Without effect on one that is not empty, and where no cluster is formed yet.")
                    .build();
    private final OptionSpec join =
            OptionSpec.builder("--join")
                    .type(boolean.class)
                    .description(
                            "Join the cluster of the other nodes in the file where this node is in none. The file may list"
                                    + " some of them only.")
                    .build();
    private final OptionSpec cors = SharedOptions.cors();
    private final OptionSpec throttling = SharedOptions.throttling();
    private final ScrubOptions scrub = new ScrubOptions();
    private final ArchiveOptions archive = new ArchiveOptions();
    private final OptionSpec newZone =
            OptionSpec.builder("--new-zone")
                    .type(boolean.class)
                    .description(
                            "With --join: join although the cluster has no node in this node's zone. Partitions then have"
                                    + " replicas in that zone, so it must fail apart from the others.")
                    .build();
    private final OptionSpec role =
            OptionSpec.builder("--role")
                    .type(List.class)
                    .auxiliaryTypes(NodeRole.class)
                    .converters(SharedOptions.converter(NodeFlags::role))
                    .splitRegex(",")
                    .arity("1")
                    .paramLabel("ROLE")
                    .description(
                            "Give the node these roles only: "
                                    + NodeFlags.roleWords()
                                    + ". May be repeated, or list several with commas. Default: what the file says,"
                                    + " else router, memds and storage.")
                    .build();
    private final OptionSpec metricsPort = SharedOptions.metricsPort();
    private final OptionSpec logLevel = SharedOptions.logLevel("info");

    NodeCommand(ServerLauncher launcher, Console console) {
        this.launcher = launcher;
        this.console = console;
    }

    CommandSpec spec() {
        CommandSpec spec =
                SharedOptions.withHelp(CommandSpec.wrapWithoutInspection(this))
                        .name("node")
                        .addOption(config)
                        .addOption(name)
                        .addOption(dataDir)
                        .addOption(diskReplaced)
                        .addOption(join)
                        .addOption(newZone)
                        .addOption(role)
                        .addOption(cors)
                        .addOption(metricsPort)
                        .addOption(throttling)
                        .addOption(logLevel);
        scrub.addTo(spec);
        archive.addToNode(spec);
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

    private EmptyDirectory whenEmpty() {
        boolean joins = Boolean.TRUE.equals(join.getValue());
        boolean isRefilled = Boolean.TRUE.equals(diskReplaced.getValue());
        if (joins) {
            return isRefilled ? EmptyDirectory.JOINS_OR_IS_REFILLED : EmptyDirectory.JOINS_CLUSTER;
        }
        return isRefilled ? EmptyDirectory.IS_REFILLED : EmptyDirectory.FORMS_CLUSTER;
    }

    @Override
    public Integer call() throws StartException, InterruptedException {
        LogSetup.setLevel(logLevel.getValue());
        Security.setProperty("networkaddress.cache.ttl", NAME_CACHE_SECONDS);
        Security.setProperty("networkaddress.cache.negative.ttl", NAME_CACHE_SECONDS);
        boolean addsZone = Boolean.TRUE.equals(newZone.getValue());
        if (addsZone && !whenEmpty().mayJoin()) {
            throw new ConfigException("--new-zone is for a node that joins a cluster: add --join");
        }
        Path file = config.getValue();
        NodeConfig read =
                ConfigFile.read(file)
                        .withCors(cors.getValue())
                        .node(
                                name.getValue(),
                                new NodeFlags(
                                        Optional.ofNullable(dataDir.getValue()),
                                        Optional.ofNullable(metricsPort.getValue()),
                                        whenEmpty(),
                                        Optional.ofNullable(role.<List<NodeRole>>getValue())
                                                .map(NodeRoles::new),
                                        addsZone));
        NodeConfig given =
                read.with(
                        scrub.over(read.scrub()),
                        archive.over(read.archive()).checkedForNode(),
                        archive.over(read.buckets()),
                        Objects.requireNonNullElse(throttling.getValue(), read.throttling()));
        return ServerRun.run(
                        () -> launcher.start(given),
                        server -> Announcement.node(given, server).forEach(console.out()::println),
                        console)
                .number();
    }
}
