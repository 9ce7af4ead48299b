package dev.stator.generator.processor;

import java.util.List;
import java.util.Optional;
import javax.lang.model.element.AnnotationValue;
import javax.lang.model.element.Element;
import javax.lang.model.element.TypeElement;
import javax.lang.model.type.DeclaredType;

/** Reads the members of annotations whose values are classes or constants under compilation. */
final class AnnotationValues {
    private AnnotationValues() {}

    /** Returns the elements of an array, or the single value; empty if the member is not given. */
    static Optional<List<Object>> of(Element element, String annotation, String member) {
        return element.getAnnotationMirrors().stream()
                .filter(mirror -> mirror.getAnnotationType().toString().equals(annotation))
                .flatMap(mirror -> mirror.getElementValues().entrySet().stream())
                .filter(entry -> entry.getKey().getSimpleName().contentEquals(member))
                .map(entry -> entry.getValue().getValue())
                .findFirst()
                .map(value ->
                        value instanceof List<?> array
                                ? array.stream()
                                        .map(each -> ((AnnotationValue) each).getValue())
                                        .toList()
                                : List.of(value));
    }

    static List<TypeElement> classes(Element element, Class<?> annotation, String member) {
        return of(element, annotation.getName(), member).orElse(List.of()).stream()
                .map(value -> {
                    if (value instanceof DeclaredType type) {
                        return Shape.elementOf(type);
                    }
                    throw new DeclarationException(element, "names an unknown class in " + member);
                })
                .toList();
    }
}
