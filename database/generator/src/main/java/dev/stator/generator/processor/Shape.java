package dev.stator.generator.processor;

import java.util.List;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.RecordComponentElement;
import javax.lang.model.element.TypeElement;
import javax.lang.model.type.DeclaredType;
import javax.lang.model.type.TypeMirror;

/**
 * The outermost structure of a type. It knows no encoding, and does not look into the parts: an
 * emitter may have a hand-written method for any of them.
 */
sealed interface Shape {
    /** A type without a known structure: a number, a string, bytes, or any other class. */
    record Leaf() implements Shape {}

    record OptionalOf(TypeMirror value) implements Shape {}

    record ListOf(TypeMirror element) implements Shape {}

    /** A {@code SequencedMap}. Other maps have no order that two runs share. */
    record MapOf(TypeMirror key, TypeMirror value) implements Shape {}

    record RecordOf(TypeElement type, List<Component> components) implements Shape {}

    /** A sealed interface with its direct subtypes, in the order of their declaration. */
    record Union(TypeElement type, List<TypeElement> subtypes) implements Shape {}

    record EnumOf(TypeElement type, List<? extends Element> constants) implements Shape {}

    /** A component of a record. */
    record Component(RecordComponentElement element) {
        String name() {
            return element.getSimpleName().toString();
        }

        TypeMirror type() {
            return element.getAccessor().getReturnType();
        }

        boolean isNullable() {
            return type().getAnnotationMirrors().stream()
                    .anyMatch(
                            mirror -> mirror.getAnnotationType().toString().endsWith(".Nullable"));
        }
    }

    static Shape of(TypeMirror type) {
        if (!(type instanceof DeclaredType declared)) {
            return new Leaf();
        }
        TypeElement element = (TypeElement) declared.asElement();
        List<? extends TypeMirror> arguments = declared.getTypeArguments();
        if (arguments.isEmpty()) {
            return of(element);
        }
        return switch (element.getQualifiedName().toString()) {
            case "java.util.Optional" -> new OptionalOf(arguments.getFirst());
            case "java.util.List" -> new ListOf(arguments.getFirst());
            case "java.util.SequencedMap" -> new MapOf(arguments.getFirst(), arguments.getLast());
            default -> of(element) instanceof Union union ? union : new Leaf();
        };
    }

    static Shape of(TypeElement type) {
        return switch (type.getKind()) {
            case RECORD ->
                    new RecordOf(
                            type, type.getRecordComponents().stream().map(Component::new).toList());
            case ENUM ->
                    new EnumOf(
                            type,
                            type.getEnclosedElements().stream()
                                    .filter(member -> member.getKind() == ElementKind.ENUM_CONSTANT)
                                    .toList());
            case INTERFACE ->
                    type.getModifiers().contains(Modifier.SEALED)
                            ? new Union(
                                    type,
                                    type.getPermittedSubclasses().stream()
                                            .map(Shape::elementOf)
                                            .toList())
                            : new Leaf();
            default -> new Leaf();
        };
    }

    static TypeElement elementOf(TypeMirror type) {
        return (TypeElement) ((DeclaredType) type).asElement();
    }
}
