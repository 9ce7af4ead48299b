package dev.stator.model.partiql;

import dev.stator.model.error.ApiException;
import dev.stator.model.partiql.Term.Operator;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The parser of expressions, from the loosest to the tightest binding: OR, AND, NOT, comparisons
 * (among them IS, IN, LIKE, BETWEEN), then sums, products, signs, and paths.
 */
final class TermParser {
    /** Bounds the nesting of expressions, and so the stack of all code that walks them. */
    private static final int MAX_DEPTH = 200;

    /** Bounds the operators of a statement. AND and OR are exempt, since they need no recursion. */
    private static final int MAX_OPERATORS = 300;

    private final TokenReader in;

    /** Reads what may stand after EXISTS and a parenthesis. */
    private final Supplier<Statement.Select> select;

    /** Reads a DELETE or an UPDATE. */
    private final Supplier<Statement> change;

    private int parameters;
    private int operators;
    private int depth;

    TermParser(TokenReader in, Supplier<Statement.Select> select, Supplier<Statement> change) {
        this.in = in;
        this.select = select;
        this.change = change;
    }

    /** Returns the number of question marks parsed so far. */
    int parameters() {
        return parameters;
    }

    Term term() {
        if (++depth > MAX_DEPTH) {
            throw tooDeep();
        }
        Term term = or();
        depth--;
        return term;
    }

    private static ApiException tooDeep() {
        return SyntaxErrors.because("Expression is nested too deep");
    }

    private Term or() {
        Term left = and();
        while (in.isWord("OR")) {
            left = infix(Operator.OR, left, this::and);
        }
        return left;
    }

    private Term and() {
        Term left = not();
        while (in.isWord("AND")) {
            left = infix(Operator.AND, left, this::not);
        }
        return left;
    }

    private Term infix(Operator operator, Term left, Supplier<Term> right) {
        // Chains of AND and OR are taken apart in a loop, anything else by recursion.
        if (operator != Operator.AND && operator != Operator.OR) {
            countOperator();
        }
        Position position = in.take().position();
        requireRightSide();
        return new Term.Infix(operator, left, right.get(), position);
    }

    private void countOperator() {
        if (++operators > MAX_OPERATORS) {
            throw ApiException.validation(
                    "The expression contains too many operators; operator count: " + operators);
        }
    }

    private void requireRightSide() {
        if (in.peek().kind() == Token.Kind.END) {
            throw SyntaxErrors.because("Missing right-hand side expression of infix operator");
        }
    }

    private Term not() {
        Deque<Token> negations = new ArrayDeque<>();
        while (in.isWord("NOT")) {
            negations.push(in.take());
        }
        Term term = comparison();
        for (Token negation : negations) {
            term = new Term.Not(term, negation.position());
        }
        return term;
    }

    private Term comparison() {
        Term left = concatenation();
        while (true) {
            Optional<Operator> operator = comparator();
            if (operator.isPresent()) {
                left = infix(operator.get(), left, this::concatenation);
                continue;
            }
            Term longer = predicate(left);
            if (longer == null) {
                return left;
            }
            left = longer;
        }
    }

    private Optional<Operator> comparator() {
        Token token = in.peek();
        if (token.isWord("LIKE")) {
            return Optional.of(Operator.LIKE);
        }
        if (token.kind() != Token.Kind.SYMBOL) {
            return Optional.empty();
        }
        return switch (token.text()) {
            case "=" -> Optional.of(Operator.EQUAL);
            case "<>", "!=" -> Optional.of(Operator.NOT_EQUAL);
            case "<" -> Optional.of(Operator.LESS);
            case "<=" -> Optional.of(Operator.LESS_OR_EQUAL);
            case ">" -> Optional.of(Operator.GREATER);
            case ">=" -> Optional.of(Operator.GREATER_OR_EQUAL);
            default -> Optional.empty();
        };
    }

    /** IS, IN and BETWEEN, with or without NOT; null if there is none of them. */
    private @Nullable Term predicate(Term left) {
        Token token = in.peek();
        if (token.isWord("IS")) {
            in.take();
            countOperator();
            boolean negated = in.skipWord("NOT");
            return negated(
                    negated, new Term.Is(left, TypeNames.read(in, this::terms), token.position()));
        }
        boolean negated =
                token.isWord("NOT")
                        && (in.peekSecond().isWord("IN") || in.peekSecond().isWord("BETWEEN"));
        if (negated) {
            in.take();
        }
        if (in.skipWord("IN")) {
            countOperator();
            requireRightSide();
            return negated(negated, new Term.In(left, concatenation(), token.position()));
        }
        if (in.skipWord("BETWEEN")) {
            countOperator();
            requireRightSide();
            Term low = concatenation();
            if (!in.skipWord("AND")) {
                throw SyntaxErrors.because("Expected AND keyword");
            }
            if (in.peek().kind() == Token.Kind.END) {
                throw SyntaxErrors.because("Expected expression after AND");
            }
            return negated(negated, new Term.Between(left, low, concatenation(), token.position()));
        }
        return null;
    }

    private static Term negated(boolean negated, Term term) {
        return negated ? new Term.Not(term, term.position()) : term;
    }

    private Term concatenation() {
        Term left = sum();
        while (in.isSymbol("||")) {
            left = infix(Operator.CONCATENATE, left, this::sum);
        }
        return left;
    }

    private Term sum() {
        Term left = product();
        while (in.isSymbol("+") || in.isSymbol("-")) {
            Operator operator = in.isSymbol("+") ? Operator.PLUS : Operator.MINUS;
            left = infix(operator, left, this::product);
        }
        return left;
    }

    private Term product() {
        Term left = signed();
        while (in.isSymbol("*") || in.isSymbol("/") || in.isSymbol("%")) {
            Operator operator =
                    switch (in.peek().text()) {
                        case "*" -> Operator.TIMES;
                        case "/" -> Operator.DIVIDE;
                        default -> Operator.MODULO;
                    };
            left = infix(operator, left, this::signed);
        }
        return left;
    }

    /** Signs become part of a number; there can be any number of them. */
    private Term signed() {
        Deque<Token> signs = new ArrayDeque<>();
        while (in.isSymbol("+") || in.isSymbol("-")) {
            signs.push(in.take());
        }
        Term term = steps(primary());
        for (Token sign : signs) {
            if (!(term instanceof Term.Numeral numeral)) {
                countOperator();
                term = new Term.Signed(sign.text(), term, sign.position());
            } else if (sign.isSymbol("-")) {
                term = numeral.negated();
            }
        }
        return term;
    }

    private Term primary() {
        Token token = in.peek();
        return switch (token.kind()) {
            case STRING -> new Term.Text(in.take().text(), token.position());
            case ION -> new Term.Ion(IonText.type(in.take().text()), token.position());
            case NUMBER -> new Term.Numeral(in.take().text(), token.position());
            case QUOTED_NAME -> in.peekSecond().isSymbol("(") ? call(token) : path();
            case WORD -> word(token);
            case SYMBOL -> symbol(token);
            case END -> throw SyntaxErrors.because("Unexpected term");
        };
    }

    /**
     * Parses the steps after a term, such as a path in parentheses. Steps into a literal parse, but
     * are refused later.
     */
    private Term steps(Term root) {
        if (!in.isSymbol(".") && !(in.isSymbol("[") && root instanceof Term.Path)) {
            return root;
        }
        List<Term.Step> steps = new ArrayList<>();
        String name = "";
        if (root instanceof Term.Path path) {
            name = path.name();
            steps.addAll(path.steps());
        } else {
            steps.add(new Term.Step.Misplaced(root.position()));
        }
        steps.addAll(steps());
        return new Term.Path(name, steps, root.position());
    }

    private Term word(Token token) {
        String word = token.text().toUpperCase(Locale.ROOT);
        boolean isCall = in.peekSecond().isSymbol("(");
        return switch (word) {
            case "TRUE", "FALSE" ->
                    new Term.BooleanLiteral(word.equals("TRUE"), in.take().position());
            case "NULL" -> new Term.Null(in.take().position());
            case "MISSING" -> new Term.Missing(in.take().position());
            case "IS", "IN", "LIKE", "BETWEEN", "AND", "OR" ->
                    throw SyntaxErrors.because("Unexpected operator");
            // The rest of a misspelled SELECT is taken for an update that begins with FROM.
            case "FROM" -> throw SyntaxErrors.noDataManipulation();
            case "ASC", "DESC" -> throw SyntaxErrors.because("Unexpected term");
            case "SELECT" -> {
                var _ = select.get(); // Its errors come first.
                throw ApiException.validation(
                        "Unsupported token in expression: SELECT at " + token.position());
            }
            case "DELETE", "UPDATE" -> {
                var _ = change.get();
                throw SyntaxErrors.because(
                        "Keyword "
                                + word.toLowerCase(Locale.ROOT)
                                + " only expected at the top level in the query");
            }
            default -> {
                if (isCall && !StatementParser.isClause(word)) {
                    yield call(token);
                }
                if (!token.isName()) {
                    throw SyntaxErrors.because("Unexpected keyword");
                }
                yield path();
            }
        };
    }

    private Term call(Token name) {
        in.take();
        in.take();
        String function = name.text().toLowerCase(Locale.ROOT);
        if (function.equals("exists") && in.isWord("SELECT")) {
            Statement.Select inner = select.get();
            boolean holdsMore = in.skipSymbol(",");
            List<Term> others = holdsMore ? terms() : List.of();
            in.expectSymbol(")", "RIGHT_PAREN");
            return holdsMore
                    ? new Term.Call(function, others, name.position())
                    : new Term.Exists(inner, name.position());
        }
        if (FunctionErrors.isAggregate(function)) {
            in.skipWord("DISTINCT");
        }
        List<Term> arguments = new ArrayList<>();
        if (in.isSymbol("*")) {
            if (!function.equals("count")) {
                throw SyntaxErrors.because(name.text() + "(*) is not allowed");
            }
            in.take();
        } else if (!in.isSymbol(")")) {
            arguments.addAll(terms());
        }
        in.expectSymbol(")", "RIGHT_PAREN");
        return new Term.Call(function, arguments, name.position());
    }

    private List<Term> terms() {
        List<Term> terms = new ArrayList<>();
        do {
            terms.add(term());
        } while (in.skipSymbol(","));
        return terms;
    }

    private Term symbol(Token token) {
        return switch (token.text()) {
            case "?" -> new Term.Parameter(parameters++, in.take().position());
            case "(" -> group();
            case "@" -> {
                in.take();
                yield path();
            }
            case "[" -> {
                in.take();
                List<Term> elements = in.isSymbol("]") ? List.of() : terms();
                in.expectSymbol("]", "RIGHT_BRACKET");
                yield new Term.Sequence(elements, token.position());
            }
            case "<<" -> {
                in.take();
                List<Term> members = in.isSymbol(">>") ? List.of() : terms();
                in.expectSymbol(">>", "RIGHT_DOUBLE_ANGLE_BRACKET");
                yield new Term.Bag(members, token.position());
            }
            case "{" -> tuple();
            case "=", "<>", "!=", "<", "<=", ">", ">=", "||", "/", "%" ->
                    throw SyntaxErrors.because("Unexpected operator");
            default -> throw SyntaxErrors.because("Unexpected term");
        };
    }

    private Term group() {
        Position position = in.take().position();
        List<Term> elements = terms();
        in.expectSymbol(")", "RIGHT_PAREN");
        return elements.size() == 1 ? elements.getFirst() : new Term.Sequence(elements, position);
    }

    private Term tuple() {
        Position position = in.take().position();
        List<Term.Entry> entries = new ArrayList<>();
        if (!in.isSymbol("}")) {
            do {
                Term key = term();
                in.expectSymbol(":", "COLON");
                entries.add(new Term.Entry(key, term()));
            } while (in.skipSymbol(","));
        }
        in.expectSymbol("}", "RIGHT_CURLY");
        return new Term.Tuple(entries, position);
    }

    /** A name, and the steps that follow it. */
    Term.Path path() {
        Token first = in.peek();
        if (!first.isName()) {
            throw SyntaxErrors.noName();
        }
        in.take();
        return new Term.Path(first.text(), steps(), first.position());
    }

    private List<Term.Step> steps() {
        List<Term.Step> steps = new ArrayList<>();
        while (in.isSymbol(".") || in.isSymbol("[")) {
            steps.add(in.take().isSymbol(".") ? dotStep() : bracketStep());
        }
        return steps;
    }

    private Term.Step dotStep() {
        if (in.skipSymbol("*")) {
            return new Term.Step.Wildcard(false);
        }
        if (!in.peek().isName()) {
            throw SyntaxErrors.because("Invalid path dot component");
        }
        return new Term.Step.Name(in.take().text());
    }

    private Term.Step bracketStep() {
        Term.Step step = in.skipSymbol("*") ? new Term.Step.Wildcard(true) : bracketStep(term());
        in.expectSymbol("]", "RIGHT_BRACKET");
        return step;
    }

    /** Within brackets, a name is a map key, not a reference to an attribute. */
    private static Term.Step bracketStep(Term term) {
        return switch (term) {
            case Term.Text(String name, Position _) -> new Term.Step.Name(name);
            case Term.Path(String name, List<Term.Step> steps, Position _) when steps.isEmpty() ->
                    new Term.Step.Name(name);
            case Term.Numeral(String digits, Position position)
                    when digits.chars().noneMatch(c -> c == '.' || c == 'e' || c == 'E') ->
                    new Term.Step.Index(digits, position);
            default -> new Term.Step.Misplaced(term.position());
        };
    }
}
