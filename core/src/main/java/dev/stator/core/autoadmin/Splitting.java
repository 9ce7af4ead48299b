package dev.stator.core.autoadmin;

import dev.stator.core.autoadmin.SplitPlanning.Wish;
import dev.stator.core.wire.Address;
import dev.stator.core.wire.FeatureLevel;
import dev.stator.core.wire.SplitMessage;
import dev.stator.core.wire.SplitMessage.SplitDecided;
import dev.stator.core.wire.SplitMessage.SplitPartition;
import dev.stator.core.wire.SplitMessage.TableView;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableStatus;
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
 * Has partitions split.
 *
 * <pre>
 * wanted ──► PLANNED: in the table's record, with the child's identifier; the leader is asked
 *               │ the parent's log has made it, or declined it for good
 *               ▼
 *            the record has the child, or has the plan no more
 * </pre>
 *
 * A plan is stored before anybody hears of it, and goes only by the word of the parent's log. So
 * the record names every group that there may be, whoever leads the system group.
 */
final class Splitting {
    /** Splits that are under way at a time. */
    static final int SPLITS_MAX = 8;

    /** Of a table and its indexes together. */
    static final int PARTITIONS_MAX = 8_192;

    /** For how long a partition that has declined is left alone. */
    static final long REST_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long LOOK_EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Tenure tenure;
    private final SplitPlanning planning;
    private final Findings findings = new Findings();

    /** Tables that have plans, or lack partitions. */
    private final SortedSet<TableId> tables = new TreeSet<>();

    private final Map<GroupId, Declined> declined = new TreeMap<>();

    /** Children whose splits are decided, and on their way into the record. */
    private final Set<GroupId> noting = new TreeSet<>();

    private int planned;
    private long lookAtNanos;

    private record Declined(String obstacle, long atNanos) {}

    Splitting(Tenure tenure) {
        this.tenure = tenure;
        this.planning = new SplitPlanning(tenure);
        this.lookAtNanos = tenure.nowNanos();
    }

    Findings findings() {
        return findings;
    }

    /** Why the partition has declined to split lately; empty where it has not. */
    String obstacle(GroupId group) {
        Declined last = declined.get(group);
        return last == null ? "" : last.obstacle();
    }

    boolean isQuiet() {
        return planned == 0
                && tables.stream()
                        .flatMap(table -> tenure.records().find(table).stream())
                        .allMatch(record -> record.splits().isEmpty());
    }

    /** The table is stored as this record. */
    void changed(TableRecord record) {
        if (record.splits().isEmpty() && planning.aheadOfDemand(record).isEmpty()) {
            tables.remove(record.id());
        } else {
            tables.add(record.id());
        }
    }

    /** To be called with every tick, once all tables are known. */
    void advance() {
        long nowNanos = tenure.nowNanos();
        if (lookAtNanos - nowNanos > 0 || tenure.records().level() < FeatureLevel.SPLITS) {
            return;
        }
        lookAtNanos = nowNanos + LOOK_EVERY_NANOS;
        declined.values().removeIf(last -> nowNanos - last.atNanos() >= Findings.FRESH_NANOS);
        tables.removeIf(table -> tenure.records().find(table).isEmpty());
        List<Wish> wishes = new ArrayList<>();
        findings.takeWanted(nowNanos)
                .forEach(finding -> planning.of(finding).ifPresent(wishes::add));
        int underWay = 0;
        for (TableId table : tables) {
            TableRecord record = tenure.records().find(table).orElseThrow();
            record.splits().forEach(split -> ask(record, split));
            underWay += (int) record.splits().stream().filter(this::hasLeader).count();
            wishes.addAll(planning.aheadOfDemand(record));
        }
        for (Wish wish : wishes) {
            if (underWay + planned < SPLITS_MAX
                    && !rests(wish.parent())
                    && plan(wish).isPresent()) {
                planned++;
                tenure.records().submit(new PlanTask(wish));
            }
        }
    }

    /** One that has none holds up no other. */
    private boolean hasLeader(PlannedSplit split) {
        return tenure.routes()
                .find(split.parent())
                .filter(route -> !tenure.feed().isAway(route.leader()))
                .isPresent();
    }

    private boolean rests(GroupId group) {
        Declined last = declined.get(group);
        return last != null && tenure.nowNanos() - last.atNanos() < REST_NANOS;
    }

    private Optional<PlannedSplit> plan(Wish wish) {
        GroupId child = wish.parent().inSameShardFrom(tenure.records().counters().nextGroup());
        return tenure.records()
                .find(wish.table())
                .flatMap(record -> planning.plan(wish, record, child));
    }

    private void ask(TableRecord record, PlannedSplit split) {
        int place = split.placeIn(record.table().partitions());
        if (place < 0 && split.placeIn(record.table().allPartitions()) < 0) {
            note(
                    record.id(),
                    new SplitDecided(split.parent(), split.child(), 0, "its index is gone"));
            return;
        }
        // A stream that ends with its table does so once no router writes any more, not with this.
        long version = record.status() == TableStatus.DELETING ? 0 : record.version();
        Optional<TableView> view =
                place < 0
                        ? Optional.empty()
                        : Optional.of(
                                new TableView(
                                        version,
                                        record.definition(),
                                        record.streams().stream()
                                                .flatMap(stream -> stream.openShard(place).stream())
                                                .findAny()));
        tenure.routes()
                .find(split.parent())
                .ifPresent(route ->
                        tenure.send(
                                Address.storage(route.leader()),
                                new SplitPartition(
                                        split.parent(),
                                        split.child(),
                                        split.key(),
                                        split.first(),
                                        view)));
    }

    void told(NodeId node, SplitMessage message) {
        switch (message) {
            case SplitMessage.FindingsTold(var told) ->
                    told.forEach(finding -> findings.take(node, finding, tenure.nowNanos()));
            case SplitDecided answer ->
                    tenure.records()
                            .tableOf(answer.group())
                            .ifPresent(table -> note(table, answer));
            case SplitPartition _, SplitMessage.HostChild _ ->
                    throw new IllegalArgumentException("not for auto-admin: " + message);
        }
    }

    private void note(TableId table, SplitDecided answer) {
        Optional<PlannedSplit> open =
                tenure.records().find(table).flatMap(record -> planOf(answer, record));
        if (open.isEmpty() || !noting.add(answer.child())) {
            return;
        }
        tenure.change(
                table,
                record ->
                        planOf(answer, record)
                                .map(split ->
                                        answer.lsn() == 0
                                                ? record.without(split)
                                                : record.split(
                                                        split, answer.lsn(), tenure.wallMillis())),
                () -> noting.remove(answer.child()));
        if (answer.lsn() != 0) {
            findings.forget(answer.group());
            declined.remove(answer.group());
            tenure.descriptions().halve(answer.group(), answer.child(), tenure.nowNanos());
            tenure.journal()
                    .noteGroup(answer.group(), "the partition is split for " + open.get().reason());
            return;
        }
        if (!answer.obstacle().isEmpty() && !answer.obstacle().equals(obstacle(answer.group()))) {
            tenure.journal()
                    .noteGroup(
                            answer.group(), "the partition is not split yet: " + answer.obstacle());
        }
        declined.put(answer.group(), new Declined(answer.obstacle(), tenure.nowNanos()));
    }

    private static Optional<PlannedSplit> planOf(SplitDecided answer, TableRecord record) {
        return record.splits().stream()
                .filter(split -> split.child().equals(answer.child()))
                .findAny();
    }

    /** Gives the child an identifier, and stores the plan. What fails is wanted again later. */
    private final class PlanTask implements TableRecords.Task {
        private final Wish wish;

        PlanTask(Wish wish) {
            this.wish = wish;
        }

        @Override
        public void start() {
            TableRecords records = tenure.records();
            Optional<PlannedSplit> split = plan(wish);
            if (split.isEmpty()) {
                end();
                return;
            }
            int given =
                    Math.toIntExact(
                            split.get().child().value() + 1 - records.counters().nextGroup());
            records.write(
                    records.counters().after(0, given),
                    commit -> ifDone(commit, () -> store(split.get())));
        }

        private void store(PlannedSplit split) {
            TableRecord before = tenure.records().find(wish.table()).orElseThrow();
            TableRecord after =
                    before.withSplits(
                            Stream.concat(before.splits().stream(), Stream.of(split)).toList());
            tenure.records()
                    .replace(
                            before,
                            after,
                            commit ->
                                    ifDone(
                                            commit,
                                            () -> {
                                                tenure.changed(after);
                                                ask(after, split);
                                                end();
                                            }));
        }

        private void ifDone(TableRecords.Commit commit, Runnable then) {
            if (commit == TableRecords.Commit.DONE) {
                then.run();
            } else {
                tenure.reload(this::end);
            }
        }

        private void end() {
            planned--;
            tenure.records().finished();
        }

        @Override
        public void abandon() {}
    }
}
