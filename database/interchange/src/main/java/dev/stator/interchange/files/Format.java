package dev.stator.interchange.files;

import dev.stator.interchange.ion.IonTextReader;
import dev.stator.interchange.json.Documents;
import java.util.Arrays;

/** How items are written in a file. */
public enum Format {
    /** An object on each line, plain or with types; also a data file of DynamoDB's export. */
    JSONL,
    /**
     * Objects that follow one another or are elements of arrays: items, or documents that hold
     * items.
     */
    JSON,
    /** The text form of Amazon Ion. */
    ION,
    /** Delimited text, with any separator. */
    CSV;

    /**
     * Recognises the format of a text.
     *
     * @param hasCsvHeader whether the first line reads as the header of a table with the wanted key
     */
    static Format of(byte[] head, boolean hasCsvHeader) {
        int first = skipBlanks(head, 0);
        if (first == head.length) {
            return JSON;
        }
        if (IonTextReader.isIn(head)) {
            return ION;
        }
        int at = skipBlanks(head, first + 1);
        int second = at < head.length ? head[at] : ']';
        // A CSV column may be called [id] or {id}.
        if (head[first] == '[' && (second == '{' || second == ']')) {
            return JSON;
        }
        if (head[first] == '{' && (second == '"' || !hasCsvHeader)) {
            return isLine(head, first) ? JSONL : JSON;
        }
        return head[first] == '[' && !hasCsvHeader && (second == '[' || second == '"') ? JSON : CSV;
    }

    private static int skipBlanks(byte[] head, int from) {
        int at = from;
        while (at < head.length && head[at] <= ' ' && head[at] >= 0) {
            at++;
        }
        return at;
    }

    /** Whether the first line is one object, or at least the second line begins another one. */
    private static boolean isLine(byte[] head, int first) {
        int last = first;
        while (last < head.length && head[last] != '\n') {
            last++;
        }
        if (last == head.length) {
            return false;
        }
        try {
            Documents.read(Arrays.copyOfRange(head, first, last));
            return true;
        } catch (Documents.MalformedException e) {
            int end = last;
            while (end > first && head[end - 1] <= ' ') {
                end--;
            }
            return head[end - 1] == '}' && last + 1 < head.length && head[last + 1] == '{';
        }
    }
}
