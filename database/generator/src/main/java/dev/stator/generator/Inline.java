package dev.stator.generator;

import java.lang.annotation.ElementType;
import java.lang.annotation.Target;

/**
 * Puts the members of a record into the enclosing JSON object. An optional record is present if one
 * of its members is. A map comes last, and takes all other members.
 */
@Target(ElementType.RECORD_COMPONENT)
public @interface Inline {}
