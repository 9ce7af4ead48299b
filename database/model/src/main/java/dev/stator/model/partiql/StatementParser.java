package dev.stator.model.partiql;

import dev.stator.model.error.ApiException;
import dev.stator.model.partiql.Statement.Assignment;
import dev.stator.model.partiql.Statement.Ordering;
import dev.stator.model.partiql.Statement.Returning;
import dev.stator.model.partiql.Statement.Source;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The parser of statements:
 *
 * <pre>
 * SELECT (* | path {, path}) FROM table[.index] [WHERE condition]
 *        [ORDER BY key [ASC | DESC] [NULLS (FIRST | LAST)] {, …}]
 * INSERT INTO table VALUE tuple
 * UPDATE table {SET path = value {, path = value} | REMOVE path} [WHERE condition]
 *        [RETURNING (ALL | MODIFIED) (OLD | NEW) *]
 * FROM table [WHERE condition] {SET … | REMOVE …} [RETURNING …]
 * DELETE FROM table [WHERE condition] [RETURNING …]
 * EXISTS(SELECT …)
 * </pre>
 */
final class StatementParser {
    /** The words that begin a clause; they are never the name of a function. */
    private static final Set<String> CLAUSES =
            Set.of("SELECT", "FROM", "WHERE", "ORDER", "SET", "REMOVE", "VALUE", "RETURNING");

    private static final Set<String> JOINS =
            Set.of("JOIN", "INNER", "LEFT", "RIGHT", "FULL", "CROSS");

    private final TokenReader in;
    private final TermParser terms;
    private final boolean isAlone;

    /** What DynamoDB refuses only when it has read the whole statement. */
    private @Nullable ApiException refusal;

    private StatementParser(TokenReader in, boolean isAlone) {
        this.in = in;
        this.isAlone = isAlone;
        terms = new TermParser(in, this::select, this::statement);
    }

    static boolean isClause(String word) {
        return CLAUSES.contains(word);
    }

    static Statement parse(String text, boolean isAlone) {
        StatementParser parser = new StatementParser(new TokenReader(Lexer.of(text)), isAlone);
        Statement statement = parser.statement();
        parser.in.skipSymbol(";");
        if (parser.in.peek().kind() != Token.Kind.END) {
            throw SyntaxErrors.leftOver();
        }
        if (parser.refusal != null) {
            throw parser.refusal;
        }
        return statement;
    }

    private void deferRefusal(ApiException reason) {
        if (refusal == null) {
            refusal = reason;
        }
    }

    private Statement statement() {
        return switch (in.peek().text().toUpperCase(Locale.ROOT)) {
            case "SELECT" -> select();
            case "INSERT" -> insert();
            case "UPDATE" -> update();
            case "DELETE" -> delete();
            case "FROM" -> fromFirst();
            default -> other();
        };
    }

    /**
     * Parses input that begins with no statement keyword as an expression. Only EXISTS is accepted.
     */
    private Statement other() {
        Term term = terms.term();
        if (term instanceof Term.Exists(Statement.Select select, Position _)) {
            if (isAlone) {
                refusal = onlyInTransactions();
            }
            return new Statement.Exists(select);
        }
        if (!in.isEnd()) {
            throw SyntaxErrors.leftOver();
        }
        throw switch (term) {
            case Term.Call _, Term.Not _, Term.Signed _, Term.Infix _, Term.Between _, Term.In _ ->
                    isAlone
                            ? onlyInTransactions()
                            : ApiException.validation("Unsupported operation in transaction.");
            default -> ApiException.validation("Unsupported operation: " + term.kind());
        };
    }

    static ApiException onlyInTransactions() {
        return ApiException.validation(
                "EXISTS can only be used in ExecuteTransaction write requests.");
    }

    private Statement.Select select() {
        in.take();
        if (in.skipWord("VALUE") || in.skipWord("PIVOT")) {
            terms.term();
            throw ApiException.validation(
                    "Select projection doesn't support value or pivot keywords");
        }
        if (in.isWord("DISTINCT")) {
            throw unsupported(in.peek());
        }
        List<Term> columns = new ArrayList<>();
        boolean isAliased = columns(columns);
        if (!in.skipWord("FROM")) {
            throw SyntaxErrors.because("Expected FROM after SELECT list");
        }
        Source source = selectSource();
        if (isAliased) {
            refuseAlias();
        }
        Optional<Term> where = where();
        List<Ordering> orderBy = orderBy();
        if (in.skipWord("LIMIT")) {
            deferRefusal(unsupported("LIMIT", terms.term().position()));
        }
        for (String clause : List.of("GROUP", "HAVING", "OFFSET")) {
            if (in.isWord(clause)) {
                throw unsupported(in.peek());
            }
        }
        return new Statement.Select(columns, source, where, orderBy, terms.parameters());
    }

    private static ApiException unsupported(Token clause) {
        return unsupported(clause.upper(), clause.position());
    }

    private static ApiException unsupported(String clause, Position position) {
        return ApiException.validation("Unsupported clause: " + clause + " at " + position);
    }

    /** Parses the select list, and returns whether a column has an alias. */
    private boolean columns(List<Term> columns) {
        boolean isAliased = false;
        boolean all = false;
        if (in.isWord("FROM")) {
            throw SyntaxErrors.because(
                    "Expected identifier or an expression but found unexpected keyword 'from' in a"
                            + " select list.");
        }
        do {
            if (in.skipSymbol("*")) {
                all = true;
            } else {
                columns.add(terms.term());
                isAliased |= skipAlias();
            }
        } while (in.skipSymbol(","));
        if (all && !columns.isEmpty()) {
            throw SyntaxErrors.because(
                    "Other expressions may not be present in the select list when '*' is used"
                            + " without dot notation.");
        }
        return isAliased;
    }

    private Source selectSource() {
        if (!in.peek().isName()) {
            // Any other term is parsed for its errors, but is not a table.
            terms.term();
            throw ApiException.validation("Unexpected from source");
        }
        Term.Path path = terms.path();
        skipAliases();
        if (in.isSymbol(",") || JOINS.contains(in.peek().text().toUpperCase(Locale.ROOT))) {
            throw ApiException.validation("Only select from a single table or index is supported.");
        }
        return source(path);
    }

    private Source changedSource() {
        Term.Path path = terms.path();
        skipAliases();
        return source(path);
    }

    private Source source(Term.Path path) {
        Source source = new Source(path.name(), Optional.empty());
        try {
            source = Sources.of(path);
        } catch (ApiException notOne) {
            deferRefusal(notOne);
        }
        return source;
    }

    private void skipAliases() {
        boolean isAliased = skipAlias();
        for (String word : List.of("AT", "BY")) {
            isAliased |= in.isWord(word) && skipAliasAfter(word);
        }
        if (isAliased) {
            refuseAlias();
        }
    }

    private boolean skipAlias() {
        if (in.isWord("AS")) {
            return skipAliasAfter("AS");
        }
        return in.peek().isName() && in.take().isName();
    }

    private boolean skipAliasAfter(String word) {
        in.take();
        if (!in.take().isName()) {
            throw SyntaxErrors.because("Expected identifier for " + word + "-alias");
        }
        return true;
    }

    private void refuseAlias() {
        deferRefusal(ApiException.validation("Aliasing is not supported"));
    }

    private Optional<Term> where() {
        return in.skipWord("WHERE") ? Optional.of(terms.term()) : Optional.empty();
    }

    private List<Ordering> orderBy() {
        List<Ordering> orderings = new ArrayList<>();
        if (!in.isWord("ORDER")) {
            return orderings;
        }
        in.take();
        if (!in.skipWord("BY")) {
            throw SyntaxErrors.because("Expected BY after ORDER");
        }
        do {
            Term by = terms.term();
            boolean descending = in.skipWord("DESC");
            if (!descending) {
                in.skipWord("ASC");
            }
            // NULLS FIRST and NULLS LAST have no effect, since no key is null.
            if (in.skipWord("NULLS") && !in.skipWord("FIRST") && !in.skipWord("LAST")) {
                throw SyntaxErrors.leftOver();
            }
            orderings.add(new Ordering(by, descending));
        } while (in.skipSymbol(","));
        return orderings;
    }

    private Statement insert() {
        in.take();
        if (!in.skipWord("INTO")) {
            throw SyntaxErrors.because("Expected INTO");
        }
        Source source = Sources.ofInsert(terms.path());
        if (!in.skipWord("VALUE")) {
            if (in.isWord("VALUES")) {
                throw severalItems();
            }
            terms.term();
            if (!in.isEnd()) {
                throw SyntaxErrors.leftOver();
            }
            throw severalItems();
        }
        Term item = terms.term();
        if (in.isWord("RETURNING")) {
            throw ApiException.validation("RETURNING is not supported in INSERT");
        }
        if (in.isWord("ON")) {
            throw unsupported(in.peek());
        }
        return new Statement.Insert(source, item, terms.parameters());
    }

    private static ApiException severalItems() {
        return ApiException.validation(
                "Unsupported operation: Inserting multiple items in a single statement is not"
                        + " supported, use \"INSERT INTO tableName VALUE item\" instead");
    }

    private Statement update() {
        in.take();
        Source source = changedSource();
        List<Assignment> assignments = assignments();
        Optional<Term> where = where();
        Optional<Returning> returning = returning();
        return new Statement.Update(source, assignments, where, returning, terms.parameters());
    }

    private Statement fromFirst() {
        in.take();
        Source source = changedSource();
        Optional<Term> where = where();
        List<Assignment> assignments = assignments();
        Optional<Returning> returning = returning();
        return new Statement.Update(source, assignments, where, returning, terms.parameters());
    }

    private List<Assignment> assignments() {
        if (!in.isWord("SET") && !in.isWord("REMOVE")) {
            throw SyntaxErrors.noDataManipulation();
        }
        List<Assignment> assignments = new ArrayList<>();
        while (true) {
            if (in.skipWord("SET")) {
                do {
                    Term target = terms.path();
                    in.expectSymbol("=", "'=' in update assignment");
                    assignments.add(new Assignment(target, terms.term()));
                } while (in.skipSymbol(","));
            } else if (in.skipWord("REMOVE")) {
                assignments.add(new Assignment(terms.path(), null));
            } else {
                return assignments;
            }
        }
    }

    private Statement delete() {
        in.take();
        if (!in.skipWord("FROM")) {
            throw SyntaxErrors.because("Expected FROM after DELETE");
        }
        Source source = changedSource();
        Optional<Term> where = where();
        return new Statement.Delete(source, where, returning(), terms.parameters());
    }

    private Optional<Returning> returning() {
        if (!in.skipWord("RETURNING")) {
            return Optional.empty();
        }
        String words = (in.take().text() + ' ' + in.take().text()).toUpperCase(Locale.ROOT);
        for (Returning returning : Returning.values()) {
            if (returning.words().equals(words)) {
                if (!in.skipSymbol("*")) {
                    throw ApiException.validation(
                            "Expected '*' after ( MODIFIED | ALL ) ( NEW | OLD ) in RETURNING"
                                    + " clause");
                }
                if (in.isSymbol(",")) {
                    throw ApiException.validation(
                            "Invalid syntax with multiple returning elements in RETURNING clause");
                }
                return Optional.of(returning);
            }
        }
        throw SyntaxErrors.because(
                "Expected ( MODIFIED | ALL ) ( NEW | OLD ) in each returning element.");
    }
}
