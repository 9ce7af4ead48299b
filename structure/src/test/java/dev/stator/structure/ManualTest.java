package dev.stator.structure;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaMethod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the links of the manual's pages, and the names that they quote from the code. */
class ManualTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Path DOCS = ROOT.resolve("docs");

    private static final Pattern CODE_BLOCK = Pattern.compile("(?s)```.*?```");
    private static final Pattern LINK = Pattern.compile("\\]\\((?!https?:)([^)\\s]+)\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");
    private static final Pattern FIRST_CELL = Pattern.compile("(?m)^\\| ([^|]*)\\|");
    private static final Pattern CODED = Pattern.compile("`([^`]+)`");
    private static final Pattern LAST_CELL_TEST = Pattern.compile("`(\\w+)\\.(\\w+)` \\|$");
    private static final Pattern TEST_METHOD =
            Pattern.compile("(?s)@(?:Parameterized)?Test\\b.*? void (\\w+)\\(");
    private static final Pattern PACKAGE_OF_MODULE =
            Pattern.compile("([\\w-]+)/src/main/java/dev/stator/.+/(\\w+)/package-info");
    private static final Pattern JOINED_LITERALS = Pattern.compile("\"\\s*\\+\\s*\"");

    @Test
    void theGlossaryDefinesNoWordTwice() throws IOException {
        List<String> rows =
                FIRST_CELL
                        .matcher(prose(DOCS.resolve("internals/glossary.md")))
                        .results()
                        .skip(1)
                        .map(row -> row.group(1).strip().toLowerCase(Locale.ROOT))
                        .toList();
        assertThat(rows).isNotEmpty();
        assertThat(rows.stream().flatMap(row -> Stream.of(row.split(", "))))
                .doesNotHaveDuplicates();
    }

    @Test
    void linksLeadToFilesAndHeadings() throws IOException {
        List<Path> pages = pages();
        pages.add(ROOT.resolve("spec/README.md"));
        List<String> broken = new ArrayList<>();
        for (Path page : pages) {
            for (String link : found(LINK, prose(page))) {
                if (!resolves(page, link)) {
                    broken.add(ROOT.relativize(page) + ": " + link);
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    @Test
    void theIndexListsEveryPage() throws IOException {
        Set<Path> listed = new TreeSet<>(Set.of(DOCS.resolve("README.md")));
        for (Path index : List.of(DOCS.resolve("README.md"), DOCS.resolve("adr/README.md"))) {
            found(LINK, prose(index)).forEach(link -> listed.add(index.resolveSibling(link)));
        }
        assertThat(files(".md", "docs")).isSubsetOf(listed);
    }

    @Test
    void theArchitectureNamesEachPackageUnderItsModule() throws IOException {
        String page = prose(ROOT.resolve("ARCHITECTURE.md"));
        List<Path> unnamed = new ArrayList<>();
        for (Path info : files("package-info.java", "database", "simulator")) {
            Matcher path = PACKAGE_OF_MODULE.matcher(info.toString());
            if (path.find()) {
                String[] parts = page.split("\n### " + path.group(1) + "\n", 2);
                String section = parts.length == 1 ? page : parts[1].split("\n#", 2)[0];
                if (!Pattern.compile("[`.]" + path.group(2) + "`").matcher(section).find()) {
                    unnamed.add(ROOT.relativize(info));
                }
            }
        }
        assertThat(unnamed).isEmpty();
    }

    @Test
    void thePageOfSimulationListsExactlyTheMethodsThatAreDeclined() throws IOException {
        String section =
                prose(DOCS.resolve("internals/simulation.md"))
                        .split("## What is not simulated", 2)[1]
                        .split("\n## ", 2)[0];
        assertThat(found(CODED, String.join("\n", found(FIRST_CELL, section))))
                .containsExactlyInAnyOrderElementsOf(
                        MainClasses.all().stream()
                                .flatMap(type -> type.getMethods().stream())
                                .filter(method ->
                                        method.isAnnotatedWith(
                                                "dev.stator.simulator.cluster.NotSimulated"))
                                .map(JavaMethod::getName)
                                .toList());
    }

    /** The first column and the sentences "logs `…`" quote messages; "…" is a part that varies. */
    @Test
    void troubleshootingQuotesMessagesOfTheCode() throws IOException {
        String sources = JOINED_LITERALS.matcher(MainSources.text(_ -> true)).replaceAll("");
        String page = prose(DOCS.resolve("operate/failures.md"));
        Set<String> messages = found(CODED, String.join("\n", found(FIRST_CELL, page)));
        assertThat(messages).isNotEmpty();
        messages.addAll(found(Pattern.compile("(?:logs|fail with) `([^`]+)`"), page));
        messages.removeIf(message ->
                Stream.of(message.split("…", -1)).map(String::strip).allMatch(sources::contains));
        assertThat(messages).as("messages that the code does not have").isEmpty();
    }

    @Test
    void eachThreatNamesATestThatExists() throws IOException {
        List<String> rows =
                prose(DOCS.resolve("internals/threats.md"))
                        .lines()
                        .filter(line -> line.startsWith("| "))
                        .skip(1)
                        .toList();
        assertThat(rows).isNotEmpty();
        List<Path> tests = files("Test.java", "database/server/src/test", "conformance/src/test");
        for (String row : rows) {
            Matcher named = LAST_CELL_TEST.matcher(row);
            assertThat(named.find()).as("names a test: %s", row).isTrue();
            Set<String> methods = new TreeSet<>();
            for (Path test : tests) {
                if (test.endsWith(named.group(1) + ".java")) {
                    methods.addAll(found(TEST_METHOD, Files.readString(test)));
                }
            }
            assertThat(methods).as(row).contains(named.group(2));
        }
    }

    /** Returns the pages of the manual and of the repository's top directory. */
    private static List<Path> pages() throws IOException {
        List<Path> pages = files(".md", "docs");
        try (Stream<Path> top = Files.list(ROOT)) {
            top.filter(file -> file.toString().endsWith(".md")).forEach(pages::add);
        }
        return pages;
    }

    private static boolean resolves(Path page, String link) throws IOException {
        String[] parts = link.split("#", 2);
        Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]);
        if (!Files.exists(target)) {
            return false;
        }
        return parts.length == 1
                || found(HEADING, prose(target)).stream()
                        .map(ManualTest::anchor)
                        .anyMatch(parts[1]::equals);
    }

    private static String anchor(String heading) {
        return heading.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-');
    }

    private static String prose(Path page) throws IOException {
        return CODE_BLOCK.matcher(Files.readString(page)).replaceAll("");
    }

    private static Set<String> found(Pattern pattern, String text) {
        Set<String> found = new TreeSet<>();
        pattern.matcher(text).results().forEach(match -> found.add(match.group(1)));
        return found;
    }

    private static List<Path> files(String ending, String... roots) {
        List<Path> files = new ArrayList<>();
        for (String root : roots) {
            files.addAll(SourceFiles.below(ROOT.resolve(root), ending));
        }
        assertThat(files).isNotEmpty();
        return files;
    }
}
