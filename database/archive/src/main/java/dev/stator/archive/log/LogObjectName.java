package dev.stator.archive.log;

import dev.stator.replication.NodeId;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a log object: {@code <cluster>/logs/<node>/<incarnation>/<sequence>}, the last three
 * in hexadecimal digits of fixed length.
 *
 * @param cluster the first part of the names of all objects of a cluster, without a slash
 * @param incarnation the random id of the node's incarnation that uploads the object
 * @param sequence counts the objects of that incarnation from 1
 */
public record LogObjectName(String cluster, NodeId node, long incarnation, long sequence) {
    private static final Pattern FORM =
            Pattern.compile(
                    "([^/]+)/logs/([0-9a-f]{16})([0-9a-f]{16})/([0-9a-f]{16})/([0-9a-f]{16})");

    /** Returns what the names of a cluster's log objects begin with. */
    public static String prefix(String cluster) {
        return cluster + "/logs/";
    }

    /** Returns empty if the name is not that of a log object. */
    public static Optional<LogObjectName> parse(String name) {
        Matcher matcher = FORM.matcher(name);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        NodeId node = new NodeId(number(matcher, 2), number(matcher, 3));
        return Optional.of(
                new LogObjectName(matcher.group(1), node, number(matcher, 4), number(matcher, 5)));
    }

    private static long number(Matcher matcher, int group) {
        return HexFormat.fromHexDigitsToLong(matcher.group(group));
    }

    /** Returns the name in the object store. */
    @Override
    public String toString() {
        return prefix(cluster)
                + "%016x%016x/%016x/%016x"
                        .formatted(node.high(), node.low(), incarnation, sequence);
    }
}
