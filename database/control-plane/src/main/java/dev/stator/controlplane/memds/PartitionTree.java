package dev.stator.controlplane.memds;

import dev.stator.controlplane.memds.PerkleTree.Entry;
import dev.stator.model.Bytes;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.messages.MetadataMessage.Branch;
import dev.stator.protocol.messages.MetadataMessage.CommittedSplit;
import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.protocol.messages.MetadataMessage.PartitionRoute;
import dev.stator.protocol.messages.MetadataMessage.PartitionSelector;
import dev.stator.replication.GroupId;
import dev.stator.replication.Invariants;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The partitions of all tables and indexes: a Perkle tree of {@linkplain PartitionBlock blocks}, by
 * owner and first key.
 *
 * <p>A block begins with the first partition that is known of an owner, and with each one whose
 * group has a certain hash. So the blocks follow from the partitions alone, and two trees with the
 * same partitions have the same digests, in whatever order these were added.
 */
final class PartitionTree {
    /**
     * The average number of partitions in a block. Smaller blocks cost memory; larger ones make
     * changes and repairs slower.
     */
    private static final int BLOCK_PARTITIONS = 64;

    private final PartitionCodec codec = new PartitionCodec();
    private final GroupIndex groups = new GroupIndex();
    private final RecentRoutes recent = new RecentRoutes();
    private PerkleTree<PartitionBlock> blocks = PerkleTree.empty(PartitionBlock::content);
    private long lastGroup;

    /** Returns the highest group identifier that was ever added; zero before the first. */
    long lastGroup() {
        return lastGroup;
    }

    /**
     * Returns the route of the selected partition; empty also if that partition has not arrived
     * yet.
     */
    Optional<PartitionRoute> find(TableId owner, PartitionSelector selector) {
        return switch (selector) {
            case PartitionSelector.At(PlacementKey key) -> at(owner, key);
            case PartitionSelector.Below(Optional<PlacementKey> key) when key.isPresent() ->
                    below(owner, key.get(), false).filter(route -> reaches(route, key.get()));
            case PartitionSelector.Below _ ->
                    last(owner).filter(route -> route.range().to() == null);
        };
    }

    private Optional<PartitionRoute> at(TableId owner, PlacementKey key) {
        PartitionRoute known = recent.find(blocks, owner, key);
        if (known != null) {
            return Optional.of(known);
        }
        Optional<PartitionRoute> found =
                below(owner, key, true).filter(route -> route.range().contains(key));
        found.ifPresent(route -> recent.put(owner, key, route));
        return found;
    }

    private static boolean reaches(PartitionRoute route, PlacementKey key) {
        PlacementKey to = route.range().to();
        return to == null || key.compareTo(to) <= 0;
    }

    private Optional<PartitionRoute> below(TableId owner, PlacementKey key, boolean inclusive) {
        Bytes sought = key(owner, key);
        Entry<PartitionBlock> found =
                of(owner, inclusive ? blocks.floor(sought) : blocks.lower(sought));
        if (found == null) {
            return Optional.empty();
        }
        PartitionBlock block = found.value();
        return Optional.of(codec.route(block.encoded(block.countBelow(key, inclusive) - 1)));
    }

    private Optional<PartitionRoute> last(TableId owner) {
        Bytes next = prefix(new TableId(owner.value() + 1));
        return Optional.ofNullable(of(owner, blocks.lower(next)))
                .map(Entry::value)
                .map(block -> codec.route(block.encoded(block.size() - 1)));
    }

    /** Returns the group's partition; empty if the group does not belong to that owner. */
    Optional<PartitionDescriptor> find(TableId owner, GroupId group) {
        return Optional.ofNullable(of(owner, blockOf(group)))
                .map(Entry::value)
                .map(block -> decode(block, block.positionOf(group.value())).partition());
    }

    private @Nullable Entry<PartitionBlock> blockOf(GroupId group) {
        Bytes key = groups.get(group.value());
        return key == null ? null : blocks.floor(key);
    }

    /** Returns the owner's partitions in the order of their ranges. */
    List<KnownPartition> all(TableId owner) {
        List<KnownPartition> all = new ArrayList<>();
        blocks.prefix(prefix(owner)).forEach(block -> all.addAll(decode(block.value())));
        return all;
    }

    long count(TableId owner) {
        long count = 0;
        for (Entry<PartitionBlock> block : blocks.prefix(prefix(owner))) {
            count += block.value().size();
        }
        return count;
    }

    /**
     * Adds a partition, or changes the one with its first key, whose leader stays known. Ranges
     * only shrink, so of two ends the lower one is the newer.
     *
     * @return whether the tree has changed
     */
    boolean put(TableId owner, PartitionDescriptor partition) {
        lastGroup = Math.max(lastGroup, partition.groupId());
        PlacementKey from = partition.range().from();
        Bytes key = key(owner, from);
        Entry<PartitionBlock> floor = of(owner, blocks.floor(key));
        if (floor == null) {
            prepend(owner, key, partition);
            return true;
        }
        PartitionBlock block = floor.value();
        int position = block.countBelow(from, true);
        KnownPartition before = decode(block, position - 1);
        if (!before.partition().range().from().equals(from)) {
            insert(floor, position, key, partition);
            return true;
        }
        Invariants.check(
                before.partition().groupId() == partition.groupId(),
                "a first key went to another group",
                before.partition().groupId(),
                partition.groupId());
        KeyRange range = before.partition().range();
        PartitionDescriptor merged =
                range.contains(partition.range()) ? partition : within(range, partition);
        if (before.partition().equals(merged)) {
            return false;
        }
        replace(floor, position - 1, new KnownPartition(merged, before.report()));
        return true;
    }

    /**
     * Applies a split if the tree has the parent as it was right before the split. Otherwise the
     * split is already applied, or an earlier one is missing, whose keys would be left without a
     * partition.
     */
    void put(CommittedSplit split) {
        TableId owner = split.child().owner();
        PartitionDescriptor child = split.child().partition();
        KeyRange upper = child.range();
        boolean isNext =
                find(owner, new PartitionSelector.Below(Optional.ofNullable(upper.to())))
                        .filter(last -> last.group().equals(split.parent()))
                        .map(PartitionRoute::range)
                        .filter(range -> Objects.equals(range.to(), upper.to()))
                        .filter(range -> range.from().compareTo(upper.from()) < 0)
                        .isPresent();
        if (isNext) {
            PartitionDescriptor parent = find(owner, split.parent()).orElseThrow();
            put(owner, within(new KeyRange(parent.range().from(), upper.from()), parent));
            put(owner, child);
        }
    }

    private static PartitionDescriptor within(KeyRange range, PartitionDescriptor partition) {
        return new PartitionDescriptor(
                partition.partitionId(), range, partition.groupId(), partition.members());
    }

    /** Returns whether every key of the owner is in a partition that is known. */
    boolean coversAllKeys(TableId owner) {
        PlacementKey next = PlacementKey.FIRST;
        for (KnownPartition known : all(owner)) {
            if (!known.partition().range().from().equals(next)) {
                return false;
            }
            next = known.partition().range().to();
        }
        return next == null;
    }

    /** Adds a partition below all known partitions of the owner. */
    private void prepend(TableId owner, Bytes key, PartitionDescriptor partition) {
        Entry<PartitionBlock> next = of(owner, blocks.higher(key));
        PartitionBlock rest = PartitionBlock.empty(owner);
        if (next != null && !beginsBlock(next.value().group(0))) {
            rest = next.value();
            blocks = blocks.without(next.key());
        }
        add(key, rest.with(0, 0, new KnownPartition(partition, null), codec));
    }

    private void insert(
            Entry<PartitionBlock> into, int position, Bytes key, PartitionDescriptor partition) {
        PartitionBlock grown =
                into.value().with(position, position, new KnownPartition(partition, null), codec);
        if (beginsBlock(partition.groupId())) {
            List<PartitionBlock> parts = grown.splitAt(position, codec);
            blocks = blocks.with(into.key(), parts.getFirst());
            add(key, parts.getLast());
        } else {
            blocks = blocks.with(into.key(), grown);
            groups.put(partition.groupId(), into.key());
        }
    }

    private static boolean beginsBlock(long group) {
        return GroupIndex.spread(group) % BLOCK_PARTITIONS == 0;
    }

    private void add(Bytes key, PartitionBlock block) {
        blocks = blocks.with(key, block);
        for (int i = 0; i < block.size(); i++) {
            groups.put(block.group(i), key);
        }
    }

    private void replace(Entry<PartitionBlock> in, int position, KnownPartition changed) {
        blocks = blocks.with(in.key(), in.value().with(position, position + 1, changed, codec));
    }

    /**
     * Stores a leader's report, unless a later leader has reported.
     *
     * @param isFresh whether it is newer than any stored report of the same leader
     */
    void put(GroupRoute report, boolean isFresh) {
        Entry<PartitionBlock> block = blockOf(report.group());
        if (block == null) {
            return;
        }
        int position = block.value().positionOf(report.group().value());
        KnownPartition before = decode(block.value(), position);
        GroupRoute known = before.report();
        if (known == null
                || report.ballotRound() > known.ballotRound()
                || (isFresh
                        && report.ballotRound() == known.ballotRound()
                        && !report.equals(known))) {
            replace(block, position, new KnownPartition(before.partition(), report));
        }
    }

    void remove(TableId owner) {
        List<Entry<PartitionBlock>> gone = new ArrayList<>();
        blocks.prefix(prefix(owner)).forEach(gone::add);
        for (Entry<PartitionBlock> block : gone) {
            blocks = blocks.without(block.key());
            for (int i = 0; i < block.value().size(); i++) {
                groups.remove(block.value().group(i));
            }
        }
    }

    /** Returns the digest of the blocks whose keys begin with these bytes. */
    Bytes digest(Bytes prefix) {
        return blocks.digest(prefix);
    }

    /**
     * Collects the branches directly below a prefix, and the reported routes of the block at that
     * node, if it has one.
     */
    void expand(Bytes prefix, List<Branch> branches, List<GroupRoute> reports) {
        PerkleTree.Fork<PartitionBlock> fork = blocks.fork(prefix);
        fork.prefixes().forEach(below -> branches.add(new Branch(below, digest(below))));
        PartitionBlock block = fork.value();
        if (block != null) {
            for (KnownPartition known : decode(block)) {
                GroupRoute report = known.report();
                if (report != null) {
                    reports.add(report);
                }
            }
        }
    }

    private List<KnownPartition> decode(PartitionBlock block) {
        return IntStream.range(0, block.size()).mapToObj(i -> decode(block, i)).toList();
    }

    private KnownPartition decode(PartitionBlock block, int position) {
        return codec.decode(block.encoded(position));
    }

    /** Returns the block if it belongs to that owner, and null otherwise. */
    private static @Nullable Entry<PartitionBlock> of(
            TableId owner, @Nullable Entry<PartitionBlock> block) {
        return block != null && block.value().isOf(owner) ? block : null;
    }

    static Bytes prefix(TableId owner) {
        return key(owner, PlacementKey.FIRST);
    }

    private static Bytes key(TableId owner, PlacementKey key) {
        BinaryWriter writer = new BinaryWriter(Long.BYTES + key.bytes().size());
        writer.writeFixed64(owner.value());
        writer.writeRaw(key.bytes().unsafeArray());
        return Bytes.wrap(writer.finish());
    }
}
