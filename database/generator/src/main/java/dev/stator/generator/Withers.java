package dev.stator.generator;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Generates, for a record R, the interface {@code RWithers}, which R implements. For each component
 * x it has the method {@code withX}, which returns a copy with another x. The name for a nested
 * record begins with those of the types around it.
 */
@Retention(RetentionPolicy.SOURCE)
@Target(ElementType.TYPE)
public @interface Withers {}
