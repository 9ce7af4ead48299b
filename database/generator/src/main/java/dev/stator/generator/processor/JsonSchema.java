package dev.stator.generator.processor;

import dev.stator.generator.Default;
import dev.stator.generator.Inline;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import javax.lang.model.element.TypeElement;
import javax.lang.model.type.DeclaredType;
import javax.lang.model.type.TypeMirror;

/**
 * The calls of a {@link dev.stator.generator.JsonApi}, and all records that they reach.
 *
 * @param answers the record of each call's answer
 */
record JsonSchema(
        TypeElement root,
        SequencedMap<TypeElement, TypeElement> answers,
        SequencedMap<TypeElement, List<Member>> records) {

    /**
     * A type without parts: the method that reads it, the expression that writes it, and its name
     * in TypeScript.
     */
    record Scalar(String reader, String writer, String typeScript) {}

    /**
     * A member of a JSON object.
     *
     * @param type without the {@code Optional} around it
     */
    record Member(Shape.Component component, TypeMirror type, boolean isOptional) {
        String name() {
            return Character.toUpperCase(component.name().charAt(0))
                    + component.name().substring(1);
        }

        boolean isInline() {
            return component.element().getAnnotation(Inline.class) != null;
        }

        Optional<String> defaultJson() {
            return Optional.ofNullable(component.element().getAnnotation(Default.class))
                    .map(Default::value);
        }
    }

    static JsonSchema of(TypeElement root) {
        JsonSchema schema = new JsonSchema(root, new LinkedHashMap<>(), new LinkedHashMap<>());
        schema.addCalls(root);
        return schema;
    }

    static Optional<Scalar> scalar(TypeMirror type) {
        String raw = "new Json.Raw(String.valueOf(%s))";
        return Optional.ofNullable(
                switch (Names.qualified(type)) {
                    case "boolean", "java.lang.Boolean" -> new Scalar("bool", raw, "boolean");
                    case "int", "java.lang.Integer" -> new Scalar("integer", raw, "number");
                    case "long", "java.lang.Long" -> new Scalar("longInteger", raw, "number");
                    case "double", "java.lang.Double" -> new Scalar("real", raw, "number");
                    case "java.math.BigDecimal" ->
                            new Scalar("decimal", "new Json.Raw(%s.toPlainString())", "number");
                    case "java.lang.String" -> new Scalar("string", "new Json.Text(%s)", "string");
                    case "java.time.Instant" ->
                            new Scalar("instant", "new Json.Text(%s.toString())", "string");
                    default -> null;
                });
    }

    /** Returns the names of a record's members, with those of its inline records. */
    List<String> names(TypeElement type) {
        List<String> names = new ArrayList<>();
        for (Member member : Objects.requireNonNull(records.get(type))) {
            if (!member.isInline()) {
                names.add(member.name());
            } else if (Shape.of(member.type()) instanceof Shape.RecordOf inner) {
                names.addAll(names(inner.type()));
            }
        }
        return names;
    }

    private void addCalls(TypeElement type) {
        if (Shape.of(type) instanceof Shape.Union union) {
            union.subtypes().forEach(this::addCalls);
            return;
        }
        List<? extends TypeMirror> arguments =
                ((DeclaredType) type.getInterfaces().getFirst()).getTypeArguments();
        if (!(Shape.of(type) instanceof Shape.RecordOf call)
                || arguments.size() != 1
                || !(Shape.of(arguments.getFirst()) instanceof Shape.RecordOf answer)) {
            throw new DeclarationException(
                    type, "must be a record that names the record of its answer");
        }
        answers.put(type, answer.type());
        add(call);
        add(answer);
    }

    private void add(Shape.RecordOf shape) {
        TypeElement type = shape.type();
        if (records.containsKey(type)) {
            return;
        }
        if (records.keySet().stream()
                .anyMatch(other -> other.getSimpleName().contentEquals(type.getSimpleName()))) {
            throw new DeclarationException(type, "has the name of another record");
        }
        List<Member> members =
                shape.components().stream()
                        .map(each ->
                                Shape.of(each.type()) instanceof Shape.OptionalOf(TypeMirror value)
                                        ? new Member(each, value, true)
                                        : new Member(each, each.type(), false))
                        .toList();
        records.put(type, members);
        members.forEach(member -> add(member, member.type()));
        if (names(type).stream().distinct().count() < names(type).size()) {
            throw new DeclarationException(type, "has two members of one name");
        }
    }

    private void add(Member member, TypeMirror type) {
        switch (Shape.of(type)) {
            case Shape.RecordOf inner -> add(inner);
            case Shape.ListOf(TypeMirror element) -> add(member, element);
            case Shape.MapOf(TypeMirror key, TypeMirror value)
                    when Names.qualified(key).equals("java.lang.String") ->
                    add(member, value);
            case Shape.EnumOf _ -> {}
            default -> {
                if (scalar(type).isEmpty()) {
                    throw new DeclarationException(
                            member.component().element(),
                            "has a type without JSON: " + Names.qualified(type));
                }
            }
        }
    }
}
