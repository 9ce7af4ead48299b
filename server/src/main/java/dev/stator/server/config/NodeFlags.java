package dev.stator.server.config;

import dev.stator.core.wire.NodeRole;
import dev.stator.core.wire.NodeRoles;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The flags of {@code stator node}, as far as they were given; they win over the file.
 *
 * @param roles of this node
 * @param addsZone whether the node may join in a zone that the cluster does not have
 */
public record NodeFlags(
        Optional<Path> dataDir,
        Optional<Integer> metricsPort,
        EmptyDirectory whenEmpty,
        Optional<NodeRoles> roles,
        boolean addsZone) {
    public static final NodeFlags NONE =
            new NodeFlags(
                    Optional.empty(),
                    Optional.empty(),
                    EmptyDirectory.FORMS_CLUSTER,
                    Optional.empty());

    /** The flags of a node that adds no zone. */
    public NodeFlags(
            Optional<Path> dataDir,
            Optional<Integer> metricsPort,
            EmptyDirectory whenEmpty,
            Optional<NodeRoles> roles) {
        this(dataDir, metricsPort, whenEmpty, roles, false);
    }

    /** The role of a word, as flags and the file have it. */
    public static NodeRole role(String word) {
        return NodeRole.of(word.strip())
                .orElseThrow(() ->
                        new ConfigException(
                                "'%s' is not one of %s".formatted(word.strip(), roleWords())));
    }

    /** The words of all roles. */
    public static String roleWords() {
        return Arrays.stream(NodeRole.values())
                .map(NodeRole::word)
                .collect(Collectors.joining(", "));
    }

    /** Words with commas between them. */
    static NodeRoles roles(List<String> words) {
        return new NodeRoles(words.stream().map(NodeFlags::role).toList());
    }
}
