package dev.stator.generator;

import java.lang.annotation.ElementType;
import java.lang.annotation.Target;

/** Marks a {@code long} that is written as eight bytes, because all its bits are in use. */
@Target(ElementType.RECORD_COMPONENT)
public @interface Fixed {}
