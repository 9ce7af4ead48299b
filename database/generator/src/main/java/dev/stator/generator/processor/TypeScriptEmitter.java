package dev.stator.generator.processor;

import dev.stator.generator.processor.JsonSchema.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import javax.lang.model.element.TypeElement;
import javax.lang.model.type.TypeMirror;

/** Writes a class that returns the declarations of calls and answers in TypeScript. */
final class TypeScriptEmitter {
    private TypeScriptEmitter() {}

    static SourceFile emit(TypeElement origin, JsonSchema schema) {
        String root = schema.root().getSimpleName().toString();
        List<String> lines =
                new ArrayList<>(
                        List.of(
                                "return \"\"\"",
                                "// Generated from the records of " + root + ". Do not edit."));
        schema.records()
                .forEach((type, members) -> {
                    if (!schema.answers().containsKey(type)) {
                        addRecord(type, members, lines);
                    }
                });
        lines.add("\ninterface " + root + "Answers {");
        schema.answers()
                .forEach((call, answer) ->
                        lines.add(
                                "  %s: %s;"
                                        .formatted(call.getSimpleName(), answer.getSimpleName())));
        lines.add("}\n\"\"\";");
        SourceFile file = SourceFile.ofFunctions(origin, root + "TypeScript");
        file.addMethod("public static String declarations()", lines);
        return file;
    }

    private static void addRecord(TypeElement type, List<Member> members, List<String> lines) {
        String inherited =
                members.stream()
                        .filter(Member::isInline)
                        .map(member ->
                                member.isOptional()
                                        ? "Partial<" + nameOf(member.type()) + ">"
                                        : nameOf(member.type()))
                        .collect(Collectors.joining(", "));
        lines.add(
                "\ninterface %s%s {"
                        .formatted(
                                type.getSimpleName(),
                                inherited.isEmpty() ? "" : " extends " + inherited));
        for (Member member : members) {
            if (!member.isInline()) {
                lines.add(
                        "  %s%s: %s;"
                                .formatted(
                                        member.name(),
                                        member.isOptional() ? "?" : "",
                                        nameOf(member.type())));
            }
        }
        lines.add("}");
    }

    private static String nameOf(TypeMirror type) {
        return switch (Shape.of(type)) {
            case Shape.RecordOf inner -> inner.type().getSimpleName().toString();
            case Shape.EnumOf inner ->
                    inner.constants().stream()
                            .map(constant -> "'" + constant + "'")
                            .collect(Collectors.joining(" | "));
            case Shape.ListOf(TypeMirror element) -> "Array<" + nameOf(element) + ">";
            case Shape.MapOf(TypeMirror _, TypeMirror entry) ->
                    "Record<string, " + nameOf(entry) + ">";
            default -> JsonSchema.scalar(type).orElseThrow().typeScript();
        };
    }
}
