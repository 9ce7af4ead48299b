package dev.stator.server.endpoint.json;

import dev.stator.model.error.ApiException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Detects duplicate members. It is a stack of the member names of all open structures, in which a
 * null begins each structure. A linear search is cheap, since the names are few and the parser
 * canonicalizes them.
 */
final class MembersSeen {
    private static final int USUAL_COUNT = 16;

    /**
     * Bounds the members of a structure, since the search is quadratic. No structure of the API has
     * 30.
     */
    private static final int COUNT_MAX = 200;

    private @Nullable String[] names = new String[USUAL_COUNT];
    private int count;

    void beginStructure() {
        push(null);
    }

    /** Adds a member; false if its structure has it already. */
    boolean add(String member) {
        for (int i = count - 1; names[i] != null; i--) {
            if (count - i == COUNT_MAX) {
                throw ApiException.validation(
                        "A structure of the request has more than " + COUNT_MAX + " members");
            }
            if (member.equals(names[i])) {
                return false;
            }
        }
        push(member);
        return true;
    }

    void endStructure() {
        do {
            count--;
        } while (names[count] != null);
    }

    private void push(@Nullable String name) {
        if (count == names.length) {
            names = Arrays.copyOf(names, 2 * count);
        }
        names[count++] = name;
    }
}
