package dev.stator.tools.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The files of the nodes in the directory of a run.
 *
 * <p>Nodes have names in their configurations. Each has a hosts file of its own, in which the names
 * of the others lead into the {@link CuttableNetwork}.
 */
record NodeFiles(ClusterSetup setup, CuttableNetwork network) {

    /** Writes a configuration that lists these nodes, and returns its path. */
    Path writeConfiguration(String name, List<Node> nodes) throws IOException {
        StringBuilder text = new StringBuilder();
        setup.settings().forEach(line -> text.append(line).append('\n'));
        text.append("nodes:\n");
        for (Node node : nodes) {
            Place place = node.place();
            text.append(
                    "  - {name: %s, zone: %s%s%s, rpc: \"%s:%d\", http: \"%s\", dataDir: \"%s\"}%n"
                            .formatted(
                                    node.name(),
                                    node.zone(),
                                    place.rack().isEmpty() ? "" : ", rack: " + place.rack(),
                                    place.roles().isEmpty() ? "" : ", roles: " + place.roles(),
                                    node.name(),
                                    network.port(node.number()),
                                    node.endpoint().host(),
                                    data(node)));
        }
        return Files.writeString(setup.directory().resolve(name + ".yaml"), text);
    }

    Path writeHosts(Node node) throws IOException {
        StringBuilder hosts = new StringBuilder("127.0.0.1 localhost\n");
        for (int other = 0; other < setup.names().size(); other++) {
            String address = CuttableNetwork.address(other, node.number());
            hosts.append(address).append(' ').append(setup.names().get(other)).append('\n');
        }
        return Files.writeString(
                setup.directory().resolve(node.name() + ".hosts").toAbsolutePath(), hosts);
    }

    Path log(Node node) {
        return setup.directory().resolve(node.name() + ".log");
    }

    /** Returns the file that slows the node's disk while it exists. */
    Path slowDisk(Node node) {
        return setup.directory().resolve(node.name() + ".slow").toAbsolutePath();
    }

    private Path data(Node node) {
        return setup.directory().resolve(node.name()).toAbsolutePath();
    }

    /** Deletes the data directory of a node that has no power. */
    void deleteData(Node node) throws IOException {
        try (Stream<Path> files = Files.walk(data(node))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
