package dev.stator.api.shapes;

import dev.stator.protocol.importexport.TransferSpec;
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
