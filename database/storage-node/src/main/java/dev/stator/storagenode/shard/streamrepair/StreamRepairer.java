package dev.stator.storagenode.shard.streamrepair;

import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.SealedRow;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.StreamRepairMessage;
import dev.stator.protocol.messages.StreamRepairMessage.AskNeed;
import dev.stator.protocol.messages.StreamRepairMessage.NeedReported;
import dev.stator.protocol.messages.StreamRepairMessage.RecordsFound;
import dev.stator.protocol.messages.StreamRepairMessage.RecordsWanted;
import dev.stator.replication.GroupId;
import dev.stator.replication.Invariants;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.shard.context.ShardContext;
import dev.stator.storagenode.shard.hosting.HostedReplicas;
import dev.stator.storagenode.shard.port.StreamRepairPort;
import dev.stator.storagenode.shard.port.StreamRepairPort.Gap;
import dev.stator.storagenode.shard.replica.HostedReplica;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Fills the gaps in the change log for the replicas of a shard, and answers other nodes that do.
 *
 * <pre>
 * COMPLETE ──a start, a snapshot or damage leaves a gap──► LACKING: a {@link RecordSearch} asks the nodes
 * LACKING  ──no gap is left, or every node has answered──► COMPLETE
 * LACKING  ──only nodes that are down and no members are left──► PARKED, until one of them is back
 * </pre>
 *
 * Only a LACKING replica makes its partition unhealthy. A gap that no node can fill is not asked
 * for again in this incarnation. The shard has one page in flight at a time, from the request to
 * the sync.
 */
public final class StreamRepairer {
    /** A node that is no member counts as down after this long without contact. */
    static final long DOWN_NANOS = TimeUnit.SECONDS.toNanos(10);

    static final long ANSWER_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    /** Searches that could not go on are resumed at this interval. */
    private static final long RESUME_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** The rate of a shard: about 32 MiB a second. */
    private static final long NANOS_PER_BYTE = 30;

    /** The most reads for other nodes that are in flight. Each one fills one message. */
    static final int READS_MAX = 4;

    private final ShardContext shard;
    private final HostedReplicas replicas;
    private final SequencedMap<GroupId, RecordSearch> searches = new TreeMap<>();

    /** The groups whose searches have a turn before the next pause. */
    private final SequencedSet<GroupId> ready = new LinkedHashSet<>();

    /**
     * When each node was last reachable or first needed, while there are searches. Never iterated.
     */
    private final Map<NodeId, Long> lastContactNanos = new HashMap<>();

    private @Nullable PendingFetch inFlight;

    /** The group of which a page waits for its sync. */
    private @Nullable GroupId storing;

    /**
     * The change log's damage count when all replicas were last examined; negative before the first
     * time.
     */
    private int damageCount = -1;

    private boolean areEndsRecorded;
    private long resumeAtNanos;
    private long pacedUntilNanos;
    private int reads;

    private record PendingFetch(RecordSearch search, RecordsWanted wanted, long askedNanos) {}

    public StreamRepairer(ShardContext shard, HostedReplicas replicas) {
        this.shard = shard;
        this.replicas = replicas;
        this.resumeAtNanos = shard.nowNanos();
        this.pacedUntilNanos = shard.nowNanos();
    }

    private StreamRepairPort log() {
        return shard.port().streamRepair();
    }

    private boolean isEnabled() {
        return shard.port().featureLevel() >= FeatureLevel.STREAM_REPAIRS;
    }

    /** Begins a search if the replica has a gap. Call it when a snapshot is installed. */
    public void examine(HostedReplica replica) {
        if (isEnabled() && hasGap(replica)) {
            searches.put(replica.id(), new RecordSearch(replica, shard.address().node()));
            ready.add(replica.id());
        }
    }

    private boolean hasGap(HostedReplica replica) {
        return replica.isUsable()
                && !gaps(replica).isEmpty()
                && (replica.partition().committed().endOfChanges().isPresent()
                        || isBehindGap(replica));
    }

    private List<Gap> gaps(HostedReplica replica) {
        return log().gaps(replica.id(), shard.port().wallClockMillis());
    }

    /** Returns whether the store cannot tell yet if the table had a stream during a gap. */
    private boolean isBehindGap(HostedReplica replica) {
        return gaps(replica).stream().anyMatch(gap -> gap.toLsn() > replica.storage().appliedLsn());
    }

    /** Lets the search begin if the table has a stream, enabled or not, and ends it otherwise. */
    private void readMetadata(RecordSearch search) {
        GroupId group = search.replica().id();
        boolean isBehind = isBehindGap(search.replica());
        Consumer<Boolean> onRead =
                hasStream -> {
                    search.onMetadataRead(hasStream);
                    if (hasStream) {
                        ready.add(group);
                    } else if (!isBehind) {
                        searches.remove(group, search);
                    }
                };
        shard.port()
                .readStore(
                        StoreKey.metadata(group),
                        row -> onRead.accept(row != null && mayHaveStream(row)),
                        _ -> onRead.accept(true));
    }

    private static boolean mayHaveStream(byte[] metadataRow) {
        try {
            return !(CommandCodec.decode(SealedRow.open(metadataRow))
                            instanceof Command.TableDefined defined)
                    || defined.metadata().stream().isPresent();
        } catch (MalformedEncodingException e) {
            return true;
        }
    }

    /** Returns whether the replica may lack records that it can fetch. */
    public boolean lacksRecords(HostedReplica replica) {
        if (!isEnabled() || !replica.isUsable()) {
            return false;
        }
        RecordSearch search = searches.get(replica.id());
        boolean isUnfinished =
                (search != null && (search.asksMembersAgain() || awaitsAny(search)))
                        || damageCount != log().damageCount();
        return isUnfinished && (replica.id().equals(storing) || hasGap(replica));
    }

    private boolean awaitsAny(RecordSearch search) {
        return search.awaitsAny(shard.peers().storageNodes(), this::isUp);
    }

    private boolean isUp(NodeId node) {
        long now = shard.nowNanos();
        return isReachable(node) || now - lastContactNanos.getOrDefault(node, now) < DOWN_NANOS;
    }

    private boolean isReachable(NodeId node) {
        return shard.leases().isReachable(node, shard.nowNanos());
    }

    public boolean isIdle() {
        return inFlight == null && storing == null && ready.isEmpty();
    }

    public void onTick() {
        if (!isEnabled()) {
            return;
        }
        if (!areEndsRecorded && shard.port().featureLevel() >= FeatureLevel.CHANGE_LOG_ENDS) {
            areEndsRecorded = true;
            replicas.all().forEach(HostedReplica::recordChangeLogEnd);
        }
        long now = shard.nowNanos();
        int found = log().damageCount();
        if (found != damageCount) {
            damageCount = found;
            log().enable();
            replicas.all().forEach(this::examine);
        }
        if (inFlight != null && now - inFlight.askedNanos() >= ANSWER_NANOS_MAX) {
            postpone(inFlight.search());
        }
        if (searches.isEmpty()) {
            lastContactNanos.clear();
        } else if (now - resumeAtNanos >= 0) {
            resumeAtNanos = now + RESUME_NANOS;
            for (NodeId node : shard.peers().storageNodes()) {
                lastContactNanos.merge(node, now, (before, _) -> isReachable(node) ? now : before);
            }
            ready.addAll(searches.keySet());
        }
    }

    /** Sends the next request, if one is due. Call it after each batch of events. */
    public void advance() {
        while (inFlight == null
                && storing == null
                && !ready.isEmpty()
                && pacedUntilNanos - shard.nowNanos() < ShardContext.TICK_NANOS) {
            RecordSearch search = searches.get(ready.getFirst());
            if (search == null || !ask(search)) {
                ready.removeFirst();
            }
        }
    }

    /** Sends the search's next request. Returns false if it has ended, or has to wait. */
    private boolean ask(RecordSearch search) {
        GroupId group = search.replica().id();
        if (!search.replica().isUsable()) {
            searches.remove(group);
            return false;
        }
        if (!search.hasStream()) {
            if (search.beginMetadataRead()) {
                readMetadata(search);
            }
            return false;
        }
        if (search.source() == null) {
            chooseSource(search);
        }
        NodeId source = search.source();
        if (source == null || shard.port().diskIsFull()) {
            return false;
        }
        Gap gap = search.gap();
        long sinceMillis = log().wantedSinceMillis(shard.port().wallClockMillis());
        RecordsWanted wanted =
                new RecordsWanted(
                        shard.newCallId(), group, gap.afterLsn(), gap.toLsn(), sinceMillis);
        inFlight = new PendingFetch(search, wanted, shard.nowNanos());
        shard.send(shard.storageOf(source), wanted);
        return true;
    }

    private void chooseSource(RecordSearch search) {
        if (search.asksMembersAgain() && !awaitsAny(search)) {
            search.beginLastRound();
        }
        SequencedSet<NodeId> left = search.remaining(shard.peers().storageNodes());
        Optional<NodeId> next = left.stream().filter(this::isReachable).findFirst();
        if (next.isEmpty() && !left.isEmpty()) {
            search.waitsForNode();
            return;
        }
        if (left.isEmpty() && search.beginsRoundAfterWaiting()) {
            return;
        }
        List<Gap> gaps = gaps(search.replica());
        if (next.isEmpty() || gaps.isEmpty()) {
            searches.remove(search.replica().id());
        } else {
            search.beginWith(next.get(), gaps);
        }
    }

    private void postpone(RecordSearch search) {
        inFlight = null;
        search.postpone();
        ready.remove(search.replica().id());
    }

    public void onMessage(Address from, StreamRepairMessage message) {
        switch (message) {
            case RecordsWanted wanted -> answer(from, wanted);
            case RecordsFound found -> onRecordsFound(found);
            case AskNeed(long callId, var _, NodeId node) ->
                    shard.send(from, new NeedReported(callId, needs(node)));
            case NeedReported report ->
                    throw new IllegalArgumentException("not for a shard: " + report);
        }
    }

    private void onRecordsFound(RecordsFound found) {
        PendingFetch fetch = inFlight;
        if (fetch == null || fetch.wanted().callId() != found.callId()) {
            return;
        }
        inFlight = null;
        Invariants.check(
                found.entries().isEmpty()
                        || (found.afterLsn() >= fetch.wanted().afterLsn()
                                && found.readToLsn() <= fetch.wanted().toLsn()
                                && found.readToLsn() == found.entries().getLast().entry().lsn()),
                "a gap counts as filled only as far as the entries that were asked for reach",
                found.readToLsn(),
                fetch.wanted());
        if (found.readToLsn() <= fetch.wanted().afterLsn()) {
            postpone(fetch.search());
        } else if (found.entries().isEmpty()) {
            fetch.search().readTo(found.readToLsn(), false);
        } else {
            store(fetch.search(), found);
        }
    }

    private void store(RecordSearch search, RecordsFound found) {
        long bytes = found.entries().stream().mapToLong(each -> each.entry().sizeBytes()).sum();
        long now = shard.nowNanos();
        pacedUntilNanos = now + Math.max(0, pacedUntilNanos - now) + bytes * NANOS_PER_BYTE;
        storing = found.group();
        search.readTo(found.readToLsn(), true);
        log().fill(
                        found.group(),
                        found.afterLsn(),
                        found.entries(),
                        shard.port().wallClockMillis());
        shard.port().flushChangeLog(() -> storing = null);
    }

    private void answer(Address to, RecordsWanted wanted) {
        RepairPage page = new RepairPage(wanted, shard.limits().messageBytes(), log().fileMillis());
        if (reads == READS_MAX || wanted.group().equals(storing)) {
            shard.send(to, page.nothingUpTo(wanted.afterLsn()));
            return;
        }
        HostedReplica replica = replicas.find(wanted.group());
        long appliedLsn =
                replica != null && replica.isUsable() ? replica.storage().appliedLsn() : -1;
        reads++;
        shard.port()
                .readChangeLog(
                        wanted.group(),
                        wanted.afterLsn(),
                        Long.MAX_VALUE,
                        page,
                        completeFromLsn -> {
                            reads--;
                            long nowMillis = shard.port().wallClockMillis();
                            shard.send(to, page.answer(completeFromLsn, appliedLsn, nowMillis));
                        });
    }

    /** Returns whether a replica may yet ask the node, now or after it has got its items. */
    private boolean needs(NodeId node) {
        if (!isEnabled()) {
            return true; // Auto-admin has learnt the level first, and no search has begun yet.
        }
        Member logReplica = new Member(shard.address().node(), Member.Role.LOG);
        for (HostedReplica replica : replicas.all()) {
            RecordSearch search = searches.get(replica.id());
            boolean mayNeed =
                    replica.isUsable()
                            ? lacksRecords(replica)
                                    || (search != null
                                            && search.remaining(List.of(node)).contains(node))
                            : !replica.group().configuration().all().contains(logReplica);
            if (mayNeed) {
                return true;
            }
        }
        return false;
    }
}
