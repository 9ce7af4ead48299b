package dev.stator.generator;

import java.lang.annotation.ElementType;
import java.lang.annotation.Target;

/** Gives a member a value for when it is missing in JSON. */
@Target(ElementType.RECORD_COMPONENT)
public @interface Default {
    /** The value as JSON. */
    String value();
}
