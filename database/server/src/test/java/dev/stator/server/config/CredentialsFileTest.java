package dev.stator.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.model.policy.AccessRequest;
import dev.stator.model.policy.Principal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CredentialsFileTest {
    private static final String READS =
            """
            {"Version": "2012-10-17", "Statement": {"Effect": "Allow", "Action": "dynamodb:GetItem",
             "Resource": "arn:aws:dynamodb:*:*:table/${aws:username}"}}\
            """;
    private static final String KEY = "- {accessKeyId: k, secretAccessKey: s, %s}\n";

    private final Path directory;

    CredentialsFileTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        write("reads.json", READS);
        write("marked.json", "\ufeff" + READS);
        write("half.json", READS.substring(0, READS.length() - 1));
        write("empty.json", "");
    }

    private Path write(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    private Identities read(String text) throws IOException {
        return CredentialsFile.read(write("keys.yaml", text));
    }

    private Principal user(String members) throws IOException {
        return read(KEY.formatted(members)).keys().getFirst().principal();
    }

    private static boolean mayRead(Principal user, String table) {
        String arn = "arn:aws:dynamodb:us-east-1:123456789012:table/" + table;
        return new AccessRequest(user, "dynamodb:GetItem", arn, (_, _) -> null)
                .decide(null)
                .allows();
    }

    @Test
    void aPolicyIsAFileOrAMappingOrText() throws IOException {
        for (String policy : new String[] {"reads.json", "marked.json", READS, "'" + READS + "'"}) {
            Principal ada = user("user: ada, tags: {team: red}, policies: [" + policy + "]");
            assertThat(ada.tags()).isEqualTo(Map.of("team", "red"));
            assertThat(mayRead(ada, "ada")).as(policy).isTrue();
            assertThat(mayRead(ada, "bob")).as(policy).isFalse();
        }
    }

    @Test
    void anEmptyListAllowsNothingAndNoListEverything() throws IOException {
        assertThat(mayRead(user("policies: []"), "k")).isFalse();
        assertThat(mayRead(user("user: ada"), "k")).isTrue();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    policy: [reads.json]         | credentials[0].policy: unknown key
                    Policies: [reads.json]       | unknown key
                    policies:                    | policies: expected a list
                    policies: null               | policies: expected a list
                    policies: reads.json         | policies: expected a list
                    policies: [null]             | policies[0]: expected a policy document
                    policies: [{}]               | policies[0]:
                    policies: [[reads.json]]     | policies[0]:
                    policies: [reads.json, gone] | gone: no such file
                    policies: [half.json]        | half.json:
                    policies: [empty.json]       | empty.json:
                    policies: [.]                | cannot be read
                    policies: ["arn:aws:iam::aws:policy/ReadOnlyAccess"] | expected a policy document
                    policies: [{Statement: {Effect: Deny, Action: "*", Resource: "*", Condition: {StringEqual: {a: b}}}}] | StringEqual
                    tags: {policies: [reads.json]} | expected a single value
                    tags: {team: a, Team: b}     | given twice
                    user: a/b                    | is not a name
                    """)
    void aSlipIsRefusedWithItsPlace(String members, String reason) {
        assertThatThrownBy(() -> user(members))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("keys.yaml:1: ", reason);
    }

    @Test
    void tagsAndPoliciesAreBounded() {
        String tags =
                IntStream.rangeClosed(0, 50)
                        .mapToObj(i -> i + ": v")
                        .collect(Collectors.joining(", "));
        assertThatThrownBy(() -> user("tags: {" + tags + "}")).hasMessageContaining("at most 50");
        assertThatThrownBy(() -> user("tags: {a: " + "v".repeat(257) + "}"))
                .hasMessageContaining("256");
        assertThatThrownBy(() -> user("policies: [" + "reads.json, ".repeat(21) + "]"))
                .hasMessageContaining("at most 20");
    }

    @Test
    void theKeysOfOneUserHaveTheSameRights() throws IOException {
        String both =
                KEY.formatted("user: ada, policies: [reads.json]") + "- {secretAccessKey: s, %s}";
        for (String second :
                new String[] {
                    "accessKeyId: ada",
                    "accessKeyId: l, user: ada",
                    "accessKeyId: l, user: ada, policies: []",
                    "accessKeyId: l, user: ada, policies: [reads.json], tags: {a: b}",
                    "accessKeyId: l, user: ada, policies: [reads.json], operator: true"
                }) {
            assertThatThrownBy(() -> read(both.formatted(second)))
                    .hasMessageContaining("another key of 'ada'");
        }
        assertThat(read(both.formatted("accessKeyId: l, user: ada, policies: [reads.json]")).keys())
                .hasSize(2);
        assertThat(read(both.formatted("accessKeyId: ada, account: '000000000002'")).keys())
                .hasSize(2);
    }

    @Test
    void theDigestFollowsTheContentAndNotItsForm() throws IOException {
        String first = KEY.formatted("policies: [reads.json]");
        String second = "- {accessKeyId: l, secretAccessKey: t}\n";
        String digest = read(first + second).digest();

        assertThat(
                        read("credentials: # both\n" + second + first.replace("reads", "marked"))
                                .digest())
                .isEqualTo(digest);
        assertThat(read(first + second.replace(": t", ": u")).digest()).isNotEqualTo(digest);
        assertThat(read("policyMode: log\ncredentials:\n" + first + second).digest())
                .isNotEqualTo(digest);
        write("reads.json", READS.replace("GetItem", "*"));
        assertThat(read(first + second).digest()).isNotEqualTo(digest);
    }

    @Test
    void aConditionKeyThatIsNeverSetIsWarnedOfOnce() throws IOException {
        write(
                "vpc.json",
                READS.replace("}}", ", \"Condition\": {\"Null\": {\"aws:SourceVpc\": true}}}}"));
        String key = KEY.formatted("policies: [vpc.json]");
        assertThat(read(key + key.replace(": k", ": l")).warnings().notices())
                .singleElement()
                .asString()
                .contains("vpc.json", "aws:SourceVpc");
    }

    @Test
    void theModeStandsBesideTheCredentials() throws IOException {
        read("policyMode: log\ncredentials:\n" + KEY.formatted("user: ada"));
        assertThat(modeOf("credentialsFile: keys.yaml")).isEqualTo(PolicyMode.LOG);
        assertThat(modeOf("policyMode: log")).isEqualTo(PolicyMode.LOG);
        assertThat(modeOf("policyMode: log\ncredentials:\n" + KEY.formatted("user: ada")))
                .isEqualTo(PolicyMode.LOG);
        assertThat(modeOf("credentials:\n" + KEY.formatted("user: ada")))
                .isEqualTo(PolicyMode.ENFORCE);
        assertThatThrownBy(() -> modeOf("credentialsFile: keys.yaml\npolicyMode: enforce"))
                .hasMessageContaining("belongs in the credentials file");
    }

    private PolicyMode modeOf(String configuration) {
        return ConfigFile.parse(configuration, directory.resolve("stator.yaml"))
                .embedded(Settings.NONE)
                .access()
                .identities()
                .mode();
    }

    @ParameterizedTest
    @CsvSource({
        "arn:aws:dynamodb:us-west-2:111122223333:table/a, 1",
        "arn:aws:dynamodb:*:111122223333:*, 1",
        "arn:aws:dynamodb:us-west-2:123456789012:table/a, 0",
        "arn:aws:dynamodb:*:*:table/a, 0",
        "arn:aws:dynamodb:*, 0",
        "arn:aws:s3:::a, 0",
        "*, 0"
    })
    void aDenyOnAnotherAccountIsWarnedOf(String resource, int warnings) throws IOException {
        String text =
                "- {accessKeyId: a, secretAccessKey: s, policies: [{Statement: {Effect: Deny, Action: '*', Resource: 'ARN'}}]}";

        assertThat(
                        CredentialsFile.read(write("keys.yaml", text.replace("ARN", resource)))
                                .warnings()
                                .notices())
                .hasSize(warnings);
    }
}
