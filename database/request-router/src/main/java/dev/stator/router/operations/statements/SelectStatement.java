package dev.stator.router.operations.statements;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.RangeRead;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.model.Item;
import dev.stator.model.capacity.ConsumedCapacity;
import dev.stator.model.error.ApiException;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.KeyAttributes;
import dev.stator.model.partiql.BoundStatement;
import dev.stator.model.partiql.Columns;
import dev.stator.model.partiql.ReadPlan;
import dev.stator.model.table.IndexEntries;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.router.operations.capacity.CapacityReport;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.TableLookup;
import dev.stator.router.operations.context.TableReference;
import dev.stator.router.operations.expressions.ScalarKeys;
import dev.stator.router.operations.queries.PageReader;
import dev.stator.router.operations.queries.RangeReader;
import dev.stator.router.operations.queries.ReadExpressions;
import dev.stator.router.operations.queries.ReadPage;
import dev.stator.router.operations.queries.ReadTarget;
import dev.stator.router.operations.queries.StartKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;

/**
 * Runs a SELECT (developer guide, "PartiQL select statements for DynamoDB"). If the WHERE clause is
 * a primary key, it reads one item. If the clause names partition keys, it reads ranges of their
 * item collections. Otherwise it scans the table or index.
 *
 * <p>The ranges are read in sequence until the page is full. Those of denied partition keys are
 * skipped, and the denial is returned in place of the page after the last.
 */
final class SelectStatement {
    /** The maximum number of ranges that one page reads. The next page continues with the rest. */
    private static final int READS_PER_PAGE_MAX = 10;

    private final BoundStatement.Select select;
    private final OperationContext context;
    private final TableReference reference;
    private final ReadTarget target;
    private final Optional<Condition> where;
    private final ReadPlan plan;

    private SelectStatement(
            BoundStatement.Select select,
            OperationContext context,
            TableReference reference,
            ReadTarget target) {
        this.select = select;
        this.context = context;
        this.reference = reference;
        this.target = target;
        select.where()
                .ifPresent(clause ->
                        ReadPlan.refusePathsIntoKeys(
                                clause, target.key(), target.index().isPresent()));
        where = select.where().map(clause -> ReadPlan.resolve(clause, target.key()));
        plan = ReadPlan.of(where, target.key(), select.orderBy());
    }

    /** How a page is read. */
    record PageOptions(
            boolean consistentRead,
            Optional<NextToken> start,
            OptionalInt limit,
            ReturnConsumedCapacity returnConsumedCapacity) {}

    /** Plans a SELECT; errors end the operation. */
    static void plan(
            BoundStatement.Select select,
            boolean consistentRead,
            OperationContext context,
            Consumer<SelectStatement> then) {
        TableReference reference = TableReference.parse(select.source().table());
        TableLookup.find(
                context,
                reference,
                table -> {
                    RangeRead read = range(select, consistentRead).build();
                    ReadTarget target = target(select, table, read);
                    then.accept(new SelectStatement(select, context, reference, target));
                });
    }

    private static RangeRead.Builder range(BoundStatement.Select select, boolean consistentRead) {
        RangeRead.Builder read = new RangeRead.Builder().consistentRead(consistentRead);
        select.source().index().ifPresent(read::indexName);
        return read;
    }

    /** Resolves the table or index. The error messages differ from those of Query and Scan. */
    private static ReadTarget target(
            BoundStatement.Select select, TableDescriptor table, RangeRead read) {
        Optional<SecondaryIndex> named = read.indexName().flatMap(table.schema()::index);
        if (named.filter(index -> !KeyAttributes.of(index.keySchema()).isSimple()).isPresent()) {
            throw ApiException.validation(
                    "PartiQL statements cannot be executed on tables with multi-attribute HASH"
                            + " keys or multi-attribute RANGE keys.");
        }
        select.columns().ifPresent(Columns::requireAttributes);
        if (read.indexName().isPresent()) {
            SecondaryIndex index =
                    named.orElseThrow(() ->
                            ApiException.validation("The table does not have the specified index"));
            if (index instanceof SecondaryIndex.Global && read.consistentRead()) {
                throw ApiException.validation(
                        "Strongly consistent read is not supported on Global Secondary Indexes");
            }
        }
        return ReadTarget.of(table, read, Operation.EXECUTE_STATEMENT);
    }

    /** Returns a single-item read if the WHERE clause is exactly a primary key. */
    Optional<ItemStatement> ofOneItem() {
        if (target.index().isPresent()) {
            return Optional.empty();
        }
        TableDescriptor table = target.table();
        try {
            return plan.onlyKey()
                    .map(key -> ItemStatement.read(reference, table, key, select.columns()));
        } catch (ApiException refused) {
            return Optional.of(ItemStatement.refused(reference, table, refused));
        }
    }

    /** Reads a page; errors end the operation. */
    void read(PageOptions page, Consumer<StatementResult> then) {
        select.columns().ifPresent(columns -> ScalarKeys.check(target.table(), columns.paths()));
        target.checkProjected(select.columns().map(Columns::projection));
        target.entries().ifPresent(this::checkFilter);
        NextToken start = page.start().orElse(NextToken.START);
        checkStart(start);
        context.takeDenials(denials -> {
            ReadPlan allowed = plan.withholding(StatementAccess.byPartition(denials));
            if (!denials.isEmpty() && start.read() >= allowed.reads().size()) {
                throw new ApiException(denials.getFirst().error());
            }
            new PageRun(page, allowed.reads(), then).read(start);
        });
    }

    private void checkFilter(IndexEntries entries) {
        List<String> missing = plan.missingFilterAttributes(entries::projects);
        if (!missing.isEmpty()) {
            throw target.missingInFilter(missing);
        }
    }

    private void checkStart(NextToken start) {
        if (start.read() > plan.reads().size()) { // A denial may follow the last read.
            throw NextToken.invalid();
        }
        start.lastKey()
                .ifPresent(key -> {
                    StartKeys.checkSize(target, key);
                    StartKeys.checkAttributes(target.key().partition(), key);
                    StartKeys.checkAttributes(target.key().sort(), key);
                    StartKeys.checkTableKey(target.table(), key);
                });
    }

    /** One page, being read. */
    private final class PageRun {
        private final PageOptions page;
        private final List<ReadPlan.Read> parts;
        private final Consumer<StatementResult> then;
        private final List<Item> items = new ArrayList<>();
        private int evaluated;
        private long evaluatedBytes;
        private int reads;
        private Optional<Item> lastKey = Optional.empty();
        private ConsumedCapacity consumed = ConsumedCapacity.none(reference.given());

        PageRun(PageOptions page, List<ReadPlan.Read> parts, Consumer<StatementResult> then) {
            this.page = page;
            this.parts = parts;
            this.then = then;
        }

        void read(NextToken from) {
            if (from.read() >= parts.size()) {
                finish(Optional.empty());
                return;
            }
            ReadPlan.Read part = parts.get(from.read());
            if (part.isWithheld()) {
                read(new NextToken(from.read() + 1, Optional.empty()));
                return;
            }
            if (isFull() || reads == READS_PER_PAGE_MAX) {
                finish(Optional.of(from));
                return;
            }
            if (part.refusal().isPresent()) {
                if (reads == 0) {
                    throw new ApiException(part.refusal().get());
                }
                finish(Optional.of(from));
                return;
            }
            reads++;
            RangeRead.Builder read = range(select, page.consistentRead());
            from.lastKey().ifPresent(read::exclusiveStartKey);
            page.limit().ifPresent(limit -> read.limit(limit - evaluated));
            ReadExpressions expressions =
                    new ReadExpressions(where, select.columns().map(Columns::projection), false);
            RangeReader reader =
                    new RangeReader(context, reference, target, read.build(), expressions);
            if (from.lastKey().isPresent() && from.read() + 1 < parts.size()) {
                // The empty remainder of a range is free if another range follows.
                reader = reader.freeIfEmpty();
            }
            reader.read(part.range(), plan.isForward(), result -> add(from, part, result));
        }

        private boolean isFull() {
            return (page.limit().isPresent() && evaluated >= page.limit().getAsInt())
                    || evaluatedBytes >= PageReader.MAX_BYTES;
        }

        private void add(NextToken from, ReadPlan.Read part, RangeReader.Result result) {
            ReadPage read = result.page();
            lastKey = read.lastKey();
            evaluated += read.evaluatedCount();
            evaluatedBytes += read.evaluatedBytes();
            consumed = consumed.plus(result.consumed());
            for (Item item : read.items()) {
                items.add(select.columns().map(columns -> columns.of(item)).orElse(item));
            }
            if (read.lastKey()
                    .filter(last -> !target.isLast(part.range(), last, plan.isForward()))
                    .isPresent()) {
                finish(Optional.of(new NextToken(from.read(), read.lastKey())));
            } else {
                read(new NextToken(from.read() + 1, Optional.empty()));
            }
        }

        private void finish(Optional<NextToken> next) {
            then.accept(
                    new StatementResult(
                            items,
                            next,
                            next.isPresent() ? lastKey : Optional.empty(),
                            CapacityReport.of(page.returnConsumedCapacity(), consumed)));
        }
    }
}
