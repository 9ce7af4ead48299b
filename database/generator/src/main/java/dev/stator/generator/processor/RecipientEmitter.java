package dev.stator.generator.processor;

import static dev.stator.generator.processor.SourceFile.block;

import java.util.List;
import java.util.Optional;
import javax.lang.model.element.TypeElement;
import javax.lang.model.type.ArrayType;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.util.ElementFilter;

/**
 * Writes {@code DerivedRecipients}, whose method {@code isFor} returns whether a role receives a
 * message.
 */
final class RecipientEmitter {
    private final TypeElement annotation;
    private final TypeMirror role;

    private RecipientEmitter(TypeElement annotation) {
        this.annotation = annotation;
        TypeMirror value =
                ElementFilter.methodsIn(annotation.getEnclosedElements())
                        .getFirst()
                        .getReturnType();
        this.role = ((ArrayType) value).getComponentType();
    }

    static SourceFile emit(TypeElement root, TypeElement annotation) {
        RecipientEmitter emitter = new RecipientEmitter(annotation);
        SourceFile file = SourceFile.ofFunctions(root, "DerivedRecipients");
        file.addMethod(
                "public static boolean isFor(%s message0, %s role)".formatted(root, emitter.role),
                List.of("return " + emitter.test(root, Optional.empty(), 0) + ";"));
        return file;
    }

    /** Returns the test of the role for a type. Nested switches keep each one short. */
    private String test(TypeElement type, Optional<String> inherited, int depth) {
        Optional<String> stated = declared(type).or(() -> inherited);
        if (!(Shape.of(type) instanceof Shape.Union union)) {
            return stated.orElseThrow(() ->
                    new DeclarationException(
                            type, "states no recipient: add @" + annotation.getSimpleName()));
        }
        return block(
                "switch (message" + depth + ")",
                union.subtypes().stream()
                        .map(subtype ->
                                "case %s message%d -> %s;"
                                        .formatted(
                                                subtype,
                                                depth + 1,
                                                test(subtype, stated, depth + 1)))
                        .toList());
    }

    private Optional<String> declared(TypeElement type) {
        return AnnotationValues.of(type, annotation.toString(), "value")
                .map(roles ->
                        roles.stream()
                                .map(constant -> "role == " + role + "." + constant)
                                .reduce("%s || %s"::formatted)
                                .orElse("false"));
    }
}
