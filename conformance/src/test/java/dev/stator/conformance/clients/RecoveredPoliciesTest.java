package dev.stator.conformance.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.server.config.ClientAccess;
import dev.stator.server.config.CredentialsFile;
import dev.stator.tools.cli.ToolsCommand;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/** Imports folders as {@code stator recover} writes them, with a key that their policies deny. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RecoveredPoliciesTest {
    private static final String TABLES = "arn:aws:dynamodb:us-east-1:123456789012:table/";
    private static final String OLD_LABEL = "2020-01-01T00:00:00.000";
    private static final String DENIED = "explicit deny in a resource-based policy";
    private static final String KEYS =
            """
            credentials:
              - {accessKeyId: loader, secretAccessKey: secret}
              - {accessKeyId: payroll, secretAccessKey: secret}
            """;

    private final Path directory;
    private final Stator stator;
    private final DynamoDbClient loader;
    private final DynamoDbClient payroll;

    RecoveredPoliciesTest(@TempDir Path directory) throws Exception {
        this.directory = directory;
        Path keys = Files.writeString(directory.resolve("keys.yaml"), KEYS);
        stator =
                Stator.start(
                        directory.resolve("data"),
                        new ClientAccess(
                                CredentialsFile.read(keys),
                                Optional.empty(),
                                Optional.of("us-east-1"),
                                Optional.empty()));
        loader = Stator.client(stator.endpoint(), AwsBasicCredentials.create("loader", "secret"));
        payroll = Stator.client(stator.endpoint(), AwsBasicCredentials.create("payroll", "secret"));
    }

    @AfterAll
    void stop() {
        loader.close();
        payroll.close();
        stator.close();
    }

    /** PutResourcePolicy refuses the second action. */
    private static String onlyPayroll(String arn) {
        return """
        {"Statement":[{"Effect":"Deny","Principal":"*","Action":["dynamodb:*","s3:GetObject"],"Resource":"%s",\
        "Condition":{"StringNotEquals":{"aws:username":"payroll"}}}]}\
        """
                .formatted(arn);
    }

    private static String member(String policy) {
        return "\"ResourcePolicy\":\"" + policy.replace("\"", "\\\"") + "\"";
    }

    private static String stream(String policy) {
        return """
        "Stream":{"StreamLabel":"%s","Tags":[{"Key":"of","Value":"stream"}],%s}\
        """
                .formatted(OLD_LABEL, member(policy));
    }

    private String load(int exitCode, String table, String members) throws IOException {
        Path folder = directory.resolve(table);
        if (!Files.exists(folder)) {
            Path data = Files.createDirectories(folder.resolve("data"));
            Files.writeString(data.resolve("1.json"), "{\"Item\":{\"pk\":{\"S\":\"1\"}}}\n");
        }
        Files.writeString(
                folder.resolve("schema.json"),
                """
                {"Table":{"TableName":"%s","BillingMode":"PAY_PER_REQUEST",
                "KeySchema":[{"AttributeName":"pk","KeyType":"HASH"}],
                "AttributeDefinitions":[{"AttributeName":"pk","AttributeType":"S"}],
                "StreamSpecification":{"StreamEnabled":true,"StreamViewType":"NEW_IMAGE"},%s}}\
                """
                        .formatted(table, members));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream printed = new PrintStream(out, true, UTF_8);
        Map<String, String> key =
                Map.of("AWS_ACCESS_KEY_ID", "loader", "AWS_SECRET_ACCESS_KEY", "secret");
        int code =
                new ToolsCommand(printed, printed, key)
                        .execute(
                                "import",
                                "--create",
                                "--table=" + table,
                                "--endpoint=" + stator.endpoint(),
                                "--region=us-east-1",
                                "--state=" + directory.resolve(table + ".state"),
                                folder.toString());
        assertThat(code).as(() -> out.toString(UTF_8)).isEqualTo(exitCode);
        return out.toString(UTF_8);
    }

    @Test
    void aTableStaysClosedUntilItAndItsStreamHaveTheirPolicies() throws IOException {
        String old = TABLES.replace("us-east-1", "eu-west-1") + "salaries";
        String ofStream = stream(onlyPayroll(old + "/stream/" + OLD_LABEL));

        assertThat(load(1, "salaries", ofStream + "," + member(onlyPayroll(TABLES + "other"))))
                .contains(
                        "the table is closed to other keys",
                        "the table salaries stays closed to clients",
                        "the Resource of a Deny must match");
        assertThatThrownBy(() -> loader.scan(it -> it.tableName("salaries")))
                .hasMessageContaining(DENIED);
        assertThatThrownBy(() ->
                        payroll.deleteResourcePolicy(it -> it.resourceArn(TABLES + "salaries")))
                .hasMessageContaining(DENIED);

        String members = ofStream + "," + member(onlyPayroll(old));
        load(0, "salaries", members);
        assertThat(load(0, "salaries", members)).contains("1 in salaries");

        assertThatThrownBy(() -> loader.describeTable(it -> it.tableName("salaries")))
                .hasMessageContaining(DENIED);
        assertThat(payroll.scan(it -> it.tableName("salaries")).count()).isOne();
        String stream =
                payroll.describeTable(it -> it.tableName("salaries")).table().latestStreamArn();
        assertThat(payroll.getResourcePolicy(it -> it.resourceArn(stream)).policy())
                .isEqualTo(onlyPayroll(stream));
        assertThat(payroll.listTagsOfResource(it -> it.resourceArn(stream)).tags()).hasSize(1);
    }

    @Test
    void aTableWhoseStreamAloneHadAPolicyEndsWithout() throws IOException {
        load(0, "weather", stream(onlyPayroll("*")));

        assertThat(loader.scan(it -> it.tableName("weather")).count()).isOne();
        assertThatThrownBy(() -> loader.getResourcePolicy(it -> it.resourceArn(TABLES + "weather")))
                .hasMessageContaining("not found");
    }

    @Test
    void aFolderOfAnEarlierVersionSaysWhatItLacks() throws IOException {
        assertThat(load(0, "older", "\"Tags\":[{\"Key\":\"of\",\"Value\":\"table\"}]"))
                .contains("the stream gets no tags and no policy");

        assertThat(loader.listTagsOfResource(it -> it.resourceArn(TABLES + "older")).tags())
                .hasSize(1);
    }
}
