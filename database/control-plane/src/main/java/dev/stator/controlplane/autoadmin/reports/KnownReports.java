package dev.stator.controlplane.autoadmin.reports;

import dev.stator.protocol.messages.MetadataMessage.GroupContents;
import dev.stator.protocol.messages.MetadataMessage.GroupProgress;
import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.protocol.partitions.GroupRanges;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;

/**
 * The latest report of each group's leader. Storage nodes repeat their reports without end, so a
 * report that is not repeated for a while belongs to a deleted group, and is forgotten. A report of
 * an earlier leader never replaces that of a later one.
 */
public final class KnownReports<R> {
    /** A report lives for at least this long, and for at most twice as long. */
    public static final long GENERATION_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final Function<R, GroupId> group;
    private final ToLongFunction<R> ballotRound;

    /** Returns an equivalent report that takes less memory. */
    private final UnaryOperator<R> compact;

    private final GroupMap<R> reports = new GroupMap<>();

    /** The groups that have last reported in this generation, and in the one before. */
    private GroupSet young = new GroupSet();

    private GroupSet old = new GroupSet();
    private long generationEndsNanos;
    private boolean begun;

    private KnownReports(
            Function<R, GroupId> group, ToLongFunction<R> ballotRound, UnaryOperator<R> compact) {
        this.compact = compact;
        this.group = group;
        this.ballotRound = ballotRound;
    }

    /** Returns an empty set of reports on leaders and members. */
    public static KnownReports<GroupRoute> ofRoutes() {
        Map<NodeId, NodeId> nodes = new HashMap<>();
        Map<Member, Member> members = new HashMap<>();
        return new KnownReports<>(
                GroupRoute::group,
                GroupRoute::ballotRound,
                route ->
                        new GroupRoute(
                                route.group(),
                                nodes.computeIfAbsent(route.leader(), same -> same),
                                route.members().stream()
                                        .map(member ->
                                                members.computeIfAbsent(member, same -> same))
                                        .toList(),
                                route.ballotRound()));
    }

    /** Returns an empty set of reports on the counts of items and bytes. */
    public static KnownReports<GroupContents> ofContents() {
        return new KnownReports<>(GroupContents::group, GroupContents::ballotRound, same -> same);
    }

    /** Returns an empty set of reports on how far members lag behind. */
    public static KnownReports<GroupProgress> ofProgress() {
        return new KnownReports<>(
                GroupProgress::group,
                GroupProgress::ballotRound,
                reported ->
                        reported.missingEntries().values().stream()
                                        .allMatch(entries -> entries == 0)
                                ? new GroupProgress(
                                        reported.group(),
                                        reported.ballotRound(),
                                        Collections.emptySortedMap())
                                : reported);
    }

    /** Takes a report, and returns the one that was known before. */
    public Optional<R> put(R report, long nowNanos) {
        if (!begun || generationEndsNanos - nowNanos <= 0) {
            begun = true;
            generationEndsNanos = nowNanos + GENERATION_NANOS;
            old.after(ReplicaIndex.START).forEach(reports::remove);
            old = young;
            young = new GroupSet();
        }
        GroupId of = group.apply(report);
        old.remove(of);
        young.add(of);
        R known = reports.get(of);
        if (known == null
                || (ballotRound.applyAsLong(report) >= ballotRound.applyAsLong(known)
                        && !report.equals(known))) {
            R latest = compact.apply(report);
            if (!latest.equals(known)) {
                reports.put(of, latest);
            }
        }
        return Optional.ofNullable(known);
    }

    public void forget(GroupRanges ended) {
        for (GroupRanges.Range range : ended.ranges()) {
            for (GroupSet generation : List.of(young, old)) {
                generation
                        .after(new GroupId(range.first() - 1))
                        .takeWhile(each -> each.compareTo(new GroupId(range.last())) <= 0)
                        .forEach(each -> {
                            generation.remove(each);
                            reports.remove(each);
                        });
            }
        }
    }

    public Optional<R> find(GroupId of) {
        return Optional.ofNullable(reports.get(of));
    }
}
