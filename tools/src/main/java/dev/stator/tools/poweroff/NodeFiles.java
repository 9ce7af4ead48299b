package dev.stator.tools.poweroff;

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
record NodeFiles(Path directory, CuttableNetwork network) {

    /** Writes a configuration that lists these nodes, and returns its path. */
    Path writeConfiguration(String name, List<Node> nodes) throws IOException {
        StringBuilder text = new StringBuilder("nodes:\n");
        for (Node node : nodes) {
            text.append(
                    "  - {name: %s, zone: %s, rpc: \"%s:%d\", http: \"%s\", dataDir: \"%s\"}%n"
                            .formatted(
                                    node.name(),
                                    node.zone(),
                                    node.name(),
                                    network.port(node.number()),
                                    node.endpoint().host(),
                                    data(node)));
        }
        return Files.writeString(directory.resolve(name + ".yaml"), text);
    }

    Path writeHosts(Node node) throws IOException {
        StringBuilder hosts = new StringBuilder("127.0.0.1 localhost\n");
        for (int other = 0; other < Node.NAMES.size(); other++) {
            String address = CuttableNetwork.address(other, node.number());
            hosts.append(address).append(' ').append(Node.NAMES.get(other)).append('\n');
        }
        return Files.writeString(directory.resolve(node.name() + ".hosts").toAbsolutePath(), hosts);
    }

    Path log(Node node) {
        return directory.resolve(node.name() + ".log");
    }

    private Path data(Node node) {
        return directory.resolve(node.name()).toAbsolutePath();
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
