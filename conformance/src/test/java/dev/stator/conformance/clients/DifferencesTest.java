package dev.stator.conformance.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.catalogue.Trait;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import org.junit.jupiter.api.Test;

/**
 * Holds docs/use/differences.md against the service models and the server: what the page leaves out
 * works. The resource lists every operation of both models, by its X-Amz-Target, with its
 * parameters.
 */
class DifferencesTest {
    private static final Path PAGE = Path.of("../docs/use/differences.md");
    private static final String MODEL = "service-operations.txt";
    private static final String PARTIAL = "partial";
    private static final String NOT_YET = "not yet";

    /** What a row says of an operation or parameter. */
    private record Difference(String state, String note) {}

    private final SequencedMap<String, String> targets = new LinkedHashMap<>();
    private final List<String> parameters = new ArrayList<>();

    DifferencesTest() throws IOException {
        String text;
        try (InputStream model = DifferencesTest.class.getResourceAsStream(MODEL)) {
            text = new String(Objects.requireNonNull(model).readAllBytes(), StandardCharsets.UTF_8);
        }
        for (String line : text.lines().toList()) {
            String[] words = line.split("[ ,]", -1);
            String operation = words[0].substring(words[0].indexOf('.') + 1);
            targets.put(operation, words[0]);
            for (int i = 1; i < words.length; i++) {
                parameters.add(operation + "." + words[i]);
            }
        }
    }

    /** The rows of the table below a heading, by each name in their first cell. */
    private static Map<String, Difference> table(String heading) throws IOException {
        SequencedMap<String, Difference> rows = new LinkedHashMap<>();
        boolean inside = false;
        for (String line : Files.readAllLines(PAGE)) {
            if (line.startsWith("#")) {
                inside = line.equals("## " + heading);
            } else if (inside && line.startsWith("| ") && !line.contains("---")) {
                String[] cells = line.split("\\|", -1);
                for (String name : cells[1].split(",", -1)) {
                    rows.put(name.strip(), new Difference(cells[2].strip(), cells[3].strip()));
                }
            }
        }
        rows.remove(rows.firstEntry().getKey()); // the heads of the columns
        assertThat(rows).isNotEmpty();
        rows.forEach((name, of) -> {
            assertThat(of.state()).as(name).isIn(PARTIAL, NOT_YET);
            assertThat(of.note()).as(name).isNotEmpty();
        });
        return rows;
    }

    @Test
    void exactlyTheOperationsWithoutARowAreBuiltInFull() throws IOException {
        Map<String, Difference> rows = table("Operations");
        assertThat(targets.keySet()).containsAll(rows.keySet());
        targets.forEach((name, target) -> {
            boolean built =
                    Operation.forTarget(target)
                            .filter(known -> !known.has(Trait.UNBUILT))
                            .isPresent();
            Difference row = rows.get(name);
            assertThat(row == null || row.state().equals(PARTIAL)).as(name).isEqualTo(built);
        });
    }

    @Test
    void parametersExistAndMakeTheirOperationPartial() throws IOException {
        Map<String, Difference> operations = table("Operations");
        Map<String, Difference> rows = table("Parameters");
        assertThat(parameters).containsAll(rows.keySet());
        for (String parameter : rows.keySet()) {
            String operation = parameter.substring(0, parameter.indexOf('.'));
            assertThat(operations.get(operation))
                    .as(operation)
                    .extracting(Difference::state)
                    .isEqualTo(PARTIAL);
        }
    }
}
