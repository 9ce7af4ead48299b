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

/**
 * Lists the entries of an index partition, for a table partition that repairs or audits the index.
 */
public final class EntryListing {
    /** A page is small, because the table may read each entry's item while change records wait. */
    private static final int ENTRIES_MAX = 200;

    private static final PartitionRequest.PageBounds BOUNDS =
            new PartitionRequest.PageBounds(ENTRIES_MAX, FeedHost.PAGE_BYTES);

    private EntryListing() {}

    /**
     * Lists one page.
     *
     * @param answer gets empty if this replica does not serve the whole range now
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
