package dev.stator.controlplane.memds;

import dev.stator.model.Bytes;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A sorted map from bytes to values that is a Patricia tree and a Merkle tree at once (ATC'22,
 * section 6.6). Besides the exact key it finds the floor of a key, which is how the partition that
 * holds an item is found, and its ceiling; and two trees with the same content have the same root
 * digest, in whatever order they were filled.
 *
 * <p>Immutable: a change creates a new tree, which shares all but the path to the change. Keys are
 * ordered as unsigned bytes. Costs grow with the length of a key, not with the number of keys.
 * Digests are computed when they are asked for, and only of what changed since.
 */
public final class PerkleTree<V> {
    /** A key and its value. */
    public record Entry<V>(Bytes key, V value) {}

    private final Function<? super V, Bytes> content;
    private final @Nullable PerkleNode<V> root;
    private final int size;

    private PerkleTree(Function<? super V, Bytes> content, @Nullable PerkleNode<V> root, int size) {
        this.content = content;
        this.root = root;
        this.size = size;
    }

    /**
     * Returns an empty tree.
     *
     * @param content returns the bytes that represent a value in the digest; they must differ for
     *     different values
     */
    public static <V> PerkleTree<V> empty(Function<? super V, Bytes> content) {
        return new PerkleTree<>(content, null, 0);
    }

    public int size() {
        return size;
    }

    public boolean isEmpty() {
        return root == null;
    }

    /** Returns a tree in which the key has this value. */
    public PerkleTree<V> with(Bytes key, V value) {
        Entry<V> entry = new Entry<>(key, value);
        if (root == null) {
            return new PerkleTree<>(content, PerkleNode.leaf(key.unsafeArray(), 0, entry), 1);
        }
        int newSize = get(key) == null ? size + 1 : size;
        return new PerkleTree<>(content, root.with(key.unsafeArray(), 0, entry), newSize);
    }

    /** Returns a tree without the key; this tree if it does not have the key. */
    public PerkleTree<V> without(Bytes key) {
        if (root == null || get(key) == null) {
            return this;
        }
        return new PerkleTree<>(content, root.without(key.unsafeArray(), 0), size - 1);
    }

    public @Nullable V get(Bytes key) {
        Entry<V> found = root == null ? null : root.find(key.unsafeArray());
        return found == null ? null : found.value();
    }

    /** Returns the entry with the greatest key that is not above the given one. */
    public @Nullable Entry<V> floor(Bytes key) {
        return root == null ? null : root.below(key.unsafeArray(), true);
    }

    /** Returns the entry with the greatest key below the given one. */
    public @Nullable Entry<V> lower(Bytes key) {
        return root == null ? null : root.below(key.unsafeArray(), false);
    }

    /** Returns the entry with the least key that is not below the given one. */
    public @Nullable Entry<V> ceiling(Bytes key) {
        return root == null ? null : root.above(key.unsafeArray(), true);
    }

    /** Returns the entry with the least key above the given one. */
    public @Nullable Entry<V> higher(Bytes key) {
        return root == null ? null : root.above(key.unsafeArray(), false);
    }

    public @Nullable Entry<V> last() {
        return root == null ? null : root.last();
    }

    /** Returns all entries in the order of their keys. */
    public Iterable<Entry<V>> all() {
        return greaterOrEqual(Bytes.EMPTY);
    }

    /** Returns the entries whose keys begin with the given bytes, in order. */
    public Iterable<Entry<V>> prefix(Bytes prefix) {
        return () -> new EntryIterator(ceiling(prefix), key -> key.startsWith(prefix));
    }

    /** Returns the entries below a key, in order. */
    public Iterable<Entry<V>> lessThan(Bytes to) {
        return between(Bytes.EMPTY, to);
    }

    /** Returns the entries above a key, in order. */
    public Iterable<Entry<V>> greaterThan(Bytes from) {
        return () -> new EntryIterator(higher(from), key -> true);
    }

    /** Returns the entries from a key on, in order. */
    public Iterable<Entry<V>> greaterOrEqual(Bytes from) {
        return () -> new EntryIterator(ceiling(from), key -> true);
    }

    /** Returns the entries from the first key on and below the second one, in order. */
    public Iterable<Entry<V>> between(Bytes from, Bytes to) {
        return () -> new EntryIterator(ceiling(from), key -> key.compareTo(to) < 0);
    }

    /**
     * Returns the SHA-256 digest of the tree, which is equal exactly for trees with the same
     * content.
     */
    public Bytes digest() {
        return root == null ? PerkleNode.EMPTY_DIGEST : root.digest(content);
    }

    /** Returns the digest of the entries whose keys begin with the given bytes. */
    public Bytes digest(Bytes prefix) {
        PerkleNode.Subtree<V> top = root == null ? null : root.subtree(prefix.unsafeArray());
        return top == null ? PerkleNode.EMPTY_DIGEST : top.node().digest(content);
    }

    /**
     * The point at which keys with a common prefix diverge.
     *
     * @param value the value of the key that ends there, if one does
     * @param prefixes the prefixes of the branches, in order; each is longer than the common prefix
     */
    public record Fork<V>(@Nullable V value, List<Bytes> prefixes) {}

    /** Returns the point at which the keys with the given prefix diverge. */
    public Fork<V> fork(Bytes prefix) {
        PerkleNode.Subtree<V> top = root == null ? null : root.subtree(prefix.unsafeArray());
        return top == null ? new Fork<>(null, List.of()) : top.node().fork(prefix, top.at());
    }

    /** Iterates by looking up the successor of the previous key. */
    private final class EntryIterator implements Iterator<Entry<V>> {
        private final Predicate<Bytes> wanted;
        private @Nullable Entry<V> next;

        EntryIterator(@Nullable Entry<V> first, Predicate<Bytes> wanted) {
            this.wanted = wanted;
            this.next = first;
        }

        @Override
        public boolean hasNext() {
            return next != null && wanted.test(next.key());
        }

        @Override
        public Entry<V> next() {
            Entry<V> current = next;
            if (current == null || !wanted.test(current.key())) {
                throw new NoSuchElementException();
            }
            next = higher(current.key());
            return current;
        }
    }
}
