package dev.stator.core.routing;

import dev.stator.core.metering.Meter;
import dev.stator.core.metering.RequestCounts;
import dev.stator.core.metering.RequestOutcome;
import dev.stator.core.operations.api.ApiResponse;
import dev.stator.core.operations.api.ExecuteStatementResponse;
import dev.stator.core.operations.api.GetRecordsResponse;
import dev.stator.core.operations.api.Metering;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.api.QueryResponse;
import dev.stator.core.operations.api.ScanResponse;
import dev.stator.core.operations.api.SearchVectorsResponse;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.TableDescriptor;

/** Counts a request that has ended for the tables that it has used. */
final class RequestMetering {
    private RequestMetering() {}

    static void answered(
            Meter meter,
            TableDescriptor table,
            Operation operation,
            ApiResponse response,
            long nanos) {
        if (operation.metering() == Metering.NONE) {
            return;
        }
        RequestCounts counts = meter.requests(table, operation);
        counts.count(RequestOutcome.SUCCESS, nanos);
        if (response instanceof QueryResponse query) {
            counts.countReturned(query.count(), 0);
        } else if (response instanceof ScanResponse scan) {
            counts.countReturned(scan.count(), 0);
        } else if (response instanceof SearchVectorsResponse search) {
            counts.countReturned(search.results().size(), 0);
        } else if (response instanceof ExecuteStatementResponse statement) {
            counts.countReturned(statement.items().size(), 0);
        } else if (response instanceof GetRecordsResponse page) {
            long bytes = page.records().stream().mapToLong(each -> each.change().sizeBytes()).sum();
            counts.countReturned(page.records().size(), bytes);
        }
    }

    static void failed(Meter meter, TableDescriptor table, Operation operation, ApiError error) {
        if (operation.metering() != Metering.NONE) {
            meter.requests(table, operation).count(RequestOutcome.of(error), 0);
        }
    }
}
