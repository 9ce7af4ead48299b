package dev.stator.api.shapes;

import dev.stator.protocol.importexport.ImportExport;

/**
 * Describes an export or an import.
 *
 * @param table as the transfer has it
 */
public record ImportExportResponse(ImportExport importExport, String arn, TableDescription table)
        implements ApiResponse {}
