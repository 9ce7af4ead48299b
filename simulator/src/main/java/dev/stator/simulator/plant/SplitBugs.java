package dev.stator.simulator.plant;

import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.SplitMessage;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** Planted bugs of splits. */
final class SplitBugs {
    /** The number of entries by which a split is misplaced. */
    private static final int ENTRIES = 10;

    private SplitBugs() {}

    /** A parent's last write to a key of its child comes to the store again, some entries later. */
    static final class AppliesOutOfRange implements ShardInterceptor {
        private final Map<Long, NavigableMap<PlacementKey, StoreWrite>> written = new HashMap<>();

        @Override
        public StoreBatch stored(StoreBatch batch) {
            if (batch.appliedLsn() <= 0) {
                return batch;
            }
            NavigableMap<PlacementKey, StoreWrite> items =
                    written.computeIfAbsent(batch.groupId(), _ -> new TreeMap<>());
            batch.writes().stream()
                    .filter(write -> StoreKey.isItem(write.key()))
                    .forEach(write -> items.put(StoreKey.placementKey(write.key()), write));
            List<StoreWrite> writes = new ArrayList<>(batch.writes());
            PartitionState.decode(batch.state())
                    .splits()
                    .last()
                    .filter(split -> batch.appliedLsn() == split.lsn() + ENTRIES)
                    .map(split -> items.ceilingEntry(split.range().from()))
                    .ifPresent(late -> writes.add(late.getValue()));
            return new StoreBatch(
                    batch.groupId(),
                    batch.appliedLsn(),
                    batch.state(),
                    writes,
                    batch.rangeDeletes(),
                    batch.logged(),
                    batch.child(),
                    batch.entryBytes());
        }
    }

    /** A parent answers a read of its child's key with the item as it has last written it. */
    static final class ServesFromBoth implements ShardInterceptor {
        private final Map<GroupKey, StoreWrite> written = new HashMap<>();
        private final Map<CallKey, GroupKey> asked = new HashMap<>();

        private record GroupKey(long group, PlacementKey key) {}

        private record CallKey(Address from, long id) {}

        @Override
        public StoreBatch stored(StoreBatch batch) {
            batch.writes().stream()
                    .filter(write -> StoreKey.isItem(write.key()))
                    .forEach(write ->
                            written.put(
                                    new GroupKey(
                                            batch.groupId(), StoreKey.placementKey(write.key())),
                                    write));
            return batch;
        }

        @Override
        public Optional<Envelope> arriving(Envelope envelope) {
            if (envelope.message()
                    instanceof
                    Message.PartitionCall(
                            long id,
                            GroupId group,
                            PartitionRequest.Get get,
                            var _)) {
                asked.put(new CallKey(envelope.from(), id), new GroupKey(group.value(), get.key()));
            }
            return Optional.of(envelope);
        }

        @Override
        public Envelope leaving(Envelope envelope) {
            if (!(envelope.message() instanceof Message.PartitionAnswer(long id, var answer))) {
                return envelope;
            }
            GroupKey groupKey = asked.remove(new CallKey(envelope.to(), id));
            if (answer instanceof PartitionResponse.Moved
                    && written.get(groupKey) instanceof StoreWrite.Put put) {
                StoredItem item = StoredItem.parse(put.value());
                PartitionResponse got =
                        new PartitionResponse.Got(Optional.of(item.item()), item.sizeBytes());
                return new Envelope(
                        envelope.from(), envelope.to(), new Message.PartitionAnswer(id, got));
            }
            return envelope;
        }
    }

    /** A child omits the stream records of the first entries after its split. */
    static final class SkipsRecords implements ShardInterceptor {
        private final Map<Long, Long> firstLsns = new HashMap<>();

        @Override
        public StoreBatch stored(StoreBatch batch) {
            batch.child().ifPresent(child -> firstLsns.put(child.groupId(), child.appliedLsn()));
            return batch;
        }

        @Override
        public Optional<Envelope> arriving(Envelope envelope) {
            if (envelope.message()
                            instanceof
                            Message.PartitionCall(
                                    long id,
                                    GroupId group,
                                    PartitionRequest.ReadChanges read,
                                    var _)
                    && firstLsns.getOrDefault(group.value(), -1L) == read.afterLsn()) {
                var later =
                        new PartitionRequest.ReadChanges(
                                read.afterLsn() + ENTRIES,
                                read.untilLsn(),
                                read.bounds(),
                                read.ofAnyNode(),
                                0,
                                read.isStrict(),
                                read.ofWrites());
                return Optional.of(
                        new Envelope(
                                envelope.from(),
                                envelope.to(),
                                new Message.PartitionCall(id, group, later)));
            }
            return Optional.of(envelope);
        }
    }

    /** A parent reports too early an LSN for its split to auto-admin. */
    static final class RepeatsRecords implements ShardInterceptor {
        @Override
        public Envelope leaving(Envelope envelope) {
            return envelope.message()
                                    instanceof
                                    SplitMessage.SplitDecided(
                                            var group,
                                            var child,
                                            long lsn,
                                            var problem)
                            && lsn > 2 * ENTRIES
                    ? new Envelope(
                            envelope.from(),
                            envelope.to(),
                            new SplitMessage.SplitDecided(group, child, lsn - ENTRIES, problem))
                    : envelope;
        }
    }
}
