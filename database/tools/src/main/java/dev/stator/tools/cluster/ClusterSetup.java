package dev.stator.tools.cluster;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a {@link LocalCluster} consists of.
 *
 * @param program the command that {@code node --config FILE --name NAME} is added to
 * @param directory of the nodes' data and logs; there must be none of an earlier run
 * @param spareNames of the nodes that may join besides the initial nodes
 * @param settings further lines of each configuration
 * @param javaOptions further options of each node's virtual machine
 */
public record ClusterSetup(
        List<String> program,
        Path directory,
        List<NodeSpec> initialNodes,
        List<String> spareNames,
        List<String> settings,
        List<String> javaOptions) {

    /** Returns the names of all nodes, in the order of their numbers. */
    List<String> names() {
        return Stream.concat(initialNodes.stream().map(NodeSpec::name), spareNames.stream())
                .toList();
    }
}
