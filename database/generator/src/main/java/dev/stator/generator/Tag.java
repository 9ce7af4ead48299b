package dev.stator.generator;

import java.lang.annotation.ElementType;
import java.lang.annotation.Target;

/**
 * Gives an enum constant, or a record of a sealed interface, the byte that stands for it. A
 * released tag never gets another meaning.
 *
 * <p>A sealed interface with a tag numbers its records independently, and its own tag precedes
 * theirs. One without a tag shares the numbers of the interface above it.
 */
@Target({ElementType.TYPE, ElementType.FIELD})
public @interface Tag {
    /** The tag. A record with a {@link Tail}, or with two hand-written forms, has two. */
    int[] value();

    /**
     * The feature level that a reader needs. If the first kind of a type states one, all must. A
     * value needs the highest level among its parts.
     */
    int since() default 0;
}
