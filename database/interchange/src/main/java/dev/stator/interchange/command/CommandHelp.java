package dev.stator.interchange.command;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * The help of a command, in parts and as text. Lines break at spaces only; picocli would also break
 * them inside an address.
 *
 * <p>Each string of a description or footer is a paragraph. One that begins with a space is a line
 * of an example, and is printed as it is.
 */
public record CommandHelp(CommandSpec spec) {
    /** The {@code order} of the flags that say where requests go and who signs them. */
    public static final int CONNECTION = 1;

    private static final int WIDTH = 100;
    private static final int TERM_WIDTH_MAX = 24;

    public record HelpRow(String term, String text) {}

    /** Makes this the help of a command and of its subcommands. */
    public static void install(CommandLine command) {
        command.setHelpSectionKeys(List.of("all"))
                .setHelpSectionMap(
                        Map.of("all", help -> new CommandHelp(help.commandSpec()).text()));
    }

    /** Returns the command's summary from its parent's list, followed by its description. */
    public List<String> description() {
        List<String> paragraphs = new ArrayList<>();
        if (spec.parent() != null) {
            for (CommandList.Entry entry : new CommandHelp(spec.parent()).commands().entries()) {
                if (entry.name().equals(spec.name())) {
                    paragraphs.add(entry.summary());
                }
            }
        }
        paragraphs.addAll(List.of(spec.usageMessage().description()));
        return paragraphs;
    }

    public CommandList commands() {
        return spec.userObject() instanceof CommandList list ? list : new CommandList(List.of());
    }

    public String synopsis() {
        List<String> words = new ArrayList<>(List.of(spec.qualifiedName()));
        if (!spec.subcommands().isEmpty()) {
            words.add("COMMAND");
        }
        flags().filter(flag -> flag.required()).forEach(flag -> words.add(term(flag)));
        words.add("[FLAGS]");
        spec.positionalParameters().forEach(argument -> words.add(term(argument)));
        return String.join(" ", words);
    }

    public List<HelpRow> arguments() {
        return spec.positionalParameters().stream()
                .map(argument -> new HelpRow(term(argument), describe(argument)))
                .toList();
    }

    /** Returns the flags without those of the connection, {@code --help} and {@code --version}. */
    public List<HelpRow> ownFlags() {
        return rows(flags().filter(flag -> flag.order() != CONNECTION && !isGeneral(flag)));
    }

    public List<HelpRow> connectionFlags() {
        return rows(flags().filter(flag -> flag.order() == CONNECTION));
    }

    public List<String> footer() {
        return List.of(spec.usageMessage().footer());
    }

    public List<HelpRow> exitCodes() {
        return new TreeMap<>(spec.usageMessage().exitCodeList())
                .entrySet().stream()
                        .map(code -> new HelpRow(code.getKey(), code.getValue()))
                        .toList();
    }

    private Stream<OptionSpec> flags() {
        return spec.options().stream().filter(flag -> !flag.hidden());
    }

    private static boolean isGeneral(OptionSpec flag) {
        return flag.usageHelp() || flag.versionHelp();
    }

    private static List<HelpRow> rows(Stream<OptionSpec> flags) {
        return flags.map(flag -> new HelpRow(term(flag), describe(flag))).toList();
    }

    private static String term(OptionSpec flag) {
        List<String> names =
                Stream.of(flag.names()).sorted(Comparator.comparingInt(String::length)).toList();
        String more = flag.arity().max() > 1 ? "..." : "";
        return String.join(", ", names)
                + (flag.typeInfo().isBoolean() ? "" : "=" + flag.paramLabel() + more);
    }

    private static String term(PositionalParamSpec argument) {
        String label = argument.paramLabel() + (argument.arity().max() > 1 ? "..." : "");
        return argument.arity().min() == 0 ? "[" + label + "]" : label;
    }

    /** Adds the declared default, unless the description already states one. */
    private static String describe(ArgSpec argument) {
        String text = String.join(" ", argument.description());
        boolean hasDefault = argument.defaultValue() != null && !argument.typeInfo().isBoolean();
        return hasDefault && !text.contains("Default: ")
                ? text + " Default: " + argument.defaultValue() + "."
                : text;
    }

    private String text() {
        List<String> lines = new ArrayList<>(wrapped("Usage: ", synopsis()));
        addParagraphs(lines, description());
        if (!commands().groups().isEmpty()) {
            lines.addAll(List.of("", "Commands:"));
        }
        int nameWidth = commands().names().stream().mapToInt(String::length).max().orElse(0);
        for (CommandList.Group group : commands().groups()) {
            List<HelpRow> rows =
                    group.entries().stream()
                            .map(each -> new HelpRow(each.name(), each.summary()))
                            .toList();
            addRows(lines, " " + group.heading(), rows, nameWidth);
        }
        List<HelpRow> flags = new ArrayList<>(ownFlags());
        flags.addAll(rows(flags().filter(flag -> isGeneral(flag))));
        addRows(lines, "Arguments:", arguments(), TERM_WIDTH_MAX);
        addRows(lines, "Flags:", flags, TERM_WIDTH_MAX);
        addRows(lines, "Connection flags:", connectionFlags(), TERM_WIDTH_MAX);
        addParagraphs(lines, footer());
        addRows(lines, "Exit codes:", exitCodes(), 1);
        return String.join(System.lineSeparator(), lines) + System.lineSeparator();
    }

    private static void addParagraphs(List<String> lines, List<String> paragraphs) {
        for (String paragraph : paragraphs) {
            if (paragraph.startsWith(" ")) {
                lines.add(paragraph);
            } else {
                lines.add("");
                lines.addAll(wrapped("", paragraph));
            }
        }
    }

    private static void addRows(
            List<String> lines, String heading, List<HelpRow> rows, int termWidth) {
        if (!rows.isEmpty()) {
            lines.addAll(List.of("", heading));
        }
        for (HelpRow row : rows) {
            String term = row.term();
            if (term.length() > termWidth) {
                lines.add("  " + term);
                term = "";
            }
            lines.addAll(
                    wrapped("  " + term + " ".repeat(termWidth - term.length() + 2), row.text()));
        }
    }

    /** The lines after the first are indented as far as the prefix reaches. */
    private static List<String> wrapped(String prefix, String text) {
        List<String> lines = new ArrayList<>();
        StringBuilder line = new StringBuilder(prefix);
        for (String word : text.split(" ", -1)) {
            if (line.length() > prefix.length() && line.length() + word.length() > WIDTH) {
                lines.add(line.toString().stripTrailing());
                line = new StringBuilder(" ".repeat(prefix.length()));
            }
            line.append(word).append(' ');
        }
        lines.add(line.toString().stripTrailing());
        return lines;
    }
}
