package dev.stator.server.endpoint.json;

import dev.stator.server.endpoint.json.RequestReader.Position;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The service model's shapes for the requests of features that are not built. Members are checked
 * against them, and then discarded. The shapes are in a resource beside this class.
 */
final class UnbuiltShapes {
    private static final String FILE = "unbuilt-shapes.txt";
    private static final Map<String, Shape> SHAPES = read();

    private UnbuiltShapes() {}

    private sealed interface Shape {
        record Text(ValueRange length, @Nullable Pattern pattern) implements Shape {}

        record EnumOf(List<String> names) implements Shape {}

        record Integral(ValueRange bounds) implements Shape {}

        record Bool() implements Shape {}

        record ListOf(String element, ValueRange length) implements Shape {}

        record Structure(SequencedMap<String, MemberShape> members) implements Shape {}
    }

    private record MemberShape(String shape, boolean required) {}

    private record ValueRange(long min, long max) {
        /**
         * Parses the minimum and maximum from a line of the file. A hyphen or a missing word means
         * no bound.
         */
        static ValueRange of(String[] words, int at) {
            return new ValueRange(
                    bound(words, at, Long.MIN_VALUE), bound(words, at + 1, Long.MAX_VALUE));
        }

        private static long bound(String[] words, int at, long otherwise) {
            return at >= words.length || words[at].equals("-")
                    ? otherwise
                    : Long.parseLong(words[at]);
        }

        void check(long value, String shown, String what, String path, Violations violations) {
            if (value < min) {
                violations.add(
                        shown,
                        path,
                        "Member must have " + what + " greater than or equal to " + min);
            }
            if (value > max) {
                violations.add(
                        shown, path, "Member must have " + what + " less than or equal to " + max);
            }
        }
    }

    private static Map<String, Shape> read() {
        Map<String, Shape> shapes = new HashMap<>();
        try (InputStream file = UnbuiltShapes.class.getResourceAsStream(FILE)) {
            String text =
                    new String(
                            Objects.requireNonNull(file, FILE).readAllBytes(),
                            StandardCharsets.UTF_8);
            text.lines()
                    .filter(line -> !line.startsWith("#"))
                    .forEach(line -> shapes.put(line.substring(0, line.indexOf(' ')), shape(line)));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
        return Map.copyOf(shapes);
    }

    private static Shape shape(String line) {
        String[] words = line.split(" ", -1);
        return switch (words[1]) {
            case "text" ->
                    new Shape.Text(
                            ValueRange.of(words, 2),
                            words.length > 4 ? Pattern.compile(line.split(" ", 5)[4]) : null);
            case "enum" -> new Shape.EnumOf(List.of(words).subList(2, words.length));
            case "number" -> new Shape.Integral(ValueRange.of(words, 2));
            case "truth" -> new Shape.Bool();

            case "list" -> new Shape.ListOf(words[2], ValueRange.of(words, 3));

            default -> structure(words);
        };
    }

    private static Shape structure(String[] words) {
        SequencedMap<String, MemberShape> members = new LinkedHashMap<>();
        for (int i = 2; i < words.length; i++) {
            int end = words[i].indexOf(':');
            boolean required = words[i].charAt(end - 1) == '!';
            members.put(
                    words[i].substring(0, required ? end - 1 : end),
                    new MemberShape(words[i].substring(end + 1), required));
        }
        return new Shape.Structure(members);
    }

    /** Checks a member of a request, or skips it if the service model lacks it. */
    static void checkMember(
            String operation, String member, RequestReader in, Violations violations) {
        if (SHAPES.get(operation) instanceof Shape.Structure(var members)
                && members.containsKey(member)) {
            check(members.get(member).shape(), lowerFirst(member), in, violations);
        } else {
            in.skip();
        }
    }

    private static void check(String name, String path, RequestReader in, Violations violations) {
        switch (Objects.requireNonNull(SHAPES.get(name), name)) {
            case Shape.Text(ValueRange length, Pattern pattern) -> {
                String text = in.string();
                if (pattern != null && !pattern.matcher(text).matches()) {
                    violations.add(
                            text,
                            path,
                            "Member must satisfy regular expression pattern: " + pattern);
                }
                length.check(text.length(), text, "length", path, violations);
            }
            case Shape.EnumOf(List<String> names) -> {
                String text = in.string();
                if (!names.contains(text)) {
                    violations.add(text, path, "Member must satisfy enum value set: " + names);
                }
            }
            case Shape.Integral(ValueRange bounds) -> {
                long number = in.longInteger();
                bounds.check(number, Long.toString(number), "value", path, violations);
            }
            case Shape.Bool() -> in.bool();

            case Shape.ListOf(String element, ValueRange length) ->
                    checkElements(element, length, path, in, violations);
            case Shape.Structure(var members) -> checkMembers(members, path, in, violations);
        }
    }

    private static void checkElements(
            String element,
            ValueRange length,
            String path,
            RequestReader in,
            Violations violations) {
        in.beginList();
        int count = 0;
        while (in.nextElement()) {
            count++;
            if (!in.isNull()) {
                check(element, path + "." + count + ".member", in, violations);
            }
        }
        length.check(count, "[]", "length", path, violations);
    }

    private static void checkMembers(
            SequencedMap<String, MemberShape> members,
            String path,
            RequestReader in,
            Violations violations) {
        List<String> absent = new ArrayList<>();
        members.forEach((name, member) -> {
            if (member.required()) {
                absent.add(name);
            }
        });
        in.beginStructure(Position.MEMBER);
        String name;
        while ((name = in.nextMember()) != null) {
            MemberShape member = members.get(name);
            if (member == null) {
                in.skip();
            } else {
                absent.remove(name);
                check(member.shape(), path + "." + lowerFirst(name), in, violations);
            }
        }
        absent.forEach(required -> violations.addNull(path + "." + lowerFirst(required)));
    }

    static String lowerFirst(String name) {
        return Character.toLowerCase(name.charAt(0)) + name.substring(1);
    }
}
