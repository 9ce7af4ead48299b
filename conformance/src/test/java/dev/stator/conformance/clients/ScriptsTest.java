package dev.stator.conformance.clients;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The linters have no warning for shell scripts, for Python, or for the workflow. */
class ScriptsTest {
    private static final Path ROOT = Path.of("..");
    private static final List<String> DIRECTORIES =
            List.of("", ".ci", "bin", "packaging", "packaging/helm/stator/files", "spec");
    private static final Pattern SHEBANG = Pattern.compile("#!.*\\b(ba)?sh");

    private static final List<String> OLDER_PYTHON =
            List.of("changes.py", "orders.py", "boto3_client.py");

    @Test
    void ruffPasses() throws Exception {
        String ruff = System.getenv().getOrDefault("RUFF", "ruff");
        Installed.require(Installed.works(ROOT, ruff, "--version"), "Ruff is not installed");
        List<String> command =
                List.of(
                        ruff,
                        "check",
                        "--isolated",
                        "--no-cache",
                        "--quiet",
                        "--select=E4,E7,E9,F,B",
                        "--extend-exclude=" + String.join(",", OLDER_PYTHON),
                        "examples/python",
                        "conformance/src/test/resources");
        assertThat(Installed.run(ROOT, command)).isEqualTo(new Installed.Result(0, ""));
    }

    @Test
    void mypyPasses(@TempDir Path cache) throws Exception {
        String mypy = System.getenv().getOrDefault("MYPY", "mypy");
        Installed.require(Installed.works(ROOT, mypy, "--version"), "mypy is not installed");
        List<String> command =
                List.of(
                        mypy,
                        "--strict",
                        "--ignore-missing-imports",
                        "--no-error-summary",
                        "--cache-dir=" + cache,
                        "examples/python/mistakes.py");
        assertThat(Installed.run(ROOT, command)).isEqualTo(new Installed.Result(0, ""));
    }

    @Test
    void actionlintPasses() throws Exception {
        String actionlint = System.getenv().getOrDefault("ACTIONLINT", "actionlint");
        Installed.require(
                Installed.works(ROOT, actionlint, "-version"), "actionlint is not installed");
        assertThat(Installed.run(ROOT, List.of(actionlint, ".github/workflows/build.yml")))
                .isEqualTo(new Installed.Result(0, ""));
    }

    @Test
    void shellCheckPasses() throws Exception {
        Installed.require(
                Installed.works(ROOT, "shellcheck", "--version"), "ShellCheck is not installed");
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "shellcheck",
                                "--external-sources",
                                "--check-sourced",
                                "--severity=warning"));
        for (String directory : DIRECTORIES) {
            try (Stream<Path> files = Files.list(ROOT.resolve(directory))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    try (Stream<String> lines = Files.lines(file, ISO_8859_1)) {
                        if (lines.limit(1).anyMatch(SHEBANG.asMatchPredicate())) {
                            command.add(ROOT.relativize(file).toString());
                        }
                    }
                }
            }
        }
        assertThat(command).contains("build", "bin/soak", "packaging/stator");
        assertThat(Installed.run(ROOT, command)).isEqualTo(new Installed.Result(0, ""));
    }
}
