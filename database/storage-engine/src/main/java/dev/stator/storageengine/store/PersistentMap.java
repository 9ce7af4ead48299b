package dev.stator.storageengine.store;

import dev.stator.protocol.store.StoreRange;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * An immutable ordered map from byte strings to values, ordered as unsigned bytes; a change gives a
 * new map that shares all but a path with the old one. A weight-balanced tree after Adams
 * (Functional Pearls: Efficient sets, 1993) with the parameters of Hirai and Yamamoto (Balancing
 * weight-balanced trees, 2011), so its shape depends on the sequence of changes alone.
 */
final class PersistentMap<V> {
    private static final PersistentMap<?> EMPTY = new PersistentMap<>(null);

    private static final int DELTA = 3;
    private static final int RATIO = 2;

    private final @Nullable Node<V> root;

    private record Node<V>(
            byte[] key, V value, int size, @Nullable Node<V> left, @Nullable Node<V> right) {}

    /** Receives entries; returns whether the walk shall continue. */
    @FunctionalInterface
    interface Visitor<V, E extends Exception> {
        boolean visit(byte[] key, V value) throws E;
    }

    private PersistentMap(@Nullable Node<V> root) {
        this.root = root;
    }

    @SuppressWarnings("unchecked") // It holds no value.
    static <V> PersistentMap<V> empty() {
        return (PersistentMap<V>) EMPTY;
    }

    int size() {
        return size(root);
    }

    @Nullable V get(byte[] key) {
        Node<V> node = root;
        while (node != null) {
            int order = Arrays.compareUnsigned(key, node.key);
            if (order == 0) {
                return node.value;
            }
            node = order < 0 ? node.left : node.right;
        }
        return null;
    }

    PersistentMap<V> with(byte[] key, V value) {
        return new PersistentMap<>(insert(root, key, value));
    }

    PersistentMap<V> without(byte[] key) {
        return new PersistentMap<>(merge(below(root, key), from(root, StoreRange.after(key))));
    }

    PersistentMap<V> without(StoreRange range) {
        return new PersistentMap<>(merge(below(root, range.from()), from(root, range.to())));
    }

    <E extends Exception> void forEach(StoreRange range, Visitor<V, E> visitor) throws E {
        ascend(root, range, visitor);
    }

    <E extends Exception> void forEachReverse(StoreRange range, Visitor<V, E> visitor) throws E {
        descend(root, range, visitor);
    }

    /** Visits every entry in ascending order. */
    <E extends Exception> void forEach(Visitor<V, E> visitor) throws E {
        ascend(root, null, visitor);
    }

    private static <V, E extends Exception> boolean ascend(
            @Nullable Node<V> node, @Nullable StoreRange range, Visitor<V, E> visitor) throws E {
        if (node == null) {
            return true;
        }
        boolean fromHere = range == null || Arrays.compareUnsigned(range.from(), node.key) <= 0;
        boolean toHere = range == null || Arrays.compareUnsigned(node.key, range.to()) < 0;
        if (fromHere && !ascend(node.left, range, visitor)) {
            return false;
        }
        if (fromHere && toHere && !visitor.visit(node.key, node.value)) {
            return false;
        }
        return !toHere || ascend(node.right, range, visitor);
    }

    private static <V, E extends Exception> boolean descend(
            @Nullable Node<V> node, StoreRange range, Visitor<V, E> visitor) throws E {
        if (node == null) {
            return true;
        }
        boolean fromHere = Arrays.compareUnsigned(range.from(), node.key) <= 0;
        boolean toHere = Arrays.compareUnsigned(node.key, range.to()) < 0;
        if (toHere && !descend(node.right, range, visitor)) {
            return false;
        }
        if (fromHere && toHere && !visitor.visit(node.key, node.value)) {
            return false;
        }
        return !fromHere || descend(node.left, range, visitor);
    }

    private static <V> int size(@Nullable Node<V> node) {
        return node == null ? 0 : node.size;
    }

    private static <V> Node<V> node(
            byte[] key, V value, @Nullable Node<V> left, @Nullable Node<V> right) {
        return new Node<>(key, value, size(left) + size(right) + 1, left, right);
    }

    private static <V> Node<V> withChildren(
            Node<V> node, @Nullable Node<V> left, @Nullable Node<V> right) {
        return node(node.key, node.value, left, right);
    }

    private static <V> Node<V> insert(@Nullable Node<V> node, byte[] key, V value) {
        if (node == null) {
            return node(key, value, null, null);
        }
        int order = Arrays.compareUnsigned(key, node.key);
        if (order == 0) {
            return node(key, value, node.left, node.right);
        }
        return order < 0
                ? balance(node, insert(node.left, key, value), node.right)
                : balance(node, node.left, insert(node.right, key, value));
    }

    /**
     * Returns a node over two trees of which one may be heavier by one entry than balance allows.
     */
    private static <V> Node<V> balance(
            Node<V> middle, @Nullable Node<V> left, @Nullable Node<V> right) {
        if (right != null && isTooHeavy(right, left)) {
            return rotateLeft(middle, left, right);
        }
        if (left != null && isTooHeavy(left, right)) {
            return rotateRight(middle, left, right);
        }
        return withChildren(middle, left, right);
    }

    private static <V> boolean isTooHeavy(Node<V> node, @Nullable Node<V> other) {
        return size(node) + size(other) > 1 && size(node) > DELTA * size(other);
    }

    private static <V> Node<V> rotateLeft(Node<V> middle, @Nullable Node<V> left, Node<V> right) {
        Node<V> inner = right.left;
        if (inner == null || inner.size < RATIO * size(right.right)) {
            return withChildren(right, withChildren(middle, left, inner), right.right);
        }
        return withChildren(
                inner,
                withChildren(middle, left, inner.left),
                withChildren(right, inner.right, right.right));
    }

    private static <V> Node<V> rotateRight(Node<V> middle, Node<V> left, @Nullable Node<V> right) {
        Node<V> inner = left.right;
        if (inner == null || inner.size < RATIO * size(left.left)) {
            return withChildren(left, left.left, withChildren(middle, inner, right));
        }
        return withChildren(
                inner,
                withChildren(left, left.left, inner.left),
                withChildren(middle, inner.right, right));
    }

    /** Joins any two trees and an entry between them. */
    private static <V> Node<V> link(
            Node<V> middle, @Nullable Node<V> left, @Nullable Node<V> right) {
        if (left == null) {
            return insertFirst(middle, right);
        }
        if (right == null) {
            return insertLast(middle, left);
        }
        if (isTooHeavy(right, left)) {
            return balance(right, link(middle, left, right.left), right.right);
        }
        if (isTooHeavy(left, right)) {
            return balance(left, left.left, link(middle, left.right, right));
        }
        return withChildren(middle, left, right);
    }

    private static <V> Node<V> insertFirst(Node<V> entry, @Nullable Node<V> tree) {
        return tree == null
                ? withChildren(entry, null, null)
                : balance(tree, insertFirst(entry, tree.left), tree.right);
    }

    private static <V> Node<V> insertLast(Node<V> entry, @Nullable Node<V> tree) {
        return tree == null
                ? withChildren(entry, null, null)
                : balance(tree, tree.left, insertLast(entry, tree.right));
    }

    /** Joins any two trees. All keys of the left one must be below those of the right one. */
    private static <V> @Nullable Node<V> merge(@Nullable Node<V> left, @Nullable Node<V> right) {
        if (right == null) {
            return left;
        }
        Node<V> first = right;
        while (first.left != null) {
            first = first.left;
        }
        return link(first, left, withoutFirst(right));
    }

    private static <V> @Nullable Node<V> withoutFirst(Node<V> tree) {
        return tree.left == null ? tree.right : balance(tree, withoutFirst(tree.left), tree.right);
    }

    private static <V> @Nullable Node<V> below(@Nullable Node<V> tree, byte[] bound) {
        if (tree == null) {
            return null;
        }
        return Arrays.compareUnsigned(tree.key, bound) < 0
                ? link(tree, tree.left, below(tree.right, bound))
                : below(tree.left, bound);
    }

    private static <V> @Nullable Node<V> from(@Nullable Node<V> tree, byte[] bound) {
        if (tree == null) {
            return null;
        }
        return Arrays.compareUnsigned(tree.key, bound) < 0
                ? from(tree.right, bound)
                : link(tree, from(tree.left, bound), tree.right);
    }

    /** Returns the depth of the deepest entry, for the test of balance. */
    int depth() {
        return depth(root);
    }

    private static <V> int depth(@Nullable Node<V> node) {
        return node == null ? 0 : 1 + Math.max(depth(node.left), depth(node.right));
    }
}
