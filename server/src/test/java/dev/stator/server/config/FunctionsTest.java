package dev.stator.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FunctionsTest {
    private static final String OWNER = "111111111111";
    private static final String OTHER = "222222222222";

    private final Settings settings =
            read(
                    """
                    lambdaEndpoint: http://user:hidden@127.0.0.1:3002/hidden/
                    functions:
                      - {name: a, url: "http://user:hidden@127.0.0.1:1/hidden?hidden", accounts: [111111111111]}
                      - {name: b, url: "https://127.0.0.1", accounts: [111111111111], concurrency: 7, timeout: 15m, accessKeyId: hidden, secretAccessKey: hidden}
                    """);
    private final Functions functions = Functions.of(settings);

    private static Settings read(String text) {
        return ConfigFile.parse(text, Path.of("stator.yaml")).embedded(Settings.NONE).settings();
    }

    @Test
    void thereIsNoDefaultAddress() {
        assertThat(Functions.of(Settings.NONE).isEmpty()).isTrue();
        assertThat(Functions.of(Settings.NONE).find(OWNER, "a")).isEmpty();
    }

    @Test
    void aListedFunctionIsForItsAccountsAloneAndTheEndpointForAll() {
        assertThat(functions.find(OWNER, "a")).isPresent();
        assertThat(functions.find(OTHER, "a")).isEmpty();
        assertThat(functions.find(OTHER, "c:$LATEST").orElseThrow().url())
                .hasToString(
                        "http://user:hidden@127.0.0.1:3002/hidden/2015-03-31/functions/c%3A%24LATEST/invocations");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "..", "a/b", "a?b", "a#b", "a%2Fb", "a b", "a\n", "a:", "é"})
    void noNameChangesThePath(String name) {
        assertThat(functions.find(OWNER, name)).isEmpty();
    }

    @Test
    void aSupportBundleHasNoSecret() {
        assertThat(settings.withoutSecrets())
                .doesNotContain("hidden")
                .contains(
                        "a: http://127.0.0.1:1, accounts [111111111111], concurrency 1, timeout 60 s, not signed",
                        "concurrency 7, timeout 900 s, signed");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    name: a/b, url: "http://h" | not a function's name
                    name: a, url: "ftp://user:hidden@h" | expected a URL
                    name: a, url: "http://h", timeout: 16m | from 1s to 15m
                    name: a, url: "http://h", concurrency: 0 | between 1 and 100
                    name: a, url: "http://h", secretAccessKey: hidden | accessKeyId: is missing
                    name: a, url: "http://u:hidden@h", accessKeyId: k, secretAccessKey: s | contradicts
                    name: a, url: "http://h", account: 1 | unknown key
                    name: first, url: "http://h" | the name of another function
                    """)
    void aWrongEntryIsRefusedWithoutItsSecrets(String entry, String reason) {
        String list =
                "functions: [{name: first, url: \"http://h\", accounts: [%s]}, {%s, accounts: [%s]}]"
                        .formatted(OWNER, entry, OWNER);

        assertThatThrownBy(() -> read(list))
                .hasMessageContaining(reason)
                .hasMessageNotContaining("hidden");
    }

    @Test
    void theEndpointHasNoQuery() {
        assertThatThrownBy(() -> Settings.NONE.with(Setting.LAMBDA_ENDPOINT, "http://h/?a"))
                .hasMessageContaining("without ? and #");
    }
}
