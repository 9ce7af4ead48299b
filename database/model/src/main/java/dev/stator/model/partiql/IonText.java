package dev.stator.model.partiql;

import java.util.regex.Pattern;

/** The type of a value between backticks, which DynamoDB reads only to refuse it. */
final class IonText {
    private static final Pattern TIMESTAMP = Pattern.compile("\\d{4}(T|-\\d).*", Pattern.DOTALL);
    private static final Pattern INTEGER = Pattern.compile("[-+]?(0[xXbB])?[0-9a-fA-F_]+");

    private IonText() {}

    static String type(String text) {
        String value = text.strip();
        if (value.isEmpty()) {
            return "NULL";
        }
        return switch (value.charAt(0)) {
            case '"' -> "STRING";
            case '\'' -> value.startsWith("'''") ? "STRING" : "SYMBOL";
            case '[' -> "LIST";
            case '(' -> "SEXP";
            case '{' -> value.startsWith("{{") ? "BLOB" : "STRUCT";
            case '-', '+', '0', '1', '2', '3', '4', '5', '6', '7', '8', '9' -> number(value);
            default ->
                    switch (value) {
                        case "true", "false" -> "BOOL";
                        case "null" -> "NULL";
                        case "nan" -> "FLOAT";
                        default -> "SYMBOL";
                    };
        };
    }

    private static String number(String value) {
        if (TIMESTAMP.matcher(value).matches()) {
            return "TIMESTAMP";
        }
        boolean isHex = value.contains("x") || value.contains("X");
        if (!isHex && (value.contains("e") || value.contains("E") || value.endsWith("inf"))) {
            return "FLOAT";
        }
        return INTEGER.matcher(value).matches() ? "INT" : "DECIMAL";
    }
}
