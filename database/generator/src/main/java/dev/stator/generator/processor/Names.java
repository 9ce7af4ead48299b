package dev.stator.generator.processor;

import javax.lang.model.element.Element;
import javax.lang.model.element.TypeElement;
import javax.lang.model.type.TypeMirror;

/** The names of elements and types in messages and in generated code. */
final class Names {
    private Names() {}

    /** Returns the name within the package, such as {@code Backup.Key}. */
    static String of(Element element) {
        return element.getEnclosingElement() instanceof TypeElement outer
                ? of(outer) + "." + element.getSimpleName()
                : element.getSimpleName().toString();
    }

    /** Returns the name as a part of an identifier, such as {@code BackupKey}. */
    static String joined(TypeElement type) {
        return of(type).replace(".", "");
    }

    /** Returns the qualified name, with a wildcard for each type parameter. */
    static String withWildcards(Element element) {
        int count = element instanceof TypeElement type ? type.getTypeParameters().size() : 0;
        return element + (count == 0 ? "" : "<?" + ", ?".repeat(count - 1) + ">");
    }

    /** Returns the qualified name with type arguments, and without annotations. */
    static String qualified(TypeMirror type) {
        return type.toString().replaceAll("@[\\w.]+ ", "");
    }
}
