package dev.stator.model.partiql;

/**
 * The position of a token in a statement. Lines and columns are counted from 1, in characters; the
 * length is that of the token as it is written.
 */
public record Position(int line, int column, int length) {
    /** Formats the position as error messages do. */
    @Override
    public String toString() {
        return line + ":" + column + ":" + length;
    }
}
