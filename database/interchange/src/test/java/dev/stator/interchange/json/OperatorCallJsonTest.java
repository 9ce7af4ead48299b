package dev.stator.interchange.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.model.admin.NodeCall.DrainNode;
import dev.stator.model.admin.NodeCall.ListNodes;
import dev.stator.model.admin.OperatorCall;
import dev.stator.model.error.ApiException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class OperatorCallJsonTest {
    private static final Path CONSOLE_TYPES = Path.of("../console/types/operator.d.ts");

    static List<String> goldenCalls() throws IOException {
        try (InputStream in = OperatorCallJsonTest.class.getResourceAsStream("golden-calls.txt")) {
            return new String(Objects.requireNonNull(in).readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("goldenCalls")
    void aGoldenCallAndItsAnswerAreWrittenAsTheyWereRead(String line) {
        String[] parts = line.split("\t", -1);
        OperatorCall<?> call = OperatorCallJson.readCall(parts[0], Json.parse(parts[1]));
        assertThat(OperatorCallJson.name(call)).isEqualTo(parts[0]);
        assertThat(OperatorCallJson.writeCall(call).members())
                .containsAll(((Json.Obj) Json.parse(parts[1])).members());
        assertThat(rewritten(call, parts[2])).isEqualTo(parts[2]);
    }

    private static <A> String rewritten(OperatorCall<A> call, String answer) {
        return OperatorCallJson.writeAnswer(
                        call, OperatorCallJson.readAnswer(call, Json.parse(answer)))
                .serialize();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    "Leads":1                             | Replicas is missing
                    "Replicas":null,"Leads":1             | Replicas is missing
                    "Replicas":"1","Leads":1              | Replicas has the wrong type or form
                    "Replicas":1,"Leads":1,"FreeBytes":1  | DiskBytes is missing
                    "Replicas":1,"Leads":1,"Leads":1      | Duplicate key found in payload
                    """,
            quoteCharacter = '`')
    void aMissingMemberIsNoZero(String members, String error) {
        Json answer =
                Json.parse(
                        "{\"Nodes\":[{\"Name\":\"a\",\"Zone\":\"z\",\"State\":\"AWAY\","
                                + members
                                + "}]}");
        assertThatThrownBy(() -> OperatorCallJson.readAnswer(new ListNodes(false), answer))
                .isInstanceOfSatisfying(
                        ApiException.class, e -> assertThat(e.error().message()).isEqualTo(error));
    }

    @Test
    void defaultsFillInAndUnknownMembersArePassedOver() {
        assertThat(
                        OperatorCallJson.readCall(
                                "DrainNode", Json.parse("{\"NodeName\":\"a\",\"New\":[]}")))
                .isEqualTo(new DrainNode("a", true));
    }

    @Test
    void aWordStandsForATruthValue() {
        Json call = Json.parse("{\"NodeName\":\"a\",\"Drain\":\"No\"}");
        assertThat(OperatorCallJson.readCall("DrainNode", call))
                .isEqualTo(new DrainNode("a", false));
    }

    @Test
    void aNullInAMapIsRefused() {
        Json call = Json.parse("{\"PassesAfter\":{\"7\":null}}");
        assertThatThrownBy(() -> OperatorCallJson.readCall("ListScrubs", call))
                .isInstanceOfSatisfying(
                        ApiException.class,
                        e ->
                                assertThat(e.error().message())
                                        .isEqualTo("PassesAfter has the wrong type or form"));
    }

    @Test
    void theConsoleHasTheTypesOfTheRecords() throws IOException {
        String found = Files.readString(CONSOLE_TYPES);
        String expected = OperatorCallTypeScript.declarations();
        if (!found.equals(expected)) {
            Files.writeString(CONSOLE_TYPES, expected);
        }
        assertThat(found).as("%s is written anew: commit it", CONSOLE_TYPES).isEqualTo(expected);
    }
}
