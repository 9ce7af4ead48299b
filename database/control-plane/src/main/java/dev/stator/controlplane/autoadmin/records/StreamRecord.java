package dev.stator.controlplane.autoadmin.records;

import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableSettings;
import dev.stator.protocol.streams.StreamBounds;
import dev.stator.protocol.streams.StreamDescriptor;
import dev.stator.protocol.streams.StreamName;
import dev.stator.protocol.streams.StreamShardSequence;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Auto-admin's record of one stream of a table.
 *
 * @param settings enabled until the stream is disabled or its table is deleted
 * @param createdAtMillis the time of creation, since 1970
 * @param endedAtMillis when all partitions knew that the stream is disabled; null until then
 * @param bounds the stream shards of each partition, in the order of the partitions; empty until
 *     all partitions know the stream
 * @param hasEnds whether its table is deleted, and each replica tells the change log where it ends
 */
public record StreamRecord(
        TableSettings.Stream settings,
        long createdAtMillis,
        @Nullable Long endedAtMillis,
        List<StreamShardSequence> bounds,
        StreamResource resource,
        boolean hasEnds) {
    public StreamRecord {
        bounds = List.copyOf(bounds);
    }

    /** A stream of a table that exists. */
    public StreamRecord(
            TableSettings.Stream settings,
            long createdAtMillis,
            @Nullable Long endedAtMillis,
            List<StreamShardSequence> bounds,
            StreamResource resource) {
        this(settings, createdAtMillis, endedAtMillis, bounds, resource, false);
    }

    static StreamRecord created(TableSettings.Stream settings, long nowMillis) {
        return new StreamRecord(settings, nowMillis, null, List.of(), StreamResource.NONE);
    }

    public String label() {
        return settings.label();
    }

    /** Returns whether all partitions know that the stream has begun or, if disabled, has ended. */
    public boolean isConfirmed() {
        return settings.enabled() ? !bounds.isEmpty() : endedAtMillis != null;
    }

    StreamRecord disabled() {
        return new StreamRecord(
                new TableSettings.Stream(false, settings.viewType(), settings.label()),
                createdAtMillis,
                endedAtMillis,
                bounds,
                resource,
                hasEnds);
    }

    StreamRecord withEnds() {
        return new StreamRecord(settings, createdAtMillis, endedAtMillis, bounds, resource, true);
    }

    /**
     * Returns the bounds for a partition that does not answer: the stream keeps all that it wrote.
     */
    public StreamBounds unreportedBounds(int partition) {
        long since = partition < bounds.size() ? bounds.get(partition).last().sinceLsn() : 0;
        return new StreamBounds(label(), since, StreamBounds.UNKNOWN_END);
    }

    /** Returns the stream after all partitions have reported these bounds of their last shards. */
    StreamRecord confirmed(List<StreamBounds> known, long nowMillis) {
        if (isConfirmed()) {
            return this;
        }
        List<StreamShardSequence> sequences = new ArrayList<>();
        for (int i = 0; i < known.size(); i++) {
            sequences.add(
                    i < bounds.size()
                            ? bounds.get(i).with(known.get(i), nowMillis)
                            : StreamShardSequence.first(known.get(i), createdAtMillis));
        }
        return new StreamRecord(
                settings,
                createdAtMillis,
                settings.enabled() ? null : nowMillis,
                sequences,
                resource,
                hasEnds);
    }

    /**
     * Returns the stream after some partitions have reported their last shards.
     *
     * @param table the table of the stream
     */
    StreamRecord with(Map<GroupId, StreamBounds> reported, TableDescriptor table, long nowMillis) {
        if (endedAtMillis != null) {
            return this;
        }
        List<StreamShardSequence> sequences = new ArrayList<>(bounds);
        for (int i = 0; i < sequences.size(); i++) {
            StreamBounds last = reported.get(new GroupId(table.partitions().get(i).groupId()));
            if (last != null && last.label().equals(label())) {
                sequences.set(i, sequences.get(i).with(last, nowMillis));
            }
        }
        return with(sequences);
    }

    /** Returns the open stream shard of the partition at this index, if it has one. */
    public Optional<StreamBounds> openStreamShard(int partition) {
        return bounds.isEmpty() || !bounds.get(partition).isOpen()
                ? Optional.empty()
                : Optional.of(
                        new StreamBounds(
                                label(),
                                bounds.get(partition).last().sinceLsn(),
                                StreamBounds.OPEN));
    }

    /**
     * Returns the stream after a split of the partition at this index: its open shard gets two
     * children.
     */
    StreamRecord split(int partition, GroupId parent, long lsn, long nowMillis) {
        if (bounds.isEmpty()) {
            return this;
        }
        List<StreamShardSequence> sequences = new ArrayList<>(bounds);
        StreamShardSequence child = StreamShardSequence.NONE;
        if (sequences.get(partition).isOpen()) {
            sequences.set(
                    partition,
                    sequences
                            .get(partition)
                            .with(new StreamBounds(label(), lsn, StreamBounds.OPEN), nowMillis));
            child = sequences.get(partition).branch(parent.value());
        }
        sequences.add(partition + 1, child);
        return with(sequences);
    }

    /**
     * Returns the part of the stream that is still readable; empty if none is.
     *
     * @param table the table of the stream
     * @param sinceMillis records from before this time have expired
     */
    public Optional<StreamRecord> since(long sinceMillis, TableDescriptor table) {
        if (endedAtMillis != null && endedAtMillis <= sinceMillis) {
            return Optional.empty();
        }
        List<StreamShardSequence> sequences = new ArrayList<>();
        for (int i = 0; i < bounds.size(); i++) {
            PartitionDescriptor partition = table.partitions().get(i);
            sequences.add(bounds.get(i).withoutEnded(partition.groupId(), sinceMillis));
        }
        return Optional.of(with(sequences));
    }

    StreamRecord with(List<StreamShardSequence> sequences) {
        return new StreamRecord(
                settings, createdAtMillis, endedAtMillis, sequences, resource, hasEnds);
    }

    public StreamRecord with(StreamResource changed) {
        return new StreamRecord(settings, createdAtMillis, endedAtMillis, bounds, changed, hasEnds);
    }

    /** Returns the time in the id of the stream's youngest shard. */
    public long lastOpenedAtMillis() {
        return bounds.stream()
                .flatMap(sequence -> sequence.openings().stream())
                .mapToLong(StreamShardSequence.Opening::atMillis)
                .reduce(createdAtMillis, Math::max);
    }

    public StreamDescriptor describe(TableDescriptor table) {
        return new StreamDescriptor(table, settings, createdAtMillis, bounds);
    }

    public StreamName name(TableDescriptor table) {
        return new StreamName(table.name(), label());
    }
}
