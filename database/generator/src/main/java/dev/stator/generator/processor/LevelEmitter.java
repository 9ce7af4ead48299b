package dev.stator.generator.processor;

import static dev.stator.generator.processor.SourceFile.block;

import dev.stator.generator.Tail;
import dev.stator.generator.processor.HandWritten.Job;
import dev.stator.generator.processor.Shape.Component;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.lang.model.element.TypeElement;
import javax.lang.model.type.TypeMirror;

/**
 * Writes {@code DerivedLevels}: a method {@code ofT} for each type T in which a feature level is
 * stated. It returns the highest level among the parts of a value, or zero.
 *
 * <p>It does not look into a type with a hand-written codec. Any type may have a hand-written
 * {@code levelOf}.
 */
final class LevelEmitter {
    private final HandWritten handWritten;
    private final SourceFile file;
    private final Map<TypeElement, Boolean> hasMethod = new HashMap<>();
    private int lambdas;

    private LevelEmitter(TypeElement root, HandWritten handWritten) {
        this.handWritten = handWritten;
        this.file = SourceFile.ofFunctions(root, "DerivedLevels");
    }

    /** The caller has derived the codec, so no type contains itself. */
    static SourceFile emit(TypeElement root, HandWritten handWritten) {
        LevelEmitter emitter = new LevelEmitter(root, handWritten);
        if (emitter.of(root.asType(), "value").isEmpty()) {
            throw new DeclarationException(root, "has no message that states a feature level");
        }
        return emitter.file;
    }

    /** Returns the expression for the level of a value; empty if no value of the type has one. */
    private Optional<String> of(TypeMirror type, String value) {
        String name = Names.qualified(type);
        return max(
                handWritten
                        .find(Job.LEVEL, name)
                        .map(method -> HandWritten.nameOf(method) + "(" + value + ")"),
                handWritten.find(Job.READ, name).isPresent()
                        ? Optional.empty()
                        : derived(type, value));
    }

    private Optional<String> derived(TypeMirror type, String value) {
        return switch (Shape.of(type)) {
            case Shape.Leaf _ -> Optional.empty();
            case Shape.OptionalOf(var element) -> ofEach(element, value);
            case Shape.ListOf(var element) -> ofEach(element, value);
            case Shape.MapOf(var keys, var values) ->
                    max(ofEach(keys, value + ".keySet()"), ofEach(values, value + ".values()"));
            case Shape.RecordOf shape ->
                    call(
                            shape.type(),
                            value,
                            () ->
                                    shape.components().stream()
                                            .map(this::of)
                                            .reduce(Optional.empty(), LevelEmitter::max));
            case Shape.Union shape -> call(shape.type(), value, () -> byCase(Case.of(shape)));
            case Shape.EnumOf shape -> call(shape.type(), value, () -> byCase(Case.of(shape)));
        };
    }

    private Optional<String> ofEach(TypeMirror element, String values) {
        String each = "each" + ++lambdas;
        return of(element, each)
                .map(level ->
                        "%s.stream().mapToInt(%s -> %s).max().orElse(0)"
                                .formatted(values, each, level));
    }

    private Optional<String> of(Component component) {
        String value = "value." + component.name() + "()";
        Optional<String> within =
                of(component.type(), value)
                        .map(level ->
                                component.isNullable() ? value + " == null ? 0 : " + level : level);
        return max(
                within,
                Optional.ofNullable(component.element().getAnnotation(Tail.class))
                        .map(tail -> value + ".isEmpty() ? 0 : " + tail.since()));
    }

    private Optional<String> byCase(List<Case> cases) {
        List<String> lines = new ArrayList<>();
        boolean hasLevel = false;
        for (Case each : cases) {
            boolean isType = each.element() instanceof TypeElement;
            Optional<String> level =
                    max(
                            each.since() == 0
                                    ? Optional.empty()
                                    : Optional.of(String.valueOf(each.since())),
                            isType ? of(each.element().asType(), "it") : Optional.empty());
            hasLevel |= level.isPresent();
            lines.add("case " + each.pattern() + " -> " + level.orElse("0") + ";");
        }
        return hasLevel ? Optional.of(block("switch (value)", lines)) : Optional.empty();
    }

    /** Returns the call of a type's method, which it adds at the first use. */
    private Optional<String> call(TypeElement type, String value, Supplier<Optional<String>> body) {
        String name = "of" + Names.joined(type);
        Boolean exists = hasMethod.get(type);
        if (exists == null) {
            Optional<String> level = body.get();
            level.ifPresent(expression ->
                    file.addMethod(
                            "public static int "
                                    + name
                                    + "("
                                    + Names.withWildcards(type)
                                    + " value)",
                            List.of("return " + expression + ";")));
            exists = level.isPresent();
            hasMethod.put(type, exists);
        }
        return exists ? Optional.of(name + "(" + value + ")") : Optional.empty();
    }

    private static Optional<String> max(Optional<String> one, Optional<String> other) {
        return Stream.concat(one.stream(), other.stream()).reduce("Math.max(%s, %s)"::formatted);
    }
}
