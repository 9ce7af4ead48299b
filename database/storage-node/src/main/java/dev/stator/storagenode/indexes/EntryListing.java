package dev.stator.storagenode.indexes;

import dev.stator.model.expression.DocumentPath;
import dev.stator.model.expression.Projection;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.messages.IndexMessage.EntriesListed;
import dev.stator.protocol.messages.IndexMessage.ListEntries;
import dev.stator.storagenode.partition.Partition;
import dev.stator.storagenode.partition.PartitionHost;
import java.util.Optional;
import java.util.function.Consumer;

/** Tells a partition of a table that repairs an index which entries a partition of that has. */
public final class EntryListing {
    /** The item of each entry may have to be read, while change records wait. */
    private static final int ENTRIES_MAX = 200;

    private static final PartitionRequest.PageBounds BOUNDS =
            new PartitionRequest.PageBounds(ENTRIES_MAX, FeedHost.PAGE_BYTES);

    private EntryListing() {}

    /**
     * @param answer given nothing where the partition does not serve all of the range here and now
     */
    public static void list(
            Partition partition, ListEntries request, Consumer<Optional<EntriesListed>> answer) {
        Projection keys =
                new Projection(request.keyNames().stream().map(DocumentPath::of).toList());
        PartitionHost.InternalCaller caller =
                response ->
                        answer.accept(
                                response instanceof PartitionResponse.Page page
                                        ? Optional.of(listed(request, page))
                                        : Optional.empty());
        partition.handle(
                caller,
                new PartitionRequest.Range(
                        request.range(),
                        true,
                        true,
                        Optional.empty(),
                        Optional.of(keys),
                        BOUNDS,
                        false,
                        request.keyNames()));
    }

    private static EntriesListed listed(ListEntries request, PartitionResponse.Page page) {
        return new EntriesListed(
                request.callId(),
                request.group(),
                request.source(),
                page.items(),
                page.lastKey().isPresent());
    }
}
