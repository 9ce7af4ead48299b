package dev.stator.generator;

import java.lang.annotation.ElementType;
import java.lang.annotation.Target;

/**
 * States the least number of bytes that a hand-written method reads, if that is not one. The reader
 * of a list refuses a count that cannot fit, before it allocates.
 */
@Target(ElementType.METHOD)
public @interface BytesMin {
    int value();
}
