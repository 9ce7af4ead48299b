package dev.stator.server.cli;

import dev.stator.interchange.json.Json;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.protocol.nodes.NodeRoles;
import dev.stator.server.config.ClientAccess;
import dev.stator.server.config.Credential;
import dev.stator.server.config.DataLocation;
import dev.stator.server.config.EmbeddedConfig;
import dev.stator.server.config.Endpoint;
import dev.stator.server.config.NodeConfig;
import dev.stator.server.config.NodeEntry;
import dev.stator.server.config.Setting;
import dev.stator.server.endpoint.console.ConsoleSite;
import dev.stator.server.startup.launch.RunningServer;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The lines that a server prints once it runs: what it is, its addresses, and a command to try. */
final class StartupBanner {
    private StartupBanner() {}

    static List<String> embedded(EmbeddedConfig config, RunningServer server) {
        String url = url(config.access(), config.http().host(), server.httpAddress());
        List<String> regions = config.settings().get(Setting.REGIONS);
        String data =
                switch (config.data()) {
                    case DataLocation.InMemory ignored ->
                            "in memory only, gone when this process ends";
                    case DataLocation.Directory(var path) ->
                            path.toAbsolutePath().normalize().toString();
                };
        List<String> all =
                withMetrics(
                        server,
                        "Stator runs: the DynamoDB API, served by this process",
                        "  endpoint  " + url + "   " + keys(config.access().credentials()),
                        "  data      " + data,
                        "  try       "
                                + exampleCommand(
                                        regions.isEmpty()
                                                ? config.access()
                                                : config.access().inRegion(regions.getFirst()),
                                        url),
                        "Ctrl-C stops it.");
        if (!regions.isEmpty()) {
            all.add(
                    2,
                    "  regions   "
                            + String.join(", ", regions)
                            + "   (each with a cluster of its own)");
        }
        if (config.access().console()) {
            all.add(2, console(url));
        }
        warnings(config, server).forEach(warning -> warn(warning, all));
        return all;
    }

    static List<String> warnings(EmbeddedConfig config, RunningServer server) {
        return Stream.concat(ofOpenOrigins(config.access()).stream(), server.warnings().stream())
                .toList();
    }

    /** Returns the line for programs. */
    static String json(EmbeddedConfig config, RunningServer server) {
        String url = url(config.access(), config.http().host(), server.httpAddress());
        String pid = Long.toString(ProcessHandle.current().pid());
        return new Json.Obj(
                        List.of(
                                new Json.Member("endpoint", new Json.Text(url)),
                                new Json.Member("pid", new Json.Raw(pid))))
                .serialize();
    }

    static List<String> node(NodeConfig config, RunningServer server) {
        NodeEntry self = config.self();
        String url = url(config.access(), self.http().host(), server.httpAddress());
        boolean isRouter = self.roles().has(NodeRole.ROUTER);
        List<String> lines = new ArrayList<>();
        lines.add(
                "Stator runs: node %s in zone %s%s"
                        .formatted(
                                self.name(),
                                self.zone(),
                                config.mayJoin()
                                        // The file of a joining node may list only some of the
                                        // nodes.
                                        ? ""
                                        : ", one of " + config.nodes().size()));
        if (!self.roles().equals(NodeRoles.ALL)) {
            lines.add("  role      " + self.roles());
        }
        if (isRouter) {
            lines.add("  endpoint  " + url + "   " + keys(config.access().credentials()));
            if (config.access().console()) {
                lines.add(console(url));
            }
        }
        lines.add("  rpc       " + self.rpc());
        lines.add("  data      " + self.dataDir());
        lines.add(
                isRouter
                        ? "  try       " + exampleCommand(config.access(), url)
                        : "  probe     " + url + "/ready");
        lines.add("Ctrl-C stops it.");
        List<String> all = withMetrics(server, lines.toArray(String[]::new));
        if (isRouter) {
            ofOpenOrigins(config.access()).ifPresent(warning -> warn(warning, all));
        }
        if (self.roles().has(NodeRole.STORAGE) && !config.settings().has(Setting.ARCHIVE)) {
            all.add(
                    all.size() - 1,
                    "  WARNING   no archive: nothing can be backed up or restored. Set the key 'archive' on all nodes");
        }
        return all;
    }

    private static Optional<String> ofOpenOrigins(ClientAccess access) {
        return access.credentials().isEmpty() && access.origins().allowsAny()
                ? Optional.of(
                        "any web page can reach the tables; limit that with --allowed-origins, or the key 'allowedOrigins'")
                : Optional.empty();
    }

    private static void warn(String warning, List<String> lines) {
        lines.add(lines.size() - 1, "  WARNING   " + warning);
    }

    /** Returns the lines, with the URL of the metrics, if any, inserted before the last two. */
    private static List<String> withMetrics(RunningServer server, String... lines) {
        List<String> all = new ArrayList<>(List.of(lines));
        server.metricsAddress()
                .ifPresent(address ->
                        all.add(
                                all.size() - 2,
                                "  metrics   http://"
                                        + new Endpoint(
                                                address.getAddress().getHostAddress(),
                                                address.getPort())
                                        + "/metrics"));
        return all;
    }

    private static String console(String url) {
        return "  console   " + url + ConsoleSite.PATH;
    }

    private static String keys(List<Credential> credentials) {
        return switch (credentials.size()) {
            case 0 -> "(any access key is accepted)";
            case 1 -> "(one access key is configured)";
            default -> "(%d access keys are configured)".formatted(credentials.size());
        };
    }

    private static String exampleCommand(ClientAccess access, String url) {
        List<Credential> credentials = access.credentials();
        String id = credentials.isEmpty() ? "any" : credentials.getFirst().accessKeyId();
        String secret = credentials.isEmpty() ? "any" : "...";
        return "AWS_ACCESS_KEY_ID=%s AWS_SECRET_ACCESS_KEY=%s aws dynamodb list-tables --region %s --endpoint-url %s"
                .formatted(id, secret, access.regionName(), url);
    }

    /**
     * Returns a URL that reaches the server. It names localhost only if the server listens on
     * localhost or on all addresses.
     */
    private static String url(ClientAccess access, String host, InetSocketAddress http) {
        boolean localhost =
                host.equalsIgnoreCase("localhost") || http.getAddress().isAnyLocalAddress();
        return (access.tls().isPresent() ? "https://" : "http://")
                + new Endpoint(
                        localhost ? "localhost" : http.getAddress().getHostAddress(),
                        http.getPort());
    }
}
