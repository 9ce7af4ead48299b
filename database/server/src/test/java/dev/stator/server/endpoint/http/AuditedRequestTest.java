package dev.stator.server.endpoint.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.interchange.json.Json;
import dev.stator.model.error.ApiError;
import dev.stator.model.policy.AccessRequest;
import dev.stator.model.policy.Decision;
import dev.stator.model.policy.Policy;
import dev.stator.model.policy.Principal;
import dev.stator.router.operations.tables.ListTablesRequest;
import dev.stator.server.config.ClientAccess;
import dev.stator.server.config.Settings;
import dev.stator.server.config.TrustedProxies;
import dev.stator.server.security.audit.AuditLog;
import dev.stator.server.security.audit.AuditRecords;
import dev.stator.server.security.signature.SigV4Verifier;
import dev.stator.server.security.sts.Sessions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** In the texts, ' stands for ". */
class AuditedRequestTest {
    private static final ApiError UNKNOWN =
            new ApiError.InternalServerError("It may have been done");

    private final BlockingQueue<ApiCall> held = new LinkedBlockingQueue<>();
    private AuditRecords records;
    private HttpServer server;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        records = new AuditRecords(directory);
        AuditLog log = new AuditLog(Optional.of(directory), Settings.NONE, ClientAccess.OPEN);
        log.start();
        var limits = new HttpServerConfig.Limits(100, 1 << 20, 4_096, 2_048, 4, 16 << 20);
        var config =
                new HttpServerConfig(
                        "127.0.0.1",
                        0,
                        1,
                        "us-west-2",
                        limits,
                        Servers.TIMEOUTS,
                        Optional.empty(),
                        BrowserAccess.ANY,
                        TrustedProxies.NONE,
                        List.of(),
                        () -> Sessions.NONE,
                        log);
        server =
                HttpServer.start(
                        config, SigV4Verifier.permissive(InstantSource.system()), held::add);
    }

    @AfterEach
    void stop() {
        server.finish();
        server.audit().close();
        server.close();
    }

    private static String post(String operation, String body, String... headers) {
        return RawClient.post(operation, body.length(), headers) + body.replace('\'', '"');
    }

    private ApiCall next() throws InterruptedException {
        return Objects.requireNonNull(held.poll(30, TimeUnit.SECONDS));
    }

    private ApiCall abandoned(String request) throws Exception {
        RawClient client = new RawClient(server).send(request);
        ApiCall call = next();
        client.reset();
        await().pollInterval(Duration.ofMillis(5)).until(() -> server.openConnections() == 0);
        return call;
    }

    @Test
    void aCallIsRecordedWithItsOutcomeAfterItsClientHasGoneAndWhenTheServerStops()
            throws Exception {
        abandoned(post("ListTables", "{}"))
                .answer(new ListTablesRequest.Response(List.of(), Optional.empty()));
        ApiCall unsure = abandoned(post("DeleteTable", "{'TableName':'songs'}"));
        unsure.fail(UNKNOWN);
        unsure.fail(UNKNOWN);
        var _ = abandoned(post("DeleteTable", "{'TableName':'films'}"));
        server.audit().close();

        assertThat(records.events("calls")).containsExactly("ListTables");
        assertThat(records.events("changes"))
                .containsExactly("DeleteTable InternalServerError", "DeleteTable ServerStopped");
    }

    @Test
    void whatHasChangedNothingIsNotAmongTheChanges() throws Exception {
        String delete = post("DeleteTable", "{'TableName':'songs'}");
        abandoned(delete).fail(new ApiError.ResourceNotFound("It is not there"));
        abandoned(delete).fail(new ApiError.AccessDenied("No"));
        abandoned(post("GetItem", "{'TableName':'songs','Key':{'a':{'S':'x'}}}")).fail(UNKNOWN);
        try (RawClient client = new RawClient(server)) {
            client.exchange(delete.replace("POST / ", "POST /other "));
            client.exchange(post("DeleteTable", "{'TableName':'s'}"));
            client.exchange(delete.replace("Authorization", "Other"));
            client.exchange(post("GetItem", "{").replace("Authorization", "Other"));
            client.exchange("GET / HTTP/1.1\r\n\r\n");
        }
        server.audit().close();

        assertThat(records.events("")).hasSize(6);
        assertThat(records.events("calls"))
                .containsExactly(
                        "DeleteTable ResourceNotFoundException",
                        "DeleteTable NotFound",
                        "DeleteTable ValidationException");
        assertThat(records.events("denials")).containsExactly("DeleteTable AccessDenied");
        assertThat(records.events("unauthenticated"))
                .containsExactly(
                        "DeleteTable MissingAuthenticationTokenException",
                        "GetItem SerializationException");
    }

    @Test
    void aDenialThatIsNotEnforcedIsRecorded() throws Exception {
        ApiCall call = abandoned(post("GetItem", "{'TableName':'songs','Key':{'a':{'S':'x'}}}"));
        var asked =
                new AccessRequest(
                        Principal.user("123456789012", "key", false),
                        "dynamodb:GetItem",
                        "*",
                        (_, _) -> null);
        call.decided(
                asked,
                new Decision(Decision.Effect.IMPLICIT_DENY, Policy.Kind.IDENTITY, ""),
                false);
        call.answer(new ListTablesRequest.Response(List.of(), Optional.empty()));
        server.audit().close();

        assertThat(records.events("denials")).containsExactly("GetItem");
        assertThat(records.lines("denials").getFirst()).contains("\"enforced\":false");
    }

    @Test
    void textFromClientsStaysTextOnOneLine() throws Exception {
        String tags =
                "[{'Key':'a','Value':'b','Note':'\\n{\\'x\\':1}\\u001b\\u2028\\ud800\\ud83d\\ude00\\\\'}]";
        String body =
                "{'ResourceArn':'arn:aws:dynamodb:us-west-2:123456789012:table/songs','Tags':%s}"
                        .formatted(tags);
        abandoned(post("TagResource", body, "User-Agent: a\"\u00ff\\b")).fail(UNKNOWN);
        try (RawClient client = new RawClient(server)) {
            client.exchange(post("DeleteTable", "{'TableName':'so\u00ff\u00fengs'}"));
        }
        server.audit().close();

        Json record = records.of("changes").getFirst();
        assertThat(records.lines("")).hasSize(2).allMatch(line -> line.matches("[ -~]*"));
        assertThat(record.at("/requestParameters/tags/0/note").text())
                .isEqualTo("\n{\"x\":1}\u001b\u2028?\ud83d\ude00\\");
        assertThat(record.member("userAgent").text()).isEqualTo("a\"\u00ff\\b");
    }

    @Test
    void paddingHidesNoNameAndMakesNoHugeRecord() throws Exception {
        String body =
                "{'BackupName':'%s','Tags':%s,'KeySchema':[[[[[[[[[[[['hidden']]]]]]]]]]]],'ClientToken':'hidden','TableName' : 'songs'%s,'TableName':null}"
                        .formatted(
                                "x".repeat(100_000),
                                "[".repeat(900) + "]".repeat(900),
                                " ".repeat(10_000));
        ApiCall call = abandoned(post("DeleteTable", body));
        call.fail(UNKNOWN);
        server.audit().close();

        assertThat(call.request().toString()).contains("songs");
        assertThat(records.of("changes").getFirst().at("/resources/0/ARN").text())
                .endsWith(":table/songs");
        assertThat(records.lines("changes").getFirst())
                .hasSizeLessThan(1_500)
                .contains("left out")
                .doesNotContain("hidden");
    }
}
