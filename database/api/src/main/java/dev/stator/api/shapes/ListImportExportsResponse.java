package dev.stator.api.shapes;

import dev.stator.protocol.importexport.ImportExportSpec;
import java.util.List;
import java.util.Optional;

/** A page of exports or of imports, the newest first. */
public record ListImportExportsResponse(
        ImportExportSpec.Kind kind,
        List<ImportExportResponse> importExports,
        Optional<String> nextToken)
        implements ApiResponse {
    public ListImportExportsResponse {
        importExports = List.copyOf(importExports);
    }
}
