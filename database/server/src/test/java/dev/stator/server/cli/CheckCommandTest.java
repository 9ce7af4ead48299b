package dev.stator.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.server.config.ClientAccess;
import dev.stator.server.config.ConfigFile;
import dev.stator.server.config.Settings;
import dev.stator.server.startup.process.ClusterLauncher;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code stator check}, and the strict server whose refusals it lists. */
class CheckCommandTest {
    private static final String KEYS =
            """
            credentials:
              - accessKeyId: shop
                secretAccessKey: secret
                account: "123456789012"
                tags: {tenant: acme}
                policies:
                  - tenant.json
            ...
            """;
    private static final String TENANT =
            """
            {"Version": "2012-10-17", "Statement": {
              "Effect": "Allow", "Action": "dynamodb:*Item", "Resource": "arn:aws:dynamodb:us-east-1:*:table/orders",
              "Condition": {"ForAllValues:StringEquals": {"dynamodb:LeadingKeys": "${aws:PrincipalTag/tenant}"}}}}
            """;
    private static final String ORDERS =
            """
            {"TableName": "orders", "BillingMode": "PAY_PER_REQUEST", "KeySchema": [{"AttributeName": "id", "KeyType": "HASH"}],
             "AttributeDefinitions": [{"AttributeName": "id", "AttributeType": "S"}]}\
            """;

    private final ByteArrayOutputStream said = new ByteArrayOutputStream();
    private final Path config;

    CheckCommandTest(@TempDir Path directory) throws IOException {
        config = directory.resolve("stator.yaml");
        write("stator.yaml", "{strict: true, region: us-east-1, credentialsFile: keys.yaml}");
        write("keys.yaml", KEYS);
        write("tenant.json", TENANT);
    }

    private void write(String name, String text) throws IOException {
        Files.writeString(config.resolveSibling(name), text);
    }

    private int check(String... arguments) {
        said.reset();
        PrintStream out = new PrintStream(said, true, UTF_8);
        return new StatorCommand(new ClusterLauncher(), new Console(out, out))
                .execute(
                        Stream.concat(
                                        Stream.of("check", "--config", config.toString()),
                                        Stream.of(arguments))
                                .toArray(String[]::new));
    }

    private String said() {
        return said.toString(UTF_8);
    }

    @Test
    void theFileOfAClusterIsChecked() throws IOException {
        write(
                "stator.yaml",
                """
                strict: true
                credentialsFile: keys.yaml
                nodes:
                  - {name: a, zone: a, rpc: "10.0.0.1:7400", http: "10.0.0.1:8000", dataDir: data}
                  - {name: b, zone: b, rpc: "10.0.0.2:7400", http: "10.0.0.2:8000", dataDir: data}
                  - {name: c, zone: c, rpc: "10.0.0.3:7400", http: "10.0.0.3:8000", dataDir: data}
                ...
                """);
        assertThat(check()).as(said()).isZero();

        write("tenant.json", TENANT.replace("LeadingKeys", "LeadingKey"));
        assertThat(check()).as(said()).isOne();
    }

    private ClientAccess start() {
        return ConfigFile.read(config).embedded(Settings.NONE).access();
    }

    private static String put(String id) {
        return "{\"TableName\": \"orders\", \"Item\": {\"id\": {\"S\": \"" + id + "\"}}}";
    }

    @Test
    void allMistakesAreListedAndAStrictServerRefusesTheFirst() throws IOException {
        assertThat(check()).as(said()).isZero();
        write("tenant.json", TENANT.replace("LeadingKeys", "LeadingKey"));
        write(
                "keys.yaml",
                KEYS.replace("...", "  - {accessKeyId: old, secretAccessKey: $ECRET1}\n..."));

        assertThat(check()).isOne();
        assertThat(said())
                .contains(
                        "tenant.json:3, statement 1: 'dynamodb:LeadingKey' is no condition key",
                        "rights are wider",
                        "keys.yaml:8: credentials[1].secretAccessKey: the secret of the key old",
                        "credentials[1].account: is missing",
                        "credentials[1].policies: is missing",
                        "4 mistakes")
                .doesNotContain("ECRET1");
        assertThatThrownBy(this::start).hasMessageStartingWith("tenant.json:3");

        write("stator.yaml", "credentialsFile: keys.yaml");
        assertThat(check()).isOne();
        assertThat(said()).contains("2 mistakes");
        assertThat(start().credentials().getLast().secretAccessKey()).isEqualTo("$ECRET1");
    }

    @Test
    void aStrictServerTakesNoFileThatIsCutShort() throws IOException {
        String whole = "strict: true\nregion: us-east-1\n" + KEYS;
        for (int length = "strict: true".length(); length < whole.strip().length(); length++) {
            write("stator.yaml", whole.substring(0, length));
            assertThatThrownBy(this::start)
                    .as("%d characters", length)
                    .hasMessageContaining("stator.yaml");
        }
        write("stator.yaml", whole);
        assertThat(start().credentials()).hasSize(1);

        write("stator.yaml", "{strict: true, credentialsFile: keys.yaml}");
        write("keys.yaml", KEYS.replace("...\n", ""));
        assertThatThrownBy(this::start)
                .hasMessageContaining("keys.yaml:7: the file may be cut short");
        write("stator.yaml", "{strict: true}");
        assertThatThrownBy(this::start).hasMessageContaining("needs credentials");
    }

    @Test
    void aStrictServerRefusesAClientsMistakeButNoUnknownUser() {
        String policy =
                """
                {"Statement": {"Effect": "Deny", "Action": "*", "Resource": "*", "Principal": {"AWS": "arn:aws:iam::123456789012:user/nobody"},
                 "Condition": {"StringEquals": {"dynamodb:Select": "COUNT"}}}}\
                """;

        assertThat(start().identities().refusalOf(policy)).isEmpty();
        assertThat(start().identities().refusalOf(policy.replace("Select", "Selected")))
                .isPresent();
    }

    @Test
    void aRequestIsExplainedOnlyWithTheTableThatItsPolicyDependsOn() {
        assertThat(check("--as", "shop", "--table", ORDERS, "PutItem", put("acme")))
                .as(said())
                .isZero();
        assertThat(check("--as", "shop", "--table", ORDERS, "PutItem", put("zeta"))).isOne();
        assertThat(said()).contains("denied: dynamodb:PutItem", "dynamodb:LeadingKeys = \"zeta\"");

        assertThat(check("--as", "shop", "PutItem", put("zeta"))).isOne();
        assertThat(said()).contains("cannot decide").doesNotContain("allowed");
        assertThat(check("--as", "nobody", "PutItem", put("acme"))).isEqualTo(2);
    }

    @Test
    void aTablesOwnPolicyCounts() {
        String guarded =
                ORDERS.replaceFirst(
                                "}$",
                                """
                                , "ResourcePolicy": "{'Statement': {'Effect': 'Deny', 'Principal': '*', 'Action': 'dynamodb:PutItem', 'Resource': '*'}}"}\
                                """)
                        .replace("'", "\\\"");

        assertThat(check("--as", "shop", "--table", guarded, "PutItem", put("acme"))).isOne();
        assertThat(said()).contains("Deny in a resource-based policy");
    }

    @Test
    void aCandidateReplacesTheCredentialsOfTheConfiguration() throws IOException {
        write("new.yaml", KEYS.replace("tenant.json", "other.json"));
        assertThat(check("--credentials", config.resolveSibling("new.yaml").toString()))
                .isEqualTo(2);
        assertThat(said()).contains("new.yaml:7", "other.json: no such file");
    }

    @Test
    void oneKeyIsInTheLoggingMode() throws IOException {
        write(
                "keys.yaml",
                KEYS.replace(
                        "...",
                        "  - {accessKeyId: new, secretAccessKey: s, account: '123456789012', policies: [], policyMode: log}\n..."));

        assertThat(check("--as", "new", "ListTables", "{}")).isOne();
        assertThat(said()).contains("policyMode is log for new", "denied, but only logged");
        assertThat(check("--as", "shop", "ListTables", "{}")).isOne();
        assertThat(said()).contains("the request fails");
    }
}
