package dev.stator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One replication group on simulated nodes: one seed, one history. Messages are delayed, lost,
 * repeated and reordered, clocks drift within the bound, disks take time, and a crash loses what
 * was not synced. What must always hold is checked at every step: agreement, evaluation on the
 * exact prefix, at most one member that serves, and the rules of {@link DurabilityChecker}.
 */
final class GroupCluster {
    static final long MILLIS = 1_000_000L;
    static final GroupId GROUP = new GroupId(7);

    /** Every entry goes alone, and no log is kept for those that lag. */
    private static final Limits SMALL =
            new Limits(
                    Limits.DEFAULT.messagesInFlight(),
                    1,
                    Limits.DEFAULT.uncommittedEntries(),
                    Limits.DEFAULT.uncommittedBytes(),
                    0,
                    Limits.DEFAULT.catchUpBytes(),
                    Limits.DEFAULT.allLogsBytes(),
                    1);

    final SplittableRandom random;
    final List<SimulatedNode> nodes = new ArrayList<>();
    final List<Member> members = new ArrayList<>();
    final Timing timing;
    final Limits limits;
    long nowNanos = 1_000 * MILLIS;
    double lossRate;
    double repeatRate;
    long delayMaxNanos = 2 * MILLIS;

    /** Whether each further start of a node is with another round trip between zones. */
    boolean disagrees;

    /** Node pairs that cannot talk, from the first to the second. */
    final Map<Long, Boolean> cut = new HashMap<>();

    /** What any member has seen committed. */
    final TreeMap<Long, LogEntry> chosen = new TreeMap<>();

    final Map<Long, Long> prefixHashAt = new HashMap<>();
    int leadersSeen;
    int applied;
    int changes;
    int removals;

    private final PriorityQueue<Timed> events =
            new PriorityQueue<>(
                    Comparator.comparingLong(Timed::atNanos).thenComparingLong(Timed::order));
    private long order;
    private final DurabilityChecker durability = new DurabilityChecker(this);

    private record Timed(long atNanos, long order, Runnable action) {}

    GroupCluster(long seed, int storageMembers, int logMembers, Timing timing) {
        this(seed, storageMembers, logMembers, 0, timing);
    }

    /**
     * @param spares nodes that are no members at the start
     */
    GroupCluster(long seed, int storageMembers, int logMembers, int spares, Timing timing) {
        this(seed, new Mixture(storageMembers, logMembers, 0), spares, timing);
    }

    GroupCluster(long seed, Mixture mixture, int spares, Timing timing) {
        this.random = new SplittableRandom(seed);
        this.timing = timing;
        this.limits = seed % 2 == 0 ? Limits.DEFAULT : SMALL;
        for (Member.Role role : mixture.roles()) {
            long number = members.size() + 1L;
            members.add(new Member(new NodeId(number << 48, number), role));
        }
        for (Member member : members) {
            nodes.add(new SimulatedNode(member.node(), true));
        }
        for (int i = members.size() + 1; i <= members.size() + spares; i++) {
            nodes.add(new SimulatedNode(new NodeId((long) i << 48, i), false));
        }
        nodes.forEach(SimulatedNode::start);
    }

    private Timing anyTiming() {
        return Timing.across(random.nextInt(Timing.ROUND_TRIP_MILLIS_MAX + 1));
    }

    void after(long nanos, Runnable action) {
        events.add(new Timed(nowNanos + nanos, order++, action));
    }

    void runFor(long nanos) {
        long until = nowNanos + nanos;
        while (!events.isEmpty() && events.peek().atNanos() <= until) {
            Timed next = events.remove();
            nowNanos = next.atNanos();
            next.action().run();
            checkOneServes();
            durability.checkDisks();
        }
        nowNanos = until;
    }

    private void checkOneServes() {
        int serving = 0;
        for (SimulatedNode node : nodes) {
            if (node.takesPart() && node.group().holdsLease(node.clock())) {
                serving++;
            }
        }
        if (serving > 1) {
            throw new AssertionError(serving + " members hold a lease at " + nowNanos);
        }
    }

    @Nullable SimulatedNode serving() {
        for (SimulatedNode node : nodes) {
            if (node.takesPart()
                    && node.group().holdsLease(node.clock())
                    && node.appliedLsn >= node.ballotStartLsn) {
                return node;
            }
        }
        return null;
    }

    SimulatedNode node(NodeId id) {
        return nodes.get((int) id.low() - 1);
    }

    boolean isCut(NodeId from, NodeId to) {
        return cut.getOrDefault(from.low() * 100 + to.low(), false);
    }

    void cut(SimulatedNode from, SimulatedNode to, boolean isCut) {
        cut.put(from.id.low() * 100 + to.id.low(), isCut);
    }

    void transmit(Runnable delivery, NodeId from, NodeId to) {
        int copies = random.nextDouble() < lossRate ? 0 : random.nextDouble() < repeatRate ? 2 : 1;
        for (int i = 0; i < copies; i++) {
            long delay =
                    random.nextLong(delayMaxNanos)
                            + (random.nextInt(50) == 0 ? delayMaxNanos * 20 : 0);
            after(
                    delay,
                    () -> {
                        if (!isCut(from, to)) {
                            delivery.run();
                        }
                    });
        }
    }

    /** A node with its disk and store. */
    final class SimulatedNode implements GroupPort {
        private final LogPages pages = new LogPages(limits, 0);
        final NodeId id;
        boolean up;
        private double rate = 1;
        private long incarnation;

        /** Whether the group needs no ticks until an event or its wake-up time. */
        private boolean idle;

        private long wakeAtNanos;
        private final Map<NodeId, Long> heard = new HashMap<>();
        private @Nullable Leases leases;
        private @Nullable ReplicationGroup group;
        final SimulatedWal wal = new SimulatedWal();
        long syncMaxNanos = 2 * MILLIS;
        boolean storeFlushes = true;
        private long issuedBefore;
        private boolean syncing;
        private long prefixHash;
        private long appliedLsn;
        private Ballot appliedBallot = Ballot.NONE;
        long flushedLsn;

        /** The highest since the start, also of a store that was lost since. */
        long flushedInRunLsn;

        private long flushedPrefixHash;
        private Ballot flushedBallot = Ballot.NONE;
        private long proposedPrefixHash;
        long ballotStartLsn;
        private long proposedLsn;

        /** Rises with each replica of the group that is opened, or dropped, on this node. */
        private long replica;

        /** The replica waits for its first snapshot, and nothing of it is durable. */
        private boolean joining;

        private boolean joined;

        /** The replica began on an empty disk in the place of a lost one. */
        private boolean replaced;

        /** The replica has a log, and no items yet. */
        private boolean awaitsRebuild;

        /** The members with which its replica was created. */
        private List<Member> hostedWith = members;

        /** Whether a replica of the group is here, durably. */
        private boolean hosts;

        /** What a replica has left that was removed. */
        private Ballot promisedBefore = Ballot.NONE;

        private long removedAtLsn;
        private Configuration configuration = Configuration.first(members);
        private Configuration flushedConfiguration = configuration;

        SimulatedNode(NodeId id, boolean hosts) {
            this.id = id;
            this.hosts = hosts;
        }

        boolean takesPart() {
            return up && hosts;
        }

        boolean hasItems() {
            return hosts && !joining && !awaitsRebuild;
        }

        boolean hasLostLog() {
            return replaced && wal.isEmpty();
        }

        /** Whether its store is at the end of all that is committed. */
        boolean hasAppliedAll() {
            return hasItems()
                    && appliedLsn == chosen.lastKey()
                    && Objects.equals(prefixHash, prefixHashAt.get(appliedLsn));
        }

        @Override
        public String toString() {
            return !takesPart()
                    ? "%nnode %d takes no part".formatted(id.low())
                    : "%nnode %d: items %b, log %d to %d, committed %d, applied %d, leader %d, members at %d %s, next %s"
                            .formatted(
                                    id.low(),
                                    hasItems(),
                                    group().baseLsn(),
                                    group().lastLsn(),
                                    group().committedLsn(),
                                    appliedLsn,
                                    group().leaderBallot().owner().low(),
                                    group().configuration().lsn(),
                                    Mixture.describe(group().configuration().members()),
                                    Mixture.describe(group().configuration().successors()));
        }

        long clock() {
            return (long) (nowNanos * rate);
        }

        ReplicationGroup group() {
            ReplicationGroup current = group;
            if (current == null) {
                throw new IllegalStateException("node is down");
            }
            return current;
        }

        /** The group, to which something happens: as time passes it is to be called again. */
        ReplicationGroup woken() {
            idle = false;
            return group();
        }

        void start() {
            up = true;
            idle = false;
            heard.clear();
            incarnation++;
            double drift = timing.driftPpm() / 1e6;
            rate = 1 + (random.nextDouble() * 2 - 1) * drift;
            flushedInRunLsn = flushedLsn;
            appliedLsn = flushedLsn;
            appliedBallot = flushedBallot;
            prefixHash = flushedPrefixHash;
            configuration = flushedConfiguration;
            leases =
                    new Leases(
                            id,
                            incarnation,
                            nodes.stream().map(node -> node.id).toList(),
                            disagrees ? anyTiming() : timing,
                            clock());
            if (hasLostLog()) {
                open(true).loseLog();
            } else if (hosts && awaitsRebuild) {
                open(incarnation > 1).loseStore();
            } else if (hosts) {
                open(incarnation > 1).startFrom(appliedLsn, appliedBallot, configuration);
            }
            tick(incarnation);
            flushLater(incarnation);
        }

        @Override
        public LogPages pages() {
            return pages;
        }

        private ReplicationGroup open(boolean recovered) {
            issuedBefore = 0;
            syncing = false;
            replica++;
            ReplicationGroup opened =
                    new ReplicationGroup(
                            wal.recover(hostedWith, recovered),
                            limits,
                            Objects.requireNonNull(leases),
                            this);
            group = opened;
            return opened;
        }

        /** A leader of these members wants this node for one. */
        private void join(List<Member> present) {
            if (up && !hosts) {
                hostedWith = present;
                hosts = true;
                joined = true;
                joining = true;
                open(false).join(promisedBefore, removedAtLsn, clock());
                idle = false;
            }
        }

        @Override
        public void unanswered(NodeId member) {
            SimulatedNode target = node(member);
            List<Member> present = group().configuration().members();
            transmit(() -> target.join(present), id, member);
        }

        @Override
        public void removed(Ballot promised, long lsn) {
            long gone = replica;
            after(
                    0,
                    () -> {
                        if (up && replica == gone) {
                            removals++;
                            promisedBefore = promised;
                            removedAtLsn = lsn;
                            forget();
                        }
                    });
        }

        @Override
        public void logStarted() {
            joining = false;
            awaitsRebuild = true;
        }

        private void forget() {
            hosts = false;
            awaitsRebuild = false;
            joined = false;
            replaced = false;
            joining = false;
            group = null;
            replica++;
            wal.clear();
            emptyStore();
        }

        private void emptyStore() {
            appliedLsn = 0;
            appliedBallot = Ballot.NONE;
            prefixHash = 0;
            configuration = Configuration.first(members);
            flushedLsn = 0;
            flushedBallot = Ballot.NONE;
            flushedPrefixHash = 0;
            flushedConfiguration = configuration;
        }

        private boolean runs(long run) {
            return up && incarnation == run;
        }

        private void tick(long run) {
            if (runs(run) && leases != null) {
                leases.onTick(clock(), this::sendToNode);
                monitorPeers(leases);
                if (hosts && (!idle || clock() >= wakeAtNanos)) {
                    long idleNanos = group().onTick(clock(), true);
                    idle = idleNanos > 0;
                    wakeAtNanos =
                            idleNanos == ReplicationGroup.IDLE
                                    ? Long.MAX_VALUE
                                    : clock() + idleNanos;
                }
                after(20 * MILLIS, () -> tick(run));
            }
        }

        /** Wakes the group when a node becomes unreachable or reachable, as a shard does. */
        private void monitorPeers(Leases own) {
            for (SimulatedNode other : nodes) {
                long run = own.reachableIncarnation(other.id, clock());
                Long before = heard.put(other.id, run);
                idle &= before != null && before == run;
            }
        }

        private void flushLater(long run) {
            after(
                    (200 + random.nextInt(800)) * MILLIS,
                    () -> {
                        if (runs(run)) {
                            if (hasItems() && storeFlushes) {
                                flushStore();
                            }
                            flushLater(run);
                        }
                    });
        }

        private void flushStore() {
            flushedLsn = appliedLsn;
            flushedBallot = appliedBallot;
            flushedPrefixHash = prefixHash;
            flushedConfiguration = configuration;
            flushed();
            woken().onFlushed(flushedLsn);
            if (random.nextInt(3) == 0) {
                group().checkpoint();
            }
        }

        private void flushed() {
            flushedInRunLsn = Math.max(flushedInRunLsn, flushedLsn);
            durability.flushed(this);
        }

        /** Loses what was not synced, or all of it but a prefix. */
        void crash() {
            up = false;
            int unsynced = wal.unsyncedRecords();
            wal.sync(unsynced == 0 ? 0 : random.nextInt(unsynced + 1));
            wal.loseUnsynced();
            if (joined && wal.isEmpty()) {
                forget(); // What the disk has is the word of the replica before.
            } else if (hasLostLog()) {
                loseDisk(hostedWith);
            }
        }

        /** The running replica gives its items up, and goes on with its log. */
        void loseStore() {
            woken().resign(clock());
            emptyStore();
            awaitsRebuild = true;
            group().loseStore();
        }

        /** The node, which is down, gets an empty disk and is notified of the present members. */
        void loseDisk(List<Member> present) {
            forget();
            promisedBefore = Ballot.NONE;
            removedAtLsn = 0;
            hostedWith = present;
            hosts = true;
            joining = true;
            replaced = true;
        }

        private void sendToNode(NodeId to, NodeMessage message) {
            SimulatedNode target = node(to);
            transmit(
                    () -> {
                        if (target.up && target.leases != null) {
                            target.leases.onMessage(
                                    id,
                                    message,
                                    target.clock(),
                                    target::sendToNode,
                                    target.groupListener());
                        }
                    },
                    id,
                    to);
        }

        private Leases.GroupListener groupListener() {
            return new Leases.GroupListener() {
                @Override
                public void steppedDown(NodeMessage.GroupBallot steppedDown) {
                    if (hosts) {
                        woken().onSteppedDown(steppedDown.ballot(), clock());
                    }
                }

                @Override
                public void withdrawn(NodeId follower, NodeMessage.GroupBallot withdrawn) {
                    if (hosts) {
                        woken().onWithdrawn(follower, withdrawn.ballot());
                    }
                }
            };
        }

        @Override
        public void send(NodeId to, GroupMessage message) {
            durability.sending(this, message);
            SimulatedNode target = node(to);
            transmit(
                    () -> {
                        if (target.takesPart()) {
                            target.woken().onMessage(id, message, target.clock());
                            target.woken().flush(target.clock());
                        } else if (target.up) {
                            message.answerWithoutReplica(target.id)
                                    .ifPresent(answer -> target.send(id, answer));
                        }
                    },
                    id,
                    to);
        }

        @Override
        public void persist(GroupRecord record) {
            wal.write(record, group());
            if (!syncing) {
                syncing = true;
                long written = replica;
                after(random.nextLong(3 * MILLIS), () -> sync(written));
            }
        }

        private void sync(long written) {
            if (!up || replica != written) {
                return;
            }
            // What is written while the sync is in flight waits for the next one.
            int count = wal.unsyncedRecords();
            after(
                    100_000 + random.nextLong(syncMaxNanos),
                    () -> {
                        if (!up || replica != written) {
                            return;
                        }
                        wal.sync(count);
                        issuedBefore += count;
                        syncing = false;
                        if (wal.unsyncedRecords() > 0) {
                            syncing = true;
                            after(0, () -> sync(written));
                        }
                        woken().onPersisted(issuedBefore, clock());
                    });
        }

        @Override
        public void committed(LogEntry entry) {
            LogEntry before = chosen.putIfAbsent(entry.lsn(), entry);
            if (before == null) {
                durability.committed(this, entry);
            } else {
                assertThat(entry.ballot())
                        .as("agreement at " + entry.lsn())
                        .isEqualTo(before.ballot());
            }
            if (awaitsRebuild) {
                return;
            }
            if (entry.kind() == LogEntry.Kind.COMMAND) {
                long evaluatedOn = ByteBuffer.wrap(entry.payload()).getLong();
                assertThat(evaluatedOn).as("prefix of " + entry.lsn()).isEqualTo(prefixHash);
            }
            assertThat(entry.lsn()).isEqualTo(appliedLsn + 1);
            appliedLsn = entry.lsn();
            appliedBallot = entry.ballot();
            if (entry.kind() == LogEntry.Kind.CONFIGURATION) {
                configuration = Configuration.of(entry);
                changes += known(entry.lsn()) ? 0 : 1;
            }
            prefixHash = link(prefixHash, entry);
            Long known = prefixHashAt.putIfAbsent(entry.lsn(), prefixHash);
            assertThat(known == null || known == prefixHash).isTrue();
            applied++;
        }

        @Override
        public void leadershipGained(Ballot ballot, long ballotStartLsn) {
            durability.elected(this, ballot);
            leadersSeen++;
            this.ballotStartLsn = ballotStartLsn;
            proposedPrefixHash = 0;
        }

        @Override
        public void leadershipLost(Ballot ballot) {}

        @Override
        public boolean storeKeepsUp() {
            return true;
        }

        @Override
        public void membersChanged() {}

        @Override
        public long beforeTruncation(long toLsn) {
            return toLsn;
        }

        @Override
        public boolean hasBacklog() {
            return false;
        }

        @Override
        public void backlogNeeded(NodeId follower) {}

        @Override
        public void snapshotNeeded(NodeId follower) {
            // Copies the store as it is, at once: its transport is not what is tested here.
            SimulatedNode target = node(follower);
            if (target.takesPart() && !isCut(id, follower) && target.appliedLsn < appliedLsn) {
                long lsn = appliedLsn;
                Configuration copiedConfiguration = configuration;
                Ballot ballot = appliedBallot;
                long copied = prefixHash;
                long written = target.replica;
                after(
                        MILLIS,
                        () -> {
                            if (target.up
                                    && target.replica == written
                                    && target.appliedLsn < lsn
                                    && target.group().isRebuiltBy(lsn)
                                    && !target.group().leads()) {
                                target.appliedLsn = lsn;
                                target.appliedBallot = ballot;
                                target.prefixHash = copied;
                                target.flushedLsn = lsn;
                                target.flushedBallot = ballot;
                                target.flushedPrefixHash = copied;
                                target.configuration = copiedConfiguration;
                                target.flushedConfiguration = copiedConfiguration;
                                target.joining = false;
                                target.awaitsRebuild = false;
                                target.flushed();
                                target.woken()
                                        .onSnapshotInstalled(lsn, ballot, copiedConfiguration);
                            }
                        });
            }
        }

        boolean changeMembers(List<Member> wanted) {
            durability.asked(this, wanted);
            return woken().changeMembers(wanted, clock());
        }

        boolean propose() {
            boolean proposed = proposeOnly();
            woken().flush(clock());
            return proposed;
        }

        /** Proposes a command that names the prefix it was evaluated on; it is not written yet. */
        boolean proposeOnly() {
            if (proposedPrefixHash == 0) {
                // The first command of a term: all that was is applied, so the prefix is the
                // applied one and what is
                // in the log above it, which is nothing.
                if (group().lastLsn() != appliedLsn) {
                    return false;
                }
                proposedLsn = 0;
            }
            if (proposedLsn < appliedLsn) {
                proposedPrefixHash = prefixHash;
                proposedLsn = appliedLsn;
            }
            while (proposedLsn < group().lastLsn()) { // Configuration entries lie between.
                proposedPrefixHash = link(proposedPrefixHash, group().entry(++proposedLsn));
            }
            byte[] payload =
                    ByteBuffer.allocate(16)
                            .putLong(proposedPrefixHash)
                            .putLong(random.nextLong())
                            .array();
            OptionalLong lsn = group().propose(payload);
            if (lsn.isEmpty()) {
                return false;
            }
            return true;
        }
    }

    /** Whether somebody has applied the entry before. */
    private boolean known(long lsn) {
        return prefixHashAt.containsKey(lsn);
    }

    static long link(long prefixHash, LogEntry entry) {
        long hash = prefixHash * 31 + entry.lsn();
        hash = hash * 31 + entry.ballot().hashCode();
        hash = hash * 31 + java.util.Arrays.hashCode(entry.payload());
        return hash == 0 ? 1 : hash;
    }
}
