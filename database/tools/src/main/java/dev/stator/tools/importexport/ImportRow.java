package dev.stator.tools.importexport;

import dev.stator.interchange.ItemRecord;
import dev.stator.model.key.PlacementKey;

/**
 * A parsed and validated record.
 *
 * @param request as an element of a BatchWriteItem request
 * @param writeUnits what it costs at least, without indexes
 */
record ImportRow(
        PlacementKey key,
        boolean isDelete,
        byte[] request,
        long writeUnits,
        ItemRecord source,
        RecordChunk chunk) {}
