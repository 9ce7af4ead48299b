package dev.stator.simulator.check;

/**
 * A violation of a property.
 *
 * @param what describes what happened
 */
public record Violation(Property property, String what) {

    @Override
    public String toString() {
        return "%s\n    promised: %s\n    happened: %s".formatted(property, property.text(), what);
    }
}
