package dev.stator.api.shapes;

import dev.stator.protocol.items.ItemChange;
import java.util.List;
import java.util.Optional;

/**
 * Records of a shard, in their order.
 *
 * @param nextShardIterator absent where a closed shard was read to its end
 * @param withheldBytes the size of a next record that exceeded the request's bytes, or zero; no
 *     client sees it
 * @param writes in place of records, where the request has asked for them
 */
public record GetRecordsResponse(
        List<StreamRecord> records,
        Optional<String> nextShardIterator,
        int withheldBytes,
        List<ItemChange> writes)
        implements ApiResponse {
    public GetRecordsResponse {
        records = List.copyOf(records);
    }

    public GetRecordsResponse(List<StreamRecord> records, Optional<String> nextShardIterator) {
        this(records, nextShardIterator, 0, List.of());
    }
}
