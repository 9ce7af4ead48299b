package dev.stator.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.interchange.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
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
                      - {name: b, url: "https://127.0.0.1", accounts: [111111111111], concurrency: 7, timeout: 15m, accessKeyId: hidden, secretAccessKey: hidden, proxy: "http://u:hidden@127.0.0.1:2"}
                    queues:
                      - {arn: "arn:aws:sqs:r:000000000000:bare", url: "http://127.0.0.1:3/", accounts: [111111111111], accessKeyId: hidden, secretAccessKey: hidden}
                      - {arn: "arn:aws:sqs:r:000000000000:q", url: "http://127.0.0.1:3/sqs/1/other", accounts: [222222222222]}
                    """);
    private final Functions functions = Functions.of(settings);

    private static Settings read(String text) {
        return ConfigFile.parse(text, Path.of("stator.yaml")).embedded(Settings.NONE).settings();
    }

    @Test
    void thereIsNoDefaultAddress() {
        assertThat(Functions.arePossible(Settings.NONE)).isFalse();
        assertThat(Functions.of(Settings.NONE).find(OWNER, "a")).isEmpty();
    }

    @Test
    void aListedFunctionIsForItsAccountsAloneAndTheEndpointForAll() {
        assertThat(functions.find(OWNER, "a")).isPresent();
        assertThat(functions.find(OTHER, "a")).isEmpty();
        assertThat(functions.find(OTHER, "c:$LATEST").orElseThrow().target().url())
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
                    name: a, url: "http://h", authority: ca.pem | needs a url with https
                    name: a, url: "http://h", region: eu-west-1 | needs accessKeyId
                    name: a, url: "http://h", proxy: "socks5://u:hidden@h" | or the word environment
                    name: a, url: "http://h", proxy: none | or the word environment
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
    void aQueueIsForItsAccountsAndItsUrlNamesItsServer() {
        String arn = "arn:aws:sqs:r:000000000000:";
        assertThat(functions.queuesOf(OWNER)).containsExactly(arn + "bare");
        assertThat(functions.findQueue(OWNER, arn + "q")).isEmpty();

        QueueEntry bare = functions.findQueue(OWNER, arn + "bare").orElseThrow();
        assertThat(bare.queueUrl()).isEqualTo("http://127.0.0.1:3/000000000000/bare");
        assertThat(bare.target().url()).hasToString("http://127.0.0.1:3/");
        QueueEntry below = functions.findQueue(OTHER, arn + "q").orElseThrow();
        assertThat(below.queueUrl()).isEqualTo("http://127.0.0.1:3/sqs/1/other");
        assertThat(below.target().url()).hasToString("http://127.0.0.1:3/sqs/");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    arn:aws:sqs:r:000000000000:q.fifo | http://h | a FIFO queue cannot
                    q | http://h | arn:aws:sqs:REGION:ACCOUNT:NAME
                    arn:aws:sqs:r:000000000000:q | http://u:hidden@h | without a user
                    arn:aws:sqs:r:000000000000:q | http://h | is listed twice
                    """)
    void aWrongQueueIsRefused(String arn, String url, String reason) {
        String entry = "  - {arn: '%s', url: '%s', accounts: [%s]}\n".formatted(arn, url, OWNER);

        assertThatThrownBy(() -> read("queues:\n" + entry + entry)).hasMessageContaining(reason);
    }

    @Test
    void theFunctionsFileReplacesTheLists() {
        assertThatThrownBy(() -> read("functionsFile: f.yaml\nqueues: []"))
                .hasMessageContaining("queues: contradicts functionsFile");
    }

    @Test
    void theProxyOfTheEnvironmentIsThatOfTheObjectStore() {
        Map<String, String> variables = Map.of("HTTP_PROXY", "p:1", "NO_PROXY", ".inside");

        assertThat(CallTarget.proxyOf("environment", URI.create("https://f.outside"), variables))
                .contains(new Proxy("p", 1, ""));
        assertThat(CallTarget.proxyOf("environment", URI.create("https://f.inside"), variables))
                .isEmpty();
    }

    @Test
    void theEndpointHasNoQuery() {
        assertThatThrownBy(() -> Settings.NONE.with(Setting.LAMBDA_ENDPOINT, "http://h/?a"))
                .hasMessageContaining("without ? and #");
    }
}
