package dev.stator.router.operations.statements;

import dev.stator.api.shapes.ExecuteTransactionResponse;
import dev.stator.api.shapes.ReturnItemCollectionMetrics;
import dev.stator.api.shapes.StatementText;
import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.ItemSize;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.CancellationReason;
import dev.stator.model.error.CancellationReason.Code;
import dev.stator.model.error.Messages;
import dev.stator.model.partiql.BoundStatement;
import dev.stator.model.partiql.Columns;
import dev.stator.model.partiql.Statement;
import dev.stator.model.table.TableDescriptor;
import dev.stator.router.operations.context.BatchMember;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.TableReference;
import dev.stator.router.operations.transactions.BoundActions;
import dev.stator.router.operations.transactions.BoundRead;
import dev.stator.router.operations.transactions.BoundWrite;
import dev.stator.router.operations.transactions.Cancellation;
import dev.stator.router.operations.transactions.TransactedReads;
import dev.stator.router.operations.transactions.TransactedWrites;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs single-item statements atomically (API reference, ExecuteTransaction). All are reads or all
 * are writes; EXISTS counts as a write.
 *
 * <p>An invalid statement fails the request with a validation error that gives its index. A missing
 * table, or a key that does not match its table, cancels the transaction instead. Validation errors
 * take precedence, except in statements whose table is missing. A denied statement cancels the
 * transaction before any check that needs a table.
 */
public final class ExecuteTransactionOperation {
    private static final long MAX_PAYLOAD_BYTES = 4L * 1_024 * 1_024;

    private final ExecuteTransactionRequest request;
    private final OperationContext context;
    private final List<Element> elements = new ArrayList<>();

    private ExecuteTransactionOperation(
            ExecuteTransactionRequest request, OperationContext context) {
        this.request = request;
        this.context = context;
    }

    /** A statement; its table is null where there is none. */
    private static final class Element {
        final StatementText text;
        final BoundStatement statement;
        final TableReference reference;
        @Nullable TableDescriptor table;

        Element(StatementText text, BoundStatement statement) {
            this.text = text;
            this.statement = statement;
            reference = TableReference.parse(statement.source().table());
        }
    }

    public static void start(ExecuteTransactionRequest request, OperationContext context) {
        ExecuteTransactionOperation operation = new ExecuteTransactionOperation(request, context);
        operation.check();
        for (int i = 0; i < operation.elements.size(); i++) {
            Element element = operation.elements.get(i);
            StatementAccess.authorize(element.statement, element.text, i, context);
        }
        operation.findTables(0);
    }

    private void check() {
        long payloadBytes = 0;
        for (StatementText text : request.transactStatements()) {
            text.badParameter()
                    .ifPresent(error -> {
                        throw new ApiException(error);
                    });
            payloadBytes += text.statement().length();
            for (AttributeValue parameter : text.parameters()) {
                payloadBytes += ItemSize.of(parameter);
            }
        }
        Set<Boolean> kinds = new HashSet<>();
        for (StatementText text : request.transactStatements()) {
            BoundStatement statement =
                    numbered(
                            elements.size(),
                            () -> ExecuteStatementOperation.bind(text, Statement::parse));
            elements.add(new Element(text, statement));
            kinds.add(statement instanceof BoundStatement.Select);
        }
        if (kinds.size() > 1) {
            throw ApiException.validation(
                    "ExecuteTransaction API does not support both read and write operations in the"
                            + " same request.");
        }
        if (payloadBytes > MAX_PAYLOAD_BYTES) {
            throw ApiException.validation(Messages.transactionTooLarge(payloadBytes));
        }
    }

    /** Runs a step, and prefixes its validation error with the statement's index. */
    private static <T> T numbered(int index, Supplier<T> step) {
        try {
            return step.get();
        } catch (ApiException refused) {
            if (!(refused.error() instanceof ApiError.Validation(String message))) {
                throw refused;
            }
            throw ApiException.validation(
                    "Validation failed in TransactStatements[" + index + "]: " + message);
        }
    }

    private void findTables(int index) {
        if (index == elements.size()) {
            context.takeDenials(denials -> {
                refuseDenied(StatementAccess.byPosition(denials));
                bind();
            });
            return;
        }
        Element element = elements.get(index);
        element.reference.checkItemAccess(context);
        context.findTable(
                element.reference.name(),
                found -> {
                    element.table = found.filter(TableDescriptor::servesItems).orElse(null);
                    findTables(index + 1);
                });
    }

    private void refuseDenied(Map<Integer, ApiError> denials) {
        if (denials.isEmpty()) {
            return;
        }
        List<CancellationReason> reasons =
                new ArrayList<>(Collections.nCopies(elements.size(), CancellationReason.NONE));
        denials.forEach((position, denial) ->
                reasons.set(position, CancellationReason.of(Code.ACCESS_DENIED, denial.message())));
        throw new ApiException(Cancellation.of(reasons));
    }

    private void bind() {
        List<CancellationReason> reasons = new ArrayList<>();
        for (int i = 0; i < elements.size(); i++) {
            Element element = elements.get(i);
            TableDescriptor table = element.table;
            if (table == null) {
                reasons.add(
                        CancellationReason.of(
                                Code.RESOURCE_NOT_FOUND, Messages.RESOURCE_NOT_FOUND));
            } else {
                numbered(i, () -> StatementsInTransactions.check(element.statement, table));
                reasons.add(CancellationReason.NONE);
            }
        }
        if (elements.stream().anyMatch(element -> element.table == null)) {
            throw new ApiException(Cancellation.of(reasons));
        }
        if (elements.getFirst().statement instanceof BoundStatement.Select) {
            read();
        } else {
            write();
        }
    }

    private void read() {
        BoundActions<BoundRead> bound = new BoundActions<>();
        List<Optional<Columns>> columns = new ArrayList<>();
        for (Element element : elements) {
            TableDescriptor table = element.table;
            if (table != null && element.statement instanceof BoundStatement.Select select) {
                columns.add(select.columns());
                bound.add(
                        table,
                        () -> StatementsInTransactions.read(select, element.reference, table),
                        BoundRead::placementKey);
            }
        }
        bound.checkCanceledFirst();
        TransactedReads.run(
                context,
                bound.actions(),
                request.returnConsumedCapacity(),
                done ->
                        context.answer(
                                new ExecuteTransactionResponse(
                                        rows(done.items(), columns), done.consumedCapacity())));
    }

    private static List<Optional<Item>> rows(
            List<Optional<Item>> items, List<Optional<Columns>> columns) {
        List<Optional<Item>> rows = new ArrayList<>();
        for (int i = 0; i < items.size(); i++) {
            Optional<Columns> listed = columns.get(i);
            rows.add(items.get(i).map(item -> listed.map(of -> of.inPlace(item)).orElse(item)));
        }
        return rows;
    }

    private void write() {
        BoundActions<BoundWrite> bound = new BoundActions<>();
        for (Element element : elements) {
            TableDescriptor table = element.table;
            if (table != null) {
                bound.add(
                        table,
                        () ->
                                StatementsInTransactions.write(
                                        element.statement,
                                        element.text.returnValuesOnFailure(),
                                        element.reference,
                                        table),
                        BoundWrite::key);
            }
        }
        bound.checkCanceledFirst();
        TransactedWrites.run(
                new BatchMember(context, error -> context.fail(withDuplicates(error))),
                new TransactedWrites.Input(
                        bound.actions(),
                        request.clientRequestToken(),
                        request.returnConsumedCapacity(),
                        ReturnItemCollectionMetrics.NONE),
                done ->
                        context.answer(
                                new ExecuteTransactionResponse(
                                        List.of(), done.consumedCapacity())));
    }

    /** Reports the failed condition of an INSERT as DuplicateItem. */
    private ApiError withDuplicates(ApiError error) {
        if (!(error instanceof ApiError.TransactionCanceled canceled)) {
            return error;
        }
        List<CancellationReason> reasons = new ArrayList<>();
        for (int i = 0; i < canceled.reasons().size(); i++) {
            CancellationReason reason = canceled.reasons().get(i);
            boolean isDuplicate =
                    reason.code() == Code.CONDITIONAL_CHECK_FAILED
                            && elements.get(i).statement instanceof BoundStatement.Insert;
            reasons.add(
                    isDuplicate
                            ? CancellationReason.of(
                                    Code.DUPLICATE_ITEM, ItemStatement.DUPLICATE.message())
                            : reason);
        }
        return Cancellation.of(reasons);
    }
}
