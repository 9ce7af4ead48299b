package dev.stator.structure.reference;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Lists what programs can depend on in the generated pages, one line for each name. */
public final class ReferenceNames {
    private final SortedSet<String> names = new TreeSet<>();

    private ReferenceNames() {}

    private interface Reader {
        void read(String heading, String line);
    }

    public static SortedSet<String> in(Path directory) throws IOException {
        ReferenceNames found = new ReferenceNames();
        read(directory.resolve("commands.md"), found::command);
        read(directory.resolve("configuration.md"), found::setting);
        read(directory.resolve("metrics.md"), (_, line) -> found.metric(line));
        read(directory.resolve("alarms.md"), found::alarm);
        read(directory.resolve("exit-codes.md"), found::exitCode);
        return found.names;
    }

    private static void read(Path page, Reader reader) throws IOException {
        String heading = "";
        for (String line : Files.readAllLines(page)) {
            if (line.startsWith("##")) {
                heading = line.substring(line.indexOf(' ') + 1);
            } else {
                reader.read(heading, line);
            }
        }
    }

    private void command(String heading, String line) {
        if (!heading.startsWith("stator ")) {
            return;
        }
        names.add("command " + heading);
        String flags = line.startsWith("It takes the [connection flags]") ? line : cell(line, 0);
        all("(?<![\\w-])(--?[a-zA-Z][\\w-]*)", flags.replaceAll("\\(#.*?\\)", ""))
                .forEach(flag -> names.add("flag " + heading + " " + flag));
    }

    private void setting(String heading, String line) {
        for (String name : all("`([^`]+)`", cell(line, 0)).toList()) {
            switch (heading) {
                case "Keys" ->
                        all("(\\w+)", cell(line, 2))
                                .forEach(command -> names.add("key " + name + " of " + command));
                case "Environment variables" -> names.add("variable " + name);
                case "Java properties" -> names.add("property " + name);
                case "For tests only" -> {}
                default -> names.add("key " + heading + "." + name);
            }
        }
    }

    private void metric(String line) {
        for (String name : all("`(\\w+)`", cell(line, 0)).toList()) {
            names.add("metric " + name + " " + cell(line, 1));
            all("(\\w+)", cell(line, 2)).forEach(label -> names.add("label " + name + " " + label));
        }
    }

    private void alarm(String heading, String line) {
        if (!heading.isEmpty()) {
            names.add("alarm " + heading);
        }
        all("^- (?:Alarm|Health problem|Prometheus alert) `(\\w+)`", line)
                .forEach(name -> names.add("alarm " + name));
    }

    private void exitCode(String heading, String line) {
        String command = heading.isEmpty() ? "stator" : heading;
        all("`(\\d+)`", cell(line, 0)).forEach(code -> names.add("exit " + command + " " + code));
    }

    /** Returns a cell of a table's row, or nothing for another line. */
    private static String cell(String line, int column) {
        List<String> cells = List.of(line.split("(?<!\\\\)\\|", -1));
        return line.startsWith("| ") && column + 1 < cells.size()
                ? cells.get(column + 1).strip()
                : "";
    }

    private static Stream<String> all(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).results().map(each -> each.group(1));
    }
}
