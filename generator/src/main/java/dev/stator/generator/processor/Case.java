package dev.stator.generator.processor;

import dev.stator.generator.Tag;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.lang.model.element.Element;
import javax.lang.model.element.TypeElement;

/**
 * An enum constant, or a subtype of a sealed interface, with its checked {@link Tag}.
 *
 * @param since zero if it states no level
 */
record Case(Element element, List<Integer> tags, int since) {
    private static final int TAG_MAX = 255;

    static List<Case> of(Shape.EnumOf type) {
        checkLevels(type.constants());
        return distinct(type.constants(), 1);
    }

    static List<Case> of(Shape.Union union) {
        List<Case> cases = distinct(tagged(union).distinct().toList(), 2);
        checkLevels(records(union).toList());
        return cases;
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

    private static List<Case> distinct(List<? extends Element> elements, int tagsMax) {
        List<Case> cases = elements.stream().map(Case::declared).toList();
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
        return new Case(element, Arrays.stream(tag.value()).boxed().toList(), tag.since());
    }
}
