package dev.stator.consumers.globaltables;

import dev.stator.api.shapes.ShardIteratorType;
import dev.stator.consumers.globaltables.ReplicatorFixture.Call;
import dev.stator.consumers.streams.Cursor;
import dev.stator.model.Item;
import dev.stator.model.codec.BinaryReader;
import dev.stator.protocol.items.VersionedItem;
import dev.stator.protocol.messages.DerivedCodec;
import dev.stator.router.consumertable.ConsumerTable.ItemKey;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.globaltables.ProgressStore;
import dev.stator.router.operations.items.UpdateItemRequest;
import dev.stator.router.operations.streams.GetShardIteratorRequest;
import dev.stator.router.operations.streams.StreamPositions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks that each write reaches each peer, and the writes of one item in their order. The items
 * would converge without that, but the peer's stream and triggers would miss changes.
 *
 * <p>A write is <i>owed</i> to a peer until that has got it, or until its region looks for new
 * cursors: a pass then brings only the last write of each item.
 */
final class ArrivalChecker implements ReplicatorFixture.Observer {
    private final ReplicatorFixture fixture;

    /** By the names of the sender and the peer; the oldest comes first. */
    private final Map<String, Map<String, List<Owed>>> owed = new TreeMap<>();

    private record Owed(VersionedItem write, long group, long lsn) {}

    ArrivalChecker(ReplicatorFixture fixture) {
        this.fixture = fixture;
    }

    /** To be called before the region logs anything else. */
    void written(ModelRegion from, VersionedItem write, List<String> peers) {
        long group = from.stream.partitionOf(write.key()) + 1L;
        Owed logged = new Owed(write, group, from.stream.lastLsnOf(write.key()));
        peers.stream()
                .filter(to -> !to.equals(from.name))
                .forEach(to -> owed(from.name, to).add(logged));
    }

    /** Returns the writes that these regions still owe each other. */
    List<VersionedItem> owedAmong(List<String> names) {
        return names.stream()
                .flatMap(from -> names.stream().flatMap(to -> owed(from, to).stream()))
                .map(Owed::write)
                .toList();
    }

    @Override
    public void served(Call call) {
        List<Owed> left = owed(call.from(), call.to());
        for (VersionedItem write : call.writes()) {
            left.removeIf(each -> each.write().equals(write));
            if (!fixture.region(call.from()).stream.hasGiven(write)) {
                continue;
            }
            for (Owed other : left) {
                if (other.write().key().equals(write.key())
                        && write.version().isAbove(other.write().version())) {
                    throw new AssertionError(
                            "an item's writes reach %s out of order: %s overtakes %s"
                                    .formatted(call.to(), write, other));
                }
            }
        }
    }

    @Override
    public void served(ModelRegion region, ApiRequest request) {
        if (request instanceof GetShardIteratorRequest get
                && get.shardIteratorType() == ShardIteratorType.LATEST) {
            owed.remove(region.name);
        } else if (request instanceof UpdateItemRequest write) {
            for (ModelRegion peer : fixture.regions.values()) {
                ItemKey link = ProgressStore.linkKey(region.id(), peer.id());
                List<Owed> left = owed(region.name, peer.name);
                if (!left.isEmpty() && ItemKey.of(write.key()).equals(link)) {
                    region.hiddenTable()
                            .get(link, it -> it.ifPresent(item -> checkSaved(item, left)), _ -> {});
                }
            }
        }
    }

    private static void checkSaved(Item link, List<Owed> left) {
        ProgressStore.decode(link, DerivedCodec::readLinkState)
                .ifPresent(state -> {
                    BinaryReader reader = new BinaryReader(state.cursors());
                    while (reader.remaining() > 0) {
                        checkSaved(Cursor.read(reader), left);
                    }
                });
    }

    private static void checkSaved(Cursor cursor, List<Owed> left) {
        long group = StreamPositions.shardName(cursor.shardId()).groupId();
        for (Owed write : left) {
            if (write.group() == group
                    && write.lsn() <= Math.min(cursor.lowestLsn(), cursor.endLsn())) {
                throw new AssertionError(
                        "a saved cursor has passed a write that the peer has not got: %s, %s"
                                .formatted(cursor, write));
            }
        }
    }

    private List<Owed> owed(String from, String to) {
        return owed.computeIfAbsent(from, _ -> new TreeMap<>())
                .computeIfAbsent(to, _ -> new ArrayList<>());
    }
}
