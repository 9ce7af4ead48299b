package dev.stator.interchange.json;

import java.util.function.IntPredicate;

/**
 * Scans bytes for the end of a JSON object, by counting brackets. In a malformed object the count
 * is unreliable. Such an object ends where a line begins another object that is not indented
 * further.
 */
final class ObjectScanner implements IntPredicate {
    private final long column;
    private int open;
    private boolean isClosed;
    private boolean inString;
    private boolean isEscaped;
    private boolean isBroken;
    private boolean hasArray;
    private int previous;

    /** The spaces since the line began, or -1 after anything else. */
    private long indentation = -1;

    /**
     * @param column where the object begins
     */
    ObjectScanner(long column) {
        this.column = column;
    }

    @Override
    public boolean test(int c) {
        if (isClosed) {
            return false;
        }
        if (c == '\n') {
            isBroken |= inString;
            inString = false;
            isEscaped = false;
            indentation = 0;
        } else if (inString) {
            inString = isEscaped || c != '"';
            isEscaped = !isEscaped && c == '\\';
        } else if (c == ' ' || c == '\t' || c == '\r') {
            indentation += indentation < 0 ? 0 : 1;
        } else {
            return structure(c);
        }
        return true;
    }

    private boolean structure(int c) {
        boolean startsLine = indentation >= 0 && indentation < column;
        if (c == '{'
                && startsLine
                && (isBroken || previous == '}' || (open == 1 && previous != ':'))) {
            isClosed = true;
            return false;
        }
        indentation = -1;
        previous = c;
        inString = c == '"';
        hasArray |= c == '[' && open <= 2;
        if (c == '{' || c == '[') {
            open++;
        } else if (c == '}' || c == ']') {
            open--;
            isClosed = open == 0;
        }
        return true;
    }

    /** Whether the end was found. */
    boolean isClosed() {
        return isClosed;
    }

    /** Whether it has an array where an {@link Envelope} has one. */
    boolean hasArray() {
        return hasArray;
    }
}
