package dev.stator.storagenode.shard.scrub;

import dev.stator.model.Bytes;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.scrub.ScrubFinding.Kind;
import dev.stator.protocol.scrub.ScrubMessage.Digest;
import dev.stator.protocol.scrub.ScrubMessage.RowDigest;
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
 * A key at which copies differ. A missing row counts as a value. The archive can forbid a repair,
 * and never adds to a majority: its full copy comes from one replica.
 *
 * @param kind {@link Kind#WRONG} if the dissenting replicas may be repaired
 * @param agreeing the replicas of the value that has at least two, and more than every other value;
 *     empty if no value has, or the archive forbids to rely on it
 * @param dissenting the replicas that the finding names
 */
record RowDifference(Bytes key, Kind kind, List<NodeId> agreeing, List<NodeId> dissenting) {

    /** Returns the replicas that may be repaired. */
    List<NodeId> wrong() {
        return kind == Kind.WRONG ? dissenting : List.of();
    }

    /**
     * Returns the differences below a key among copies that have listed each row, in key order.
     *
     * @param archive the archive's items in the same range; empty if it takes no part
     */
    static List<RowDifference> among(
            SortedMap<NodeId, Digest> replicas, Optional<Digest> archive, Bytes to) {
        NavigableMap<Bytes, Map<NodeId, Bytes>> rows = new TreeMap<>();
        replicas.forEach((node, digest) -> {
            for (RowDigest row : digest.rows()) {
                rows.computeIfAbsent(row.key(), _ -> new TreeMap<>()).put(node, row.digest());
            }
        });
        Map<Bytes, Bytes> archived = new TreeMap<>();
        for (RowDigest row : archive.map(Digest::rows).orElse(List.of())) {
            archived.put(row.key(), row.digest());
            rows.putIfAbsent(row.key(), Map.of());
        }
        List<RowDifference> differences = new ArrayList<>();
        rows.headMap(to)
                .forEach((key, values) -> {
                    Function<NodeId, Bytes> value = node -> values.getOrDefault(node, Bytes.EMPTY);
                    Optional<RowDifference> difference =
                            archive.isPresent() && StoreKey.isItem(key.unsafeArray())
                                    ? at(
                                            key,
                                            replicas.keySet(),
                                            value,
                                            archived.getOrDefault(key, Bytes.EMPTY))
                                    : at(key, replicas.keySet(), value);
                    difference.ifPresent(differences::add);
                });
        return differences;
    }

    private static Optional<RowDifference> at(
            Bytes key, Collection<NodeId> replicas, Function<NodeId, Bytes> value, Bytes archived) {
        List<NodeId> likeArchive =
                replicas.stream().filter(node -> value.apply(node).equals(archived)).toList();
        if (likeArchive.size() == replicas.size()) {
            return Optional.empty();
        }
        Optional<RowDifference> among = at(key, replicas, value);
        if (among.isEmpty()) {
            return Optional.of(
                    new RowDifference(key, Kind.ARCHIVE, List.copyOf(replicas), List.of()));
        } else if (likeArchive.containsAll(among.get().agreeing())) {
            return among;
        }
        Kind kind = likeArchive.isEmpty() ? Kind.UNDECIDED : Kind.CONTRADICTED;
        return Optional.of(new RowDifference(key, kind, List.of(), likeArchive));
    }

    /** Returns empty if all replicas have the same value. */
    static Optional<RowDifference> at(
            Bytes key, Collection<NodeId> replicas, Function<NodeId, Bytes> value) {
        Map<Bytes, List<NodeId>> byValue = new TreeMap<>();
        replicas.forEach(node ->
                byValue.computeIfAbsent(value.apply(node), _ -> new ArrayList<>()).add(node));
        if (byValue.size() <= 1) {
            return Optional.empty();
        }
        List<List<NodeId>> largestFirst = new ArrayList<>(byValue.values());
        largestFirst.sort(Comparator.<List<NodeId>>comparingInt(List::size).reversed());
        List<NodeId> most = largestFirst.getFirst();
        return Optional.of(
                most.size() > largestFirst.get(1).size()
                        ? new RowDifference(
                                key,
                                Kind.WRONG,
                                most,
                                replicas.stream().filter(node -> !most.contains(node)).toList())
                        : new RowDifference(key, Kind.UNDECIDED, List.of(), List.of()));
    }

    /** Returns the difference as it stands while the archive cannot be asked. */
    RowDifference unconfirmed() {
        return kind == Kind.WRONG && StoreKey.isItem(key.unsafeArray())
                ? new RowDifference(key, Kind.UNCONFIRMED, List.of(), dissenting)
                : this;
    }
}
