package dev.stator.server.security.audit;

import dev.stator.api.shapes.ExpressionAttributes;
import dev.stator.api.shapes.RangeRead;
import dev.stator.api.shapes.ReadProjection;
import dev.stator.api.shapes.StatementText;
import dev.stator.api.shapes.TransactWriteItem;
import dev.stator.api.shapes.TransactedChange;
import dev.stator.api.shapes.WriteCondition;
import dev.stator.api.shapes.WriteRequest;
import dev.stator.interchange.json.Json;
import dev.stator.model.Item;
import dev.stator.model.error.ApiException;
import dev.stator.model.expression.ExpressionContext;
import dev.stator.model.expression.ExpressionParser;
import dev.stator.model.partiql.BoundStatement;
import dev.stator.model.partiql.Statement;
import dev.stator.model.table.TableDescriptor;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.expressions.LegacyForms;
import dev.stator.router.operations.expressions.Placeholders;
import dev.stator.router.operations.items.BatchGetItemRequest;
import dev.stator.router.operations.items.BatchWriteItemRequest;
import dev.stator.router.operations.items.DeleteItemRequest;
import dev.stator.router.operations.items.GetItemRequest;
import dev.stator.router.operations.items.PutItemRequest;
import dev.stator.router.operations.items.UpdateItemRequest;
import dev.stator.router.operations.queries.QueryRequest;
import dev.stator.router.operations.queries.ScanRequest;
import dev.stator.router.operations.queries.SearchVectorsRequest;
import dev.stator.router.operations.statements.BatchExecuteStatementRequest;
import dev.stator.router.operations.statements.ExecuteStatementRequest;
import dev.stator.router.operations.statements.ExecuteTransactionRequest;
import dev.stator.router.operations.streams.GetShardIteratorRequest;
import dev.stator.router.operations.transactions.TransactGetItemsRequest;
import dev.stator.router.operations.transactions.TransactWriteItemsRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Lists the keys and expressions of a data call, and no other values. A batch or transaction has
 * one entry in {@code requestItems} for each of its items in a recorded table.
 */
public final class DataMembers {
    /** Bounds the entries of one record, of which a valid request has at most 100. */
    private static final int ENTRIES_MAX = 100;

    /** Once the entries have so many characters, the further ones have only their keys. */
    private static final int LENGTH_MAX = 64 << 10;

    private static final int NAMES_LENGTH_MAX = 4_096;

    private final Predicate<String> isRecorded;
    private final Map<String, TableDescriptor> tables;
    private final List<Json> entries = new ArrayList<>();
    private int length;

    /**
     * @param tables the tables that the router has found. Items of other tables are recorded
     *     without a key
     */
    DataMembers(Predicate<String> isRecorded, Map<String, TableDescriptor> tables) {
        this.isRecorded = isRecorded;
        this.tables = tables;
    }

    /**
     * Returns the table name in a plain name, or in the ARN of a table or of a resource below it.
     */
    public static String tableIn(String nameOrArn) {
        return nameOrArn.startsWith("arn:") && nameOrArn.contains("/")
                ? nameOrArn.split("/", 3)[1]
                : nameOrArn;
    }

    AuditFields of(ApiRequest request) {
        return switch (request) {
            case GetItemRequest get ->
                    read(
                            keyed(get.tableName(), get.key()),
                            get.projection(),
                            get.expressionAttributes());
            case PutItemRequest put ->
                    write(
                            keyed(put.tableName(), put.item()),
                            put.condition(),
                            put.expressionAttributes());
            case DeleteItemRequest delete ->
                    write(
                            keyed(delete.tableName(), delete.key()),
                            delete.condition(),
                            delete.expressionAttributes());
            case UpdateItemRequest update ->
                    write(
                                    keyed(update.tableName(), update.key()),
                                    update.condition(),
                                    update.expressionAttributes())
                            .put("updateExpression", update.update().expression().orElse(null));
            case QueryRequest query -> query(query);
            case ScanRequest scan -> range(scan.tableName(), scan.read());
            case SearchVectorsRequest search ->
                    read(
                                    new AuditFields().put("tableName", search.tableName()),
                                    search.projection(),
                                    search.expressionAttributes())
                            .put("indexName", search.indexName())
                            .put(
                                    "searchConditionExpression",
                                    search.conditionExpression().orElse(null));
            case ExecuteStatementRequest one -> statement(one.statement());
            case GetShardIteratorRequest get ->
                    new AuditFields()
                            .put("streamArn", get.streamArn())
                            .put("shardId", get.shardId())
                            .put("shardIteratorType", get.shardIteratorType().name());
            default -> {
                addEntries(request);
                yield new AuditFields().put("requestItems", entries);
            }
        };
    }

    private void addEntries(ApiRequest request) {
        switch (request) {
            case BatchGetItemRequest batch ->
                    batch.requestItems()
                            .forEach((table, get) ->
                                    get.keys()
                                            .forEach(key ->
                                                    add(
                                                            table,
                                                            read(
                                                                    keyed(table, key),
                                                                    get.projection(),
                                                                    get.expressionAttributes()))));
            case BatchWriteItemRequest batch ->
                    batch.requestItems()
                            .forEach((table, writes) ->
                                    writes.forEach(write -> add(table, batched(table, write))));
            case TransactGetItemsRequest all ->
                    all.transactItems()
                            .forEach(get ->
                                    add(
                                            get.tableName(),
                                            read(
                                                    keyed(get.tableName(), get.key()),
                                                    get.projection(),
                                                    get.expressionAttributes())));
            case TransactWriteItemsRequest all ->
                    all.transactItems()
                            .forEach(write ->
                                    add(
                                            write.tableName(),
                                            write(
                                                    transacted(write),
                                                    write.condition(),
                                                    write.expressionAttributes())));
            case BatchExecuteStatementRequest batch -> batch.statements().forEach(this::add);
            case ExecuteTransactionRequest all -> all.transactStatements().forEach(this::add);
            default -> {}
        }
    }

    private void add(StatementText text) {
        AuditFields entry = statement(text);
        add(entry.json().member("tableName").textOr(""), entry);
    }

    private void add(String table, AuditFields entry) {
        if (entries.size() < ENTRIES_MAX && isRecorded.test(tableIn(table))) {
            length += entry.json().serialize().length();
            entries.add(
                    new Json.Obj(
                            entry.members().stream()
                                    .filter(each ->
                                            length < LENGTH_MAX
                                                    || List.of("tableName", "key", "operation")
                                                            .contains(each.name()))
                                    .toList()));
        }
    }

    private AuditFields batched(String table, WriteRequest write) {
        return switch (write) {
            case WriteRequest.Put(Item item) -> keyed(table, item).put("operation", "Put");
            case WriteRequest.Delete(Item key) -> keyed(table, key).put("operation", "Delete");
        };
    }

    private AuditFields transacted(TransactWriteItem write) {
        String table = write.tableName();
        return switch (write.change()) {
            case TransactedChange.Put(Item item) -> keyed(table, item).put("operation", "Put");
            case TransactedChange.Delete(Item key) -> keyed(table, key).put("operation", "Delete");
            case TransactedChange.ConditionCheck(Item key) ->
                    keyed(table, key).put("operation", "ConditionCheck");
            case TransactedChange.Update(Item key, String expression) ->
                    keyed(table, key)
                            .put("operation", "Update")
                            .put("updateExpression", expression);
        };
    }

    private KeyMembers keysOf(String table, Optional<String> index) {
        return new KeyMembers(tables.get(tableIn(table)), index);
    }

    private AuditFields keyed(String table, Item item) {
        return keysOf(table, Optional.empty())
                .of(item)
                .addTo(new AuditFields().put("tableName", table));
    }

    private AuditFields query(QueryRequest query) {
        Optional<String> expression = query.keyCondition().expression();
        AuditFields entry =
                range(query.tableName(), query.read())
                        .put("keyConditionExpression", expression.orElse(null));
        try {
            ExpressionContext placeholders = Placeholders.of(query.read().expressionAttributes());
            expression
                    .map(text -> ExpressionParser.parseKeyCondition(text, placeholders))
                    .or(() -> LegacyForms.keyCondition(query.keyCondition()))
                    .map(keysOf(query.tableName(), query.read().indexName())::of)
                    .ifPresent(keys -> keys.addTo(entry));
        } catch (ApiException _) {
            // The request is refused for the same reason.
        }
        return entry;
    }

    private static AuditFields range(String table, RangeRead read) {
        return read(
                        new AuditFields().put("tableName", table),
                        read.projection(),
                        read.expressionAttributes())
                .put("indexName", read.indexName().orElse(null))
                .put("filterExpression", read.filter().expression().orElse(null));
    }

    private static AuditFields read(
            AuditFields entry, ReadProjection projection, ExpressionAttributes attributes) {
        return names(
                entry.put("projectionExpression", projection.expression().orElse(null)),
                attributes);
    }

    private static AuditFields write(
            AuditFields entry, WriteCondition condition, ExpressionAttributes attributes) {
        return names(
                entry.put("conditionExpression", condition.expression().orElse(null)), attributes);
    }

    private static AuditFields names(AuditFields entry, ExpressionAttributes attributes) {
        AuditFields names = new AuditFields();
        int remainingChars = NAMES_LENGTH_MAX;
        for (var name : attributes.names().map(Map::entrySet).orElse(Set.of())) {
            remainingChars -= name.getKey().length() + name.getValue().length();
            if (remainingChars < 0) {
                break;
            }
            names.put(name.getKey(), name.getValue());
        }
        return entry.put("expressionAttributeNames", names);
    }

    private AuditFields statement(StatementText text) {
        AuditFields entry = new AuditFields();
        try {
            Statement statement = Statement.parse(text.statement());
            Statement.Source source = statement.source();
            entry.put("tableName", source.table())
                    .put("statement", Statement.withoutValues(text.statement()));
            if (text.badParameter().isEmpty()) {
                keysOf(source.table(), source.index())
                        .of(BoundStatement.bind(statement, text.parameters()))
                        .addTo(entry);
            }
        } catch (ApiException _) {
            // The statement is refused for the same reason.
        }
        return entry;
    }
}
