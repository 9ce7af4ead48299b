package dev.stator.api.shapes;

import dev.stator.protocol.importexport.Transfer;

/**
 * Describes an export or an import.
 *
 * @param table as the transfer has it
 */
public record TransferResponse(Transfer transfer, String arn, TableDescription table)
        implements ApiResponse {}
