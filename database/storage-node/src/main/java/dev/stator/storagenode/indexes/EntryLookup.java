package dev.stator.storagenode.indexes;

import dev.stator.model.Item;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.messages.IndexMessage.EntriesListed;
import dev.stator.protocol.messages.IndexMessage.FindEntries;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.storagenode.partition.Partition;
import dev.stator.storagenode.partition.PartitionHost;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads single entries of a partition of an index, for the scrub of its table. One consistent read
 * shows that the store has all that is committed. The entries then come from the store, so that
 * they neither heat the partition nor fill the item cache.
 */
public final class EntryLookup {
    /**
     * The bound on an answer. The entries of a page of items are far smaller, unless the items have
     * just shrunk.
     */
    private static final int BYTES_MAX = 1 << 20;

    private final Partition partition;
    private final PartitionHost host;
    private final FindEntries request;
    private final Consumer<Optional<EntriesListed>> answer;
    private final ReplicaDescriptor descriptor;
    private final Iterator<PlacementKey> keys;
    private final List<Item> found = new ArrayList<>();
    private long bytes;

    /**
     * @param answer gets empty if the partition does not serve all of the keys here and now
     */
    public EntryLookup(
            Partition partition,
            PartitionHost host,
            FindEntries request,
            Consumer<Optional<EntriesListed>> answer) {
        this.partition = partition;
        this.host = host;
        this.request = request;
        this.answer = answer;
        this.descriptor = partition.descriptor();
        this.keys = request.keys().iterator();
    }

    public void begin() {
        if (request.keys().isEmpty()
                || !request.keys().stream().allMatch(descriptor.range()::contains)) {
            answer.accept(Optional.empty());
            return;
        }
        PlacementKey first = request.keys().getFirst();
        PartitionHost.InternalCaller caller =
                response -> {
                    if (response instanceof PartitionResponse.Page) {
                        readNext();
                    } else {
                        answer.accept(Optional.empty());
                    }
                };
        partition.handle(
                caller,
                new PartitionRequest.Range(
                        new KeyRange(first, first.next()),
                        true,
                        true,
                        Optional.empty(),
                        Optional.empty(),
                        new PartitionRequest.PageBounds(1, FeedHost.PAGE_BYTES),
                        false,
                        List.of()));
    }

    private void readNext() {
        if (!partition.serves() || !partition.descriptor().equals(descriptor)) {
            answer.accept(Optional.empty());
        } else if (!keys.hasNext() || bytes > BYTES_MAX) {
            answer.accept(
                    Optional.of(
                            new EntriesListed(
                                    request.callId(),
                                    request.group(),
                                    request.source(),
                                    found,
                                    keys.hasNext())));
        } else {
            byte[] key = StoreKey.of(descriptor.tableId(), keys.next());
            host.read(key, value -> onRead(key, value), () -> answer.accept(Optional.empty()));
        }
    }

    private void onRead(byte[] key, byte @Nullable [] value) {
        if (value != null) {
            bytes += value.length;
            try {
                found.add(StoredItem.parse(value).item());
            } catch (MalformedEncodingException e) {
                host.corrupt(key, String.valueOf(e.getMessage())); // The entry counts as missing.
            }
        }
        readNext();
    }
}
