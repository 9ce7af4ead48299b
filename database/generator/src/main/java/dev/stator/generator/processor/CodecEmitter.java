package dev.stator.generator.processor;

import static dev.stator.generator.processor.SourceFile.block;

import dev.stator.generator.BytesMin;
import dev.stator.generator.Fixed;
import dev.stator.generator.Protocol;
import dev.stator.generator.Signed;
import dev.stator.generator.Tail;
import dev.stator.generator.processor.HandWritten.Job;
import dev.stator.generator.processor.Shape.Component;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import javax.lang.model.element.Element;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.TypeElement;
import javax.lang.model.type.TypeMirror;
import org.jspecify.annotations.Nullable;

/**
 * Writes {@code DerivedCodec}: the methods {@code writeT} and {@code readT} for each record, sealed
 * interface and enum T. A record is its components in their order. The tag belongs to the sealed
 * interface, so a component whose type is a record has none.
 */
final class CodecEmitter {
    static final String WRITER = "dev.stator.model.codec.BinaryWriter";
    static final String READER = "dev.stator.model.codec.BinaryReader";
    private static final String MALFORMED = "dev.stator.model.codec.MalformedEncodingException";

    /** The forms that the writer and the reader know themselves. */
    private static final Map<String, Code> BUILT_IN =
            Map.of(
                    "boolean", builtIn("Boolean", "Boolean", 1),
                    "int", builtIn("Varint", "Varint32", 1),
                    "long", builtIn("Varint", "Varint", 1),
                    "@Signed int", builtIn("Zigzag", "Zigzag32", 1),
                    "@Signed long", builtIn("Zigzag", "Zigzag", 1),
                    "@Fixed long", builtIn("Fixed64", "Fixed64", Long.BYTES),
                    "java.lang.String", builtIn("String", "String", 1),
                    "dev.stator.model.Bytes", builtIn("Bytes", "Bytes", 1));

    private static final Map<String, String> UNBOXED =
            Map.of(
                    "java.lang.Boolean",
                    "boolean",
                    "java.lang.Integer",
                    "int",
                    "java.lang.Long",
                    "long",
                    "java.lang.Double",
                    "double");

    /**
     * The expressions for one type, as format strings.
     *
     * @param write takes the writer and the value
     * @param read takes the reader, and whether the second tag was read
     * @param secondTag takes the value, and tells whether it needs the second tag; null for a type
     *     with one form
     */
    private record Code(String write, String read, int bytesMin, @Nullable String secondTag) {}

    private final HandWritten handWritten;
    private final TypeElement fields;
    private final SourceFile file;
    private final Map<TypeElement, Code> derived = new HashMap<>();
    private final Set<TypeElement> begun = new HashSet<>();

    /** Numbers the parameters of lambdas, which must differ where they are nested. */
    private int lambdas;

    private CodecEmitter(TypeElement root, HandWritten handWritten) {
        this.handWritten = handWritten;
        this.fields = AnnotationValues.classes(root, Protocol.class, "fields").getFirst();
        this.file = SourceFile.ofFunctions(root, "DerivedCodec");
    }

    static SourceFile emit(TypeElement root, List<TypeElement> parts, HandWritten handWritten) {
        CodecEmitter emitter = new CodecEmitter(root, handWritten);
        emitter.of(root.asType(), "", root);
        parts.forEach(part -> emitter.of(part.asType(), "", part));
        return emitter.file;
    }

    private static Code builtIn(String write, String read, int bytesMin) {
        return new Code("%1$s.write" + write + "(%2$s)", "%1$s.read" + read + "()", bytesMin, null);
    }

    /**
     * @param hint "@Signed ", "@Fixed " or empty; it passes through lists, maps and optionals
     * @param user the declaration that an error points to
     */
    private Code of(TypeMirror type, String hint, Element user) {
        String name = Names.qualified(type);
        String form = hint + UNBOXED.getOrDefault(name, name);
        Optional<Code> known = handWritten(form).or(() -> Optional.ofNullable(BUILT_IN.get(form)));
        if (known.isPresent()) {
            return known.get();
        }
        return switch (Shape.of(type)) {
            case Shape.OptionalOf(var value) -> optional("Optional", part(value, hint, user));
            case Shape.ListOf(var element) ->
                    repeated("List", List.of(part(element, hint, user)), user);
            case Shape.MapOf(var key, var value) ->
                    repeated("Map", List.of(part(key, "", user), part(value, hint, user)), user);
            case Shape.RecordOf shape when hint.isEmpty() -> once(shape.type(), () -> of(shape));
            case Shape.Union shape when hint.isEmpty() -> once(shape.type(), () -> of(shape));
            case Shape.EnumOf shape when hint.isEmpty() -> once(shape.type(), () -> of(shape));
            default -> throw new DeclarationException(user, "has a type without a codec: " + form);
        };
    }

    /** Returns the code of a nested value. It has no tag, so it must have only one form. */
    private Code part(TypeMirror type, String hint, Element user) {
        return withOneForm(of(type, hint, user), user);
    }

    private static Code withOneForm(Code code, Element user) {
        if (code.secondTag != null) {
            throw new DeclarationException(
                    user, "has two forms, so it must come last in a message");
        }
        return code;
    }

    private Optional<Code> handWritten(String form) {
        ExecutableElement write = handWritten.find(Job.WRITE, form).orElse(null);
        ExecutableElement read = handWritten.find(Job.READ, form).orElse(null);
        Optional<ExecutableElement> secondTag = handWritten.find(Job.SECOND_TAG, form);
        if (write == null || read == null) {
            ExecutableElement alone = write == null ? read : write;
            if (alone != null) {
                throw new DeclarationException(
                        alone, "needs both a writer and a reader of " + form);
            }
            return Optional.empty();
        }
        if (secondTag.isPresent() != (read.getParameters().size() == 2)) {
            throw new DeclarationException(
                    read, "must take a boolean exactly if there is a hasSecondTag");
        }
        BytesMin bytesMin = read.getAnnotation(BytesMin.class);
        return Optional.of(
                new Code(
                        write.getModifiers().contains(Modifier.STATIC)
                                ? HandWritten.nameOf(write) + "(%1$s, %2$s)"
                                : "%2$s.write(%1$s)",
                        HandWritten.nameOf(read)
                                + (secondTag.isPresent() ? "(%1$s, %2$s)" : "(%1$s)"),
                        bytesMin == null ? 1 : bytesMin.value(),
                        secondTag.map(method -> HandWritten.nameOf(method) + "(%s)").orElse(null)));
    }

    private Code optional(String kind, Code value) {
        return new Code(
                fields + ".write" + kind + "(%1$s, %2$s, " + writer(value) + ")",
                fields + ".read" + kind + "(%1$s, " + reader(value) + ")",
                1,
                null);
    }

    private Code repeated(String kind, List<Code> parts, Element user) {
        int bytesMin = parts.stream().mapToInt(Code::bytesMin).sum();
        if (bytesMin == 0) {
            throw new DeclarationException(
                    user, "has elements without bytes, so nothing bounds their count");
        }
        String writers = String.join(", ", parts.stream().map(this::writer).toList());
        String readers = String.join(", ", parts.stream().map(this::reader).toList());
        return new Code(
                fields + ".write" + kind + "(%1$s, %2$s, " + writers + ")",
                fields + ".read" + kind + "(%1$s, " + bytesMin + ", " + readers + ")",
                1,
                null);
    }

    private String writer(Code code) {
        String out = "out" + ++lambdas;
        String each = "each" + lambdas;
        return "(" + out + ", " + each + ") -> " + code.write.formatted(out, each);
    }

    private String reader(Code code) {
        String in = "in" + ++lambdas;
        return in + " -> " + code.read.formatted(in);
    }

    private Code once(TypeElement type, Supplier<Code> derive) {
        Code code = derived.get(type);
        if (code == null) {
            if (!begun.add(type)) {
                throw new DeclarationException(
                        type,
                        "contains itself, so it needs a hand-written codec that bounds the depth");
            }
            code = derive.get();
            derived.put(type, code);
        }
        return code;
    }

    private Code of(Shape.RecordOf record) {
        List<String> writes = new ArrayList<>();
        List<String> reads = new ArrayList<>();
        int bytesMin = 0;
        String secondTag = null;
        for (Component component : record.components()) {
            Code code = of(component);
            if (!component.equals(record.components().getLast())) {
                withOneForm(code, component.element());
            }
            String accessor = "." + component.name() + "()";
            writes.add(code.write.formatted("out", "value" + accessor) + ";");
            reads.add("\n        " + code.read.formatted("in", "hasSecondTag"));
            bytesMin += code.bytesMin;
            secondTag = code.secondTag == null ? null : code.secondTag.formatted("%s" + accessor);
        }
        String read = "return new " + record.type() + "(" + String.join(",", reads) + ");";
        return methods(record.type(), writes, read, bytesMin, secondTag);
    }

    private Code of(Component component) {
        Element element = component.element();
        String hint =
                (element.getAnnotation(Signed.class) == null ? "" : "@Signed ")
                        + (element.getAnnotation(Fixed.class) == null ? "" : "@Fixed ");
        if (element.getAnnotation(Tail.class) != null) {
            return tail(component, hint);
        }
        return component.isNullable()
                ? optional("Nullable", part(component.type(), hint, element))
                : of(component.type(), hint, element);
    }

    private Code tail(Component component, String hint) {
        Element element = component.element();
        Shape shape = Shape.of(component.type());
        if (shape instanceof Shape.OptionalOf(var value)) {
            Code code = part(value, hint, element);
            return new Code(
                    "if (%2$s.isPresent()) " + code.write.formatted("%1$s", "%2$s.get()"),
                    "%2$s ? java.util.Optional.of(" + code.read + ") : java.util.Optional.empty()",
                    0,
                    "%s.isPresent()");
        }
        if (shape instanceof Shape.ListOf) {
            Code code = part(component.type(), hint, element);
            return new Code(
                    "if (!%2$s.isEmpty()) " + code.write,
                    "%2$s ? " + code.read + " : java.util.List.of()",
                    0,
                    "!%s.isEmpty()");
        }
        throw new DeclarationException(element, "is a @Tail, so it must be an Optional or a List");
    }

    private Code of(Shape.Union union) {
        List<String> writes = new ArrayList<>();
        List<String> reads = new ArrayList<>();
        int bytesMin = Integer.MAX_VALUE;
        for (Case each : Case.of(union)) {
            Code code = of(each.element().asType(), "", each.element());
            List<Integer> tags = each.tags();
            if ((code.secondTag != null) != (tags.size() == 2)) {
                throw new DeclarationException(
                        each.element(), "must have two tags exactly if it has two forms");
            }
            String tag =
                    code.secondTag == null
                            ? tags.getFirst().toString()
                            : code.secondTag.formatted("it")
                                    + " ? "
                                    + tags.getLast()
                                    + " : "
                                    + tags.getFirst();
            writes.add(
                    block(
                            "case " + each.pattern() + " ->",
                            List.of(
                                    "out.writeByte(" + tag + ");",
                                    code.write.formatted("out", "it") + ";")));
            for (int i = 0; i < tags.size(); i++) {
                String read = each.instance(code.read.formatted("in", i == 1));
                reads.add("case " + tags.get(i) + " -> " + read + ";");
            }
            bytesMin = Math.min(bytesMin, code.bytesMin);
        }
        return methods(
                union.type(),
                List.of(block("switch (value)", writes)),
                byTag(union.type(), reads),
                1 + bytesMin,
                null);
    }

    private Code of(Shape.EnumOf shape) {
        List<String> writes = new ArrayList<>();
        List<String> reads = new ArrayList<>();
        for (Case each : Case.of(shape)) {
            int tag = each.tags().getFirst();
            writes.add("case " + each.element() + " -> " + tag + ";");
            reads.add("case " + tag + " -> " + shape.type() + "." + each.element() + ";");
        }
        String write = block("out.writeByte(switch (value)", writes) + ");";
        return methods(shape.type(), List.of(write), byTag(shape.type(), reads), 1, null);
    }

    private String byTag(TypeElement type, List<String> cases) {
        List<String> all = new ArrayList<>(cases);
        all.add("default -> throw " + fields + ".unknown(\"tag of " + Names.of(type) + "\", tag);");
        return "int tag = in.readByte();\n" + block("return switch (tag)", all) + ";";
    }

    /** Adds the methods of a type. Values that a constructor refuses count as malformed bytes. */
    private Code methods(
            TypeElement type,
            List<String> writes,
            String read,
            int bytesMin,
            @Nullable String secondTag) {
        String name = Names.joined(type);
        String refuse =
                "throw new %s(\"not a valid %s: \" + e.getMessage(), e);"
                        .formatted(MALFORMED, Names.of(type));
        file.addMethod(
                "public static void write%s(%s out, %s value)"
                        .formatted(name, WRITER, Names.withWildcards(type)),
                writes);
        file.addMethod(
                "public static %s read%s(%s in%s)"
                        .formatted(
                                Names.withWildcards(type),
                                name,
                                READER,
                                secondTag == null ? "" : ", boolean hasSecondTag"),
                List.of(
                        block("try", List.of(read))
                                + block(" catch (IllegalArgumentException e)", List.of(refuse))));
        return new Code(
                "write" + name + "(%1$s, %2$s)",
                "read" + name + (secondTag == null ? "(%1$s)" : "(%1$s, %2$s)"),
                bytesMin,
                secondTag);
    }
}
