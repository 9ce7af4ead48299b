package dev.stator.server.security.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.stator.api.shapes.BatchExecuteStatementResponse;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.model.error.ApiError;
import dev.stator.model.policy.AccessRequest;
import dev.stator.model.policy.Decision;
import dev.stator.model.policy.Policy;
import dev.stator.model.policy.Principal;
import dev.stator.protocol.alarms.Condition;
import dev.stator.router.operations.statements.BatchExecuteStatementRequest;
import dev.stator.router.operations.tables.DeleteTableRequest;
import dev.stator.server.config.ClientAccess;
import dev.stator.server.config.ConfigException;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.server.monitoring.metrics.Scrape;
import dev.stator.server.security.signature.CallerIdentity;
import dev.stator.storageengine.disk.DiskSpace;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditLogTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir private Path root;

    private Path directory() {
        return root.resolve("audit");
    }

    private AuditRecords records() {
        return new AuditRecords(directory());
    }

    private AuditLog log(Settings settings) {
        return new AuditLog(Optional.of(directory()), settings, ClientAccess.OPEN);
    }

    private static byte[] line(String text) {
        return (text + "\n").getBytes(StandardCharsets.US_ASCII);
    }

    private static void add(AuditLog log, AuditSeries series, String text) {
        log.add(
                new AuditedCall(log, new AuditedCall.RequestOrigin("", "", null, null)),
                series,
                () -> line(text));
    }

    private static String metricsOf(AuditLog log) {
        Scrape all = new Scrape();
        log.addTo(all);
        return new String(all.text(), StandardCharsets.UTF_8);
    }

    @Test
    void aFloodIsDroppedAndCountedAndDisplacesNoChangeFromTheQueue() throws IOException {
        try (AuditLog log = log(Settings.NONE)) {
            for (int i = 0; i < 1_000; i++) {
                add(log, AuditSeries.UNAUTHENTICATED, "x".repeat(1_023));
            }
            add(log, AuditSeries.CHANGES, "change");

            assertThat(metricsOf(log))
                    .contains("dropped_records_total{log=\"unauthenticated\"} 488");
            assertThat(log.conditions())
                    .extracting(Condition::subject)
                    .containsExactly("unauthenticated");
            log.start();
        }
        assertThat(records().lines("changes")).containsExactly("change");
        assertThat(records().lines("unauthenticated")).hasSize(512);
    }

    @Test
    void aCallThatFailsBeforeItsPoliciesAreEvaluatedIsNoChange() throws IOException {
        var user = new Principal("123456789012", "ann", Map.of(), List.of(), null, false);
        try (AuditLog log = log(Settings.NONE)) {
            log.start();
            for (String end : List.of("Undecided", "Allowed")) {
                AuditedCall call =
                        new AuditedCall(log, new AuditedCall.RequestOrigin("", "", null, null));
                var request = new DeleteTableRequest("songs");
                call.setSigner(new CallerIdentity(user.accountId(), "key", "", false, user));
                call.onBegin(request);
                if (end.equals("Allowed")) {
                    call.onDecision(
                            request,
                            new AccessRequest(user, "dynamodb:DeleteTable", "*", (_, _) -> null),
                            new Decision(Decision.Effect.ALLOWED, Policy.Kind.RESOURCE, "one"),
                            true);
                }
                call.fail(new ApiError.ServiceUnavailable("Overloaded"), end);
            }
        }
        assertThat(records().events("changes")).containsExactly("DeleteTable Allowed");
        assertThat(records().events("denials")).containsExactly("DeleteTable Undecided");
    }

    @Test
    void aBatchOfWhichNothingRanDisplacesNoRecordOfData() throws IOException {
        var user = new Principal("123456789012", "ann", Map.of(), List.of(), null, false);
        var request = new BatchExecuteStatementRequest(List.of(), ReturnConsumedCapacity.NONE);
        try (AuditLog log = log(Settings.NONE)) {
            log.start();
            for (String code : List.of("ValidationError", "ConditionalCheckFailed")) {
                AuditedCall call =
                        new AuditedCall(log, new AuditedCall.RequestOrigin("", "", null, null));
                call.setSigner(new CallerIdentity(user.accountId(), "key", "", false, user));
                call.setOperation(request.operation(), true);
                call.onTableUse(request, "songs", null);
                call.onDecision(
                        request,
                        new AccessRequest(user, "dynamodb:PartiQLUpdate", "*", (_, _) -> null),
                        new Decision(Decision.Effect.EXPLICIT_DENY, Policy.Kind.RESOURCE, "one"),
                        true);
                call.answer(
                        new BatchExecuteStatementResponse(
                                List.of(failed("AccessDenied"), failed(code)), List.of()));
            }
        }
        assertThat(records().lines("denials"))
                .singleElement()
                .asString()
                .contains("none was served");
        assertThat(records().lines("data"))
                .singleElement()
                .asString()
                .contains("may have been served");
    }

    private static BatchExecuteStatementResponse.StatementResponse failed(String code) {
        var failure = new BatchExecuteStatementResponse.Failure(code, "", Optional.empty());
        return new BatchExecuteStatementResponse.StatementResponse(
                Optional.of(failure), Optional.empty(), Optional.empty());
    }

    @Test
    void aWebSessionsRecordNamesItsRoleAndItsSubject() throws IOException {
        var session =
                new Principal.Session(
                        "job", null, Map.of("k8s.test:sub", "pod", "aws:TokenIssueTime", "2030"));
        var who = new Principal("123456789012", "app", Map.of(), List.of(), session, false);
        try (AuditLog log = log(Settings.NONE)) {
            log.start();
            AuditedCall call =
                    new AuditedCall(log, new AuditedCall.RequestOrigin("", "", null, null));
            call.setSigner(new CallerIdentity(who.accountId(), "key", "", false, who));
            call.end();
        }
        assertThat(records().lines("").getFirst().replace('"', '\''))
                .contains(
                        "'arn':'arn:aws:iam::123456789012:role/app'",
                        "'principalId':'app','accountId':'123456789012'}",
                        "'creationDate':'2030'",
                        "'webIdFederationData':{'attributes':{'k8s.test:sub':'pod'}}");
    }

    @Test
    void aSeriesStaysWithinItsShareAndDeletesOnlyItsOwnOldestFiles() throws IOException {
        new AuditFiles(directory(), "", AuditSeries.CHANGES, 8_000).append(List.of(line("change")));
        Files.writeString(directory().resolve("notes"), "of the operator");
        AuditFiles files = new AuditFiles(directory(), "", AuditSeries.DENIALS, 8_000);
        for (int i = 100; i < 200; i++) {
            assertThat(files.append(Collections.nCopies(20, line(i + "x".repeat(96)))))
                    .isEqualTo(10);
        }

        assertThat(records().lines("denials")).hasSize(80).first().asString().startsWith("192");
        assertThat(files.deletedBytes()).isEqualTo(92_000);
        assertThat(records().lines("changes")).containsExactly("change");
        assertThat(directory().resolve("notes")).exists();
        assertThat(Files.getPosixFilePermissions(directory()))
                .isEqualTo(PosixFilePermissions.fromString("rwx------"));
        assertThat(
                        PosixFilePermissions.toString(
                                Files.getPosixFilePermissions(
                                        records().files("changes").getFirst())))
                .endsWith("-----");
    }

    @Test
    void noNameReturnsAfterItsFileIsMovedAway() throws IOException {
        Path shipped = Files.createDirectory(root.resolve("shipped"));
        for (int i = 0; i < 20; i++) {
            new AuditFiles(directory(), "node-1", AuditSeries.DATA, 8_000)
                    .append(List.of(line("a")));
            Path file = records().files("data").getFirst();
            Files.move(file, shipped.resolve(file.getFileName()));
        }

        assertThat(shipped.toFile().list())
                .hasSize(20)
                .allMatch(name -> name.matches("data-20\\d{6}T[\\d.]{10}Z-node-1-\\w{8}\\.jsonl"));
    }

    @Test
    void numberedFilesGoFirstAndAClockThatWentBackKeepsTheOrder() throws IOException {
        Files.createDirectory(directory());
        Files.write(directory().resolve("data-00000007.jsonl"), line("old" + "x".repeat(996)));
        Files.write(
                directory().resolve("data-29990101T000000.000Z-0123abcd.jsonl"),
                line("0" + "x".repeat(998)));
        AuditFiles files = new AuditFiles(directory(), "", AuditSeries.DATA, 8_000);
        for (int i = 1; i < 8; i++) {
            assertThat(files.deletedBytes()).isZero();
            files.append(List.of(line(i + "x".repeat(998))));
        }

        assertThat(records().lines("data"))
                .map(line -> line.replace("x", ""))
                .containsExactly("0", "1", "2", "3", "4", "5", "6", "7");
    }

    @Test
    void aTornLineDoesNotSpoilTheNextOne() throws IOException {
        new AuditFiles(directory(), "", AuditSeries.CHANGES, 8_000).append(List.of(line("first")));
        Files.writeString(records().files("changes").getFirst(), "{\"eventVer");
        new AuditFiles(directory(), "", AuditSeries.CHANGES, 8_000).append(List.of(line("next")));

        assertThat(records().lines("changes")).containsExactly("{\"eventVer", "next");
    }

    @Test
    void anUnwritableLogIsAnAlarmAndItsRecordsAreWrittenLater() throws IOException {
        Files.writeString(directory(), "in the way");
        try (AuditLog log = log(Settings.NONE)) {
            log.start();
            add(log, AuditSeries.CHANGES, "change");
            await().atMost(TIMEOUT).until(() -> !log.conditions().isEmpty());
            assertThat(log.conditions().getFirst().message())
                    .contains("cannot be written", directory().toString());

            Files.delete(directory());
            await().atMost(TIMEOUT).until(() -> log.conditions().isEmpty());
            assertThat(records().lines("changes")).containsExactly("change");
        }
    }

    @Test
    void theLogGivesWayBeforeTheDiskIsFullAndChangesGiveWayLast() throws IOException {
        DiskSpace low = new DiskSpace(500L << 20, 100L << 30);
        AuditFiles.checkFreeSpace(low, AuditSeries.CHANGES, 1_000);

        assertThatThrownBy(() -> AuditFiles.checkFreeSpace(low, AuditSeries.DATA, 1_000))
                .hasMessageContaining("500 MiB free");
        assertThatThrownBy(() ->
                        AuditFiles.checkFreeSpace(
                                new DiskSpace(100L << 20, 100L << 30), AuditSeries.CHANGES, 1_000))
                .isInstanceOf(IOException.class);
    }

    @Test
    void tablesAreNamedInOneAccountOrInAll() {
        AuditLog log =
                log(
                        Settings.NONE.with(
                                Setting.AUDIT_TABLES, "songs,111111111111/films,222222222222/*"));

        assertThat(log.recordsDataOf("333333333333", "songs")).isTrue();
        assertThat(log.recordsDataOf("111111111111", "films")).isTrue();
        assertThat(log.recordsDataOf("222222222222", "books")).isTrue();
        assertThat(log.recordsDataOf("333333333333", "films")).isFalse();
        assertThatThrownBy(() -> Settings.NONE.with(Setting.AUDIT_TABLES, "song*"))
                .isInstanceOf(ConfigException.class);
        assertThat(log(Settings.NONE.with(Setting.AUDIT_LOG, "false")).isOn()).isFalse();
    }
}
