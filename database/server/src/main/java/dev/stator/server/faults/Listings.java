package dev.stator.server.faults;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.api.shapes.DescribeStreamResponse;
import dev.stator.api.shapes.ListBackupsResponse;
import dev.stator.api.shapes.ListContributorInsightsResponse;
import dev.stator.api.shapes.ListImportExportsResponse;
import dev.stator.api.shapes.ListStreamsResponse;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.backups.BackupRequest;
import dev.stator.router.operations.backups.ListImportExportsRequest;
import dev.stator.router.operations.streams.DescribeStreamRequest;
import dev.stator.router.operations.streams.ListStreamsRequest;
import dev.stator.router.operations.tables.ListContributorInsightsRequest;
import dev.stator.router.operations.tables.ListTablesRequest;
import dev.stator.server.faults.kinds.FaultKind;
import java.util.Optional;

/** Shortens the page of a listing, by lowering its limit. */
final class Listings {
    private static final int ENTRIES_MAX = 3;

    private final FaultScope scope;

    /** Present if the limit is lowered. */
    private Optional<Occasion.Draw> draw = Optional.empty();

    private int limit;

    Listings(FaultScope scope) {
        this.scope = scope;
    }

    /** Returns the request to run. Any but a listing stays as it is. */
    ApiRequest shortened() {
        return switch (scope.request()) {
            case ListTablesRequest(var after, int asked) ->
                    new ListTablesRequest(after, lower(asked, Optional.empty()));
            case ListStreamsRequest(var table, var after, int asked) ->
                    new ListStreamsRequest(table, after, lower(asked, table));
            case DescribeStreamRequest(var arn, int asked, var after, var parent) ->
                    new DescribeStreamRequest(arn, lower(asked, Optional.of(arn)), after, parent);
            case BackupRequest.Listing it ->
                    new BackupRequest.Listing(
                            it.tableName(),
                            it.types(),
                            it.fromMillis(),
                            it.beforeMillis(),
                            it.startAfterArn(),
                            lower(it.limit(), it.tableName()));
            case ListImportExportsRequest(var kind, var table, var token, int asked) ->
                    new ListImportExportsRequest(kind, table, token, lower(asked, table));
            case ListContributorInsightsRequest(var table, var token, int asked) ->
                    new ListContributorInsightsRequest(table, token, lower(asked, table));
            default -> scope.request();
        };
    }

    /**
     * A limit above the highest stays, so that it is refused.
     *
     * @param table a name, or an ARN that has it
     */
    private int lower(int asked, Optional<String> table) {
        table.map(given -> given.split("/", 3))
                .ifPresent(
                        parts -> scope.occasion().addTable(parts[Math.min(1, parts.length - 1)]));
        boolean isValid = asked <= ListStreamsRequest.MAX_LIMIT;
        draw = scope.draw(FaultKind.SHORT_PAGE).filter(_ -> asked > 1 && isValid);
        limit =
                draw.map(it -> it.isOrdered() ? 1 : it.random().nextInt(1, ENTRIES_MAX + 1))
                        .map(drawn -> Math.min(drawn, asked - 1))
                        .orElse(asked);
        return limit;
    }

    /** Records the fault, if the lower limit has made a difference. */
    void onAnswer(ApiResponse response) {
        if (draw.isPresent() && hasSuccessor(response)) {
            String description = "The page ended after %d entries.".formatted(limit);
            if (!draw.get().inject(description)) {
                scope.occasion().record(FaultKind.SHORT_PAGE, description);
            }
        }
    }

    private static boolean hasSuccessor(ApiResponse response) {
        return switch (response) {
            case ListTablesRequest.Response it -> it.lastEvaluatedTableName().isPresent();
            case ListStreamsResponse it -> it.lastEvaluatedStreamArn().isPresent();
            case DescribeStreamResponse(var it) -> it.lastEvaluatedShardId().isPresent();
            case ListBackupsResponse it -> it.more();
            case ListImportExportsResponse it -> it.nextToken().isPresent();
            case ListContributorInsightsResponse it -> it.nextToken().isPresent();
            default -> throw new IllegalArgumentException("no listing: " + response.getClass());
        };
    }
}
