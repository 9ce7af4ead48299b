package dev.stator.controlplane.autoadmin;

import dev.stator.model.table.TableDefinition;
import dev.stator.model.table.TableSettings;
import dev.stator.protocol.messages.IndexMessage.DefineTable;
import dev.stator.protocol.messages.IndexMessage.EndStreamShard;
import dev.stator.protocol.streams.StreamBounds;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What the partitions of a small world know of their tables, as their logs would hold it. */
public final class DefinedPartitions {
    record Known(long version, TableDefinition definition, Optional<StreamBounds> stream) {}

    private final TreeMap<GroupId, Known> partitions = new TreeMap<>();

    /** The LSNs at which each partition has closed a stream shard and opened its successor. */
    public final TreeMap<GroupId, List<Long>> ends = new TreeMap<>();

    private long lsn;

    Optional<Known> find(GroupId group) {
        return Optional.ofNullable(partitions.get(group));
    }

    /** Only a later version replaces what is known. */
    Known define(DefineTable define) {
        Known before = partitions.get(define.group());
        if (before != null && before.version() >= define.version()) {
            return before;
        }
        Known known =
                new Known(
                        define.version(),
                        define.definition(),
                        bounds(before, define.definition().stream()));
        partitions.put(define.group(), known);
        return known;
    }

    /** The child knows what its parent knew. The table has no stream. */
    void split(GroupId parent, GroupId child) {
        find(parent).ifPresent(known -> partitions.put(child, known));
    }

    /** Begins another shard where the partition has none after the one that is to end. */
    Known endStreamShard(EndStreamShard end) {
        Known before = partitions.get(end.group());
        if (before == null) {
            throw new AssertionError("not defined: " + end);
        }
        StreamBounds present = new StreamBounds(end.label(), end.sinceLsn(), StreamBounds.OPEN);
        if (!before.stream().equals(Optional.of(present))) {
            return before;
        }
        StreamBounds next = new StreamBounds(end.label(), ++lsn, StreamBounds.OPEN);
        Known known = new Known(before.version(), before.definition(), Optional.of(next));
        partitions.put(end.group(), known);
        ends.computeIfAbsent(end.group(), _ -> new ArrayList<>()).add(lsn);
        return known;
    }

    private Optional<StreamBounds> bounds(
            @Nullable Known before, TableSettings.@Nullable Stream stream) {
        if (stream == null) {
            return Optional.empty();
        }
        long now = ++lsn;
        StreamBounds known = before == null ? null : before.stream().orElse(null);
        if (known == null || !known.label().equals(stream.label())) {
            return Optional.of(
                    new StreamBounds(
                            stream.label(), now, stream.enabled() ? StreamBounds.OPEN : now));
        }
        return Optional.of(
                known.isOpen() && !stream.enabled()
                        ? new StreamBounds(stream.label(), known.sinceLsn(), now)
                        : known);
    }
}
