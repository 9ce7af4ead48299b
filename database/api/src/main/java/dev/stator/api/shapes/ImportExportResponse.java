package dev.stator.api.shapes;

import dev.stator.protocol.importexport.ImportExport;

/**
 * Describes an export or an import.
 *
 * @param table the table as recorded in the export or import
 */
public record ImportExportResponse(ImportExport importExport, String arn, TableDescription table)
        implements ApiResponse {}
