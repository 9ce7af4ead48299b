package dev.stator.core.operations.api;

import dev.stator.core.transfer.TransferSpec;
import java.util.List;
import java.util.Optional;

/** A page of exports or of imports, the newest first. */
public record ListTransfersResponse(
        TransferSpec.Kind kind, List<TransferResponse> transfers, Optional<String> nextToken)
        implements ApiResponse {
    public ListTransfersResponse {
        transfers = List.copyOf(transfers);
    }
}
