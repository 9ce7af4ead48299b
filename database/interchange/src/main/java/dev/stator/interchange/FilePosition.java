package dev.stator.interchange;

/**
 * A position in a text file.
 *
 * @param line counts from 1
 * @param column in characters, counts from 1
 */
public record FilePosition(String file, long line, long column) {
    @Override
    public String toString() {
        return file + ":" + line + ":" + column;
    }
}
