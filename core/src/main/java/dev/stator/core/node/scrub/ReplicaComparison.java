package dev.stator.core.node.scrub;

import dev.stator.core.format.StoreKey;
import dev.stator.core.node.context.ShardContext;
import dev.stator.core.node.replica.HostedReplica;
import dev.stator.core.store.StoreRange;
import dev.stator.core.wire.ScrubFinding.Kind;
import dev.stator.core.wire.ScrubMessage;
import dev.stator.core.wire.ScrubMessage.Digest;
import dev.stator.core.wire.ScrubMessage.DigestFound;
import dev.stator.core.wire.ScrubMessage.DigestWanted;
import dev.stator.core.wire.ScrubMessage.HealEnded;
import dev.stator.core.wire.ScrubMessage.HealWanted;
import dev.stator.core.wire.ScrubMessage.NoDigest;
import dev.stator.core.wire.ScrubPass;
import dev.stator.model.Bytes;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Compares the replicas of one partition, one range in each step.
 *
 * <pre>
 *  the entry is ──► digests of ──differ──► digests of ──one copy is wrong──► heal it
 *  committed        the range              each row                          (the next step
 *                       │ equal                │ nothing to heal              compares again)
 *                       └──────► the cursor moves on ◄┘
 * </pre>
 *
 * The leader's own replica is asked like any other. If it is the wrong one it hands over, and the
 * next leader heals it.
 */
final class ReplicaComparison {
    /** The most steps at one cursor that wait for a missing member, or try to heal one. */
    static final int ATTEMPTS_MAX = 4;

    private static final int DIGEST_LEASES = 5;

    /** A healing waits for a file of evidence and for a flush of the store. */
    private static final int HEAL_LEASES = 30;

    private final ShardContext shard;
    private final HostedReplica replica;
    private final Progress progress;
    private final int rangeBytes;

    /** The members that this pass asks no more, because they did not answer in time. */
    private final Set<NodeId> lagging = new TreeSet<>();

    /** The members that this pass has tried to heal in vain. */
    private final Set<NodeId> unhealable = new TreeSet<>();

    private long lsn;
    private List<NodeId> members = List.of();
    private List<NodeId> asked = List.of();
    private @Nullable Poll poll;
    private Consumer<Poll> afterPoll = _ -> {};

    ReplicaComparison(
            ShardContext shard, HostedReplica replica, Progress progress, int rangeBytes) {
        this.shard = shard;
        this.replica = replica;
        this.progress = progress;
        this.rangeBytes = rangeBytes;
    }

    /** Begins a step at the committed entry of this LSN. */
    void begin(long entryLsn) {
        lsn = entryLsn;
        List<Member> all = replica.group().configuration().all();
        members = all.stream().map(Member::node).distinct().toList();
        asked =
                all.stream()
                        .filter(member -> member.role() != Member.Role.LOG)
                        .map(Member::node)
                        .distinct()
                        .filter(node -> !lagging.contains(node))
                        .filter(node ->
                                isSelf(node) || shard.leases().hears(node, shard.nowNanos()))
                        .toList();
        askForDigests(asked, false);
    }

    private boolean isSelf(NodeId node) {
        return node.equals(shard.address().node());
    }

    /** Returns whether the step is over. */
    boolean advance() {
        while (poll != null && poll.advance()) {
            Poll over = poll;
            poll = null;
            afterPoll.accept(over);
        }
        return poll == null;
    }

    void onAnswer(NodeId member, ScrubMessage answer) {
        if (poll != null) {
            poll.take(member, answer);
        }
    }

    private void ask(
            Collection<NodeId> some, ScrubMessage question, int leases, Consumer<Poll> then) {
        poll = new Poll(shard, question, some, leases * shard.timing().leaseNanos());
        afterPoll = then;
    }

    private void askForDigests(Collection<NodeId> some, boolean ofEachRow) {
        DigestWanted wanted =
                new DigestWanted(replica.id(), lsn, progress.cursor().key(), rangeBytes, ofEachRow);
        ask(some, wanted, DIGEST_LEASES, over -> compare(over, ofEachRow));
    }

    private void compare(Poll over, boolean ofEachRow) {
        SortedMap<NodeId, Digest> copies = digests(over);
        List<NodeId> missed = members.stream().filter(node -> !copies.containsKey(node)).toList();
        ScrubPass.Coverage coverage = progress.pass().coverage();
        boolean mayCome =
                missed.stream()
                        .anyMatch(
                                node -> asked.contains(node) && !coverage.missed().contains(node));
        if (mayCome && progress.attempt() < ATTEMPTS_MAX) {
            progress.pause();
            return;
        }
        lagging.addAll(over.silent());
        progress.cover(coverage.withRange(copies.keySet(), missed));
        Difference.at(
                        Bytes.EMPTY,
                        copies.keySet(),
                        node -> Objects.requireNonNull(copies.get(node)).ofState())
                .ifPresent(state ->
                        progress.find(
                                Kind.STATE, state.wrong().stream().findFirst(), 0, state.key()));
        Bytes to =
                copies.values().stream()
                        .map(Digest::to)
                        .min(Comparator.naturalOrder())
                        .orElse(Digester.END);
        if (ofEachRow) {
            settle(Difference.among(copies, to), to);
        } else if (copies.values().stream().map(Digest::ofRows).distinct().count() > 1) {
            askForDigests(copies.keySet(), true);
        } else {
            moveTo(to);
        }
    }

    private SortedMap<NodeId, Digest> digests(Poll over) {
        SortedMap<NodeId, Digest> copies = new TreeMap<>();
        over.answers()
                .forEach((node, answer) -> {
                    if (answer instanceof DigestFound found) {
                        copies.put(node, found.digest());
                    } else if (answer instanceof NoDigest none && none.isUnreadable()) {
                        progress.find(
                                Kind.UNREADABLE, Optional.of(node), 0, progress.cursor().key());
                    }
                });
        progress.read(copies.values().stream().mapToLong(Digest::bytes).max().orElse(0));
        return copies;
    }

    private void moveTo(Bytes key) {
        progress.moveTo(new ScrubPass.Cursor(0, key));
    }

    /** Records the differences up to the first one that can be healed, where the cursor stops. */
    private void settle(List<Difference> differences, Bytes to) {
        for (int i = 0; i < differences.size(); i++) {
            Difference difference = differences.get(i);
            Optional<NodeId> wrong =
                    difference.wrong().stream()
                            .filter(node -> !unhealable.contains(node))
                            .min(Comparator.comparing(this::isSelf));
            if (wrong.isPresent()) {
                moveTo(difference.key());
                heal(wrong.get(), differences.subList(i, differences.size()));
                return;
            }
            if (!difference.isDecided()) {
                progress.find(Kind.UNDECIDED, Optional.empty(), 1, difference.key());
            }
            difference
                    .wrong()
                    .forEach(node ->
                            progress.find(Kind.UNHEALED, Optional.of(node), 1, difference.key()));
        }
        moveTo(to);
    }

    private void heal(NodeId wrong, List<Difference> differences) {
        Bytes first = differences.getFirst().key();
        progress.find(Kind.WRONG, Optional.of(wrong), 0, first);
        int attempt = progress.attempt();
        if (attempt > ATTEMPTS_MAX) {
            unhealable.add(wrong);
        } else if (!isSelf(wrong)) {
            HealWanted wanted = healing(wrong, differences);
            ask(
                    List.of(wrong),
                    wanted,
                    HEAL_LEASES,
                    over -> {
                        if (over.answers().get(wrong) instanceof HealEnded ended
                                && ended.isHealed()) {
                            progress.find(
                                    Kind.WRONG, Optional.of(wrong), wanted.keys().size(), first);
                        } else {
                            progress.pause();
                        }
                    });
        } else if (attempt > 1) {
            // The first attempt only lets the next entry log the finding.
            progress.pause();
            if (replica.group().hasSuccessor(shard.nowNanos())) {
                replica.handOver(shard.nowNanos());
            }
        }
    }

    /**
     * Returns the order for one range, which begins at the first difference. It ends before a key
     * at which the source is not among the agreeing copies, and before keys of other groups.
     */
    private HealWanted healing(NodeId wrong, List<Difference> differences) {
        Difference first = differences.getFirst();
        NodeId source = first.agreeing().getFirst();
        List<StoreRange> own =
                StoreKey.allOf(replica.partition().descriptor()).stream()
                        .filter(range -> range.contains(first.key().unsafeArray()))
                        .toList();
        List<Bytes> keys =
                differences.stream()
                        .takeWhile(each ->
                                each.agreeing().contains(source)
                                        && own.stream()
                                                .anyMatch(range ->
                                                        range.contains(each.key().unsafeArray())))
                        .filter(each -> each.wrong().contains(wrong))
                        .map(Difference::key)
                        .toList();
        return new HealWanted(replica.id(), lsn, source, keys);
    }
}
