package dev.stator.model.expression;

import dev.stator.model.error.ApiException;
import org.jspecify.annotations.Nullable;

/**
 * Collects the errors of one expression, in the order in which DynamoDB reports them. Syntax errors
 * and redundant parentheses end the parsing where they are found. Other errors are thrown at the
 * end, since DynamoDB looks for them only in an expression that parses:
 *
 * <ul>
 *   <li>first <em>usage errors</em>: reserved words, unknown or misplaced functions, list indexes
 *       that are too large, sections that come twice; of these the one furthest to the left;
 *   <li>then <em>semantic errors</em>: undefined placeholders, operands of a wrong number or type,
 *       paths that are too deep or collide, limits; of these the first that the parser found.
 * </ul>
 */
final class ExpressionErrors {
    private final ExpressionKind kind;
    private int usagePosition = Integer.MAX_VALUE;
    private @Nullable String usageError;
    private @Nullable String semanticError;

    ExpressionErrors(ExpressionKind kind) {
        this.kind = kind;
    }

    /** Records a usage error at a position of the text. */
    void addUsageError(int position, String message) {
        if (position < usagePosition) {
            usagePosition = position;
            usageError = message;
        }
    }

    void addSemanticError(String message) {
        if (semanticError == null) {
            semanticError = message;
        }
    }

    /**
     * Removes and returns the semantic error, for parsers that report errors in their own order.
     */
    @Nullable String takeSemanticError() {
        String taken = semanticError;
        semanticError = null;
        return taken;
    }

    void refuseUsage() {
        if (usageError != null) {
            throw refusal(usageError);
        }
    }

    void refuseAny() {
        refuseUsage();
        if (semanticError != null) {
            throw refusal(semanticError);
        }
    }

    ApiException redundantParentheses() {
        return refusal("The expression has redundant parentheses;");
    }

    ApiException refusal(String message) {
        return ApiException.validation(kind.message(message));
    }
}
