package dev.stator.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class ProgramTest {
    @Test
    void theServerHasTheFlagsOfItsOwnCommand() throws IOException {
        assertThat(Files.readString(Path.of("../../bin/programs")))
                .contains("tuning=${STATOR_JAVA_OPTS:-" + Program.TUNING + "$(large_pages)}")
                .contains("jvm_flags='" + Program.JVM_FLAGS + "'");
    }

    @Test
    void windowsRunsTheSameProgramForEachSubcommand() throws IOException {
        Matcher tools =
                Pattern.compile("\\n +(\\w+ \\| .*)\\) module=tools")
                        .matcher(Files.readString(Path.of("../../bin/programs")));
        assertThat(tools.find()).isTrue();
        assertThat(Files.readString(Path.of("../../packaging/stator.cmd")))
                .contains("in (" + tools.group(1).replace(" | ", " ") + ")");
    }
}
