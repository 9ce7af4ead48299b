package dev.stator.conformance.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.server.config.Setting;
import dev.stator.tools.cli.ToolsCommand;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Holds the manual against the program: flags, keys, variables and exit codes. */
class ConfigurationPageTest {
    private static final Path PAGE = Path.of("../docs/operate/configuration.md");
    private static final Pattern FLAG = Pattern.compile("(?<![\\w-])--[a-z][a-z-]+");
    private static final Pattern VARIABLE = Pattern.compile("\\bSTATOR_[A-Z_]+");
    private static final Pattern CODED = Pattern.compile("`([^`]+)`");
    private static final Set<String> OF_ALL_COMMANDS = Set.of("--help", "--version");

    @TempDir private Path directory;

    /** The cells of the rows below a heading. */
    private static List<List<String>> rows(String heading) throws IOException {
        List<String> lines = Files.readAllLines(PAGE);
        int start = lines.indexOf(heading);
        assertThat(start).as(heading).isNotNegative();
        return lines.stream()
                .skip(start + 1L)
                .takeWhile(line -> !line.startsWith("#"))
                .filter(line -> line.startsWith("| ") && !line.contains("|---"))
                .skip(1)
                .map(line -> Arrays.stream(line.split("\\|")).skip(1).map(String::strip).toList())
                .toList();
    }

    private String help(String... command) throws Exception {
        String classPath =
                System.getProperty(
                        "surefire.test.class.path", System.getProperty("java.class.path"));
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        List<String> line =
                new ArrayList<>(List.of(java, "-cp", classPath, "dev.stator.server.cli.Main"));
        line.addAll(List.of(command));
        line.add("--help");
        Installed.Result result = Installed.run(directory, line);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    @ParameterizedTest
    @EnumSource
    void thePageHasExactlyTheSettingsOfACommand(Setting.Command command) throws IOException {
        String name = command.name().toLowerCase(Locale.ROOT);
        List<String> documented = new ArrayList<>();
        for (List<String> row : rows("## Settings")) {
            if (row.get(2).contains(name) && !VARIABLE.matcher(row.getFirst()).find()) {
                String flag = row.getFirst().replace("`", "");
                List<String> keys =
                        CODED.matcher(row.get(1)).results().map(key -> key.group(1)).toList();
                (keys.isEmpty() ? List.of("") : keys)
                        .forEach(key -> documented.add(flag + "|" + key));
            }
        }
        assertThat(documented)
                .containsExactlyInAnyOrderElementsOf(
                        Setting.of(command).stream()
                                .filter(setting -> !setting.isHidden())
                                .map(ConfigurationPageTest::flagAndKey)
                                .toList());
    }

    private static String flagAndKey(Setting<?> setting) {
        String flag =
                setting.flag().isEmpty() ? "" : (setting.flag() + " " + setting.label()).strip();
        return flag + "|" + setting.key();
    }

    @Test
    void thePagesOfTheClientCommandsNameEveryFlag() throws IOException {
        String connection = Files.readString(Path.of("../docs/use/commands.md"));
        for (String command : List.of("import", "export", "bench", "tail")) {
            String name = command.equals("tail") ? "streams" : command;
            String page = Files.readString(Path.of("../docs/use", name + ".md"));
            ByteArrayOutputStream help = new ByteArrayOutputStream();
            PrintStream both = new PrintStream(help, true, StandardCharsets.UTF_8);
            new ToolsCommand(both, both).execute(command, "--help");
            Set<String> there = flags(help.toString(StandardCharsets.UTF_8));
            there.removeAll(OF_ALL_COMMANDS);
            assertThat(there).as(command).isNotEmpty().isSubsetOf(flags(connection + page));
        }
    }

    private static Set<String> flags(String text) {
        Set<String> flags = new TreeSet<>();
        FLAG.matcher(text).results().forEach(flag -> flags.add(flag.group()));
        return flags;
    }

    @Test
    void thePageHasExactlyTheVariablesOfTheScripts() throws IOException {
        Set<String> there = new TreeSet<>();
        for (String script :
                List.of(
                        "stator",
                        "bin/launch",
                        "bin/programs",
                        "packaging/stator",
                        "packaging/image")) {
            Matcher variables = VARIABLE.matcher(Files.readString(Path.of("..", script)));
            while (variables.find()) {
                there.add(variables.group());
            }
        }
        Set<String> documented = new TreeSet<>();
        for (List<String> row : rows("## Settings")) {
            Matcher variable = VARIABLE.matcher(row.getFirst());
            if (variable.find()) {
                documented.add(variable.group());
            }
        }
        assertThat(documented).isEqualTo(there);
    }

    @Test
    void theHelpListsTheSubcommandsOfBothProgramsAndTheLaunchersKnowThem() throws Exception {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        PrintStream both = new PrintStream(text, true, StandardCharsets.UTF_8);
        new ToolsCommand(both, both).execute("--help");
        List<String> ofTools = subcommands(text.toString(StandardCharsets.UTF_8));
        List<String> all =
                new ArrayList<>(
                        List.of(
                                "start",
                                "node",
                                "certificates",
                                "recover",
                                "verify",
                                "help",
                                "version"));
        all.addAll(ofTools);
        assertThat(subcommands(help())).containsExactlyInAnyOrderElementsOf(all);
        for (String launcher : List.of("../bin/programs", "../packaging/stator.cmd")) {
            assertThat(Files.readAllLines(Path.of(launcher)))
                    .filteredOn(line -> line.contains("=tools"))
                    .anySatisfy(line -> assertThat(line).contains(ofTools));
        }
    }

    private static List<String> subcommands(String help) {
        return Pattern.compile("(?m)^  ([a-z-]+)  +[A-Z]")
                .matcher(help)
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    /** The footer of the help tells all codes: "0 done, 1 failed, ...". */
    @Test
    void thePageHasExactlyTheExitCodesOfTheHelp() throws Exception {
        String help = help().replaceAll("\\s+", " ");
        String codes = help.substring(help.indexOf("Exit codes:"));
        Set<String> there = new TreeSet<>();
        Matcher numbers = Pattern.compile("\\b([0-9]) [a-z]").matcher(codes);
        while (numbers.find()) {
            there.add(numbers.group(1));
        }
        Set<String> documented = new TreeSet<>();
        rows("## Exit codes").forEach(row -> documented.add(row.getFirst()));
        assertThat(documented).isEqualTo(there);
    }
}
