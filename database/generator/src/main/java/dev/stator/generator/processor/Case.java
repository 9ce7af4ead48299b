package dev.stator.generator.processor;

import dev.stator.generator.Tag;
import dev.stator.generator.Transparent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.lang.model.element.Element;
import javax.lang.model.element.TypeElement;

/**
 * An enum constant, or a subtype of a sealed interface, with its checked {@link Tag}.
 *
 * @param since zero if it states no level
 * @param wrapper the {@link Transparent} record in whose place it stands
 */
record Case(Element element, List<Integer> tags, int since, Optional<TypeElement> wrapper) {
    private static final int TAG_MAX = 255;

    static List<Case> of(Shape.EnumOf type) {
        checkLevels(type.constants());
        return distinct(type.constants().stream().map(Case::declared).toList(), 1);
    }

    static List<Case> of(Shape.Union union) {
        List<Case> cases = distinct(tagged(union).distinct().flatMap(Case::unwrapped).toList(), 2);
        checkLevels(records(union).flatMap(Case::unwrapped).map(Case::element).toList());
        return cases;
    }

    /** Returns the label in a switch. It names a record {@code it}. */
    String pattern() {
        String own = Names.withWildcards(element) + (element instanceof TypeElement ? " it" : "");
        return wrapped(own, "");
    }

    /** Returns the expression that builds the subtype from a value of the element. */
    String instance(String value) {
        return wrapped(value, "new ");
    }

    private String wrapped(String inner, String prefix) {
        return wrapper.map(outer -> prefix + outer + "(" + inner + ")").orElse(inner);
    }

    /** Returns the cases of a subtype. Its own comes last, since it matches any value. */
    private static Stream<Case> unwrapped(TypeElement type) {
        List<Case> cases = new ArrayList<>();
        for (TypeElement inner : AnnotationValues.classes(type, Transparent.class, "value")) {
            Case own = declared(inner);
            cases.add(new Case(inner, own.tags, own.since, Optional.of(type)));
        }
        if (cases.isEmpty() || type.getAnnotation(Tag.class) != null) {
            cases.add(declared(type));
        }
        return cases.stream();
    }

    private static Stream<TypeElement> tagged(Shape.Union union) {
        return union.subtypes().stream()
                .flatMap(type ->
                        type.getAnnotation(Tag.class) == null
                                        && Shape.of(type) instanceof Shape.Union inner
                                ? tagged(inner)
                                : Stream.of(type));
    }

    private static Stream<TypeElement> records(Shape.Union union) {
        return union.subtypes().stream()
                .flatMap(type ->
                        Shape.of(type) instanceof Shape.Union inner
                                ? records(inner)
                                : Stream.of(type));
    }

    private static List<Case> distinct(List<Case> cases, int tagsMax) {
        Map<Integer, Element> owners = new HashMap<>();
        for (Case each : cases) {
            if (each.tags.isEmpty() || each.tags.size() > tagsMax) {
                throw new DeclarationException(each.element, "has " + each.tags.size() + " tags");
            }
            for (int tag : each.tags) {
                if (tag < 0 || tag > TAG_MAX) {
                    throw new DeclarationException(
                            each.element, "has a tag that is no byte: " + tag);
                }
                Element owner = owners.put(tag, each.element);
                if (owner != null) {
                    throw new DeclarationException(
                            each.element, "has the same tag as " + Names.of(owner) + ": " + tag);
                }
            }
        }
        return cases;
    }

    private static void checkLevels(List<? extends Element> kinds) {
        for (Element kind : kinds) {
            if (declared(kinds.getFirst()).since != 0 && declared(kind).since == 0) {
                throw new DeclarationException(
                        kind, "states no feature level: add 'since' to its @Tag");
            }
        }
    }

    private static Case declared(Element element) {
        Tag tag = element.getAnnotation(Tag.class);
        if (tag == null) {
            throw new DeclarationException(element, "has no @Tag");
        }
        return new Case(
                element,
                Arrays.stream(tag.value()).boxed().toList(),
                tag.since(),
                Optional.empty());
    }
}
