package dev.stator.generator;

import java.lang.annotation.Annotation;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks the sealed interface of all messages. Its package gets three classes: {@code DerivedCodec}
 * writes and reads every type that the messages reach, {@code DerivedLevels} returns the feature
 * level of a value, and {@code DerivedRecipients} returns the roles that receive a message.
 */
@Retention(RetentionPolicy.SOURCE)
@Target(ElementType.TYPE)
public @interface Protocol {
    /** The class that the codec calls for lists, maps, absent values and unknown tags. */
    Class<?> fields();

    /**
     * The classes whose methods replace the derived ones. The generator finds a method for a type T
     * by its name and signature:
     *
     * <pre>
     * static void write…(BinaryWriter, T)     or, in T, void write(BinaryWriter)
     * static T read…(BinaryReader)
     * static int levelOf(T)
     * </pre>
     *
     * A record with two tags has these in place of the second:
     *
     * <pre>
     * static T read…(BinaryReader, boolean hasSecondTag)
     * static boolean hasSecondTag(T)
     * </pre>
     */
    Class<?>[] handWritten() default {};

    /** The types that only hand-written methods reach, and whose codecs they need. */
    Class<?>[] parts() default {};

    /**
     * The annotation whose value is an array of enum constants: the roles that take a message. A
     * message without it has that of its sealed interface.
     */
    Class<? extends Annotation> recipients();
}
