package dev.stator.api.shapes;

import dev.stator.protocol.importexport.ImportExportSpec;
import java.util.List;
import java.util.Optional;

/** A page of exports or of imports, the newest first. */
public record ListTransfersResponse(
        ImportExportSpec.Kind kind, List<TransferResponse> transfers, Optional<String> nextToken)
        implements ApiResponse {
    public ListTransfersResponse {
        transfers = List.copyOf(transfers);
    }
}
