package dev.stator.model.partiql;

import java.util.List;

/** A node of the syntax tree of a PartiQL expression. */
public sealed interface Term {
    Position position();

    record Text(String value, Position position) implements Term {}

    /**
     * @param text with its sign, as numbers are written
     */
    record Numeral(String text, Position position) implements Term {

        /**
         * Returns the negated number. A negative decimal zero keeps its sign, since DynamoDB
         * refuses it even after two negations.
         */
        Numeral negated() {
            boolean isNegative = text.startsWith("-");
            if (isNegativeZero()) {
                return this;
            }
            return new Numeral(isNegative ? text.substring(1) : '-' + text, position);
        }

        boolean isNegativeZero() {
            if (!text.startsWith("-") || text.chars().allMatch(c -> c == '-' || isDigit(c))) {
                return false;
            }
            return text.chars()
                    .takeWhile(c -> c != 'e' && c != 'E')
                    .noneMatch(c -> c != '0' && isDigit(c));
        }

        private static boolean isDigit(int c) {
            return c >= '0' && c <= '9';
        }
    }

    record BooleanLiteral(boolean value, Position position) implements Term {}

    record Null(Position position) implements Term {}

    record Missing(Position position) implements Term {}

    /**
     * A question mark.
     *
     * @param index counted from 0
     */
    record Parameter(int index, Position position) implements Term {}

    /** The name of an attribute, and the steps into it. */
    record Path(String name, List<Step> steps, Position position) implements Term {
        public Path {
            steps = List.copyOf(steps);
        }
    }

    /** A list: elements in brackets, or several in parentheses. */
    record Sequence(List<Term> elements, Position position) implements Term {
        public Sequence {
            elements = List.copyOf(elements);
        }
    }

    /** A set, written in double angle brackets. */
    record Bag(List<Term> members, Position position) implements Term {
        public Bag {
            members = List.copyOf(members);
        }
    }

    /** A map, written in braces. */
    record Tuple(List<Entry> entries, Position position) implements Term {
        public Tuple {
            entries = List.copyOf(entries);
        }
    }

    record Entry(Term key, Term value) {}

    /**
     * A value between backticks.
     *
     * @param type as messages call it
     */
    record Ion(String type, Position position) implements Term {}

    /**
     * @param function in lower case
     */
    record Call(String function, List<Term> arguments, Position position) implements Term {
        public Call {
            arguments = List.copyOf(arguments);
        }
    }

    record Not(Term term, Position position) implements Term {}

    /**
     * A sign before something that is not a number.
     *
     * @param sign plus or minus
     */
    record Signed(String sign, Term term, Position position) implements Term {}

    record Infix(Operator operator, Term left, Term right, Position position) implements Term {}

    record Between(Term value, Term low, Term high, Position position) implements Term {}

    record In(Term value, Term candidates, Position position) implements Term {}

    /**
     * @param type as messages call it
     */
    record Is(Term value, String type, Position position) implements Term {}

    /** An EXISTS with its SELECT. */
    record Exists(Statement.Select select, Position position) implements Term {}

    /** An operator between two terms. */
    enum Operator {
        OR("or"),
        AND("and"),
        EQUAL("="),
        NOT_EQUAL("<>"),
        LESS("<"),
        LESS_OR_EQUAL("<="),
        GREATER(">"),
        GREATER_OR_EQUAL(">="),
        LIKE("like"),
        CONCATENATE("||"),
        PLUS("+"),
        MINUS("-"),
        TIMES("*"),
        DIVIDE("/"),
        MODULO("%");

        private final String word;

        Operator(String word) {
            this.word = word;
        }
    }

    /** One step of a path. */
    sealed interface Step {
        record Name(String name) implements Step {}

        /**
         * @param digits of the index, with its sign
         * @param position of the digits alone
         */
        record Index(String digits, Position position) implements Step {}

        /** All elements, or all entries. */
        record Wildcard(boolean ofList) implements Step {}

        /** A step that parses, but is neither a name nor an index. */
        record Misplaced(Position position) implements Step {}
    }

    /** What messages call this kind of expression. */
    default String kind() {
        return switch (this) {
            case Text _, Numeral _, BooleanLiteral _, Null _, Ion _ -> "Lit";
            case Missing _ -> "Missing";
            case Parameter _ -> "Parameter";
            case Path(String _, List<Step> steps, Position _) -> steps.isEmpty() ? "Id" : "Path";
            case Sequence _ -> "List";
            case Bag _ -> "Bag";
            case Tuple _ -> "Struct";
            case Call(String function, List<Term> _, Position _) -> function;
            case Not _ -> "not";
            case Signed(String sign, Term _, Position _) -> sign;
            case Infix(Operator operator, Term _, Term _, Position _) -> operator.word;
            case Between _ -> "between";
            case In _ -> "in";
            case Is _ -> "IsType";
            case Exists _ -> "exists";
        };
    }
}
