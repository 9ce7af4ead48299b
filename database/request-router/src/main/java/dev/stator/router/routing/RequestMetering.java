package dev.stator.router.routing;

import dev.stator.api.catalogue.Metering;
import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.api.shapes.ExecuteStatementResponse;
import dev.stator.api.shapes.GetRecordsResponse;
import dev.stator.api.shapes.QueryResponse;
import dev.stator.api.shapes.ScanResponse;
import dev.stator.api.shapes.SearchVectorsResponse;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.TableDescriptor;
import dev.stator.router.metering.Meter;
import dev.stator.router.metering.OperationCounts;
import dev.stator.router.metering.RequestOutcome;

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
        OperationCounts counts = meter.requests(table, operation);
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
