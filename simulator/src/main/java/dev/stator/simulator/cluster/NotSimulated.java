package dev.stator.simulator.cluster;

import java.lang.annotation.ElementType;
import java.lang.annotation.Target;

/**
 * Marks a method of a port that the simulator declines: it gives a fixed answer, or ignores the
 * call. A test compares these methods with the list in {@code docs/internals/simulation.md}.
 */
@Target(ElementType.METHOD)
@interface NotSimulated {}
