package dev.stator.structure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.interchange.command.CommandHelp;
import dev.stator.interchange.command.CommandList;
import dev.stator.protocol.alarms.AlarmKind;
import dev.stator.server.cli.StatorCommand;
import dev.stator.server.config.EnvironmentVariable;
import dev.stator.server.config.JavaProperty;
import dev.stator.server.monitoring.metrics.Metric;
import dev.stator.structure.reference.AlarmsPage;
import dev.stator.structure.reference.CommandPages;
import dev.stator.structure.reference.ConfigurationPage;
import dev.stator.structure.reference.MetricsPage;
import dev.stator.tools.cli.ToolsCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;

/** Holds docs/reference against the declarations, and these against the code and the scripts. */
class ReferenceTest {
    /** The only page there that is not generated. */
    static final String WRITTEN_PAGE = "file-formats.md";

    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Path DIRECTORY = ROOT.resolve("docs/reference");
    private static final String REWRITE =
            "./build --quick -Dtest=ReferenceTest -Dsurefire.failIfNoSpecifiedTests=false -Dstator.reference=write";

    /** The words that the field does not use in these senses. */
    private static final String DIALECT =
            "(?i)\\b(sound|moments?|hears?|heard|anew|lies in|go(es)? on|provision|archivist|mends?|packed|brings|tells)\\b";

    private final CommandPages commands = new CommandPages();

    private Map<String, String> pages() throws IOException {
        return Map.of(
                "commands.md", commands.commands(),
                "exit-codes.md", commands.exitCodes(),
                "configuration.md", ConfigurationPage.text(read("bin/programs")),
                "metrics.md", MetricsPage.text(),
                "alarms.md", AlarmsPage.text(read("packaging/monitoring/rules.yaml")));
    }

    @Test
    void thePagesAreThoseThatTheDeclarationsGive() throws IOException {
        Map<String, String> pages = pages();
        for (Map.Entry<String, String> page : pages.entrySet()) {
            Path file = DIRECTORY.resolve(page.getKey());
            if ("write".equals(System.getProperty("stator.reference"))) {
                Files.writeString(file, page.getValue());
            }
            assertThat(file)
                    .as("stale; rewrite it with%n  %s%n", REWRITE)
                    .hasContent(page.getValue());
        }
        List<String> names = new ArrayList<>(pages.keySet());
        names.add(WRITTEN_PAGE);
        assertThat(DIRECTORY.toFile().list()).containsExactlyInAnyOrderElementsOf(names);
    }

    @Test
    void thePagesUseTheWordsOfTheFieldAndNameOnlyMetricsThatExist() throws IOException {
        String all = String.join("\n", pages().values());
        assertThat(found(DIALECT, all)).isEmpty();
        assertThat(found("`(stator_\\w+)", all))
                .isSubsetOf(Stream.of(Metric.values()).map(Metric::exposedName).toList());
    }

    @Test
    void everyCommandIsListedAndTheLaunchersKnowItsProgram() throws IOException {
        List<String> ofTools = visible(ToolsCommand.declarations());
        List<String> all = new ArrayList<>(List.of("help", "version"));
        all.addAll(visible(StatorCommand.declarations()));
        all.addAll(ofTools);
        assertThat(CommandList.OF_STATOR.names()).containsExactlyInAnyOrderElementsOf(all);
        for (String launcher : List.of("bin/programs", "packaging/stator.cmd")) {
            assertThat(read(launcher).lines())
                    .filteredOn(line -> line.contains("=tools"))
                    .anySatisfy(line -> assertThat(line).contains(ofTools));
        }
    }

    private static List<String> visible(CommandSpec program) {
        return program.subcommands().values().stream()
                .filter(command -> !command.getCommandSpec().usageMessage().hidden())
                .map(command -> command.getCommandName())
                .toList();
    }

    @Test
    void everyFlagHasASentenceAndTheHelpBreaksLinesAtSpacesOnly() {
        for (CommandHelp help : commands.all()) {
            String printed = help.spec().commandLine().getUsageMessage();
            String name = help.spec().qualifiedName();
            assertThat(printed.lines()).as(name).allMatch(line -> line.length() <= 100);
            List<String> texts = new ArrayList<>(help.description());
            Stream.of(help.arguments(), help.ownFlags(), help.connectionFlags(), help.exitCodes())
                    .flatMap(List::stream)
                    .forEach(row -> texts.add(row.text()));
            assertThat(texts).as(name).allMatch(text -> text.endsWith("."));
            assertThat(printed.replaceAll("\\s+", " ")).as(name).contains(texts);
        }
    }

    @Test
    void theScriptsReadExactlyTheVariablesThatAreDeclared() throws IOException {
        StringBuilder scripts = new StringBuilder();
        for (String script :
                List.of(
                        "stator",
                        "bin/launch",
                        "bin/programs",
                        "bin/find-jdk",
                        "packaging/stator",
                        "packaging/stator.cmd",
                        "packaging/image.json")) {
            scripts.append(read(script));
        }
        assertThat(found("\\b(STATOR_[A-Z_]+|TRAINING_[A-Z_]+)", scripts.toString()))
                .containsExactlyInAnyOrderElementsOf(
                        Stream.of(EnvironmentVariable.values())
                                .filter(it ->
                                        !Set.of(
                                                        EnvironmentVariable.STATOR_FAULT_SEED,
                                                        EnvironmentVariable.STATOR_NODE,
                                                        EnvironmentVariable.STATOR_ZONE)
                                                .contains(it))
                                .map(EnvironmentVariable::name)
                                .toList());
    }

    @Test
    void theCodeNamesOnlyDeclaredPropertiesAndVariablesAndLogsWhatAlarmsQuote() throws IOException {
        String sources = mainSources().replaceAll("\"\\s*\\+\\s*\"", "");
        assertThat(found("\"(stator\\.[\\w.]+)\"", sources))
                .isSubsetOf(Stream.of(JavaProperty.values()).map(JavaProperty::key).toList());
        assertThat(found("\\b(STATOR_[A-Z_]+)", sources))
                .isSubsetOf(
                        Stream.of(EnvironmentVariable.values())
                                .map(EnvironmentVariable::name)
                                .toList());
        assertThat(
                        Stream.of(AlarmKind.values())
                                .flatMap(kind -> kind.help().logMessages().stream()))
                .isNotEmpty()
                .allMatch(message -> sources.contains(message.replace("…", "{}")));
    }

    /** Returns them without the declarations of the alarms. */
    private static String mainSources() throws IOException {
        return MainSources.text(file -> !file.endsWith("AlarmKind.java"));
    }

    private static String read(String file) throws IOException {
        return Files.readString(ROOT.resolve(file));
    }

    private static List<String> found(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(each -> each.group(1))
                .distinct()
                .toList();
    }
}
