package dev.stator.model.partiql;

import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.error.ApiException;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.KeyAttributes;
import dev.stator.model.expression.UpdateExpression;
import dev.stator.model.partiql.Statement.Returning;
import dev.stator.model.partiql.Statement.Source;
import dev.stator.model.table.KeyAttribute;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A statement with its parameters bound, translated to the conditions and updates that other
 * requests use. It has not been checked against the table yet.
 */
public sealed interface BoundStatement {

    /**
     * Binds a statement to its parameters.
     *
     * @throws ApiException (validation) if there are too few of them, or the statement is invalid
     */
    static BoundStatement bind(Statement statement, List<AttributeValue> parameters) {
        Literals literals = new Literals(parameters);
        BoundStatement bound = bind(statement, literals);
        literals.requireParameters(statement.parameters());
        return bound;
    }

    private static BoundStatement bind(Statement statement, Literals literals) {
        return switch (statement) {
            case Statement.Select select -> select(select, literals);
            case Statement.Exists(Statement.Select select) -> new Exists(select(select, literals));
            case Statement.Insert insert ->
                    new Insert(insert.source(), literals.item(insert.item()));
            case Statement.Update update -> {
                // Errors in the condition are reported first, wherever it stands.
                Optional<Condition> where = condition(update.where(), literals);
                yield new Update(
                        update.source(),
                        UpdateTranslator.translate(update.assignments(), literals),
                        where,
                        update.returning());
            }
            case Statement.Delete delete ->
                    new Delete(
                            delete.source(),
                            condition(delete.where(), literals),
                            onlyAllOld(delete.returning()));
        };
    }

    private static Select select(Statement.Select select, Literals literals) {
        return new Select(
                select.source(),
                select.columns().isEmpty()
                        ? Optional.empty()
                        : Optional.of(Columns.of(select.columns())),
                condition(select.where(), literals),
                orderings(select.orderBy()));
    }

    private static Optional<Condition> condition(Optional<Term> where, Literals literals) {
        return where.map(term -> ConditionTranslator.translate(term, literals));
    }

    private static List<Ordering> orderings(List<Statement.Ordering> written) {
        List<Ordering> orderings = new ArrayList<>(written.size());
        for (Statement.Ordering ordering : written) {
            orderings.add(
                    ordering.by() instanceof Term.Path(String name, var steps, Position _)
                                    && steps.isEmpty()
                            ? new Ordering(name, ordering.descending(), Optional.empty())
                            : new Ordering(
                                    "", ordering.descending(), Optional.of(found(ordering.by()))));
        }
        return orderings;
    }

    /** Describes a term that stands where an attribute name is expected. */
    private static String found(Term term) {
        String what =
                switch (term) {
                    case Term.Path _ -> "PATH";
                    case Term.Text(String text, Position _) -> text;
                    default -> term.kind();
                };
        return what + " at " + term.position();
    }

    private static Optional<Returning> onlyAllOld(Optional<Returning> returning) {
        if (returning.isPresent() && returning.get() != Returning.ALL_OLD) {
            throw ApiException.validation(
                    "Invalid returning clause: RETURNING "
                            + returning.get().words()
                            + " *. Only RETURNING ALL OLD * is allowed in DELETE statements.");
        }
        return returning;
    }

    /** Returns the table or index of the statement. */
    Source source();

    /**
     * Reads items.
     *
     * @param columns empty for all attributes
     */
    record Select(
            Source source,
            Optional<Columns> columns,
            Optional<Condition> where,
            List<Ordering> orderBy)
            implements BoundStatement {
        public Select {
            orderBy = List.copyOf(orderBy);
        }
    }

    /**
     * A key attribute of ORDER BY.
     *
     * @param misplaced what stands there instead of a name, and where
     */
    record Ordering(String attribute, boolean descending, Optional<String> misplaced) {}

    /** Creates an item. */
    record Insert(Source source, Item item) implements BoundStatement {
        /**
         * Refuses an item without its key, with the message used outside of transactions.
         *
         * @throws ApiException (validation)
         */
        public void checkKey(KeyAttributes key) {
            for (String name : key.names()) {
                KeyAttribute attribute = key.attribute(name).orElseThrow();
                AttributeValue value = item.get(name);
                if (value == null) {
                    throw ApiException.validation(
                            "Key attribute should be present in the item: Key " + name);
                }
                if (!attribute.type().matches(value)) {
                    throw KeyEquality.mismatch(attribute);
                }
            }
        }
    }

    /** Changes an existing item. */
    record Update(
            Source source,
            UpdateExpression update,
            Optional<Condition> where,
            Optional<Returning> returning)
            implements BoundStatement {}

    /** Deletes an item. */
    record Delete(Source source, Optional<Condition> where, Optional<Returning> returning)
            implements BoundStatement {}

    /** Holds where an item meets a condition. */
    record Exists(Select select) implements BoundStatement {
        @Override
        public Source source() {
            return select.source();
        }
    }
}
