package dev.stator.tools.gameday;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * How far a scenario came, and when. Times count from its start, and are empty for a step that it
 * did not reach.
 *
 * @param evidence what shows that the fault took effect
 * @param detection the first report of Stator that shows the fault
 * @param repairMillis when the fault was ended
 * @param violation what has ended the scenario early
 */
record Milestones(
        OptionalLong faultMillis,
        Optional<String> evidence,
        Optional<TimelineEntry> detection,
        OptionalLong repairMillis,
        OptionalLong healthyMillis,
        Optional<String> violation) {

    OptionalLong detectMillis() {
        return between(faultMillis, detection.stream().mapToLong(TimelineEntry::millis).findAny());
    }

    OptionalLong recoverMillis() {
        return between(repairMillis, healthyMillis);
    }

    private static OptionalLong between(OptionalLong from, OptionalLong to) {
        return from.isPresent() && to.isPresent()
                ? OptionalLong.of(to.getAsLong() - from.getAsLong())
                : OptionalLong.empty();
    }
}
