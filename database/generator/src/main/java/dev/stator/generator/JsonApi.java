package dev.stator.generator;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Derives the JSON of a sealed interface of calls, and its declarations in TypeScript. Each call is
 * a record whose interface has the record of the answer as its type argument.
 *
 * <p>It marks the class that reads the members of an object. The generated classes are in that
 * package, which also has the tree {@code Json}.
 */
@Retention(RetentionPolicy.SOURCE)
@Target(ElementType.TYPE)
public @interface JsonApi {
    Class<?> value();
}
