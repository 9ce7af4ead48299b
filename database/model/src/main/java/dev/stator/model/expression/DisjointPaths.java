package dev.stator.model.expression;

import dev.stator.model.expression.DocumentPath.Element;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Paths that may be used side by side: none is a part of another (they would overlap), and none
 * takes for a map what another takes for a list (they would conflict). To be filled from the last
 * path of an expression to the first, the order in which the service looks for collisions.
 */
final class DisjointPaths {
    /** The item; null before the first path. */
    private @Nullable Node root;

    /**
     * Adds a path unless it collides with one that is there.
     *
     * @return what is wrong, in the words of the service, or null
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
     * The path two of the service is the first that came to the place the collision hangs from. It
     * may have no part in the collision: applications were told of "path one: [createdAt], path
     * two: [cost]".
     */
    private static String remedy(DocumentPath path, Node fork) {
        return " must remove or rewrite one of these paths; path one: "
                + path
                + ", path two: "
                + fork.path;
    }

    /** A place that at least one path leads to or through. */
    private static final class Node {
        private final DocumentPath path;
        private final Map<Element, Node> children = new HashMap<>();

        /** A path ends here or goes on from here. */
        private boolean isUsed;

        private boolean isEnd;
        private boolean hasIndexes;

        /** The path is the first that came here; it stands for all of them in messages. */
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
