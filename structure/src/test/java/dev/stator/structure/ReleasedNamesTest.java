package dev.stator.structure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.structure.reference.ReferenceNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedSet;
import org.junit.jupiter.api.Test;

/**
 * Holds the commands, flags, keys, variables, metrics, alarms and exit codes of all releases
 * against docs/reference, which {@link ReferenceTest} holds against the code.
 */
class ReleasedNamesTest {
    private static final Path RELEASED = Path.of("src/test/resources/released-names.txt");

    /** {@code -Dstator.released=DIRECTORY} first adds the names in a release's docs/reference. */
    @Test
    void everyNameOfAReleaseIsStillThere() throws IOException {
        String pages = System.getProperty("stator.released");
        if (pages != null) {
            SortedSet<String> all = ReferenceNames.in(Path.of(pages));
            all.addAll(Files.readAllLines(RELEASED));
            Files.write(RELEASED, all);
        }
        assertThat(Files.readAllLines(RELEASED))
                .isNotEmpty()
                .isSubsetOf(ReferenceNames.in(Path.of("../docs/reference")));
    }
}
