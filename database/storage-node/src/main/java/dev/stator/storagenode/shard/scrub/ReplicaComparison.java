package dev.stator.storagenode.shard.scrub;

import dev.stator.model.Bytes;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.scrub.ScrubFinding.Kind;
import dev.stator.protocol.scrub.ScrubMessage;
import dev.stator.protocol.scrub.ScrubMessage.Digest;
import dev.stator.protocol.scrub.ScrubMessage.DigestFound;
import dev.stator.protocol.scrub.ScrubMessage.DigestWanted;
import dev.stator.protocol.scrub.ScrubMessage.NoDigest;
import dev.stator.protocol.scrub.ScrubMessage.RepairEnded;
import dev.stator.protocol.scrub.ScrubMessage.RepairWanted;
import dev.stator.protocol.scrub.ScrubPass;
import dev.stator.protocol.store.StoreRange;
import dev.stator.replication.Invariants;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.shard.context.ShardContext;
import dev.stator.storagenode.shard.replica.HostedReplica;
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
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Compares the replicas of one partition, one range in each step.
 *
 * <pre>
 *  the entry is ──► digests of ──differ──► digests of ──one copy is wrong──► repair it
 *  committed        the range              each row                          (the next step
 *                       │ equal                │ nothing to repair            compares again)
 *                       └──────► the cursor moves on ◄┘
 * </pre>
 *
 * Where there is an archive, it lists each row too, see {@link ArchiveComparison}. The leader's own
 * replica is asked like any other. If it is the wrong one it transfers its leadership, and the next
 * leader repairs it.
 */
final class ReplicaComparison {
    /** The most steps at one cursor that wait for a missing member, or try to repair one. */
    static final int ATTEMPTS_MAX = 4;

    private static final int DIGEST_LEASES = 5;

    /** A repair waits for a file of evidence and for a flush of the store. */
    private static final int REPAIR_LEASES = 30;

    private final ShardContext shard;
    private final HostedReplica replica;
    private final PassProgress progress;
    private final ArchiveComparison archive;

    /** The members that this pass asks no more, because they did not answer in time. */
    private final Set<NodeId> lagging = new TreeSet<>();

    /** The members that this pass has failed to repair. */
    private final Set<NodeId> unrepairable = new TreeSet<>();

    private ScrubStep step;
    private List<NodeId> members = List.of();
    private List<NodeId> asked = List.of();
    private @Nullable MemberPoll poll;
    private Consumer<MemberPoll> afterPoll = _ -> {};
    private @Nullable ArchiveQuery query;
    private Consumer<Optional<Digest>> afterQuery = _ -> {};

    ReplicaComparison(
            ShardContext shard,
            HostedReplica replica,
            PassProgress progress,
            ArchiveComparison archive) {
        this.shard = shard;
        this.replica = replica;
        this.progress = progress;
        this.archive = archive;
        this.step = new ScrubStep(replica.partition().descriptor(), 0, 0, 0);
    }

    /** Begins a step whose entry is committed. */
    void begin(ScrubStep logged) {
        step = logged;
        List<Member> all = replica.group().configuration().all();
        members = all.stream().map(Member::node).distinct().toList();
        asked =
                all.stream()
                        .filter(member -> member.role() != Member.Role.LOG)
                        .map(Member::node)
                        .distinct()
                        .filter(node -> !lagging.contains(node))
                        .filter(node ->
                                isSelf(node) || shard.leases().isReachable(node, shard.nowNanos()))
                        .toList();
        askForDigests(asked, archive.recheckedTo().isPresent());
    }

    private boolean isSelf(NodeId node) {
        return node.equals(shard.address().node());
    }

    /** Returns whether the step is over. */
    boolean advance() {
        while (true) {
            if (poll != null && poll.advance()) {
                MemberPoll finished = poll;
                poll = null;
                afterPoll.accept(finished);
            } else if (query != null && archive.advance(query)) {
                ArchiveQuery finished = query;
                query = null;
                if (archive.conclude(finished)) {
                    afterQuery.accept(finished.digest());
                }
            } else {
                return poll == null && query == null;
            }
        }
    }

    void onAnswer(NodeId member, ScrubMessage answer) {
        if (poll != null) {
            poll.onAnswer(member, answer);
        }
    }

    private void ask(
            Collection<NodeId> nodes, ScrubMessage wanted, int leases, Consumer<MemberPoll> then) {
        poll = new MemberPoll(shard, wanted, nodes, leases * shard.timing().leaseNanos());
        afterPoll = then;
    }

    private void askForDigests(Collection<NodeId> nodes, boolean ofEachRow) {
        DigestWanted wanted =
                new DigestWanted(
                        replica.id(),
                        step.lsn(),
                        progress.cursor().key(),
                        step.bytesMax(),
                        ofEachRow);
        ask(nodes, wanted, DIGEST_LEASES, finished -> compare(finished, ofEachRow));
    }

    private void compare(MemberPoll finished, boolean ofEachRow) {
        SortedMap<NodeId, Digest> copies = digests(finished);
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
        lagging.addAll(finished.unanswered());
        progress.setCoverage(coverage.withRange(copies.keySet(), missed));
        RowDifference.at(
                        Bytes.EMPTY,
                        copies.keySet(),
                        node -> Objects.requireNonNull(copies.get(node)).ofState())
                .ifPresent(state ->
                        progress.addFinding(
                                Kind.STATE,
                                state.dissenting().stream().findFirst(),
                                0,
                                state.key()));
        Bytes to =
                copies.values().stream()
                        .map(Digest::to)
                        .min(Comparator.naturalOrder())
                        .orElse(Digester.END);
        if (ofEachRow) {
            compareRows(copies, lower(to, archive.recheckedTo()));
        } else if (differ(copies, Digest::ofItems) || differ(copies, Digest::ofOthers)) {
            askForDigests(copies.keySet(), true);
        } else {
            copies.values().stream()
                    .findFirst()
                    .ifPresent(all -> archive.addPending(step, progress.cursor().key(), to, all));
            moveTo(to);
        }
    }

    private static boolean differ(SortedMap<NodeId, Digest> copies, Function<Digest, Bytes> part) {
        return copies.values().stream().map(part).distinct().count() > 1;
    }

    private static Bytes lower(Bytes key, Optional<Bytes> other) {
        return other.filter(it -> it.compareTo(key) < 0).orElse(key);
    }

    /** Compares the rows that the replicas have listed, once the archive has listed its own. */
    private void compareRows(SortedMap<NodeId, Digest> copies, Bytes listedTo) {
        afterQuery =
                archived -> {
                    Bytes to = lower(listedTo, archived.map(Digest::to));
                    List<RowDifference> differences = RowDifference.among(copies, archived, to);
                    resolve(
                            archived.isEmpty() && archive.isUnavailable()
                                    ? differences.stream().map(RowDifference::unconfirmed).toList()
                                    : differences,
                            to);
                };
        query = archive.askForRows(step, progress.cursor().key(), listedTo).orElse(null);
        if (query == null) {
            afterQuery.accept(Optional.empty());
        }
    }

    private SortedMap<NodeId, Digest> digests(MemberPoll finished) {
        SortedMap<NodeId, Digest> copies = new TreeMap<>();
        finished.answers()
                .forEach((node, answer) -> {
                    if (answer instanceof DigestFound found) {
                        copies.put(node, found.digest());
                    } else if (answer instanceof NoDigest none && none.isUnreadable()) {
                        progress.addFinding(
                                Kind.UNREADABLE, Optional.of(node), 0, progress.cursor().key());
                    }
                });
        progress.read(copies.values().stream().mapToLong(Digest::bytes).max().orElse(0));
        return copies;
    }

    private void moveTo(Bytes key) {
        progress.moveTo(new ScrubPass.Cursor(0, key));
    }

    /** Records the differences up to the first one that can be repaired, where the cursor stops. */
    private void resolve(List<RowDifference> differences, Bytes to) {
        for (int i = 0; i < differences.size(); i++) {
            RowDifference difference = differences.get(i);
            Optional<NodeId> wrong =
                    difference.wrong().stream()
                            .filter(node -> !unrepairable.contains(node))
                            .min(Comparator.comparing(this::isSelf));
            if (wrong.isPresent()) {
                moveTo(difference.key());
                repair(wrong.get(), differences.subList(i, differences.size()));
                return;
            }
            report(difference);
        }
        moveTo(to);
    }

    private void report(RowDifference difference) {
        Kind kind = difference.kind() == Kind.WRONG ? Kind.UNHEALED : difference.kind();
        if (kind == Kind.ARCHIVE) {
            archive.recordMismatch(step, 1, difference.key());
        } else if (difference.dissenting().isEmpty()) {
            progress.addFinding(kind, Optional.empty(), 1, difference.key());
        }
        difference
                .dissenting()
                .forEach(node -> progress.addFinding(kind, Optional.of(node), 1, difference.key()));
    }

    private void repair(NodeId wrong, List<RowDifference> differences) {
        Bytes first = differences.getFirst().key();
        progress.addFinding(Kind.WRONG, Optional.of(wrong), 0, first);
        int attempt = progress.attempt();
        if (attempt > ATTEMPTS_MAX) {
            unrepairable.add(wrong);
        } else if (!isSelf(wrong)) {
            RepairWanted wanted = repairRequest(wrong, differences);
            ask(
                    List.of(wrong),
                    wanted,
                    REPAIR_LEASES,
                    finished -> {
                        if (finished.answers().get(wrong) instanceof RepairEnded ended
                                && ended.isRepaired()) {
                            progress.addFinding(
                                    Kind.WRONG, Optional.of(wrong), wanted.keys().size(), first);
                        } else {
                            progress.pause();
                        }
                    });
        } else if (attempt > 1) {
            // The first attempt only lets the next entry log the finding.
            progress.pause();
            if (replica.group().hasSuccessor(shard.nowNanos())) {
                replica.transferLeadership(shard.nowNanos());
            }
        }
    }

    /**
     * Returns the repair request for one range, which begins at the first difference. It ends
     * before a key at which the source is not among the agreeing copies, and before keys of other
     * groups.
     */
    private RepairWanted repairRequest(NodeId wrong, List<RowDifference> differences) {
        RowDifference first = differences.getFirst();
        NodeId source = first.agreeing().getFirst();
        List<StoreRange> own =
                StoreKey.allOf(replica.partition().descriptor()).stream()
                        .filter(range -> range.contains(first.key().unsafeArray()))
                        .toList();
        List<RowDifference> repaired =
                differences.stream()
                        .takeWhile(each ->
                                each.agreeing().contains(source)
                                        && own.stream()
                                                .anyMatch(range ->
                                                        range.contains(each.key().unsafeArray())))
                        .filter(each -> each.wrong().contains(wrong))
                        .toList();
        for (RowDifference each : repaired) {
            Invariants.check(
                    each.agreeing().size() >= 2 && !each.agreeing().contains(wrong),
                    "a row is repaired only if two other replicas agree on it",
                    wrong,
                    each.agreeing());
        }
        List<Bytes> keys = repaired.stream().map(RowDifference::key).toList();
        return new RepairWanted(replica.id(), step.lsn(), source, keys);
    }
}
