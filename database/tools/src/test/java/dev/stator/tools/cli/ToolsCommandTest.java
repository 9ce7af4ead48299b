package dev.stator.tools.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ToolsCommandTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "--version             | 0 | stator (built from source)",
                "import --version      | 0 | stator (built from source)",
                "admin nodes -V        | 0 | stator (built from source)",
                "help import           | 0 | Usage: stator import",
                "help admin nodes      | 0 | Usage: stator admin nodes",
                "gameday --list        | 0 | cold-restart  All nodes lose",
                "gameday zone-lots     | 2 | (did you mean 'zone-lost'?)",
                "gameday hot-key hot-key | 2 | 'hot-key' is named twice",
                "poweroff-test --round-trip 201 | 2 | --round-trip is from 0 to 200",
                "gameday --hold 0      | 2 | --hold is from 1 to 300",
                "gameday --report src  | 2 | --report names a directory",
                "gameday --report no/such.html | 2 | --report cannot be written",
                "gameday --dir src     | 2 | src is not an empty directory",
                "disk-floor --size 0   | 2 | --size is from 1 to",
                "disk-floor --size 67108864 | 2 | --size is from 1 to",
                "disk-floor --duration 0 | 2 | --duration is at least 1",
                "admin ndoes           | 2 | (did you mean 'nodes'?)",
                "export --tabel people | 2 | (did you mean '--table'?)",
                "export --table t --ouptut=f | 2 | (did you mean '--output'?)"
            })
    void helpVersionAndSuggestions(String line, int exitCode, String said) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        PrintStream both = new PrintStream(text, true, UTF_8);
        assertThat(new ToolsCommand(both, both).execute(line.split(" ", -1))).isEqualTo(exitCode);
        assertThat(text.toString(UTF_8)).contains(said);
    }
}
