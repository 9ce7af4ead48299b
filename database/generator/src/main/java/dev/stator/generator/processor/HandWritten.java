package dev.stator.generator.processor;

import dev.stator.generator.Protocol;
import dev.stator.generator.Signed;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.TypeElement;
import javax.lang.model.util.ElementFilter;

/** The methods of {@link Protocol#handWritten}, by what they do for which type. */
final class HandWritten {
    enum Job {
        WRITE,
        READ,
        SECOND_TAG,
        LEVEL
    }

    private record Key(Job job, String form) {}

    private final Map<Key, List<ExecutableElement>> methods = new HashMap<>();

    HandWritten(List<TypeElement> classes) {
        for (TypeElement owner : classes) {
            ElementFilter.methodsIn(owner.getEnclosedElements()).stream()
                    .filter(method -> !method.getModifiers().contains(Modifier.PRIVATE))
                    .forEach(method -> add(owner, method));
        }
    }

    /**
     * @param form the qualified name of a type, after "@Signed " for that form of it
     */
    Optional<ExecutableElement> find(Job job, String form) {
        List<ExecutableElement> found = methods.getOrDefault(new Key(job, form), List.of());
        if (found.size() > 1) {
            throw new DeclarationException(
                    found.getLast(), "does the same as " + Names.of(found.getFirst()));
        }
        return found.stream().findFirst();
    }

    /** Returns the qualified name of a static method. */
    static String nameOf(ExecutableElement method) {
        return method.getEnclosingElement() + "." + method.getSimpleName();
    }

    private void add(TypeElement owner, ExecutableElement method) {
        String name = method.getSimpleName().toString();
        List<String> parameters =
                method.getParameters().stream()
                        .map(each -> Names.qualified(each.asType()))
                        .toList();
        if (!method.getModifiers().contains(Modifier.STATIC)) {
            if (name.equals("write") && parameters.equals(List.of(CodecEmitter.WRITER))) {
                put(Job.WRITE, owner.toString(), method);
            }
        } else if (name.startsWith("write") && parameters.size() == 2) {
            put(Job.WRITE, parameters.getLast(), method);
        } else if (name.startsWith("read")
                && (parameters.equals(List.of(CodecEmitter.READER))
                        || parameters.equals(List.of(CodecEmitter.READER, "boolean")))) {
            put(Job.READ, Names.qualified(method.getReturnType()), method);
        } else if (name.equals("hasSecondTag") && parameters.size() == 1) {
            put(Job.SECOND_TAG, parameters.getFirst(), method);
        } else if (name.equals("levelOf") && parameters.size() == 1) {
            put(Job.LEVEL, parameters.getFirst(), method);
        }
    }

    private void put(Job job, String type, ExecutableElement method) {
        String form = method.getAnnotation(Signed.class) == null ? type : "@Signed " + type;
        methods.computeIfAbsent(new Key(job, form), _ -> new ArrayList<>()).add(method);
    }
}
