package dev.stator.archive.compaction;

import dev.stator.archive.log.LogObjectName;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.protocol.archive.ArchiveAssignment.Vouched;
import dev.stator.protocol.archive.ArchiveReport;
import dev.stator.protocol.archive.ArchiveReport.Uploaded;
import dev.stator.protocol.archive.ArchiveStatus.Folded;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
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
 * Knows which log objects are folded, and which the nodes have vouched for. Each node's objects are
 * taken in order, and the nodes in turn, so that the copies of an entry come close together.
 */
final class LogObjects {
    /** Nodes that report no more are forgotten beyond this number. */
    private static final int NODES_MAX = 1024;

    private static final long RETRY_MICROS = TimeUnit.SECONDS.toMicros(1);

    private final String cluster;

    /** For each node the highest folded sequence of each run, the oldest run first. */
    private final NavigableMap<NodeId, Map<Long, Long>> folded = new TreeMap<>();

    private final NavigableMap<NodeId, List<Uploaded>> vouched = new TreeMap<>();

    /** What nodes had vouched for before the epoch knew them. Another epoch may have deleted it. */
    private final Map<NodeId, List<Uploaded>> inherited = new HashMap<>();

    private BooleanSupplier mayOthersFold = () -> false;
    private NodeId lastNode = new NodeId(0, 0);
    private long readWellMicros = -1;

    /** The nodes whose last object that was read is missing or altered. */
    private final Map<NodeId, BadReads> badReads = new HashMap<>();

    /**
     * @param count of the reads of this object
     * @param sinceMicros since when no object of the node has read well
     * @param isPaused whether the next read waits
     */
    private record BadReads(
            LogObjectName name, int count, long sinceMicros, long lastMicros, boolean isPaused) {}

    LogObjects(String cluster, List<Folded> published) {
        this.cluster = cluster;
        for (Folded node : published) {
            node.runs().forEach(run -> runsOf(node.node()).put(run.run(), run.sequence()));
        }
    }

    private Map<Long, Long> runsOf(NodeId node) {
        return folded.computeIfAbsent(node, _ -> new LinkedHashMap<>());
    }

    List<Folded> folded() {
        List<Folded> all = new ArrayList<>();
        folded.forEach((node, runs) -> {
            List<Uploaded> uploads = new ArrayList<>();
            runs.forEach((run, sequence) -> uploads.add(new Uploaded(run, sequence)));
            all.add(new Folded(node, uploads));
        });
        return all;
    }

    void vouch(List<Vouched> nodes) {
        vouched.clear();
        for (Vouched node : nodes) {
            vouched.put(node.node(), node.runs());
            if (!folded.containsKey(node.node())) {
                inherited.putIfAbsent(node.node(), node.runs());
            }
        }
        if (folded.size() > NODES_MAX) {
            folded.keySet().retainAll(vouched.keySet());
        }
    }

    /** Counts every vouched object that is missing, also of a node that the epoch did not know. */
    void expectAll() {
        inherited.clear();
    }

    private long sequenceOf(NodeId node, long run) {
        return folded.getOrDefault(node, Map.of()).getOrDefault(run, 0L);
    }

    boolean isFolded(LogObjectName name) {
        return name.sequence() <= sequenceOf(name.node(), name.run());
    }

    void shareWhile(BooleanSupplier condition) {
        mayOthersFold = condition;
    }

    /**
     * Returns whether another epoch may still need an object. A node's present run began after its
     * directory was copied, and both clusters vouch for the earlier ones.
     */
    boolean isShared(LogObjectName name) {
        List<Uploaded> runs = vouched.getOrDefault(name.node(), List.of());
        return (runs.isEmpty() || runs.getLast().run() != name.run())
                && mayOthersFold.getAsBoolean();
    }

    boolean areFolded(List<Vouched> nodes) {
        return nodes.stream().allMatch(node -> firstUnfolded(node.node(), node.runs()) == null);
    }

    /** Returns how many vouched objects are not folded, of the node that has the most of them. */
    long unfoldedMax() {
        long most = 0;
        for (var node : vouched.entrySet()) {
            long unfolded = 0;
            for (Uploaded run : node.getValue()) {
                unfolded += Math.max(0, run.sequence() - sequenceOf(node.getKey(), run.run()));
            }
            most = Math.max(most, unfolded);
        }
        return most;
    }

    /** Returns the highest vouched sequence of the object's run. */
    long vouchedOf(LogObjectName name) {
        return highest(vouched, name);
    }

    boolean mayBeDeleted(LogObjectName name) {
        return name.sequence() <= highest(inherited, name);
    }

    private static long highest(Map<NodeId, List<Uploaded>> uploads, LogObjectName name) {
        return uploads.getOrDefault(name.node(), List.of()).stream()
                .filter(run -> run.run() == name.run())
                .mapToLong(Uploaded::sequence)
                .max()
                .orElse(0);
    }

    /**
     * Notes a bad read, and returns whether the object is taken for lost. Until then the other
     * nodes go on, and it is read again.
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
    boolean hasReadWellSince(NodeId node) {
        BadReads bad = badReads.get(node);
        return bad != null && readWellMicros >= bad.sinceMicros();
    }

    void readWell(LogObjectName name, long nowMicros) {
        readWellMicros = nowMicros;
        badReads.remove(name.node());
    }

    private boolean isPaused(NodeId node, long nowMicros) {
        BadReads bad = badReads.get(node);
        return bad != null && bad.isPaused() && nowMicros - bad.lastMicros() < RETRY_MICROS;
    }

    /** Returns the object to fold next, or null if there is none. */
    @Nullable LogObjectName next(long nowMicros) {
        for (var nodes :
                List.of(vouched.tailMap(lastNode, false), vouched.headMap(lastNode, true))) {
            for (var node : nodes.entrySet()) {
                LogObjectName name = firstUnfolded(node.getKey(), node.getValue());
                if (name != null && !isPaused(name.node(), nowMicros)) {
                    lastNode = name.node();
                    return name;
                }
            }
        }
        return null;
    }

    private @Nullable LogObjectName firstUnfolded(NodeId node, List<Uploaded> runs) {
        for (Uploaded run : runs) {
            long done = sequenceOf(node, run.run());
            if (done < run.sequence()) {
                return new LogObjectName(cluster, node, run.run(), done + 1);
            }
        }
        return null;
    }

    /** The objects of a run up to this one are done with. */
    void done(LogObjectName name) {
        Map<Long, Long> runs = runsOf(name.node());
        runs.put(name.run(), name.sequence());
        if (runs.size() > ArchiveReport.RUNS_MAX) {
            runs.remove(runs.keySet().iterator().next());
        }
    }
}
