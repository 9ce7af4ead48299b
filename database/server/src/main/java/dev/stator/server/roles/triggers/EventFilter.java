package dev.stator.server.roles.triggers;

import dev.stator.api.shapes.StreamRecord;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The FilterCriteria of a mapping. A record passes if any pattern matches its event, or if there is
 * no pattern. The numbers of items are strings in an event, so {@code numeric} never matches them.
 * Owned by one thread.
 */
public final class EventFilter {
    /**
     * Patterns times the elements of a list could take seconds. A record that is undecided after
     * this many steps passes, so that it is not lost.
     */
    static final int STEPS_MAX = 1_000_000;

    private static final int CHARS_PER_STEP = 8;
    private static final int STEPS_PER_PARSED_CHAR = 2;

    private final List<EventPattern> patterns;
    private final int chars;
    private int steps;

    /** The steps that {@link #takeSteps} has not returned yet, parsing included. */
    private int unreportedSteps;

    /** The patterns must have no {@linkplain #problemOf problem}. */
    EventFilter(List<String> patterns) {
        this.patterns = patterns.stream().map(PatternReader::read).toList();
        chars = patterns.stream().mapToInt(String::length).sum();
        unreportedSteps = STEPS_PER_PARSED_CHAR * chars;
    }

    int chars() {
        return chars;
    }

    /** Returns the steps since the last call. */
    int takeSteps() {
        int taken = unreportedSteps;
        unreportedSteps = 0;
        return taken;
    }

    /**
     * Returns why a text is not a valid pattern, in words for the client. Any thread may call it.
     */
    public static Optional<String> problemOf(String pattern) {
        try {
            PatternReader.check(pattern);
            return Optional.empty();
        } catch (IllegalArgumentException refusal) {
            return Optional.of("Invalid filter pattern definition: " + refusal.getMessage());
        }
    }

    boolean passes(StreamRecord record, String streamArn) {
        steps = 0;
        EventFields event = new EventFields(record, streamArn);
        boolean passes =
                patterns.isEmpty()
                        || patterns.stream().anyMatch(pattern -> matches(pattern, event))
                        || steps > STEPS_MAX;
        unreportedSteps += steps;
        return passes;
    }

    private boolean matches(EventPattern pattern, @Nullable Object value) {
        if (++steps > STEPS_MAX) {
            return false;
        }
        return switch (pattern) {
            case EventPattern.All all
                    when value instanceof Collection<?> array && !array.isEmpty() ->
                    all.needsAbsenceOnly()
                            ? array.stream().allMatch(element -> matches(all, element))
                            : array.stream()
                                    .anyMatch(
                                            element -> matches(all, element) || steps > STEPS_MAX);
            case EventPattern.All all ->
                    all.parts().stream().allMatch(part -> matches(part, value));
            case EventPattern.Any(var parts) ->
                    parts.stream().anyMatch(part -> matches(part, value));
            case EventPattern.MemberPattern(String name, EventPattern inner) ->
                    matchesMember(name, inner, value);
            case EventPattern.Leaf leaf -> matchesLeaves(leaf, value);
        };
    }

    /** As in EventBridge, a name with dots may also be a path. */
    private boolean matchesMember(String name, EventPattern inner, @Nullable Object object) {
        Object value = EventFields.memberOf(object, name);
        for (int dot = name.indexOf('.');
                value == null && dot >= 0;
                dot = name.indexOf('.', dot + 1)) {
            steps += 1 + name.length() / CHARS_PER_STEP;
            Object outer = EventFields.memberOf(object, name.substring(0, dot));
            if (outer != null) {
                return matches(
                        PatternReader.all(
                                List.of(
                                        new EventPattern.MemberPattern(
                                                name.substring(dot + 1), inner))),
                        outer);
            }
        }
        return matches(inner, value);
    }

    private boolean matchesLeaves(EventPattern.Leaf pattern, @Nullable Object value) {
        boolean isAbsent = true;
        for (Object element :
                value instanceof Collection<?> array ? array : Collections.singleton(value)) {
            Object leaf = EventFields.leafOf(element);
            steps +=
                    1
                            + pattern.length() / CHARS_PER_STEP
                            + (leaf instanceof String text ? text.length() / CHARS_PER_STEP : 0);
            if (steps > STEPS_MAX) {
                return false;
            }
            if (leaf != null) {
                isAbsent = false;
                for (Predicate<Object> test : pattern.tests()) {
                    if (test.test(leaf)) {
                        return true;
                    }
                }
            }
        }
        return isAbsent && pattern.acceptsAbsence();
    }
}
