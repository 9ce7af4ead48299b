package dev.stator.storagenode.shard.scrub;

import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.scrub.ScrubMessage;
import dev.stator.protocol.scrub.ScrubOrder;
import dev.stator.protocol.scrub.ScrubPass;
import dev.stator.protocol.scrub.ScrubReport;
import dev.stator.protocol.scrub.ScrubState;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.replication.GroupId;
import dev.stator.storagenode.shard.context.ShardContext;
import dev.stator.storagenode.shard.port.ScrubPort;
import dev.stator.storagenode.shard.replica.HostedReplica;
import dev.stator.storagenode.shard.snapshot.Repairs;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The scrub of one shard. It runs the passes of the groups that the shard leads, one step at a time
 * and at a bounded rate, and takes part in those of other leaders. It wakes a group only to log a
 * step.
 */
public final class Scrubber {
    /** The most groups that one search for due passes examines. */
    static final int SEARCHED_MAX = 256;

    /**
     * The most scheduled passes at a time. Operators may request as many more. Only one pass runs a
     * step at a time.
     */
    static final int PASSES_MAX = 16;

    /** A step counts as this many bytes at least, for its entry and its messages. */
    static final long STEP_BYTES_MIN = 16 << 10;

    private static final long SEARCH_EVERY_MILLIS_MAX = 1_000;
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final GroupId START = new GroupId(0);

    private final ShardContext shard;
    private final ScrubPort port;
    private final NavigableMap<GroupId, HostedReplica> replicas;

    private final ArchiveSource archive;
    private final ScrubViews views;
    private final SequencedMap<GroupId, PassCoordinator> passes = new LinkedHashMap<>();
    private final SequencedSet<GroupId> due = new LinkedHashSet<>();

    /** The groups for which an operator waits, with the number that the pass must exceed. */
    private final SequencedMap<GroupId, Long> wanted = new LinkedHashMap<>();

    private @Nullable PassCoordinator stepping;
    private long stepBeganNanos;
    private long nextStepNanos;
    private GroupId lastSearched = START;
    private long nextSearchNanos;

    /** The last time at which the feature level was too low. */
    private long offNanos;

    /**
     * @param replicas a live view of the shard's replicas
     */
    public Scrubber(
            ShardContext shard,
            ScrubPort port,
            Repairs repairs,
            NavigableMap<GroupId, HostedReplica> replicas) {
        this.shard = shard;
        this.port = port;
        this.replicas = replicas;

        this.archive = new ArchiveSource(shard, port);
        this.views = new ScrubViews(shard, port, repairs);
        this.nextStepNanos = shard.nowNanos();
        this.nextSearchNanos = shard.nowNanos();
        this.offNanos = shard.nowNanos();
    }

    private ScrubSchedule schedule() {
        return new ScrubSchedule(port.limits());
    }

    private boolean isOn() {
        return shard.port().featureLevel() >= FeatureLevel.SCRUB;
    }

    /** Called right after the store was given the batch of a committed entry. */
    public void onBatch(HostedReplica replica, long lsn, StoreBatch batch) {
        if (replica.partition().committed().changedLsn() != lsn) {
            views.onScrubEntry(replica);
            if (stepping != null) {
                stepping.onScrubEntry(replica, lsn);
            }
        } else if (stepping != null) {
            stepping.onBatch(replica, batch);
        }
    }

    public void onMessage(Address from, ScrubMessage message) {
        switch (message) {
            case ScrubMessage.DigestWanted request ->
                    views.onDigestWanted(replicas.get(message.group()), from, request);
            case ScrubMessage.RepairWanted request -> views.onRepairWanted(from, request);
            case ScrubMessage.DigestFound _,
                    ScrubMessage.NoDigest _,
                    ScrubMessage.RepairEnded _ -> {
                if (stepping != null) {
                    stepping.onAnswer(from.node(), message);
                }
            }
        }
    }

    /** Advances the current step. It is called between events. */
    public void advance() {
        if (archive.takeUpdates()) {
            passes.values().forEach(PassCoordinator::checkPending);
        }
        PassCoordinator pass = stepping;
        if (pass != null && pass.advance()) {
            stepping = null;
            long bytes = Math.max(STEP_BYTES_MIN, pass.progress().takeUnpacedBytes());
            long rate =
                    schedule()
                            .bytesPerSecond(
                                    pass.progress().state(),
                                    shard.port().wallClockMillis(),
                                    shard.calls().load(shard.nowNanos()) >= 1);
            nextStepNanos = stepBeganNanos + bytes * SECOND_NANOS / rate;
            pass.checkPending();
            beginStep();
        }
    }

    public void onTick() {
        views.onTick();
        passes.values().forEach(PassCoordinator::checkPending);
        if (shard.nowNanos() - nextSearchNanos >= 0) {
            long everyMillis =
                    Math.min(
                            SEARCH_EVERY_MILLIS_MAX,
                            port.limits().periodMillis() / ScrubSchedule.RETRY_PART);
            nextSearchNanos = shard.nowNanos() + TimeUnit.MILLISECONDS.toNanos(everyMillis);
            if (isOn()) {
                search();
            } else {
                offNanos = shard.nowNanos();
            }
        }
        if (stepping == null && !isIdle()) {
            beginStep();
        }
    }

    /** Returns whether no pass needs a tick. */
    public boolean isIdle() {
        return passes.isEmpty() && due.isEmpty() && wanted.isEmpty();
    }

    private void search() {
        GroupId from = lastSearched;
        int left = SEARCHED_MAX;
        for (var part : List.of(replicas.tailMap(from, false), replicas.headMap(from, true))) {
            for (HostedReplica replica : part.values()) {
                if (left-- == 0) {
                    return;
                }
                lastSearched = replica.id();
                if (isDue(replica)) {
                    due.add(replica.id());
                }
            }
        }
    }

    private boolean isDue(HostedReplica replica) {
        return serves(replica)
                && !passes.containsKey(replica.id())
                && schedule()
                        .isDue(
                                replica.id(),
                                replica.partition().committed().scrub(),
                                shard.port().wallClockMillis(),
                                knownMillis(replica));
    }

    private static boolean serves(HostedReplica replica) {
        return replica.isUsable() && replica.leads() && replica.partition().serves();
    }

    private long knownMillis(HostedReplica replica) {
        long nowNanos = shard.nowNanos();
        return TimeUnit.NANOSECONDS.toMillis(
                Math.min(nowNanos - replica.openedNanos(), nowNanos - offNanos));
    }

    private void beginStep() {
        if (shard.nowNanos() - nextStepNanos < 0) {
            return;
        }
        passes.values().removeIf(PassCoordinator::isOver);
        Optional<PassCoordinator> next =
                ready(true).or(this::beginWanted).or(() -> ready(false)).or(this::beginDue);
        if (next.isPresent()) {
            stepping = next.get();
            stepBeganNanos = shard.nowNanos();
            stepping.beginStep();
        }
    }

    private Optional<PassCoordinator> ready(boolean isWanted) {
        return passes.values().stream()
                .filter(pass -> pass.isReady() && pass.progress().pass().isWanted() == isWanted)
                .findFirst();
    }

    private Optional<PassCoordinator> beginWanted() {
        while (!wanted.isEmpty() && passes.size() < 2 * PASSES_MAX) {
            Map.Entry<GroupId, Long> order = wanted.pollFirstEntry();
            HostedReplica replica = replicas.get(order.getKey());
            if (replica != null && serves(replica)) {
                PassCoordinator present = passes.get(replica.id());
                ScrubState state =
                        present == null
                                ? replica.partition().committed().scrub()
                                : present.progress().state();
                if (state.lastPass() <= order.getValue()) {
                    return lead(replica, begin(state, true));
                } else if (present != null) {
                    present.progress().markUrgent();
                } else if (state.running().isPresent()) {
                    return lead(replica, state.with(state.running().get().wanted()));
                }
            }
        }
        return Optional.empty();
    }

    private Optional<PassCoordinator> beginDue() {
        while (!due.isEmpty() && passes.size() < PASSES_MAX) {
            HostedReplica replica = replicas.get(due.removeFirst());
            if (replica != null && isDue(replica)) {
                ScrubState state = replica.partition().committed().scrub();
                return lead(replica, state.running().isPresent() ? state : begin(state, false));
            }
        }
        return Optional.empty();
    }

    private ScrubState begin(ScrubState state, boolean isWanted) {
        ScrubState begun = state.begin(shard.port().wallClockMillis(), isWanted);
        if (port.archive().isEmpty()) {
            return begun;
        }
        ScrubPass pass = begun.running().orElseThrow();
        return begun.with(pass.covering(pass.coverage().with(ScrubPass.ArchiveCoverage.COMPARED)));
    }

    private Optional<PassCoordinator> lead(HostedReplica replica, ScrubState state) {
        PassCoordinator pass = new PassCoordinator(shard, port, archive, replica, state);
        passes.put(replica.id(), pass);
        return Optional.of(pass);
    }

    /** Takes an operator's order for the groups that this shard leads. The operator repeats it. */
    public void onOrder(ScrubOrder order) {
        for (ScrubOrder.PassRequest pass : order.passes()) {
            HostedReplica replica = replicas.get(pass.group());
            if (replica != null && serves(replica) && isOn()) {
                wanted.merge(pass.group(), pass.after(), Math::max);
            }
        }
    }

    /** Returns the reports of those of the groups whose replicas here have their items. */
    public List<ScrubReport> reports(Collection<GroupId> groups) {
        long nowMillis = shard.port().wallClockMillis();
        List<ScrubReport> reports = new ArrayList<>();
        for (GroupId group : groups) {
            HostedReplica replica = replicas.get(group);
            if (replica != null && replica.isUsable()) {
                ScrubState state = replica.partition().committed().scrub();
                long ageMillis =
                        isOn() ? schedule().ageMillis(state, nowMillis, knownMillis(replica)) : 0;
                reports.add(
                        new ScrubReport(
                                group,
                                replica.partition().committedLsn(),
                                state,
                                ageMillis,
                                schedule().isOverdue(ageMillis)));
            }
        }
        return reports;
    }
}
