package dev.stator.model.expression;

import dev.stator.model.expression.DocumentPath.Element;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks that document paths do not collide. Two paths overlap if one is a prefix of the other.
 * They conflict if one treats as a map what the other treats as a list. Paths must be added from
 * last to first, the order in which DynamoDB looks for collisions.
 */
final class DisjointPaths {
    /** The item; null before the first path. */
    private @Nullable Node root;

    /**
     * Adds a path unless it collides with one that is there.
     *
     * @return what is wrong, in the words of DynamoDB, or null
     */
    @Nullable String add(DocumentPath path) {
        if (root == null) {
            root = new Node(path);
        }
        Node parent = root;
        Node node = root.child(new Element.Attribute(path.attribute()), path);
        for (Element element : path.elements()) {
            if (node.isEnd) {
                return overlap(path, parent);
            }
            if (node.isUsed && node.hasIndexes != element instanceof Element.Index) {
                return "Two document paths conflict with each other;" + remedy(path, node);
            }
            parent = node;
            node = node.child(element, path);
        }
        if (node.isUsed) {
            return overlap(path, parent);
        }
        node.isUsed = true;
        node.isEnd = true;
        return null;
    }

    private static String overlap(DocumentPath path, Node parent) {
        return "Two document paths overlap with each other;" + remedy(path, parent);
    }

    /**
     * Returns the end of the message. As in DynamoDB, "path two" is the first path that reached the
     * node above the collision. It may have no part in the collision: applications have received
     * "path one: [createdAt], path two: [cost]".
     */
    private static String remedy(DocumentPath path, Node fork) {
        return " must remove or rewrite one of these paths; path one: "
                + path
                + ", path two: "
                + fork.path;
    }

    /** A node of the tree of paths. */
    private static final class Node {
        private final DocumentPath path;
        private final Map<Element, Node> children = new HashMap<>();

        /** A path ends here or goes on from here. */
        private boolean isUsed;

        private boolean isEnd;
        private boolean hasIndexes;

        /**
         * @param path the first path that reached this node; messages name it for all
         */
        Node(DocumentPath path) {
            this.path = path;
        }

        Node child(Element element, DocumentPath through) {
            isUsed = true;
            hasIndexes = element instanceof Element.Index;
            return children.computeIfAbsent(element, key -> new Node(through));
        }
    }
}
