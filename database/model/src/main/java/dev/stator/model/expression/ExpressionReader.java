package dev.stator.model.expression;

import dev.stator.model.AttributeValue;
import dev.stator.model.Utf8;
import dev.stator.model.error.ApiException;
import dev.stator.model.expression.DocumentPath.Element;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The part that all expression parsers share: it reads tokens, paths and placeholders, and collects
 * errors. After any error but a syntax error, a parser continues with a dummy value. No caller sees
 * that value, since the error is thrown at the end.
 */
final class ExpressionReader {
    /** The longest expression, in bytes of UTF-8. */
    private static final int MAX_EXPRESSION_BYTES = 4096;

    /** The most steps of a path, the top-level attribute included. */
    private static final int MAX_PATH_DEPTH = 32;

    /**
     * Deeper parentheses must be redundant, since each level needs at least the five bytes of
     * {@code not()}.
     */
    private static final int MAX_PARENTHESES = MAX_EXPRESSION_BYTES / 5;

    /**
     * Bounds the nesting of function calls. No valid expression within the length limit reaches it.
     */
    private static final int MAX_CALLS = 300;

    private static final DocumentPath NO_PATH = DocumentPath.of("");

    private final ExpressionErrors errors;
    private final ExpressionContext context;
    private final Tokens tokens;
    private int at;
    private int openParentheses;
    private int openCalls;

    /**
     * @throws ApiException (validation) if the expression is empty or too long
     */
    ExpressionReader(ExpressionKind kind, String expression, ExpressionContext context) {
        this.errors = new ExpressionErrors(kind);
        this.context = context;
        if (expression.isEmpty()) {
            throw errors.refusal("The expression can not be empty;");
        }
        int bytes = Utf8.length(expression);
        if (bytes > MAX_EXPRESSION_BYTES) {
            throw errors.refusal(
                    "Expression size has exceeded the maximum allowed size;"
                            + (context.reportsSizeOf(kind) ? " expression size: " + bytes : ""));
        }
        tokens = Tokens.of(expression);
    }

    ExpressionErrors errors() {
        return errors;
    }

    /** The kind of the token that comes next. */
    TokenKind peek() {
        return tokens.kind(at);
    }

    /** Where the next token begins in the expression. */
    int position() {
        return tokens.start(at);
    }

    /** Consumes the next token, and returns its text. */
    String take() {
        return tokens.text(at++);
    }

    void skip() {
        at++;
    }

    boolean skipIf(TokenKind kind) {
        if (tokens.kind(at) != kind) {
            return false;
        }
        at++;
        return true;
    }

    void expect(TokenKind kind) {
        if (!skipIf(kind)) {
            throw syntaxError();
        }
    }

    /** Returns the syntax error for an unexpected next token. */
    ApiException syntaxError() {
        return errors.refusal(
                "Syntax error; token: \""
                        + tokens.text(at)
                        + "\", near: \""
                        + tokens.near(at)
                        + '"');
    }

    void open() {
        expect(TokenKind.LEFT_PARENTHESIS);
        if (++openParentheses > MAX_PARENTHESES) {
            throw errors.redundantParentheses();
        }
    }

    /** Closes what {@link #open} opened. */
    void close() {
        expect(TokenKind.RIGHT_PARENTHESIS);
        openParentheses--;
    }

    boolean isCall() {
        return tokens.kind(at) == TokenKind.NAME
                && tokens.kind(at + 1) == TokenKind.LEFT_PARENTHESIS;
    }

    /** Consumes the name and the parenthesis of a function call, and returns the name. */
    String openCall() {
        String function = take();
        expect(TokenKind.LEFT_PARENTHESIS);
        if (++openCalls > MAX_CALLS) {
            errors.refuseUsage();
            throw errors.refusal(
                    "Incorrect operand type for operator or function; operator or function: "
                            + function
                            + ", operand type: N");
        }
        return function;
    }

    void closeCall() {
        expect(TokenKind.RIGHT_PARENTHESIS);
        openCalls--;
    }

    /** Reads {@code :value}. */
    AttributeValue value() {
        if (peek() != TokenKind.VALUE_REFERENCE) {
            throw syntaxError();
        }
        String placeholder = take();
        AttributeValue value = context.value(placeholder);
        if (value != null) {
            return value;
        }
        errors.addSemanticError(
                "An expression attribute value used in expression is not defined; attribute value: "
                        + placeholder);
        return AttributeValue.Null.INSTANCE;
    }

    /** Reads a path: a name, then {@code .name} and {@code [index]}. */
    DocumentPath path() {
        PathNames names = new PathNames();
        String attribute = names.read();
        List<Element> elements = null;
        while (peek() == TokenKind.DOT || peek() == TokenKind.LEFT_BRACKET) {
            if (elements == null) {
                elements = new ArrayList<>();
            }
            elements.add(skipIf(TokenKind.DOT) ? new Element.Attribute(names.read()) : readIndex());
        }
        if (elements == null && names.undefined == null) {
            return DocumentPath.of(attribute);
        }
        return checked(attribute, elements == null ? List.of() : elements, names.undefined);
    }

    private DocumentPath checked(
            String attribute, List<Element> elements, @Nullable String undefined) {
        int depth = 1 + elements.size();
        if (depth > MAX_PATH_DEPTH) {
            errors.addSemanticError(
                    "The document path has too many nesting levels; nesting levels: " + depth);
            return NO_PATH;
        }
        if (undefined != null) {
            errors.addSemanticError(
                    "An expression attribute name used in the document path is not defined;"
                            + " attribute name: "
                            + undefined);
            return NO_PATH;
        }
        return new DocumentPath(attribute, elements);
    }

    private Element readIndex() {
        expect(TokenKind.LEFT_BRACKET);
        if (peek() != TokenKind.NUMBER) {
            throw syntaxError();
        }
        int position = position();
        String digits = take();
        expect(TokenKind.RIGHT_BRACKET);
        long index = digits.length() > 10 ? Long.MAX_VALUE : Long.parseLong(digits);
        if (index > Integer.MAX_VALUE) {
            errors.addUsageError(
                    position,
                    "List index is not within the allowable range; index: [" + digits + ']');
            return new Element.Index(0);
        }
        return new Element.Index((int) index);
    }

    /** Reads the names of one path and remembers the first that is not defined. */
    private final class PathNames {
        private @Nullable String undefined;

        String read() {
            return switch (peek()) {
                case NAME -> {
                    if (tokens.isReservedWord(at)) {
                        errors.addUsageError(
                                position(),
                                "Attribute name is a reserved keyword; reserved keyword: "
                                        + tokens.text(at));
                    }
                    yield take();
                }
                case NAME_REFERENCE -> {
                    String placeholder = take();
                    String name = context.name(placeholder);
                    if (name == null && undefined == null) {
                        undefined = placeholder;
                    }
                    yield name == null ? placeholder : name;
                }
                default -> throw syntaxError();
            };
        }
    }
}
