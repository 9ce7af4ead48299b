package dev.stator.generator;

import java.lang.annotation.ElementType;
import java.lang.annotation.Target;

/**
 * Marks a record with one component. A value of a listed type is written in the record's place,
 * with its own {@link Tag} and level, so its tag must be free in the record's sealed interface. The
 * record needs a tag only for values of other types.
 */
@Target(ElementType.TYPE)
public @interface Transparent {
    Class<?>[] value();
}
