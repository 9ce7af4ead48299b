package dev.stator.protocol.alarms;

import java.util.List;
import java.util.stream.Stream;

/**
 * Something that is wrong at present.
 *
 * @param subject tells the alarms of one kind apart, so it must not change while the cause lasts
 * @param message says what is wrong, with the present figures
 * @param causes names what is wrong within the subject, such as each partition. If the condition
 *     comes and goes, the time of each cause is counted apart.
 * @param covers the alarms that replace this one at present
 */
public record Condition(
        AlarmKind kind, String subject, String message, List<String> causes, List<Key> covers) {
    /** A condition names at most so many causes. Its source should prefer the same ones. */
    public static final int CAUSES_MAX = 32;

    /** Identifies an alarm within a process. */
    public record Key(AlarmKind kind, String subject) {}

    public Condition {
        causes = causes.isEmpty() ? List.of("") : causes.stream().limit(CAUSES_MAX).toList();
        covers = List.copyOf(covers);
    }

    /** Creates a condition with a single cause, which no alarm replaces. */
    public Condition(AlarmKind kind, String subject, String message) {
        this(kind, subject, message, List.of(), List.of());
    }

    public Key key() {
        return new Key(kind, subject);
    }

    /** Returns whether another alarm replaces this one, which then does not fire. */
    public boolean isCovered() {
        return !covers.isEmpty();
    }

    public Condition withCauses(List<String> names) {
        return new Condition(kind, subject, message, names, covers);
    }

    /** Returns this condition as one that the given alarms replace too. */
    public Condition coveredBy(List<Key> alarms) {
        List<Key> all = Stream.concat(covers.stream(), alarms.stream()).toList();
        return new Condition(kind, subject, message, causes, all);
    }
}
