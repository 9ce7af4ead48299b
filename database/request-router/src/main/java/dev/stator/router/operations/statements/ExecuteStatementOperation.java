package dev.stator.router.operations.statements;

import dev.stator.api.shapes.ExecuteStatementResponse;
import dev.stator.api.shapes.StatementText;
import dev.stator.model.error.ApiException;
import dev.stator.model.partiql.BoundStatement;
import dev.stator.model.partiql.Statement;
import dev.stator.router.operations.context.OperationContext;
import java.util.Optional;
import java.util.function.Function;

/** Runs a statement (API reference, ExecuteStatement). */
public final class ExecuteStatementOperation {
    private final ExecuteStatementRequest request;
    private final OperationContext context;
    private final ItemStatement.RunOptions options;
    private final long statementHash;

    private ExecuteStatementOperation(ExecuteStatementRequest request, OperationContext context) {
        this.request = request;
        this.context = context;
        StatementText text = request.statement();
        options = ItemStatement.RunOptions.of(text, request.returnConsumedCapacity());
        statementHash = NextToken.statementHash(text.statement(), text.parameters());
    }

    public static void start(ExecuteStatementRequest request, OperationContext context) {
        BoundStatement bound = bind(request.statement(), Statement::parseAlone);
        StatementAccess.authorize(bound, request.statement(), 0, context);
        new ExecuteStatementOperation(request, context).run(bound);
    }

    /**
     * Parses a statement and binds its parameters. An invalid parameter is refused first.
     *
     * @throws ApiException (validation)
     */
    public static BoundStatement bind(StatementText text, Function<String, Statement> parse) {
        text.badParameter()
                .ifPresent(error -> {
                    throw new ApiException(error);
                });
        return BoundStatement.bind(parse.apply(text.statement()), text.parameters());
    }

    private void run(BoundStatement statement) {
        switch (statement) {
            case BoundStatement.Select select ->
                    SelectStatement.plan(select, options.consistentRead(), context, this::select);
            default ->
                    ItemStatement.ofWrite(
                            statement, context, write -> write.run(context, options, this::answer));
        }
    }

    private void select(SelectStatement select) {
        Optional<ItemStatement> ofOneItem = select.ofOneItem();
        if (ofOneItem.isPresent()) {
            request.nextToken().ifPresent(token -> NextToken.decode(token, statementHash));
            ofOneItem.get().run(context, options, this::answer);
            return;
        }
        select.read(
                new SelectStatement.PageOptions(
                        options.consistentRead(),
                        request.nextToken().map(token -> NextToken.decode(token, statementHash)),
                        request.limit(),
                        request.returnConsumedCapacity()),
                this::answer);
    }

    private void answer(StatementResult result) {
        context.answer(
                new ExecuteStatementResponse(
                        result.items(),
                        result.next().map(next -> next.encode(statementHash)),
                        result.lastKey(),
                        result.consumedCapacity()));
    }
}
