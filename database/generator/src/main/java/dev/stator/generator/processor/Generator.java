package dev.stator.generator.processor;

import dev.stator.generator.JsonApi;
import dev.stator.generator.Protocol;
import dev.stator.generator.Withers;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import javax.annotation.processing.AbstractProcessor;
import javax.annotation.processing.RoundEnvironment;
import javax.lang.model.SourceVersion;
import javax.lang.model.element.TypeElement;
import javax.lang.model.util.ElementFilter;

/** Runs the emitters for each annotated type, and turns their exceptions into compile errors. */
public final class Generator extends AbstractProcessor {
    private static final Map<Class<? extends Annotation>, Function<TypeElement, List<SourceFile>>>
            EMITTERS =
                    Map.of(
                            Protocol.class,
                            Generator::protocol,
                            JsonApi.class,
                            Generator::jsonApi,
                            Withers.class,
                            type -> List.of(WitherEmitter.emit(type)));

    @Override
    public Set<String> getSupportedAnnotationTypes() {
        return EMITTERS.keySet().stream().map(Class::getName).collect(Collectors.toSet());
    }

    @Override
    public SourceVersion getSupportedSourceVersion() {
        return SourceVersion.latestSupported();
    }

    @Override
    public boolean process(Set<? extends TypeElement> annotations, RoundEnvironment round) {
        EMITTERS.forEach((annotation, emitter) ->
                ElementFilter.typesIn(round.getElementsAnnotatedWith(annotation))
                        .forEach(type -> generate(type, emitter)));
        return false;
    }

    private void generate(TypeElement type, Function<TypeElement, List<SourceFile>> emitter) {
        try {
            for (SourceFile file : emitter.apply(type)) {
                file.write(processingEnv);
            }
        } catch (DeclarationException e) {
            processingEnv.getMessager().printError(e.getMessage(), e.element());
        } catch (IOException e) {
            processingEnv.getMessager().printError("cannot write the generated code: " + e, type);
        }
    }

    private static List<SourceFile> jsonApi(TypeElement origin) {
        JsonSchema schema =
                JsonSchema.of(AnnotationValues.classes(origin, JsonApi.class, "value").getFirst());
        return List.of(JsonEmitter.emit(origin, schema), TypeScriptEmitter.emit(origin, schema));
    }

    private static List<SourceFile> protocol(TypeElement root) {
        HandWritten handWritten =
                new HandWritten(AnnotationValues.classes(root, Protocol.class, "handWritten"));
        return List.of(
                CodecEmitter.emit(
                        root, AnnotationValues.classes(root, Protocol.class, "parts"), handWritten),
                LevelEmitter.emit(root, handWritten),
                RecipientEmitter.emit(
                        root,
                        AnnotationValues.classes(root, Protocol.class, "recipients").getFirst()));
    }
}
