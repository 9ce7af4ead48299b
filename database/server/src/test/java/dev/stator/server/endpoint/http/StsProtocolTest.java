package dev.stator.server.endpoint.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.server.security.signature.CredentialStore;
import dev.stator.server.security.signature.SigV4Verifier;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** STS's forms and answers over HTTP, at servers without roles. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StsProtocolTest {
    private static final String WEB =
            "Action=AssumeRoleWithWebIdentity&RoleArn=arn:aws:iam::123456789012:role/app&RoleSessionName=s1&WebIdentityToken=text";
    private static final String SIGNED =
            "X-Amz-Date: 20300101T000000Z\r\nAuthorization: AWS4-HMAC-SHA256 Credential=<a&b>/20300101/r/sts/aws4_request, SignedHeaders=host, Signature=0\r\n";

    private final HttpServer open = Servers.start(Servers.ECHO);
    private final HttpServer strict = startStrict();

    StsProtocolTest() throws IOException {}

    private static HttpServer startStrict() throws IOException {
        return HttpServer.start(
                new HttpServerConfig("127.0.0.1", 0, 1, "r", Servers.LIMITS, Servers.TIMEOUTS),
                SigV4Verifier.strict(
                        new SigV4Verifier.StrictConfig(
                                CredentialStore.of(Map.of()),
                                "dynamodb",
                                Optional.empty(),
                                InstantSource.system())),
                Servers.ECHO);
    }

    @AfterAll
    void stop() {
        open.close();
        strict.close();
    }

    private static RawClient.Response send(
            HttpServer server, String path, String headers, String form) {
        try (RawClient client = new RawClient(server)) {
            return client.exchange(
                    "POST %s HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/x-www-form-urlencoded; charset=utf-8\r\n%sContent-Length: %d\r\n\r\n%s"
                            .formatted(path, headers, form.length(), form));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static String textOf(RawClient.Response response, String element) throws Exception {
        return DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(new ByteArrayInputStream(response.body()))
                .getElementsByTagName(element)
                .item(0)
                .getTextContent();
    }

    @Test
    void aServerWithoutCredentialsNamesItsCallerAndHasNoRoles() throws Exception {
        RawClient.Response identity =
                send(open, "/?Action=GetCallerIdentity", SIGNED, "Version=2011-06-15");
        assertThat(textOf(identity, "Arn")).isEqualTo("arn:aws:iam::123456789012:user/<a&b>");
        assertThat(textOf(identity, "Account")).isEqualTo("123456789012");
        assertThat(textOf(send(open, "/", "", WEB), "Message")).contains("has no roles");
        assertThat(textOf(send(open, "/", SIGNED, "Action=AssumeRole"), "Message"))
                .contains("has no roles");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    Action=GetCallerIdentity     | 403 | MissingAuthenticationToken | missing
                    Action=AssumeRole            | 403 | MissingAuthenticationToken | missing
                    Action=GetSessionToken&Version=2011-06-15 | 400 | InvalidAction | has only AssumeRole
                    Action=AssumeRoleWithWebIdentity | 400 | ValidationError  | must not be null
                    @&PolicyArns=&ExternalId=x   | 400 | InvalidIdentityToken | not a signed
                    @&PolicyArns.member.1.arn=x  | 400 | ValidationError      | does not support 'PolicyArns.member.1.arn'
                    @&Tags.member.1.Key=k        | 400 | ValidationError      | does not support 'Tags.member.1.Key'
                    @&%3C%26%00%5D%5D%3E=x       | 400 | ValidationError      | support '<&\uFFFD]]>'
                    @&Policy=                    | 400 | ValidationError      | Value at 'Policy'
                    @&Policy=a&Policy=b          | 400 | ValidationError      | more than once
                    @&Policy=%zz                 | 400 | ValidationError      | percent sign
                    @&DurationSeconds=-1         | 400 | ValidationError      | Value at 'DurationSeconds'
                    """)
    void errorsAreThoseOfSts(String form, int status, String code, String message)
            throws Exception {
        RawClient.Response response = send(strict, "/", "", form.replace("@", WEB));
        assertThat(response.status()).isEqualTo(status);
        assertThat(textOf(response, "Code")).isEqualTo(code);
        assertThat(textOf(response, "Message")).contains(message);
    }

    @Test
    void aFormOfAnotherApiIsAnUnknownOperation() {
        for (String form :
                List.of(
                        "{}",
                        "Action=PutItem",
                        "Action=ListQueues&Version=2012-11-05",
                        "a=%zz&a=1",
                        "x".repeat(70_000))) {
            assertThat(send(strict, "/", "", form).status()).isEqualTo(404);
        }
        assertThat(send(strict, "/", "", "").text()).contains("#UnknownOperationException");
    }

    @Test
    void anUnsignedCallIsBoundedInSize() {
        assertThat(send(strict, "/", "", WEB + "x".repeat(65_536)).text())
                .contains("more than 65536 bytes");
        assertThat(send(strict, "/", "", WEB + "x".repeat(20_000)).text())
                .contains("Value at 'WebIdentityToken'")
                .doesNotContain("xxx");
        assertThat(send(strict, "/", "", WEB + "&".repeat(200) + "Policy=x").text())
                .contains("more than 200 parameters");
    }

    @Test
    void unsignedCallsAreThrottled() throws IOException {
        String call =
                "POST / HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/x-www-form-urlencoded\r\nContent-Length: %d\r\n\r\n%s"
                        .formatted(WEB.length(), WEB);
        try (HttpServer own = startStrict();
                RawClient client = new RawClient(own)) {
            boolean isThrottled = false;
            for (int i = 0; i < 5_000 && !isThrottled; i++) {
                isThrottled = client.exchange(call).text().contains("<Code>Throttling</Code>");
            }
            assertThat(isThrottled).isTrue();
        }
    }
}
