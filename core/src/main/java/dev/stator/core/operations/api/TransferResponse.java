package dev.stator.core.operations.api;

import dev.stator.core.transfer.Transfer;

/**
 * Describes an export or an import.
 *
 * @param table as the transfer has it
 */
public record TransferResponse(Transfer transfer, String arn, TableDescription table)
        implements ApiResponse {}
