package dev.stator.server.network.inbound;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The headers of a request, as positions in the bytes that were read. Names are compared without
 * regard to case, and each character of a value stands for one byte. Any thread may read them.
 */
public final class Headers {
    public static final Headers NONE = new Headers(new byte[0], new int[0], 0);

    /** A header takes this many positions: the start and end of its name, and of its value. */
    static final int POSITIONS = 4;

    private final byte[] bytes;
    private final int[] positions;
    private final int end;

    /** Receives a value. It must neither change nor keep the array. */
    public interface ValueVisitor {
        void visit(byte[] bytes, int from, int to, boolean isFirst);
    }

    /**
     * @param end how many of the positions are in use
     */
    Headers(byte[] bytes, int[] positions, int end) {
        this.bytes = bytes;
        this.positions = positions;
        this.end = end;
    }

    /** Returns headers with these names and values, which are not checked. */
    public static Headers of(Iterable<Map.Entry<String, String>> headers) {
        StringBuilder text = new StringBuilder();
        List<Integer> positions = new ArrayList<>();
        for (Map.Entry<String, String> header : headers) {
            for (String part : List.of(header.getKey(), header.getValue())) {
                positions.add(text.length());
                positions.add(text.append(part).length());
            }
        }
        return new Headers(
                text.toString().getBytes(ISO_8859_1),
                positions.stream().mapToInt(Integer::intValue).toArray(),
                positions.size());
    }

    /** Returns the value of the first header of this name. */
    public @Nullable String get(CharSequence name) {
        int at = find(name, 0);
        return at < 0 ? null : value(at);
    }

    public String get(CharSequence name, String otherwise) {
        int at = find(name, 0);
        return at < 0 ? otherwise : value(at);
    }

    public boolean contains(CharSequence name) {
        return find(name, 0) >= 0;
    }

    public List<String> getAll(CharSequence name) {
        List<String> values = new ArrayList<>(0);
        for (int at = find(name, 0); at >= 0; at = find(name, at + POSITIONS)) {
            values.add(value(at));
        }
        return values;
    }

    /** Visits the values of all headers of this name, in their order and without copying them. */
    public void forEach(CharSequence name, ValueVisitor visitor) {
        int first = find(name, 0);
        for (int at = first; at >= 0; at = find(name, at + POSITIONS)) {
            visitor.visit(bytes, positions[at + 2], positions[at + 3], at == first);
        }
    }

    private String value(int at) {
        int from = positions[at + 2];
        return new String(bytes, from, positions[at + 3] - from, ISO_8859_1);
    }

    private int find(CharSequence name, int from) {
        int length = name.length();
        for (int at = from; at < end; at += POSITIONS) {
            if (positions[at + 1] - positions[at] == length && isNamed(positions[at], name)) {
                return at;
            }
        }
        return -1;
    }

    /** Compares from the end, since many names begin alike. */
    private boolean isNamed(int start, CharSequence name) {
        for (int i = name.length() - 1; i >= 0; i--) {
            int given = bytes[start + i];
            int wanted = name.charAt(i);
            if (given != wanted && lowerCase(given) != lowerCase(wanted)) {
                return false;
            }
        }
        return true;
    }

    private static int lowerCase(int c) {
        return c >= 'A' && c <= 'Z' ? c + ('a' - 'A') : c;
    }
}
