package dev.stator.storagenode.partition;

import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.IndexStatus;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.SplitHistory;
import dev.stator.protocol.format.TableMetadata;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.messages.SplitMessage;
import dev.stator.protocol.messages.SplitMessage.SplitDecided;
import dev.stator.protocol.messages.SplitMessage.SplitPartition;
import dev.stator.protocol.messages.SplitMessage.TableView;
import dev.stator.replication.Member;
import dev.stator.storagenode.partition.PartitionHost.Caller;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Makes or declines a split, at the leader.
 *
 * <pre>
 *         no obstacle is in the way             nothing is in flight           the store has it
 * IDLE ───────────────────────────► DRAINING ────────────────────► PROPOSED ──────────────► IDLE
 *   │                            (writes wait)                (all requests wait)
 *   └──► it is declined ◄── after a while ┘
 * </pre>
 *
 * <p>The entry is proposed when every member holds all that is below it and every index has applied
 * every change record. So no write of the child's keys is committed above it, no record of the
 * parent reaches an index after one of the child, and no member needs a snapshot to get to it. From
 * the proposal on nothing is read of the child's keys: the child may have a leader as soon as
 * another member knows the entry to be committed.
 */
public final class SplitProposer {
    /**
     * Writes wait at most this long, plus {@link #DRAIN_ROUND_TRIPS} round trips, for the work in
     * flight to drain.
     */
    static final long DRAIN_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

    /** The last writes commit, two messages in turn commit at an index, and all members answer. */
    private static final int DRAIN_ROUND_TRIPS = 6;

    /** The replica's group and its indexes. */
    public interface GroupView {
        /** Returns the reason not to try a split at the moment, as text for operators. */
        Optional<String> obstacle();

        /** Returns the reason why the entry cannot be proposed yet, as text for operators. */
        Optional<String> undrained();

        List<Member> members();

        long nextLsn();

        /** Returns the longest round trip between two zones. */
        long roundTripNanos();
    }

    /** The state of the partition from which the entry is built. */
    record SplitInputs(
            ServingState serving,
            Writes writes,
            InternalCommands commands,
            TableRules rules,
            FeedReceiver feedReceiver) {}

    private enum SplitPhase {
        IDLE,
        DRAINING,
        PROPOSED
    }

    private record HeldRequest(Caller caller, PartitionRequest<?> request) {}

    private final PartitionHost host;
    private final CommittedState committed;
    private final MetadataProposer metadata;
    private final SplitInputs inputs;

    /** Takes the requests that were held, once the split is decided. */
    private final BiConsumer<Caller, PartitionRequest<?>> resubmit;

    private List<HeldRequest> waiting = List.of();
    private SplitPhase phase = SplitPhase.IDLE;
    private long deadlineNanos;

    /** The LSN of the entry that makes or declines the split, or zero if none is in flight. */
    private long proposedLsn;

    private String obstacle = "";

    SplitProposer(
            PartitionHost host,
            CommittedState committed,
            MetadataProposer metadata,
            SplitInputs inputs,
            BiConsumer<Caller, PartitionRequest<?>> resubmit) {
        this.host = host;
        this.committed = committed;
        this.metadata = metadata;
        this.inputs = inputs;
        this.resubmit = resubmit;
    }

    /** Returns whether a split is proposed, so that the child may have a leader already. */
    public boolean isProposed() {
        return phase == SplitPhase.PROPOSED;
    }

    /** Returns whether the request is held, to be handled or refused when the split is decided. */
    boolean holdsBack(Caller caller, PartitionRequest<?> request) {
        if (phase == SplitPhase.IDLE
                || (phase == SplitPhase.DRAINING
                        && !(request instanceof PartitionRequest.OnItem))) {
            return false;
        }
        if (!host.holdsLease()) {
            return false; // It is refused, unless it is an eventually consistent read.
        }
        if (waiting.size() < PartitionLimits.WAITING_WRITES_MAX) {
            waiting.add(new HeldRequest(caller, request));
            host.onLockWait(caller);
        } else {
            host.answer(caller, Refusals.TOO_MANY_WAITING);
        }
        return true;
    }

    /**
     * Advances the split. Call it repeatedly, and never from within another call.
     *
     * @return the decision, once the log has one
     */
    public Optional<SplitDecided> advance(SplitPartition order, GroupView group, long nowNanos) {
        if (!waiting.isEmpty() && !host.holdsLease()) {
            waiting.forEach(each -> host.answer(each.caller(), Refusals.NO_LEASE));
            waiting.clear();
        }
        if (inputs.serving().appliedLsn() < proposedLsn) {
            if (committed.lsn() >= proposedLsn) {
                host.expediteStore(PartitionHost.Urgency.NOW);
            }
            return Optional.empty();
        }
        SplitHistory history = committed.splits();
        if (history.decided().compareTo(order.child()) >= 0) {
            long lsn =
                    history.last()
                            .filter(last -> last.child().equals(order.child()))
                            .map(SplitHistory.Split::lsn)
                            .orElse(0L);
            SplitDecided decided = new SplitDecided(order.group(), order.child(), lsn, obstacle);
            proposedLsn = 0;
            obstacle = "";
            resume();
            return Optional.of(decided);
        }
        if (phase == SplitPhase.IDLE && inputs.serving().servesAll() && ensureDefinition(order)) {
            obstacle(order)
                    .or(group::obstacle)
                    .ifPresentOrElse(found -> decline(order, found), () -> drain(group, nowNanos));
        }
        if (phase == SplitPhase.DRAINING) {
            Optional<String> undrained =
                    inputs.writes().isIdle()
                            ? group.undrained()
                            : Optional.of("writes are under way");
            if (undrained.isEmpty()) {
                propose(order, group);
            } else if (nowNanos - deadlineNanos >= 0) {
                decline(order, undrained.get());
            }
        }
        return Optional.empty();
    }

    /**
     * Returns whether the partition has the same definition of its table as auto-admin. If not, it
     * soon will.
     */
    private boolean ensureDefinition(SplitPartition order) {
        TableRules rules = inputs.rules();
        Optional<TableView> unknown =
                order.table()
                        .filter(table ->
                                table.definition().concernsPartitions()
                                        || rules.metadata().isPresent())
                        .filter(table -> !rules.hasVersion(table.version()));
        unknown.ifPresent(
                table -> metadata.defineTable(table.version(), table.definition(), () -> {}));
        return unknown.isEmpty() && rules.isApplied();
    }

    private Optional<String> obstacle(SplitPartition order) {
        KeyRange range = committed.descriptor().range();
        PlacementKey key = order.key();
        if (!range.contains(key)
                || key.equals(range.from())
                || key.bytes().size() > SplitMessage.KEY_BYTES_MAX) {
            return Optional.of("the key does not divide it");
        }
        if (inputs.rules().local().exist() && !key.isBetweenCollections()) {
            return Optional.of("the key may divide an item collection with local indexes");
        }
        if (!inputs.rules()
                .openStreamShard()
                .equals(order.table().flatMap(TableView::streamShard))) {
            return Optional.of("its stream has changed");
        }
        return inputs.rules().metadata().stream()
                .flatMap(table -> table.kept().stream())
                .filter(index -> index.state().status() == IndexStatus.CREATING)
                .findFirst()
                .map(_ -> "an index is being created");
    }

    private void drain(GroupView group, long nowNanos) {
        phase = SplitPhase.DRAINING;
        waiting = new ArrayList<>();
        deadlineNanos = nowNanos + DRAIN_NANOS_MAX + DRAIN_ROUND_TRIPS * group.roundTripNanos();
        inputs.commands().pause(true);
    }

    private void propose(SplitPartition order, GroupView group) {
        TableRules rules = inputs.rules();
        KeyRange range = new KeyRange(order.key(), committed.descriptor().range().to());
        Optional<TableMetadata> tableMetadata =
                rules.openStreamShard()
                        .flatMap(shard -> rules.withStreamShardEnded(shard, group.nextLsn()))
                        .or(rules::metadata);
        List<Member> members = new ArrayList<>(group.members());
        members.sort(
                Comparator.comparing(member -> !member.node().equals(order.preferredLeader())));
        byte[] command =
                CommandCodec.encode(
                        new Command.SplitOff(
                                order.child(),
                                range,
                                members,
                                tableMetadata,
                                inputs.feedReceiver().positions(),
                                inputs.writes().prepared().in(range)));
        if (command.length > CommandCodec.COMMAND_BYTES_MAX) {
            decline(order, "transactions have prepared too much");
            return;
        }
        inputs.commands().pause(false);
        boolean isProposed =
                inputs.commands()
                        .propose(
                                command,
                                new InternalCommands.Callback() {
                                    @Override
                                    public void applied() {
                                        rules.applied();
                                        inputs.writes().prepared().splitOff(range);
                                    }
                                });
        if (!isProposed) {
            decline(order, "its log takes no entries");
            return;
        }
        inputs.commands().pause(true);
        phase = SplitPhase.PROPOSED;
        proposedLsn = inputs.commands().lastLsn();
        tableMetadata.ifPresent(rules::proposed);
    }

    private void decline(SplitPartition order, String reason) {
        obstacle = reason;
        inputs.commands().pause(false);
        if (inputs.commands()
                .propose(
                        CommandCodec.encode(new Command.SplitDeclined(order.child())),
                        new InternalCommands.Callback() {})) {
            proposedLsn = inputs.commands().lastLsn();
        }
        resume();
    }

    private void resume() {
        end().forEach(each -> resubmit.accept(each.caller(), each.request()));
    }

    /** Abandons the split, because this replica has lost the leadership. */
    void abandon() {
        proposedLsn = 0;
        obstacle = "";
        end().forEach(each -> host.answer(each.caller(), Refusals.LEADERSHIP_LOST));
    }

    private List<HeldRequest> end() {
        List<HeldRequest> released = waiting;
        waiting = List.of();
        phase = SplitPhase.IDLE;
        inputs.commands().pause(false);
        return released;
    }
}
