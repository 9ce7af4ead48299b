package dev.stator.model.partiql;

import dev.stator.model.error.ApiException;

/** The errors for statements that cannot be parsed. */
final class SyntaxErrors {
    private static final String PREFIX = "Statement wasn't well formed, can't be processed: ";

    private SyntaxErrors() {}

    /** Returns the error for an invalid token, for which DynamoDB gives no details. */
    static ApiException token() {
        return because("");
    }

    static ApiException because(String problem) {
        return ApiException.validation(PREFIX + problem);
    }

    static ApiException leftOver() {
        return because("Unexpected token after expression");
    }

    static ApiException noDataManipulation() {
        return because("Expected data manipulation");
    }

    static ApiException noName() {
        return because("Expected identifier for simple path");
    }
}
