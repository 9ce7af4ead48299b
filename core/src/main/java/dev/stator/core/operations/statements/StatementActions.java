package dev.stator.core.operations.statements;

import dev.stator.core.operations.api.IamAction;
import dev.stator.core.operations.context.OperationContext;
import dev.stator.core.operations.context.TableReference;
import dev.stator.model.partiql.BoundStatement;

/** The IAM actions of statements (developer guide, "IAM security policies with PartiQL"). */
final class StatementActions {
    private StatementActions() {}

    /** Binds the table or index of a statement, and returns the table. */
    static TableReference bindSource(BoundStatement statement, OperationContext context) {
        TableReference table = TableReference.parse(statement.source().table());
        IamAction action =
                switch (statement) {
                    case BoundStatement.Select _, BoundStatement.Exists _ ->
                            IamAction.PARTIQL_SELECT;
                    case BoundStatement.Insert _ -> IamAction.PARTIQL_INSERT;
                    case BoundStatement.Update _ -> IamAction.PARTIQL_UPDATE;
                    case BoundStatement.Delete _ -> IamAction.PARTIQL_DELETE;
                };
        context.bind(action, table.orIndex(statement.source().index()));
        return table;
    }
}
