package dev.stator.server.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.policy.AccessRequest;
import dev.stator.model.policy.Principal;
import dev.stator.protocol.alarms.AlarmKind;
import dev.stator.protocol.alarms.Condition;
import dev.stator.server.config.CredentialsFile;
import dev.stator.server.config.FileMonitor;
import dev.stator.server.security.signature.CredentialStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AccessKeysTest {
    private final Path file;
    private final AccessKeys keys;
    private final FileMonitor monitor;

    AccessKeysTest(@TempDir Path directory) throws Exception {
        file = directory.resolve("keys.yaml");
        write("credentials: [{accessKeyId: old, secretAccessKey: s, account: '000000000001'}]");
        keys = new AccessKeys(CredentialsFile.read(file));
        monitor = keys.newMonitor(CredentialsFile.at(file));
    }

    private void write(String text) throws Exception {
        Files.writeString(file, text);
    }

    @Test
    void aNewFileReplacesAllKeys() throws Exception {
        write("credentials: [{accessKeyId: new, secretAccessKey: s, account: '000000000002'}]");
        monitor.check();
        assertThat(keys.find("new").orElseThrow().accountId()).isEqualTo("000000000002");
        assertThat(keys.find("old")).isEmpty();
    }

    @Test
    void theAuditLogGetsOnlyRightsThatComeIntoForce() throws Exception {
        List<String> logged = new ArrayList<>();
        keys.reportRightsTo(rights -> logged.add(rights.entries().firstKey().name()));
        for (String secret : List.of("", "s", "s ")) {
            write("credentials: [{accessKeyId: new, secretAccessKey: " + secret + "}]");
            monitor.check();
        }

        assertThat(logged).containsExactly("old", "new");
    }

    @Test
    void aFileThatCannotBeUsedLeavesTheKeysAsTheyWere() throws Exception {
        for (String bad : List.of("credentials: [{accessKeyId: x}]", "credentials: []", "{", "")) {
            write(bad);
            monitor.check();
            assertThat(keys.find("old")).isPresent();
        }
        Files.delete(file);
        monitor.check();
        assertThat(keys.find("old")).isPresent();
        write("credentials: [{accessKeyId: new, secretAccessKey: s}]");
        monitor.check();
        assertThat(keys.find("new")).isPresent();
    }

    @Test
    void policyFilesAreAwaitedAndReloaded() throws Exception {
        Path policy = file.resolveSibling("policy.json");
        String allows =
                "{\"Statement\": {\"Effect\": \"Allow\", \"Action\": \"*\", \"Resource\": \"*\"}}";
        write("- {accessKeyId: new, secretAccessKey: s, policies: [policy.json]}");
        monitor.check();
        monitor.check();
        assertThat(keys.find("new")).isEmpty();
        assertThat(keys.conditions())
                .extracting(Condition::kind)
                .containsExactly(AlarmKind.CREDENTIALS_INVALID);

        Files.writeString(policy, allows);
        monitor.check();
        assertThat(newKeyMayScan()).isTrue();
        assertThat(keys.conditions()).isEmpty();

        Files.writeString(policy, allows.replace("Allow", "Deny"));
        monitor.check();
        assertThat(newKeyMayScan()).isFalse();

        Files.writeString(policy, allows.substring(0, 40));
        monitor.check();
        assertThat(newKeyMayScan()).isFalse();
        assertThat(keys.conditions()).hasSize(1);
    }

    private boolean newKeyMayScan() {
        Principal user = keys.find("new").map(CredentialStore.AccessKey::declared).orElseThrow();
        return new AccessRequest(user, "dynamodb:Scan", "*", (_, _) -> null).decide(null).allows();
    }

    @Test
    void theAlarmNamesThePlaceAndQuotesNothing() throws Exception {
        write("- {accessKeyId: new, secretAccessKey: half,of-the-secret}");
        monitor.check();
        assertThat(keys.conditions().getFirst().message())
                .endsWith("keys.yaml:1")
                .doesNotContain("of-the-secret");
    }

    @Test
    void credentialsWithWarningsAreInForceAndRaiseAlarms() throws Exception {
        write(
                """
                - accessKeyId: new
                  secretAccessKey: $ECRET1
                  policyMode: log
                  policies:
                    - Statement:
                        - {Effect: Allow, Action: ["dynamodb:Scan", "dynamodb:Qery"], Resource: "*"}
                        - {Effect: Deny, Action: "dynamodb:Sacn", Resource: "*"}
                """);
        monitor.check();

        assertThat(newKeyMayScan()).isTrue();
        assertThat(keys.conditions())
                .extracting(Condition::kind)
                .containsExactly(
                        AlarmKind.POLICY_WIDENS_RIGHTS,
                        AlarmKind.POLICY_HAS_MISTAKE,
                        AlarmKind.SECRET_LOOKS_LIKE_VARIABLE,
                        AlarmKind.POLICIES_NOT_ENFORCED);
        assertThat(keys.conditions().getFirst().message())
                .contains("keys.yaml:7: policies[0] of new, statement 2");
        assertThat(keys.conditions().toString()).doesNotContain("ECRET1");
    }

    @Test
    void aFileIsReadOnceForEachChange() throws Exception {
        int[] reads = {0};
        FileMonitor counting = new FileMonitor(List.of(file), () -> reads[0]++);
        counting.check();
        counting.check();
        assertThat(reads[0]).isEqualTo(1);
        write("credentials: [{accessKeyId: new, secretAccessKey: s}]");
        counting.check();
        counting.check();
        assertThat(reads[0]).isEqualTo(2);
    }
}
