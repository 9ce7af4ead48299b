package dev.stator.server.roles.triggers;

import java.util.List;
import java.util.function.Predicate;

/** A parsed pattern of EventBridge, or a part of one. */
sealed interface EventPattern {
    /**
     * Every part matches an object, or one and the same element of an array.
     *
     * @param needsAbsenceOnly whether it has only {@code "exists": false}, which must then hold for
     *     every element
     */
    record All(List<EventPattern> parts, boolean needsAbsenceOnly) implements EventPattern {}

    /** {@code $or}. */
    record Any(List<EventPattern> parts) implements EventPattern {}

    record MemberPattern(String name, EventPattern value) implements EventPattern {}

    /**
     * Matches if one of the tests accepts one of the value's leaves. A test gets a string, a
     * boolean or a double.
     *
     * @param length of the pattern's text, as a measure of the tests' work
     */
    record Leaf(List<Predicate<Object>> tests, boolean acceptsAbsence, int length)
            implements EventPattern {}
}
