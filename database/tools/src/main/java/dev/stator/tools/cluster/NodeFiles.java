package dev.stator.tools.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The files of the nodes in the directory of a run.
 *
 * <p>Nodes have names in their configurations. Each has a hosts file of its own, in which the names
 * of the others lead into the {@link FaultProxy}.
 */
record NodeFiles(ClusterSetup setup, FaultProxy network) {

    /** The account of all access keys on a server without credentials. */
    private static final String ACCOUNT = "123456789012";

    /** Like the clients' keys it is no secret: the nodes listen on this machine only. */
    private static final String LINK_SECRET = "the-secret-between-two-local-regions";

    /**
     * Writes a configuration that lists the nodes of one region, and returns its path.
     *
     * @param all the nodes of this region, and of one other region at most
     */
    Path writeConfiguration(String name, String region, List<LocalNode> all) throws IOException {
        Map<Boolean, List<LocalNode>> byIsOwn =
                all.stream()
                        .collect(
                                Collectors.partitioningBy(
                                        node -> node.spec().region().equals(region)));
        StringBuilder text = new StringBuilder();
        setup.settings().forEach(line -> text.append(line).append('\n'));
        if (!region.isEmpty()) {
            text.append(link(region, byIsOwn.getOrDefault(false, List.of())));
        }
        text.append("nodes:\n");
        for (LocalNode node : byIsOwn.getOrDefault(true, List.of())) {
            NodeSpec spec = node.spec();
            text.append(
                    "  - {name: %s, zone: %s%s%s, rpc: \"%s:%d\", http: \"%s\", dataDir: \"%s\"}%n"
                            .formatted(
                                    node.name(),
                                    node.zone(),
                                    spec.rack().isEmpty() ? "" : ", rack: " + spec.rack(),
                                    spec.roles().isEmpty() ? "" : ", roles: " + spec.roles(),
                                    node.name(),
                                    network.port(node.number()),
                                    node.endpoint().host(),
                                    data(node)));
        }
        return Files.writeString(setup.directory().resolve(name + ".yaml"), text);
    }

    private static String link(String region, List<LocalNode> remoteNodes) {
        List<String> urls =
                remoteNodes.stream()
                        .map(node ->
                                "\"http://%s:%d\""
                                        .formatted(node.name(), node.endpoint().uri().getPort()))
                        .toList();
        return "region: %s%npeers:%n  - {region: %s, endpoints: %s, secret: %s, accounts: [%s]}%n"
                .formatted(
                        region, remoteNodes.getFirst().spec().region(), urls, LINK_SECRET, ACCOUNT);
    }

    Path writeHosts(LocalNode node) throws IOException {
        StringBuilder hosts = new StringBuilder("127.0.0.1 localhost\n");
        for (int other = 0; other < setup.names().size(); other++) {
            String address = FaultProxy.address(other, node.number());
            hosts.append(address).append(' ').append(setup.names().get(other)).append('\n');
        }
        return Files.writeString(
                setup.directory().resolve(node.name() + ".hosts").toAbsolutePath(), hosts);
    }

    Path log(LocalNode node) {
        return setup.directory().resolve(node.name() + ".log");
    }

    /** Returns the file that slows the node's disk while it exists. */
    Path slowDisk(LocalNode node) {
        return setup.directory().resolve(node.name() + ".slow").toAbsolutePath();
    }

    private Path data(LocalNode node) {
        return setup.directory().resolve(node.name()).toAbsolutePath();
    }

    /** Deletes the data directory of a node that has no power. */
    void deleteData(LocalNode node) throws IOException {
        try (Stream<Path> files = Files.walk(data(node))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
