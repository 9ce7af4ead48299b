package dev.stator.server.security.audit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.interchange.json.Json;
import dev.stator.server.config.ClientAccess;
import dev.stator.server.config.CredentialsFile;
import dev.stator.server.config.Rights;
import dev.stator.server.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** In the texts, ' stands for ". */
class RightsChangesTest {
    private static final String POLICY =
            "{'Version':'2012-10-17','Statement':{'Effect':'Allow','Action':'dynamodb:GetItem','Resource':'*'}}"
                    .replace('\'', '"');
    private static final String FILE =
            """
            credentials:
              - {accessKeyId: admin, secretAccessKey: HIDDEN-1, sessionToken: HIDDEN-2}
              - {accessKeyId: shop, secretAccessKey: HIDDEN-3, policies: [shop.json]}
            sessionKeys: {current: %s}
            iamRoles: [{name: reader, users: [admin, shop], policies: []}]
            """
                    .formatted("a1".repeat(32));

    @TempDir private Path root;
    private AuditRecords records;

    @BeforeEach
    void writePolicy() throws IOException {
        records = new AuditRecords(root.resolve("audit"));
        Files.writeString(root.resolve("shop.json"), POLICY);
    }

    private Rights read(String text) throws IOException {
        return CredentialsFile.read(Files.writeString(root.resolve("keys.yaml"), text)).rights();
    }

    /** Returns the details of the records that one run of a server adds. */
    private List<String> run(Rights... inForce) throws IOException {
        int before = records.lines("changes").size();
        try (AuditLog log =
                new AuditLog(Optional.of(records.directory()), Settings.NONE, ClientAccess.OPEN)) {
            log.start();
            List.of(inForce).forEach(log::recordRights);
        }
        return records.of("changes").stream()
                .skip(before)
                .map(each -> each.member("serviceEventDetails").serialize().replace('"', '\''))
                .toList();
    }

    @Test
    void aReloadRecordsOnlyWhatHasChanged() throws IOException {
        Rights first = read(FILE);
        Rights reordered = read(FILE.replace("[admin, shop]", "[shop, admin]"));
        Rights wider =
                read(FILE.replace("policies: [shop.json]", "operator: true") + "policyMode: log");

        assertThat(run(first, reordered, wider))
                .hasSize(2)
                .last()
                .isEqualTo(
                        "{'cause':'reload','acceptsAnyKey':false,'changes':["
                                + "{'section':'credentials','name':'shop','change':'changed','fields':['operator','policies'],"
                                + "'before':{'policies':[{'file':'shop.json','sha256':'"
                                + records.of("changes")
                                        .getFirst()
                                        .at(
                                                "/serviceEventDetails/changes/1/after/policies/0/sha256")
                                        .text()
                                + "'}]},'after':{'operator':'true'}},"
                                + "{'section':'policyMode','change':'added','fields':['policyMode'],'after':{'policyMode':'log'}}]}");
    }

    @Test
    void aNewSecretIsNamedAndNothingOnDiskDependsOnIt() throws IOException {
        Rights other = read(FILE.replace("HIDDEN-", "HIDDEN+").replace("a1a1", "b2b2"));
        assertThat(run(read(FILE), other).getLast())
                .contains(
                        "'name':'admin','change':'changed','fields':['secretAccessKey','sessionToken']}",
                        "'section':'sessionKeys','change':'changed','fields':['current']}");
        Path file = records.directory().resolve(".rights");
        String kept = Files.readString(file);
        Files.delete(file);

        assertThat(run(read(FILE))).hasSize(1);
        assertThat(file).hasContent(kept);
        assertThat(kept + records.lines("")).doesNotContain("HIDDEN", "a1a1", "b2b2");
    }

    @Test
    void aStartRecordsWhatHasChangedSinceTheLastRun() throws IOException {
        Rights open = ClientAccess.OPEN.identities().rights();
        assertThat(run(open)).isEmpty();
        assertThat(run(read(FILE)))
                .singleElement()
                .asString()
                .contains("'cause':'start'", "'name':'123456789012/reader','change':'added'");
        assertThat(run(read(FILE))).isEmpty();

        Files.writeString(root.resolve("shop.json"), POLICY.replace("GetItem", "*"));
        assertThat(run(read(FILE)))
                .singleElement()
                .asString()
                .contains("'name':'shop','change':'changed','fields':['policies']")
                .doesNotContain("admin");
        assertThat(run(open))
                .singleElement()
                .asString()
                .contains("'acceptsAnyKey':true", "'name':'admin','change':'removed'");
    }

    @Test
    void anIssuersUrlIsShownUnlessItMayHaveASecret() throws IOException {
        String file = FILE + "issuers: [{issuer: i, audience: a, keysUrl: 'https://127.0.0.1/";
        run(read(file + "one'}]"));

        assertThat(run(read(file + "two'}]"), read(file + "two?HIDDEN'}]")))
                .hasSize(2)
                .allMatch(
                        each -> each.contains("'fields':['keysUrl']") && !each.contains("HIDDEN"));
    }

    @Test
    void aDamagedFileMakesAllRightsNew() throws IOException {
        List<String> first = run(read(FILE));
        Files.writeString(records.directory().resolve(".rights"), "[{");

        assertThat(run(read(FILE))).isEqualTo(first);
    }

    @Test
    void manyChangesMakeSeveralRecordsOfOneRequest() throws IOException {
        String rest = ", secretAccessKey: s, policies: [" + POLICY + "]}\n";
        run(
                read(
                        IntStream.range(0, 250)
                                .mapToObj(i -> "- {accessKeyId: k" + i + rest)
                                .collect(Collectors.joining())));

        List<Json> all = records.of("changes");
        assertThat(all)
                .map(each -> each.at("/serviceEventDetails/changes").list().size())
                .containsExactly(100, 100, 50);
        assertThat(all.stream().map(each -> each.member("requestID")).distinct()).hasSize(1);
        assertThat(all.getFirst().at("/serviceEventDetails/changes/0/after/policies/0").serialize())
                .isEqualTo(POLICY);
    }
}
