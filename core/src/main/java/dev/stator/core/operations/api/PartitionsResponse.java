package dev.stator.core.operations.api;

import dev.stator.core.wire.PartitionReport;
import java.util.List;

/** A page of partitions, and whether more follow. */
public record PartitionsResponse(List<PartitionReport> partitions, boolean more)
        implements ApiResponse {
    public PartitionsResponse {
        partitions = List.copyOf(partitions);
    }
}
