package dev.stator.core.autoadmin.reports;

import dev.stator.core.wire.GroupRanges;
import dev.stator.core.wire.MetadataMessage.GroupContents;
import dev.stator.core.wire.MetadataMessage.GroupProgress;
import dev.stator.core.wire.MetadataMessage.GroupRoute;
import dev.stator.replication.GroupId;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ToLongFunction;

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
    private NavigableMap<GroupId, R> young = new TreeMap<>();
    private NavigableMap<GroupId, R> old = new TreeMap<>();
    private long generationEndsNanos;
    private boolean begun;

    private KnownReports(Function<R, GroupId> group, ToLongFunction<R> ballotRound) {
        this.group = group;
        this.ballotRound = ballotRound;
    }

    /** Returns an empty set of reports on leaders and members. */
    public static KnownReports<GroupRoute> ofRoutes() {
        return new KnownReports<>(GroupRoute::group, GroupRoute::ballotRound);
    }

    /** Returns an empty set of reports on the counts of items and bytes. */
    public static KnownReports<GroupContents> ofContents() {
        return new KnownReports<>(GroupContents::group, GroupContents::ballotRound);
    }

    /** Returns an empty set of reports on how far members lag behind. */
    public static KnownReports<GroupProgress> ofProgress() {
        return new KnownReports<>(GroupProgress::group, GroupProgress::ballotRound);
    }

    public void put(R report, long nowNanos) {
        if (!begun || generationEndsNanos - nowNanos <= 0) {
            begun = true;
            generationEndsNanos = nowNanos + GENERATION_NANOS;
            old = young;
            young = new TreeMap<>();
        }
        GroupId of = group.apply(report);
        R known = find(of).orElse(report);
        boolean later = ballotRound.applyAsLong(report) >= ballotRound.applyAsLong(known);
        young.put(of, later ? report : known);
    }

    public void forget(GroupRanges ended) {
        for (GroupRanges.Range range : ended.ranges()) {
            range.in(young).clear();
            range.in(old).clear();
        }
    }

    public Optional<R> find(GroupId of) {
        R report = young.get(of);
        return Optional.ofNullable(report != null ? report : old.get(of));
    }
}
