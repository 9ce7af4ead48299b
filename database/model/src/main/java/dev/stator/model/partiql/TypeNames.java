package dev.stator.model.partiql;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/** The types that IS can name, as messages call them. Most are parsed, but then refused. */
final class TypeNames {
    private static final Map<String, String> WORDS =
            Map.ofEntries(
                    Map.entry("MISSING", "MissingType"),
                    Map.entry("NULL", "NullType"),
                    Map.entry("BOOL", "BooleanType"),
                    Map.entry("BOOLEAN", "BooleanType"),
                    Map.entry("SMALLINT", "SmallintType"),
                    Map.entry("INTEGER2", "SmallintType"),
                    Map.entry("INT2", "SmallintType"),
                    Map.entry("INTEGER4", "Integer4Type"),
                    Map.entry("INT4", "Integer4Type"),
                    Map.entry("INTEGER8", "Integer8Type"),
                    Map.entry("INT8", "Integer8Type"),
                    Map.entry("BIGINT", "Integer8Type"),
                    Map.entry("INTEGER", "IntegerType"),
                    Map.entry("INT", "IntegerType"),
                    Map.entry("FLOAT", "FloatType"),
                    Map.entry("REAL", "RealType"),
                    Map.entry("DOUBLE PRECISION", "DoublePrecisionType"),
                    Map.entry("DECIMAL", "DecimalType"),
                    Map.entry("DEC", "DecimalType"),
                    Map.entry("NUMERIC", "NumericType"),
                    Map.entry("TIMESTAMP", "TimestampType"),
                    Map.entry("DATE", "DateType"),
                    Map.entry("TIME", "TimeType"),
                    Map.entry("CHARACTER", "CharacterType"),
                    Map.entry("CHAR", "CharacterType"),
                    Map.entry("CHARACTER VARYING", "CharacterVaryingType"),
                    Map.entry("VARCHAR", "CharacterVaryingType"),
                    Map.entry("STRING", "StringType"),
                    Map.entry("SYMBOL", "SymbolType"),
                    Map.entry("CLOB", "ClobType"),
                    Map.entry("BLOB", "BlobType"),
                    Map.entry("STRUCT", "StructType"),
                    Map.entry("TUPLE", "TupleType"),
                    Map.entry("LIST", "ListType"),
                    Map.entry("SEXP", "SexpType"),
                    Map.entry("BAG", "BagType"),
                    Map.entry("ANY", "AnyType"));

    /** How many numbers may follow a type in parentheses, where that is more than none. */
    private static final Map<String, Integer> PARAMETERS_MAX =
            Map.of(
                    "FloatType", 1,
                    "RealType", 1,
                    "DecimalType", 2,
                    "NumericType", 2,
                    "CharacterType", 1,
                    "CharacterVaryingType", 1,
                    "TimeType", 1);

    private TypeNames() {}

    /**
     * Reads the name of a type, and what may follow it in parentheses.
     *
     * @param parameters reads what is in the parentheses
     */
    static String read(TokenReader in, Supplier<List<Term>> parameters) {
        String words = in.peek().kind() == Token.Kind.WORD ? in.peek().upper() : "";
        if (words.equals("DOUBLE") && in.peekSecond().isWord("PRECISION")) {
            in.take();
            words = "DOUBLE PRECISION";
        }
        if (!WORDS.containsKey(words)) {
            throw SyntaxErrors.because("Expected type name");
        }
        in.take();
        if (words.equals("CHARACTER") && in.skipWord("VARYING")) {
            words = "CHARACTER VARYING";
        }
        String type = Objects.requireNonNull(WORDS.get(words));
        if (in.skipSymbol("(")) {
            checkParameters(type, parameters.get());
            in.expectSymbol(")", "RIGHT_PAREN");
        }
        if (words.equals("TIME") && in.isWord("WITH") && in.peekSecond().isWord("TIME")) {
            in.take();
            in.take();
            if (!in.skipWord("ZONE")) {
                throw SyntaxErrors.because("Expected type name");
            }
            return "TimeWithTimeZoneType";
        }
        return type;
    }

    private static void checkParameters(String type, List<Term> parameters) {
        int countMax = PARAMETERS_MAX.getOrDefault(type, 0);
        if (parameters.size() > countMax) {
            throw SyntaxErrors.because(
                    "is type argument " + keyword(type) + " must have arity of 0.." + countMax);
        }
        for (Term parameter : parameters) {
            if (!(parameter instanceof Term.Numeral(String text, Position _))
                    || !text.chars().allMatch(c -> c >= '0' && c <= '9')) {
                throw SyntaxErrors.because("Type parameter must be an unsigned integer literal");
            }
        }
    }

    /** Converts a type name to its keyword, such as CharacterVaryingType to character_varying. */
    private static String keyword(String type) {
        return type.substring(0, type.length() - "Type".length())
                .replaceAll("(?<=[a-z])(?=[A-Z])", "_")
                .toLowerCase(Locale.ROOT);
    }
}
