package dev.stator.router.operations.queries;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.QueryKeyCondition;
import dev.stator.api.shapes.QueryResponse;
import dev.stator.api.shapes.RangeRead;
import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.ExpressionContext;
import dev.stator.model.expression.ExpressionParser;
import dev.stator.model.expression.KeyCondition;
import dev.stator.model.expression.Projection;
import dev.stator.model.expression.UnboundKeyCondition;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.TableDescriptor;
import dev.stator.router.operations.capacity.CapacityReport;
import dev.stator.router.operations.context.ItemAccess;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.TableLookup;
import dev.stator.router.operations.context.TableReference;
import dev.stator.router.operations.expressions.Conditions;
import dev.stator.router.operations.expressions.ExpressionForm;
import dev.stator.router.operations.expressions.LegacyForms;
import dev.stator.router.operations.expressions.Placeholders;
import dev.stator.router.operations.expressions.Projections;
import dev.stator.router.operations.expressions.ScalarKeys;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Reads the items of one partition key, in the order of their sort key or in the reverse order (API
 * reference, Query).
 */
public final class QueryOperation implements ItemAccess.Source {
    private static final String ENDS_WITH_START_KEY = "The provided exclusive start key is invalid";

    private final QueryRequest request;
    private final RangeRead read;
    private final OperationContext context;
    private final TableReference reference;
    private final UnboundKeyCondition keyCondition;
    private final ReadExpressions expressions;

    private QueryOperation(QueryRequest request, OperationContext context) {
        this.request = request;
        this.context = context;
        read = request.read();
        checkForm();
        ExpressionContext placeholders = Placeholders.of(read.expressionAttributes());
        Optional<Condition> filter = Conditions.compile(read.filter(), placeholders);
        Optional<Projection> projection = Projections.compile(read.projection(), placeholders);
        keyCondition = compile(request.keyCondition(), placeholders);
        placeholders.refuseUnused();
        expressions = new ReadExpressions(filter, projection, true);
        SelectRules.check(read);
        reference = TableReference.parse(request.tableName());
    }

    private static UnboundKeyCondition compile(
            QueryKeyCondition condition, ExpressionContext placeholders) {
        return condition
                .expression()
                .map(text -> ExpressionParser.parseKeyCondition(text, placeholders))
                .or(() -> LegacyForms.keyCondition(condition))
                .orElseThrow(() -> ApiException.validation(Messages.KEY_CONDITIONS_REQUIRED));
    }

    public static void start(QueryRequest request, OperationContext context) {
        QueryOperation operation = new QueryOperation(request, context);
        context.authorize(
                request.operation().action(),
                operation.reference.orIndex(request.read().indexName()),
                operation);
        TableLookup.find(context, operation.reference, operation::query);
    }

    @Override
    public ItemAccess access() {
        SequencedMap<String, AttributeValue> equalities = new LinkedHashMap<>();
        List<String> attributes = new ArrayList<>();
        for (UnboundKeyCondition.Clause clause : keyCondition.clauses()) {
            attributes.add(clause.attribute());
            if (clause.condition().orElse(null) instanceof KeyCondition.Equal equal) {
                equalities.put(equal.attribute(), equal.value());
            }
        }
        return expressions.access(read, List.of(new Item(equalities))).naming(attributes);
    }

    private void checkForm() {
        boolean hasExpression = request.keyCondition().expression().isPresent();
        new ExpressionForm()
                .legacy("AttributesToGet", read.projection().attributesToGet())
                .legacy("QueryFilter", read.filter().conditions())
                .legacy("ConditionalOperator", read.filter().conditionalOperator())
                // The legacy KeyConditions may be combined with any other expression.
                .legacy(
                        "KeyConditions",
                        hasExpression ? request.keyCondition().conditions() : Optional.empty())
                .expression("ProjectionExpression", read.projection().expression())
                .expressionWithValues("FilterExpression", read.filter().expression())
                .expressionWithValues("KeyConditionExpression", request.keyCondition().expression())
                .check(read.expressionAttributes());
    }

    private void query(TableDescriptor table) {
        ReadTarget target = ReadTarget.of(table, read, Operation.QUERY);
        Optional<Item> startKey = read.exclusiveStartKey();
        startKey.ifPresent(key -> {
            StartKeys.checkSize(target, key);
            StartKeys.checkAttributes(target.key().partition(), key);
        });
        KeyCondition condition = target.bind(keyCondition);
        startKey.ifPresent(key -> checkStartKey(target, key, condition));
        expressions.projection().ifPresent(kept -> ScalarKeys.check(table, kept.paths()));
        expressions.filter().ifPresent(filter -> target.key().refuseInFilter(filterName(), filter));
        target.checkFiltered(expressions.filter());
        target.checkAllAttributes(read);
        target.checkProjected(expressions.projection());
        ScalarKeys.check(table, expressions.filter());
        new RangeReader(context, reference, target, read, expressions)
                .read(
                        condition.range(),
                        request.scanIndexForward(),
                        result -> answer(target, condition.range(), result));
    }

    private void checkStartKey(ReadTarget target, Item startKey, KeyCondition condition) {
        StartKeys.checkAttributes(target.key().sort(), startKey);
        StartKeys.checkTableKey(target.table(), startKey);
        if (target.index().isEmpty() && target.key().sort().isEmpty()) {
            throw ApiException.validation(ENDS_WITH_START_KEY);
        }
        checkStartInRange(target, startKey, condition);
    }

    /**
     * Checks that the start key meets the key condition, and is not the last key that does.
     * DynamoDB checks the attributes one by one, and the partition key's last attribute after the
     * sort key.
     */
    private void checkStartInRange(ReadTarget target, Item startKey, KeyCondition condition) {
        List<AttributeValue> wanted = condition.partitionValues();
        List<AttributeValue> given = new ArrayList<>(wanted.size());
        for (KeyAttribute attribute : target.key().partition()) {
            AttributeValue value = startKey.get(attribute.name());
            if (value != null) {
                given.add(value);
            }
        }
        int last = wanted.size() - 1;
        if (!given.subList(0, last).equals(wanted.subList(0, last))) {
            throw ApiException.validation(Messages.NOTHING_TO_RESTART);
        }
        KeyRange range = condition.rangeIn(given);
        boolean isLast = target.isLast(range, startKey, request.scanIndexForward());
        boolean isOneValue = condition.sortCondition().orElse(null) instanceof KeyCondition.Equal;
        boolean isPrefix =
                condition.sortCondition().orElse(null) instanceof KeyCondition.BeginsWith;
        if (!range.contains(target.placementOf(startKey)) || (isLast && !isOneValue && !isPrefix)) {
            throw ApiException.validation(
                    "The provided starting key does not match the range key predicate");
        }
        if (!given.equals(wanted)) {
            throw ApiException.validation(
                    condition.sort().isEmpty()
                            ? Messages.STARTING_KEY_OUTSIDE
                            : Messages.NOTHING_TO_RESTART);
        }
        if (isLast) {
            throw ApiException.validation(
                    isPrefix ? Messages.STARTING_KEY_OUTSIDE : ENDS_WITH_START_KEY);
        }
    }

    private String filterName() {
        return read.filter().conditions().isPresent() ? "QueryFilter" : "Filter Expression";
    }

    private void answer(ReadTarget target, KeyRange range, RangeReader.Result result) {
        boolean forward = request.scanIndexForward();
        context.answer(
                new QueryResponse(
                        result.items(),
                        result.page().count(),
                        result.page().evaluatedCount(),
                        result.page().lastKey().filter(key -> !target.isLast(range, key, forward)),
                        CapacityReport.of(read.returnConsumedCapacity(), result.consumed())));
    }
}
