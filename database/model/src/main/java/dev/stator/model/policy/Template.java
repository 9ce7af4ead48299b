package dev.stator.model.policy;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A text of a policy, with its wildcards and variables. The value of a variable is plain text. With
 * a variable that has no value, the template matches nothing.
 *
 * <p>A mismatch goes back to the last asterisk only. So a match takes at most the length of the
 * template, with its variables filled in, times that of the text.
 *
 * @param parts each a {@link String}, a {@link Wildcard} or a {@link Variable}
 */
record Template(List<Object> parts, Syntax syntax, boolean hasVariables) {
    /** The cost in steps of finding the value of a variable. */
    private static final int VARIABLE_STEPS = 32;

    private static final int CHARACTERS_PER_STEP = 16;

    enum Syntax {
        EXACT,
        IGNORING_CASE,
        WILDCARDS,
        /** With wildcards, and ignoring case. */
        ACTION,
        /** With wildcards that stay within one of the six components, unless they end the text. */
        ARN
    }

    private enum Wildcard {
        ANY,
        ONE
    }

    private record Variable(ContextKey key, @Nullable String fallback) {}

    /**
     * @param keys gives the key of a variable; null where a variable is plain text
     */
    static Template of(String text, Syntax syntax, @Nullable Function<String, ContextKey> keys) {
        boolean hasWildcards = syntax != Syntax.EXACT && syntax != Syntax.IGNORING_CASE;
        int lastBrace = text.lastIndexOf('}');
        List<Object> parts = new ArrayList<>();
        StringBuilder literal = new StringBuilder();
        for (int at = 0; at < text.length(); at++) {
            char next = text.charAt(at);
            Object part = String.valueOf(next);
            if (keys != null && at < lastBrace && text.startsWith("${", at)) {
                int end = text.indexOf('}', at);
                part = variable(text.substring(at + 2, end).strip(), keys);
                at = end;
            } else if (hasWildcards && (next == '*' || next == '?')) {
                part = next == '*' ? Wildcard.ANY : Wildcard.ONE;
            }
            if (part instanceof String plain) {
                literal.append(plain);
            } else {
                parts.add(literal.toString());
                parts.add(part);
                literal.setLength(0);
            }
        }
        parts.add(literal.toString());
        parts.removeIf(""::equals);
        return new Template(
                List.copyOf(parts), syntax, parts.stream().anyMatch(Variable.class::isInstance));
    }

    /** Reads what stands between the braces: an escaped character, or {@code key, 'default'}. */
    private static Object variable(String inner, Function<String, ContextKey> keys) {
        if (inner.equals("*") || inner.equals("?") || inner.equals("$")) {
            return inner;
        }
        int comma = inner.indexOf(',');
        String quoted = comma < 0 ? "" : inner.substring(comma + 1).strip();
        if (quoted.length() < 2 || !quoted.startsWith("'") || !quoted.endsWith("'")) {
            return new Variable(keys.apply(inner), null);
        }
        return new Variable(
                keys.apply(inner.substring(0, comma).strip()),
                quoted.substring(1, quoted.length() - 1));
    }

    boolean startsWith(String prefix) {
        return !parts.isEmpty()
                && parts.getFirst() instanceof String first
                && first.regionMatches(true, 0, prefix, 0, prefix.length());
    }

    List<ContextKey> keys() {
        List<ContextKey> keys = new ArrayList<>();
        for (Object part : parts) {
            if (part instanceof Variable variable) {
                keys.add(variable.key());
            }
        }
        return keys;
    }

    /** Returns whether the text matches. The template must have no variables. */
    boolean matchesLiterally(String text) {
        return matches(parts, text, false, (_, _) -> null);
    }

    boolean matches(String text, AccessRequest request) {
        List<Object> filled = filled(request);
        return filled != null && matches(filled, text, false, request.context());
    }

    /** Returns whether any ARN that begins with a text matches. */
    boolean matchesAnyFrom(String start, AccessRequest request) {
        List<Object> filled = filled(request);
        return filled != null && matches(filled, start, true, request.context());
    }

    /** Returns null if a variable has no value. */
    private @Nullable List<Object> filled(AccessRequest request) {
        if (!hasVariables) {
            return parts;
        }
        request.context().spend(VARIABLE_STEPS * parts.size());
        List<Object> filled = new ArrayList<>(parts.size());
        for (int i = 0; i < parts.size(); i++) {
            Object part = parts.get(i);
            if (part instanceof Variable variable) {
                String value = variable.key().variableIn(request);
                part = value != null ? value : variable.fallback();
            }
            if (part == null) {
                return null;
            }
            filled.add(part);
        }
        return filled;
    }

    private boolean matches(
            List<Object> filled, String text, boolean isStart, AccessRequest.Context work) {
        boolean ignoresCase = syntax == Syntax.IGNORING_CASE || syntax == Syntax.ACTION;
        if (!isStart && filled.size() == 1 && filled.getFirst() instanceof String only) {
            work.spend(stepsOf(only));
            return ignoresCase ? only.equalsIgnoreCase(text) : only.equals(text);
        }
        int resourceStart = syntax == Syntax.ARN || isStart ? resourceStart(text) : 0;
        int next = 0;
        int at = 0;
        int afterStar = -1;
        int starEnd = 0;
        while (at >= 0 && (next < filled.size() || at < text.length())) {
            Object part = next < filled.size() ? filled.get(next++) : null;
            work.spend(stepsOf(part));
            if (isStart && takesRest(part, text, at, resourceStart)) {
                return true;
            } else if (part == Wildcard.ANY) {
                if (next == filled.size()) {
                    return true;
                }
                afterStar = next;
                starEnd = at;
            } else if (part instanceof String plain) {
                boolean isThere =
                        text.startsWith(plain, at)
                                || (ignoresCase
                                        && text.regionMatches(true, at, plain, 0, plain.length()));
                at = isThere ? at + plain.length() : -1;
            } else {
                at = part == null ? -1 : afterOne(text, at, resourceStart);
            }
            if (at < 0 && afterStar >= 0) {
                starEnd = afterOne(text, starEnd, resourceStart);
                at = starEnd;
                next = afterStar;
            }
        }
        return at >= 0;
    }

    private static int stepsOf(@Nullable Object part) {
        return 1 + (part instanceof String plain ? plain.length() / CHARACTERS_PER_STEP : 0);
    }

    private static boolean takesRest(
            @Nullable Object part, String text, int at, int resourceStart) {
        if (part instanceof String plain) {
            return plain.regionMatches(0, text, at, text.length() - at);
        }
        return part == Wildcard.ANY ? at >= resourceStart : at == text.length();
    }

    /**
     * Returns the position after the character that a wildcard takes, or -1 if it can take none.
     */
    private static int afterOne(String text, int at, int resourceStart) {
        return at == text.length() || (at < resourceStart && text.charAt(at) == ':')
                ? -1
                : at + Character.charCount(text.codePointAt(at));
    }

    private static int resourceStart(String arn) {
        int at = 0;
        for (int colons = 0; colons < 5 && at < arn.length(); at++) {
            colons += arn.charAt(at) == ':' ? 1 : 0;
        }
        return at;
    }
}
