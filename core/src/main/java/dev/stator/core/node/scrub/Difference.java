package dev.stator.core.node.scrub;

import dev.stator.core.wire.ScrubMessage.Digest;
import dev.stator.core.wire.ScrubMessage.RowDigest;
import dev.stator.model.Bytes;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * A key at which copies differ. A missing row counts as a value.
 *
 * @param agreeing the copies of the value that has at least two, and more than every other value;
 *     empty if no value has
 * @param wrong the other copies; empty if none agree
 */
record Difference(Bytes key, List<NodeId> agreeing, List<NodeId> wrong) {

    boolean isDecided() {
        return !agreeing.isEmpty();
    }

    /** Returns the differences below a key among copies that have listed each row, in key order. */
    static List<Difference> among(SortedMap<NodeId, Digest> copies, Bytes to) {
        NavigableMap<Bytes, Map<NodeId, Bytes>> rows = new TreeMap<>();
        copies.forEach((node, digest) -> {
            for (RowDigest row : digest.rows()) {
                rows.computeIfAbsent(row.key(), _ -> new TreeMap<>()).put(node, row.digest());
            }
        });
        List<Difference> differences = new ArrayList<>();
        rows.headMap(to)
                .forEach((key, values) ->
                        at(key, copies.keySet(), node -> values.getOrDefault(node, Bytes.EMPTY))
                                .ifPresent(differences::add));
        return differences;
    }

    /** Returns empty if all copies have the same value. */
    static Optional<Difference> at(
            Bytes key, Collection<NodeId> copies, Function<NodeId, Bytes> value) {
        Map<Bytes, List<NodeId>> byValue = new TreeMap<>();
        copies.forEach(node ->
                byValue.computeIfAbsent(value.apply(node), _ -> new ArrayList<>()).add(node));
        if (byValue.size() <= 1) {
            return Optional.empty();
        }
        List<List<NodeId>> largestFirst = new ArrayList<>(byValue.values());
        largestFirst.sort(Comparator.<List<NodeId>>comparingInt(List::size).reversed());
        List<NodeId> most = largestFirst.getFirst();
        return Optional.of(
                most.size() > largestFirst.get(1).size()
                        ? new Difference(
                                key,
                                most,
                                copies.stream().filter(node -> !most.contains(node)).toList())
                        : new Difference(key, List.of(), List.of()));
    }
}
