package dev.stator.archive.compaction;

import dev.stator.archive.log.LogObjectName;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.protocol.archive.ArchiveAssignment.ConfirmedUploads;
import dev.stator.protocol.archive.ArchiveReport;
import dev.stator.protocol.archive.ArchiveReport.Uploaded;
import dev.stator.protocol.archive.ArchiveStatus.CompactedUploads;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Knows which log objects are compacted, and which the nodes have confirmed. Each node's objects
 * are taken in order, and the nodes in turn, so that the copies of an entry come close together.
 */
final class LogObjects {
    /** Nodes that report no more are forgotten beyond this number. */
    private static final int NODES_MAX = 1024;

    /** Compaction is behind once one node has this many uncompacted log objects. */
    private static final int BEHIND_OBJECTS = 4;

    private static final long RETRY_MICROS = TimeUnit.SECONDS.toMicros(1);

    private final String cluster;

    /**
     * For each node the highest compacted sequence of each incarnation, the oldest incarnation
     * first.
     */
    private final NavigableMap<NodeId, Map<Long, Long>> compacted = new TreeMap<>();

    private final NavigableMap<NodeId, List<Uploaded>> confirmed = new TreeMap<>();

    /** What nodes had confirmed before the epoch knew them. Another epoch may have deleted it. */
    private final Map<NodeId, List<Uploaded>> inherited = new HashMap<>();

    private BooleanSupplier mayOthersCompact = () -> false;

    /** The number of each node's last turn. The map is never iterated. */
    private final Map<NodeId, Long> turns = new HashMap<>();

    private long lastTurn;
    private long goodReadMicros = -1;

    /** The nodes whose most recently read object was missing or altered. */
    private final Map<NodeId, BadReads> badReads = new HashMap<>();

    /**
     * The failed reads of one node's objects.
     *
     * @param count how often this object was read
     * @param sinceMicros since when no object of the node has been readable
     * @param isPaused whether the next read waits
     */
    private record BadReads(
            LogObjectName name, int count, long sinceMicros, long lastMicros, boolean isPaused) {}

    LogObjects(String cluster, List<CompactedUploads> published) {
        this.cluster = cluster;
        for (CompactedUploads node : published) {
            node.incarnations()
                    .forEach(incarnation ->
                            incarnationsOf(node.node())
                                    .put(incarnation.incarnation(), incarnation.sequence()));
        }
    }

    private Map<Long, Long> incarnationsOf(NodeId node) {
        return compacted.computeIfAbsent(node, _ -> new LinkedHashMap<>());
    }

    List<CompactedUploads> compacted() {
        List<CompactedUploads> all = new ArrayList<>();
        compacted.forEach((node, incarnations) -> {
            List<Uploaded> uploads = new ArrayList<>();
            incarnations.forEach(
                    (incarnation, sequence) -> uploads.add(new Uploaded(incarnation, sequence)));
            all.add(new CompactedUploads(node, uploads));
        });
        return all;
    }

    void confirm(List<ConfirmedUploads> nodes) {
        confirmed.clear();
        for (ConfirmedUploads node : nodes) {
            confirmed.put(node.node(), node.incarnations());
            if (!compacted.containsKey(node.node())) {
                inherited.putIfAbsent(node.node(), node.incarnations());
            }
        }
        if (compacted.size() > NODES_MAX) {
            compacted.keySet().retainAll(confirmed.keySet());
        }
    }

    /**
     * Treats every confirmed object that is missing as lost, even if the epoch did not know its
     * node.
     */
    void expectAll() {
        inherited.clear();
    }

    private long sequenceOf(NodeId node, long incarnation) {
        return compacted.getOrDefault(node, Map.of()).getOrDefault(incarnation, 0L);
    }

    boolean isCompacted(LogObjectName name) {
        return name.sequence() <= sequenceOf(name.node(), name.incarnation());
    }

    void shareWhile(BooleanSupplier condition) {
        mayOthersCompact = condition;
    }

    /**
     * Returns whether another epoch may still need an object. A node's present incarnation began
     * after its directory was copied, and both clusters confirm the earlier ones.
     */
    boolean isShared(LogObjectName name) {
        List<Uploaded> incarnations = confirmed.getOrDefault(name.node(), List.of());
        return (incarnations.isEmpty()
                        || incarnations.getLast().incarnation() != name.incarnation())
                && mayOthersCompact.getAsBoolean();
    }

    boolean areCompacted(List<ConfirmedUploads> nodes) {
        return nodes.stream()
                .allMatch(node -> firstUncompacted(node.node(), node.incarnations()) == null);
    }

    /** Returns whether the objects of some node pile up. */
    boolean isBehind() {
        long most = 0;
        for (var node : confirmed.entrySet()) {
            long uncompacted = 0;
            for (Uploaded incarnation : node.getValue()) {
                uncompacted +=
                        Math.max(
                                0,
                                incarnation.sequence()
                                        - sequenceOf(node.getKey(), incarnation.incarnation()));
            }
            most = Math.max(most, uncompacted);
        }
        return most >= BEHIND_OBJECTS;
    }

    /** Returns the highest confirmed sequence of the object's incarnation. */
    long confirmedOf(LogObjectName name) {
        return highest(confirmed, name);
    }

    boolean mayBeDeleted(LogObjectName name) {
        return name.sequence() <= highest(inherited, name);
    }

    private static long highest(Map<NodeId, List<Uploaded>> uploads, LogObjectName name) {
        return uploads.getOrDefault(name.node(), List.of()).stream()
                .filter(incarnation -> incarnation.incarnation() == name.incarnation())
                .mapToLong(Uploaded::sequence)
                .max()
                .orElse(0);
    }

    /**
     * Notes a bad read, and returns whether the object is taken for lost. Until then the other
     * nodes continue, and it is read again.
     */
    boolean givesUp(LogObjectName name, long nowMicros, long waitMicros) {
        BadReads last =
                badReads.getOrDefault(name.node(), new BadReads(name, 0, nowMicros, 0, false));
        int count = last.name().equals(name) ? last.count() + 1 : 1;
        boolean hasWaited = mayBeDeleted(name) || nowMicros - last.sinceMicros() >= waitMicros;
        badReads.put(
                name.node(),
                new BadReads(
                        name,
                        count,
                        last.sinceMicros(),
                        nowMicros,
                        count >= Epoch.READS && !hasWaited));
        return count >= Epoch.READS && hasWaited;
    }

    /** Returns whether any object has read well since those of a node began to fail. */
    boolean hasGoodReadSince(NodeId node) {
        BadReads bad = badReads.get(node);
        return bad != null && goodReadMicros >= bad.sinceMicros();
    }

    void noteGoodRead(LogObjectName name, long nowMicros) {
        goodReadMicros = nowMicros;
        badReads.remove(name.node());
    }

    private boolean isPaused(NodeId node, long nowMicros) {
        BadReads bad = badReads.get(node);
        return bad != null && bad.isPaused() && nowMicros - bad.lastMicros() < RETRY_MICROS;
    }

    /** Returns whether the archiver has read this object badly, or has skipped it. */
    boolean wasBad(LogObjectName name) {
        BadReads bad = badReads.get(name.node());
        return isCompacted(name) || (bad != null && bad.name().equals(name));
    }

    /**
     * Returns the nodes that have an object to compact now, the one that has waited longest first.
     */
    List<NodeId> nodesInTurn(long nowMicros) {
        return confirmed.entrySet().stream()
                .filter(node ->
                        firstUncompacted(node.getKey(), node.getValue()) != null
                                && !isPaused(node.getKey(), nowMicros))
                .map(Map.Entry::getKey)
                .sorted(Comparator.comparingLong(node -> turns.getOrDefault(node, 0L)))
                .toList();
    }

    void hadTurn(NodeId node) {
        turns.put(node, ++lastTurn);
    }

    /** Returns a node's first objects that are confirmed and not compacted. */
    List<LogObjectName> uncompacted(NodeId node, int limit) {
        List<LogObjectName> names = new ArrayList<>();
        for (Uploaded incarnation : confirmed.getOrDefault(node, List.of())) {
            long sequence = sequenceOf(node, incarnation.incarnation());
            while (sequence < incarnation.sequence() && names.size() < limit) {
                names.add(new LogObjectName(cluster, node, incarnation.incarnation(), ++sequence));
            }
        }
        return names;
    }

    private @Nullable LogObjectName firstUncompacted(NodeId node, List<Uploaded> incarnations) {
        for (Uploaded incarnation : incarnations) {
            long done = sequenceOf(node, incarnation.incarnation());
            if (done < incarnation.sequence()) {
                return new LogObjectName(cluster, node, incarnation.incarnation(), done + 1);
            }
        }
        return null;
    }

    /** Records that an incarnation's objects up to this one are compacted or skipped. */
    void done(LogObjectName name) {
        Map<Long, Long> incarnations = incarnationsOf(name.node());
        incarnations.put(name.incarnation(), name.sequence());
        if (incarnations.size() > ArchiveReport.INCARNATIONS_MAX) {
            incarnations.remove(incarnations.keySet().iterator().next());
        }
    }
}
