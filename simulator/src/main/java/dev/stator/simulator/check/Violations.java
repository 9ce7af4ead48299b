package dev.stator.simulator.check;

import dev.stator.simulator.engine.Simulation;
import java.util.ArrayList;
import java.util.List;

/** Collects the first few violations of one history. Any violation stops the simulation. */
public final class Violations {
    private static final int KEPT_MAX = 5;

    private final Simulation simulation;
    private final List<Violation> found = new ArrayList<>();

    public Violations(Simulation simulation) {
        this.simulation = simulation;
    }

    public void add(Property property, String what) {
        if (found.size() < KEPT_MAX) {
            Violation violation = new Violation(property, what);
            found.add(violation);
            simulation.note("VIOLATION " + violation);
        }
        simulation.stop();
    }

    public List<Violation> found() {
        return List.copyOf(found);
    }

    public boolean isEmpty() {
        return found.isEmpty();
    }
}
