package dev.stator.generator.processor;

import dev.stator.generator.processor.JsonSchema.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import javax.lang.model.element.TypeElement;
import javax.lang.model.type.TypeMirror;

/** Writes the class that turns calls and their answers into JSON, and back. */
final class JsonEmitter {
    private final JsonSchema schema;
    private final SourceFile file;

    /** The name of the class that reads members. */
    private final String reader;

    private JsonEmitter(TypeElement origin, JsonSchema schema) {
        this.schema = schema;
        file = SourceFile.ofFunctions(origin, schema.root().getSimpleName() + "Json");
        reader = origin.getSimpleName().toString();
    }

    static SourceFile emit(TypeElement origin, JsonSchema schema) {
        JsonEmitter emitter = new JsonEmitter(origin, schema);
        emitter.addCalls();
        schema.records().forEach(emitter::addWriter);
        schema.records().forEach(emitter::addReader);
        return emitter.file;
    }

    /**
     * In the cases, the arguments are the call, its simple name, the answer, and its simple name.
     */
    private void addCalls() {
        TypeElement root = schema.root();
        file.addMethod(
                "public static String name(%s<?> call)".formatted(root),
                List.of(
                        SourceFile.block("return switch (call)", cases("case %1$s _ -> \"%2$s\";"))
                                + ";"));
        file.addMethod(
                "public static Json.Obj writeCall(%s<?> call)".formatted(root),
                List.of(
                        SourceFile.block(
                                        "return switch (call)",
                                        cases("case %1$s each -> write(each);"))
                                + ";"));
        file.addMethod(
                "public static <A> Json.Obj writeAnswer(%s<A> call, A answer)".formatted(root),
                List.of(
                        SourceFile.block(
                                        "return switch (call)",
                                        cases("case %1$s _ -> write((%3$s) answer);"))
                                + ";"));
        String members = "%1$s in = %1$s.of(json);".formatted(reader);
        List<String> byName = cases("case \"%2$s\" -> read%2$s(in);");
        byName.add("default -> throw new IllegalArgumentException(\"no call is named \" + name);");
        file.addMethod(
                "public static %s<?> readCall(String name, Json json)".formatted(root),
                List.of(members, SourceFile.block("return switch (name)", byName) + ";"));
        file.addMethod(
                "@SuppressWarnings(\"unchecked\")\npublic static <A> A readAnswer(%s<A> call, Json json)"
                        .formatted(root),
                List.of(
                        members,
                        SourceFile.block(
                                        "Object answer = switch (call)",
                                        cases("case %1$s _ -> read%4$s(in);"))
                                + ";",
                        "return (A) answer;"));
    }

    private List<String> cases(String format) {
        List<String> lines = new ArrayList<>();
        schema.answers()
                .forEach((call, answer) ->
                        lines.add(
                                format.formatted(
                                        call,
                                        call.getSimpleName(),
                                        answer,
                                        answer.getSimpleName())));
        return lines;
    }

    private void addWriter(TypeElement type, List<Member> members) {
        List<String> lines = new ArrayList<>();
        lines.add("java.util.List<Json.Member> out = new java.util.ArrayList<>();");
        for (Member member : members) {
            String component = "value." + member.component().name() + "()";
            String json = writing(member.type(), member.isOptional() ? "present" : component, 0);
            String add =
                    member.isInline()
                            ? "out.addAll(%s.members())".formatted(json)
                            : "out.add(new Json.Member(\"%s\", %s))".formatted(member.name(), json);
            lines.add(
                    member.isOptional()
                            ? "%s.ifPresent(present -> %s);".formatted(component, add)
                            : add + ";");
        }
        lines.add("return new Json.Obj(out);");
        file.addMethod("public static Json.Obj write(%s value)".formatted(type), lines);
    }

    /** Returns an expression for the JSON of a value. */
    private String writing(TypeMirror type, String value, int depth) {
        String part = "part" + depth;
        return switch (Shape.of(type)) {
            case Shape.RecordOf _ -> "write(%s)".formatted(value);
            case Shape.EnumOf _ -> "new Json.Text(%s.name())".formatted(value);
            case Shape.ListOf(TypeMirror element) ->
                    "%s.array(%s, %s -> %s)"
                            .formatted(reader, value, part, writing(element, part, depth + 1));
            case Shape.MapOf(TypeMirror _, TypeMirror entry) ->
                    "%s.object(%s, %s -> %s)"
                            .formatted(reader, value, part, writing(entry, part, depth + 1));
            default -> JsonSchema.scalar(type).orElseThrow().writer().formatted(value);
        };
    }

    private void addReader(TypeElement type, List<Member> members) {
        String arguments =
                members.stream()
                        .map(member -> "\n        " + reading(member))
                        .collect(Collectors.joining(","));
        file.addMethod(
                "static %s read%s(%s in)".formatted(type, type.getSimpleName(), reader),
                List.of("return new %s(%s);".formatted(type, arguments)));
    }

    /** Returns an expression for the value of a member. */
    private String reading(Member member) {
        if (!member.isInline()) {
            String arguments = "\"%s\", %s".formatted(member.name(), reading(member.type(), 0));
            return member.defaultJson()
                    .map(json ->
                            "in.orDefault(%s, \"%s\")"
                                    .formatted(arguments, json.replace("\"", "\\\"")))
                    .orElse(
                            (member.isOptional() ? "in.optional(" : "in.required(")
                                    + arguments
                                    + ")");
        }
        return switch (Shape.of(member.type())) {
            case Shape.RecordOf inner when member.isOptional() ->
                    "in.inline(all -> read%s(all), \"%s\")"
                            .formatted(
                                    inner.type().getSimpleName(),
                                    String.join("\", \"", schema.names(inner.type())));
            case Shape.RecordOf inner -> "read%s(in)".formatted(inner.type().getSimpleName());
            case Shape.MapOf(TypeMirror _, TypeMirror entry) ->
                    "in.rest(%s)".formatted(reading(entry, 0));
            default ->
                    throw new DeclarationException(
                            member.component().element(),
                            "is @Inline, so it must be a record or a map");
        };
    }

    /** Returns a function from JSON to a type. */
    private String reading(TypeMirror type, int depth) {
        String json = "json" + depth;
        return switch (Shape.of(type)) {
            case Shape.RecordOf inner ->
                    "%s -> read%s(%s.of(%s))"
                            .formatted(json, inner.type().getSimpleName(), reader, json);
            case Shape.EnumOf inner ->
                    "%s -> %s.valueOf(%s.string(%s))".formatted(json, inner.type(), reader, json);
            case Shape.ListOf(TypeMirror element) ->
                    "%s -> %s.list(%s, %s)"
                            .formatted(json, reader, json, reading(element, depth + 1));
            case Shape.MapOf(TypeMirror _, TypeMirror entry) ->
                    "%s -> %s.map(%s, %s)".formatted(json, reader, json, reading(entry, depth + 1));
            default -> reader + "::" + JsonSchema.scalar(type).orElseThrow().reader();
        };
    }
}
