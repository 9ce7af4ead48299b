package dev.stator.generator;

import java.lang.annotation.ElementType;
import java.lang.annotation.Target;

/**
 * Marks a component whose numbers may be negative: integers are zigzag varints. On a hand-written
 * method it marks the form for such components.
 */
@Target({ElementType.RECORD_COMPONENT, ElementType.METHOD})
public @interface Signed {}
