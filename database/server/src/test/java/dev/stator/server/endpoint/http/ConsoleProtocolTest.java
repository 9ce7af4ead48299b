package dev.stator.server.endpoint.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.server.config.ConfigFile;
import dev.stator.server.config.EmbeddedConfig;
import dev.stator.server.config.Settings;
import dev.stator.server.config.TrustedProxies;
import dev.stator.server.endpoint.console.ConsoleSite;
import dev.stator.server.security.audit.AuditLog;
import dev.stator.server.security.signature.SigV4Verifier;
import dev.stator.server.security.sts.Sessions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class ConsoleProtocolTest {
    private static final String OPTIONS = "{\"Keys\":[\"id\"]}\n";

    private static HttpServer start() throws IOException {
        return start(BrowserAccess.ANY);
    }

    private static HttpServer startFor(String origins) throws IOException {
        EmbeddedConfig read =
                ConfigFile.parse("allowedOrigins: " + origins, Path.of("stator.yaml"))
                        .embedded(Settings.NONE);
        return start(
                new BrowserAccess(read.access().origins(), read.access().hostsAt(read.http())));
    }

    private static HttpServer start(BrowserAccess browsers) throws IOException {
        HttpServerConfig config =
                new HttpServerConfig(
                        "127.0.0.1",
                        0,
                        1,
                        "us-west-2",
                        Servers.LIMITS,
                        Servers.TIMEOUTS,
                        Optional.of(new ConsoleSite(List.of("us-west-2"), false, false)),
                        browsers,
                        TrustedProxies.NONE,
                        List.of(),
                        () -> Sessions.NONE,
                        AuditLog.OFF);
        return HttpServer.start(
                config, SigV4Verifier.permissive(InstantSource.system()), Servers.ECHO);
    }

    private static String get(String path, String headers) {
        return "GET " + path + " HTTP/1.1\r\nHost: x\r\n" + headers + "\r\n";
    }

    private static String readFile(String body, String... headers) {
        return RawClient.post("None", body.length(), headers)
                        .replace("POST / ", "POST /console/read-file ")
                + body;
    }

    @Test
    void servesOnlyItsOwnFilesAndToNoOtherOrigin() throws IOException {
        try (HttpServer server = start();
                RawClient client = new RawClient(server)) {
            RawClient.Response settings =
                    client.exchange(get("/console/settings.json", "Origin: http://other.test\r\n"));
            assertThat(settings.text()).contains("us-west-2");
            assertThat(settings.headers()).doesNotContainKey("access-control-allow-origin");
            for (String name :
                    List.of(
                            "../ConsoleSite.class",
                            "../site/main.js",
                            "%2e%2e/x.js",
                            "none.js",
                            "manual/none",
                            "manual/../site/main.js",
                            "manual/../ConsoleSite.class",
                            "manual//",
                            "/main.js")) {
                assertThat(client.exchange(get("/console/" + name, "")).status())
                        .as(name)
                        .isEqualTo(404);
            }
        }
    }

    @Test
    void everyPageOfTheManualIsShownWithItsLinksAndPictures() throws IOException {
        Path docs = Path.of("../../docs");
        Pattern link = Pattern.compile("(?:href|src)=\"(?!https?:)([^\"#]*)#?([^\"]*)\"");
        try (HttpServer server = start();
                RawClient client = new RawClient(server);
                Stream<Path> files = Files.walk(docs)) {
            assertThat(client.exchange(get("/console/manual", "")).text()).contains("<h1 id=");
            for (Path file : files.filter(each -> each.toString().endsWith(".md")).toList()) {
                String path =
                        "/console/manual/" + docs.relativize(file).toString().replace(".md", "");
                RawClient.Response page = client.exchange(get(path, ""));
                assertThat(page.header("content-security-policy"))
                        .as(path)
                        .startsWith("default-src 'none'")
                        .doesNotContain("script", "unsafe");
                for (MatchResult found : link.matcher(page.text()).results().toList()) {
                    RawClient.Response target =
                            found.group(1).isEmpty()
                                    ? page
                                    : client.exchange(get(found.group(1), ""));
                    String anchor = found.group(2);
                    assertThat(
                                    target.status() == 200
                                            && (anchor.isEmpty()
                                                    || target.text()
                                                            .contains(" id=\"" + anchor + "\"")))
                            .as("%s in %s", found.group(), path)
                            .isTrue();
                }
            }
        }
    }

    @Test
    void aServerWithoutTheConsoleHasNoneOfIt() throws IOException {
        try (HttpServer server = Servers.start(Servers.ECHO);
                RawClient client = new RawClient(server)) {
            assertThat(client.exchange(get("/console/settings.json", "")).status()).isEqualTo(404);
            assertThat(client.exchange(readFile(OPTIONS + "id\na\n")).status()).isEqualTo(400);
        }
    }

    @Test
    void refusesCallsOfOperatorsFromOtherOrigins() throws IOException {
        String call =
                RawClient.post("ListNodes", 2, "Origin: http://other.test")
                        .replace("DynamoDB_20120810", "StatorAdmin_20261221");
        try (HttpServer server = start();
                RawClient client = new RawClient(server)) {
            assertThat(client.exchange(call + "{}").text()).contains("another origin");
            assertThat(client.exchange(readFile(OPTIONS, "Origin: http://other.test")).text())
                    .contains("another origin");
        }
    }

    @Test
    void convertsFilesOfSignedRequestsWithinTheMemoryForRequests() throws IOException {
        try (HttpServer server = start();
                RawClient client = new RawClient(server)) {
            String request = readFile(OPTIONS + "id,n\na,1\n");
            assertThat(client.exchange(request).text()).contains("\"n\":{\"N\":\"1\"}");
            assertThat(client.exchange(request.replaceFirst("(?i)authorization", "other")).text())
                    .contains("MissingAuthenticationToken");
            assertThat(client.exchange(readFile("{}\nid\n")).text()).contains("Keys needs");
            String swelling = OPTIONS + "id," + "n".repeat(1_000) + "\n" + "a,1\n".repeat(2_000);
            assertThat(client.exchange(readFile(swelling)).text()).contains("STATOR_MEMORY");
        }
    }

    private static String call(String target, String host, String... headers) {
        return RawClient.post("None", 2, headers)
                        .replace("DynamoDB_20120810.None", target)
                        .replaceFirst("Host: .*", "Host: " + host)
                + "{}";
    }

    @ParameterizedTest
    @CsvSource({
        "http://app.test:3000, true",
        "http://app.test:3001, false",
        "https://app.test:3000, false",
        "https://secure.test, true",
        "http://bare.test:81, true",
        "http://notbare.test, false",
        "http://bare.test.other.test, false",
        "https://a.wild.test, true",
        "https://awild.test, false",
        "null, false"
    })
    void onlyListedOriginsCallTheApi(String origin, boolean isListed) throws IOException {
        try (HttpServer server =
                        startFor(
                                "http://App.test:3000/, https://secure.test:443, bare.test, https://*.wild.test");
                RawClient client = new RawClient(server)) {
            for (String request :
                    List.of(
                            get("/", "Origin: " + origin + "\r\n").replace("GET", "OPTIONS"),
                            call(
                                    "DynamoDB_20120810.ListTables",
                                    "localhost",
                                    "Origin: " + origin))) {
                RawClient.Response response = client.exchange(request);
                assertThat(response.status() == 200).isEqualTo(isListed);
                assertThat(response.headers().get("access-control-allow-origin"))
                        .isEqualTo(isListed ? origin : null);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "none, localhost, 200",
        "[], localhost, 200",
        "none, other.test, 400",
        "other.test, other.test, 400",
        "\"*\", other.test, 400"
    })
    void aNameThatPointsAtTheServerDoesNotPassTheList(String origins, String host, int status)
            throws IOException {
        try (HttpServer server = startFor(origins);
                RawClient client = new RawClient(server)) {
            assertThat(
                            client.exchange(
                                            call(
                                                    "DynamoDB_20120810.ListTables",
                                                    host,
                                                    "Origin: http://" + host))
                                    .status())
                    .isEqualTo(status);
        }
    }
}
