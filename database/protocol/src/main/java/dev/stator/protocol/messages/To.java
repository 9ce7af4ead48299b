package dev.stator.protocol.messages;

import java.lang.annotation.ElementType;
import java.lang.annotation.Target;

/** States the roles that take a message, or all messages of a sealed interface that state none. */
@Target(ElementType.TYPE)
@interface To {
    Address.Role[] value();
}
