package dev.stator.generator.processor;

import java.io.IOException;
import java.io.Writer;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.annotation.processing.ProcessingEnvironment;
import javax.lang.model.element.TypeElement;

/** One generated type, in the package of its origin. Its members use qualified names. */
final class SourceFile {
    private final TypeElement origin;
    private final String name;
    private final String kind;
    private final List<String> members = new ArrayList<>();

    /**
     * @param kind what precedes the name in the declaration, such as "public interface"
     */
    SourceFile(TypeElement origin, String kind, String name) {
        this.origin = origin;
        this.kind = kind;
        this.name = name;
    }

    /** Returns a class of static methods. */
    static SourceFile ofFunctions(TypeElement origin, String name) {
        SourceFile file = new SourceFile(origin, "public final class", name);
        file.add("private " + name + "() {}");
        return file;
    }

    /** Returns a head with its lines in braces. */
    static String block(String head, List<String> lines) {
        return head + " {\n" + String.join("\n", lines).indent(4) + "}";
    }

    void add(String member) {
        members.add("\n" + member);
    }

    void addMethod(String signature, List<String> statements) {
        add(block(signature, statements));
    }

    void write(ProcessingEnvironment environment) throws IOException {
        String packageName = environment.getElementUtils().getPackageOf(origin).toString();
        String type =
                block(kind + " " + name, members)
                        .replaceAll(Pattern.quote(packageName + ".") + "(?=[A-Z])", "");
        try (Writer out =
                environment
                        .getFiler()
                        .createSourceFile(packageName + "." + name, origin)
                        .openWriter()) {
            out.write(
                    "package %s;\n\n/** Generated from {@link %s}. */\n%s\n"
                            .formatted(packageName, Names.of(origin), type));
        }
    }
}
