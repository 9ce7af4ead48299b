package dev.stator.generator.processor;

import dev.stator.generator.processor.Shape.Component;
import java.util.List;
import java.util.stream.Collectors;
import javax.lang.model.element.TypeElement;

/** Writes the interface with the with-methods of a record. */
final class WitherEmitter {
    private WitherEmitter() {}

    static SourceFile emit(TypeElement type) {
        if (!(Shape.of(type) instanceof Shape.RecordOf record)
                || !type.getTypeParameters().isEmpty()) {
            throw new DeclarationException(type, "must be a record without type parameters");
        }
        SourceFile file = new SourceFile(type, "public interface", Names.joined(type) + "Withers");
        for (Component changed : record.components()) {
            String name = changed.name();
            String arguments =
                    record.components().stream()
                            .map(each -> each.equals(changed) ? name : each.name() + "()")
                            .collect(Collectors.joining(", "));
            file.add(changed.type() + " " + name + "();");
            file.addMethod(
                    "default %s with%c%s(%s %s)"
                            .formatted(
                                    type,
                                    Character.toUpperCase(name.charAt(0)),
                                    name.substring(1),
                                    changed.type(),
                                    name),
                    List.of("return new " + type + "(" + arguments + ");"));
        }
        return file;
    }
}
