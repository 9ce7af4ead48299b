package dev.stator.server.endpoint.json;

import dev.stator.model.error.ApiException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The members of the structures that are being read, each after a null, the innermost last. They
 * are few, and the parser gives equal names as one object: to go through them costs next to
 * nothing.
 */
final class MembersSeen {
    private static final int USUAL_COUNT = 16;

    /** No structure of the API has 30. The time to go through them grows with their square. */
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
