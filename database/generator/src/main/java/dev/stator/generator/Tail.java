package dev.stator.generator;

import java.lang.annotation.ElementType;
import java.lang.annotation.Target;

/**
 * Marks a last component, an {@code Optional} or a {@code List}, that was added to a released
 * message. If it is empty, the message has its first tag and its old bytes. Otherwise it has its
 * second tag, and the value follows.
 */
@Target(ElementType.RECORD_COMPONENT)
public @interface Tail {
    /** The feature level that a reader of the second tag needs. */
    int since();
}
