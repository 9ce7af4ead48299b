package dev.stator.router.operations.queries;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.rules.IndexKeyRules;
import dev.stator.api.shapes.RangeRead;
import dev.stator.api.shapes.ScanResponse;
import dev.stator.model.Item;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.ExpressionContext;
import dev.stator.model.expression.Projection;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableDescriptor;
import dev.stator.router.operations.capacity.CapacityReport;
import dev.stator.router.operations.context.ItemAccess;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.TableLookup;
import dev.stator.router.operations.context.TableReference;
import dev.stator.router.operations.expressions.Conditions;
import dev.stator.router.operations.expressions.ExpressionForm;
import dev.stator.router.operations.expressions.Placeholders;
import dev.stator.router.operations.expressions.Projections;
import dev.stator.router.operations.expressions.ScalarKeys;
import java.util.List;
import java.util.Optional;

/**
 * Reads a table or index, or one of the segments of a parallel scan, in the order of the hashes of
 * partition keys (API reference, Scan). A segment is an equal share of the hashes.
 */
public final class ScanOperation implements ItemAccess.Source {
    private final ScanRequest request;
    private final RangeRead read;
    private final OperationContext context;
    private final TableReference reference;
    private final ReadExpressions expressions;

    private ScanOperation(ScanRequest request, OperationContext context) {
        this.request = request;
        this.context = context;
        read = request.read();
        new ExpressionForm()
                .legacy("AttributesToGet", read.projection().attributesToGet())
                .legacy("ScanFilter", read.filter().conditions())
                .legacy("ConditionalOperator", read.filter().conditionalOperator())
                .expression("ProjectionExpression", read.projection().expression())
                .expressionWithValues("FilterExpression", read.filter().expression())
                .check(read.expressionAttributes());
        ExpressionContext placeholders =
                Placeholders.of(read.expressionAttributes()).reportingSizes();
        Optional<Condition> filter = Conditions.compile(read.filter(), placeholders);
        Optional<Projection> projection = Projections.compile(read.projection(), placeholders);
        placeholders.refuseUnused();
        expressions = new ReadExpressions(filter, projection, false);
        SelectRules.check(read);
        checkSegment();
        reference = TableReference.parse(request.tableName());
    }

    public static void start(ScanRequest request, OperationContext context) {
        ScanOperation operation = new ScanOperation(request, context);
        context.authorize(
                request.operation().action(),
                operation.reference.orIndex(request.read().indexName()),
                operation);
        TableLookup.find(context, operation.reference, operation::scan);
    }

    @Override
    public ItemAccess access() {
        return expressions.access(read, List.of());
    }

    private void checkSegment() {
        if (request.segment().isPresent() && request.totalSegments().isEmpty()) {
            throw ApiException.validation(
                    "The TotalSegments parameter is required but was not present in the request"
                            + " when Segment parameter is present");
        }
        if (request.totalSegments().isEmpty()) {
            return;
        }
        if (request.segment().isEmpty()) {
            throw ApiException.validation(
                    "The Segment parameter is required but was not present in the request when"
                            + " parameter TotalSegments is present");
        }
        if (request.segment().getAsInt() >= request.totalSegments().getAsInt()) {
            throw ApiException.validation(
                    "The Segment parameter is zero-based and must be less than parameter"
                            + " TotalSegments");
        }
    }

    private void scan(TableDescriptor table) {
        ReadTarget target = ReadTarget.of(table, read, Operation.SCAN);
        KeyRange range =
                request.segment().isPresent()
                        ? KeyRange.segment(
                                request.segment().getAsInt(), request.totalSegments().orElseThrow())
                        : KeyRange.ALL;
        Optional<Item> startKey = read.exclusiveStartKey();
        target.checkAllAttributes(read);
        startKey.ifPresent(key -> {
            IndexKeyRules.checkStartKey(table, target.index(), key);
            checkStartKey(target, key);
            checkSegmentOf(target.placementOf(key), range);
        });
        expressions.projection().ifPresent(kept -> ScalarKeys.check(table, kept.paths()));
        ScalarKeys.check(table, expressions.filter());
        target.checkProjected(expressions.projection());
        new RangeReader(context, reference, target, read, expressions)
                .read(range, true, this::answer);
    }

    private static void checkStartKey(ReadTarget target, Item startKey) {
        if (target.index().isEmpty()) {
            StartKeys.checkTableKeyAlone(target.table(), startKey);
            return;
        }
        StartKeys.checkSize(target, startKey);
        StartKeys.checkAttributes(target.key().partition(), startKey);
        StartKeys.checkAttributes(target.key().sort(), startKey);
        StartKeys.checkTableKey(target.table(), startKey);
    }

    private void checkSegmentOf(PlacementKey startKey, KeyRange range) {
        if (!range.contains(startKey)) {
            throw ApiException.validation(
                    Messages.INVALID_STARTING_KEY
                            + ": Invalid ExclusiveStartKey. Please use ExclusiveStartKey with"
                            + " correct Segment. TotalSegments: "
                            + request.totalSegments().orElse(0)
                            + " Segment: "
                            + request.segment().orElse(0));
        }
    }

    private void answer(RangeReader.Result result) {
        context.answer(
                new ScanResponse(
                        result.items(),
                        result.page().count(),
                        result.page().evaluatedCount(),
                        result.page().lastKey(),
                        CapacityReport.of(read.returnConsumedCapacity(), result.consumed())));
    }
}
