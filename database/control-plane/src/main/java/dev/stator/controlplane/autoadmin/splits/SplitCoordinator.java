package dev.stator.controlplane.autoadmin.splits;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.records.ChangeQueue;
import dev.stator.controlplane.autoadmin.records.ClusterRecords;
import dev.stator.controlplane.autoadmin.records.Commit;
import dev.stator.controlplane.autoadmin.records.PlannedSplit;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.controlplane.autoadmin.splits.SplitSelector.SplitRequest;
import dev.stator.model.admin.GroupCall;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.SplitMessage;
import dev.stator.protocol.messages.SplitMessage.SplitDecided;
import dev.stator.protocol.messages.SplitMessage.SplitPartition;
import dev.stator.protocol.messages.SplitMessage.TableView;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Plans splits, asks the partitions' leaders to execute them, and records the outcome.
 *
 * <pre>
 * wanted ──► PLANNED: stored in the table's record with the child's identifier; the leader is asked
 *               │ the parent's log applies the split, or declines it finally
 *               ▼
 *            the plan is removed from the record, and a child that was created is added
 * </pre>
 *
 * A plan is stored before it is sent, and is removed only when the parent's log has decided. So the
 * record names every group that may exist, whichever auto-admin leads.
 */
public final class SplitCoordinator {
    /** How many splits may be in progress at a time. */
    static final int SPLITS_MAX = 8;

    /** How long a partition is not asked again after it has declined a split. */
    static final long COOLDOWN_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long CHECK_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final AdminContext context;
    private final SplitSelector selector;
    private final SplitFindings findings = new SplitFindings();
    private final HeatHistory history;

    /** The tables that have planned splits, or too few partitions for their throughput. */
    private final SortedSet<TableId> tables = new TreeSet<>();

    private final Map<GroupId, Declined> declined = new TreeMap<>();

    /** The children whose splits are decided and are being written to the record. */
    private final Set<GroupId> recording = new TreeSet<>();

    private int planned;
    private long checkAtNanos;

    private record Declined(String obstacle, long atNanos) {}

    public SplitCoordinator(AdminContext context) {
        this.context = context;
        this.selector = new SplitSelector(context);
        this.history = new HeatHistory(context.nowNanos());
        this.checkAtNanos = context.nowNanos();
    }

    public SplitFindings findings() {
        return findings;
    }

    public AdminResponse listPartitions(AdminRequest.ListPartitionsOf request) {
        return new PartitionReader(context, this).list(request);
    }

    public AdminResponse describeHeat(GroupCall.DescribeHeat request) {
        return new PartitionReader(context, this)
                .heatMap(request, history.window(request.seconds()));
    }

    /** Returns why the partition has recently declined a split; empty if it has not. */
    String obstacle(GroupId group) {
        Declined last = declined.get(group);
        return last == null ? "" : last.obstacle();
    }

    public boolean isIdle() {
        return planned == 0
                && tables.stream()
                        .flatMap(table -> context.tables().find(table).stream())
                        .allMatch(record -> record.splits().isEmpty());
    }

    /** Called when a table's record was read or written. */
    public void changed(TableRecord record) {
        if (record.splits().isEmpty() && selector.splitsForThroughput(record).isEmpty()) {
            tables.remove(record.id());
        } else {
            tables.add(record.id());
        }
    }

    /** Called with every tick, once the records are loaded. */
    public void advance() {
        long nowNanos = context.nowNanos();
        if (checkAtNanos - nowNanos > 0 || context.records().level() < FeatureLevel.SPLITS) {
            return;
        }
        checkAtNanos = nowNanos + CHECK_INTERVAL_NANOS;
        declined.values().removeIf(last -> nowNanos - last.atNanos() >= SplitFindings.FRESH_NANOS);
        tables.removeIf(table -> context.tables().find(table).isEmpty());
        List<SplitRequest> requests = new ArrayList<>();
        findings.takeWanted(nowNanos)
                .forEach(finding -> selector.of(finding).ifPresent(requests::add));
        history.sample(nowNanos, findings, group -> context.tables().tableOf(group).isPresent());
        int inFlight = 0;
        for (TableId table : tables) {
            TableRecord record = context.tables().find(table).orElseThrow();
            record.splits().forEach(split -> ask(record, split));
            inFlight += (int) record.splits().stream().filter(this::hasLeader).count();
            requests.addAll(selector.splitsForThroughput(record));
        }
        for (SplitRequest request : requests) {
            if (inFlight + planned < SPLITS_MAX
                    && !isInCooldown(request.parent())
                    && plan(request).isPresent()) {
                planned++;
                context.changeQueue().submit(new PlanTask(request));
            }
        }
    }

    /**
     * A split whose parent has no live leader does not count as in progress, so it blocks no other.
     */
    private boolean hasLeader(PlannedSplit split) {
        return context.routes()
                .find(split.parent())
                .filter(route -> !context.failures().isDown(route.leader()))
                .isPresent();
    }

    private boolean isInCooldown(GroupId group) {
        Declined last = declined.get(group);
        return last != null && context.nowNanos() - last.atNanos() < COOLDOWN_NANOS;
    }

    private Optional<PlannedSplit> plan(SplitRequest request) {
        GroupId child = request.parent().inSameShardFrom(context.records().counters().nextGroup());
        return context.tables()
                .find(request.table())
                .flatMap(record -> selector.plan(request, record, child));
    }

    private void ask(TableRecord record, PlannedSplit split) {
        int index = split.indexIn(record.table().partitions());
        if (index < 0 && split.indexIn(record.table().allPartitions()) < 0) {
            recordOutcome(
                    record.id(),
                    new SplitDecided(split.parent(), split.child(), 0, "its index is gone"));
            return;
        }
        // A deleted table's stream must end only after routers stop writing, so the split does not
        // carry that version.
        long version = record.status() == TableStatus.DELETING ? 0 : record.version();
        Optional<TableView> view =
                index < 0
                        ? Optional.empty()
                        : Optional.of(
                                new TableView(
                                        version,
                                        record.definition(),
                                        record.streams().stream()
                                                .flatMap(stream ->
                                                        stream.openStreamShard(index).stream())
                                                .findAny()));
        context.routes()
                .find(split.parent())
                .ifPresent(route ->
                        context.send(
                                Address.storage(route.leader()),
                                new SplitPartition(
                                        split.parent(),
                                        split.child(),
                                        split.key(),
                                        split.preferredLeader(),
                                        view)));
    }

    public void receive(NodeId node, SplitMessage message) {
        switch (message) {
            case SplitMessage.FindingsReported(var reported) ->
                    reported.forEach(finding -> findings.add(node, finding, context.nowNanos()));
            case SplitDecided answer ->
                    context.tables()
                            .tableOf(answer.group())
                            .ifPresent(table -> recordOutcome(table, answer));
            case SplitPartition _, SplitMessage.HostChild _ ->
                    throw new IllegalArgumentException("not for auto-admin: " + message);
        }
    }

    private void recordOutcome(TableId table, SplitDecided answer) {
        Optional<PlannedSplit> open =
                context.tables().find(table).flatMap(record -> planOf(answer, record));
        if (open.isEmpty() || !recording.add(answer.child())) {
            return;
        }
        context.change(
                table,
                record ->
                        planOf(answer, record)
                                .map(split ->
                                        answer.lsn() == 0
                                                ? record.without(split)
                                                : record.split(
                                                        split, answer.lsn(), context.wallMillis())),
                () -> recording.remove(answer.child()));
        if (answer.lsn() != 0) {
            findings.onSplit(answer.group(), answer.child(), context.nowNanos());
            declined.remove(answer.group());
            context.descriptions().halve(answer.group(), answer.child(), context.nowNanos());
            context.eventLog()
                    .logGroup(answer.group(), "the partition is split for " + open.get().reason());
            return;
        }
        if (!answer.obstacle().isEmpty() && !answer.obstacle().equals(obstacle(answer.group()))) {
            context.eventLog()
                    .logGroup(
                            answer.group(), "the partition is not split yet: " + answer.obstacle());
        }
        declined.put(answer.group(), new Declined(answer.obstacle(), context.nowNanos()));
    }

    private static Optional<PlannedSplit> planOf(SplitDecided answer, TableRecord record) {
        return record.splits().stream()
                .filter(split -> split.child().equals(answer.child()))
                .findAny();
    }

    /**
     * Allocates the child's identifier and stores the plan. A failed plan is requested again later.
     */
    private final class PlanTask implements ChangeQueue.Task {
        private final SplitRequest request;

        PlanTask(SplitRequest request) {
            this.request = request;
        }

        @Override
        public void start() {
            ClusterRecords records = context.records();
            Optional<PlannedSplit> split = plan(request);
            if (split.isEmpty()) {
                end();
                return;
            }
            int given =
                    Math.toIntExact(
                            split.get().child().value() + 1 - records.counters().nextGroup());
            records.allocate(
                    records.counters().after(0, given),
                    commit -> ifDone(commit, () -> store(split.get())));
        }

        private void store(PlannedSplit split) {
            TableRecord before = context.tables().find(request.table()).orElseThrow();
            TableRecord after =
                    before.withSplits(
                            Stream.concat(before.splits().stream(), Stream.of(split)).toList());
            context.tables()
                    .replace(
                            before,
                            after,
                            commit ->
                                    ifDone(
                                            commit,
                                            () -> {
                                                context.changed(after);
                                                ask(after, split);
                                                end();
                                            }));
        }

        private void ifDone(Commit commit, Runnable then) {
            if (commit == Commit.DONE) {
                then.run();
            } else {
                context.reload(commit, this::end);
            }
        }

        private void end() {
            planned--;
            context.changeQueue().finished();
        }
    }
}
