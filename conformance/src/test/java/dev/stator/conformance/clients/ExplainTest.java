package dev.stator.conformance.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.server.config.ClientAccess;
import dev.stator.server.config.CredentialsFile;
import dev.stator.tools.cli.ToolsCommand;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/** {@code stator admin explain} at a real server. In requests, ' stands for ". */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ExplainTest {
    private static final String IAM = "arn:aws:iam::123456789012:";
    private static final String BOOKS = "arn:aws:dynamodb:us-east-1:123456789012:table/books";
    private static final String OWN =
            """
            {"Version": "2012-10-17", "Statement": [
              {"Sid": "Own", "Effect": "Allow", "Action": "dynamodb:*Item", "Resource": "*", "Condition":
                {"ForAllValues:StringEquals": {"dynamodb:LeadingKeys": "${aws:PrincipalTag/tenant}"}}}]}
            """;
    private static final String KEYS =
            """
            credentials:
              - {accessKeyId: olga, secretAccessKey: secret, operator: true}
              - {accessKeyId: ann-1, secretAccessKey: secret, user: ann, tags: {tenant: a}, policies: [own.json]}
              - accessKeyId: helpdesk
                secretAccessKey: secret
                policies: [{Statement: {Effect: Allow, Action: "stator:ExplainAccess", Resource: "*"}}]
              - accessKeyId: viewer
                secretAccessKey: secret
                policies: [{Statement: {Effect: Allow, Action: ["*", "stator:List*", "stator:Describe*"], Resource: "*"}}]
            sessionKeys: {current: %s}
            iamRoles: [{name: app, users: [ann], sessionTags: [tenant], policies: [own.json]}]
            """
                    .formatted("a1".repeat(32));

    private final Stator stator;
    private final DynamoDbClient olga;

    ExplainTest(@TempDir Path directory) throws Exception {
        Files.writeString(directory.resolve("own.json"), OWN);
        Path file = Files.writeString(directory.resolve("keys.yaml"), KEYS);
        stator =
                Stator.start(
                        directory.resolve("data"),
                        new ClientAccess(
                                CredentialsFile.read(file),
                                Optional.of(file),
                                Optional.empty(),
                                Optional.empty()));
        olga = Stator.client(stator.endpoint(), AwsBasicCredentials.create("olga", "secret"));
        new KeyedTable("books", "pk").createAndWait(olga);
        olga.putResourcePolicy(request ->
                request.resourceArn(BOOKS)
                        .policy(
                                """
                                {"Statement": {"Sid": "Office", "Effect": "Deny", "Principal": "*", "Action": "dynamodb:DeleteItem",
                                 "Resource": "*", "Condition": {"NotIpAddress": {"aws:SourceIp": "192.0.2.0/24"}}}}
                                """));
    }

    @AfterAll
    void stop() {
        olga.close();
        stator.close();
    }

    /** Returns the exit code and the output. */
    private String askedBy(String key, String principal, String... words) {
        List<String> all =
                new ArrayList<>(
                        List.of(
                                "admin",
                                "explain",
                                "--endpoint",
                                stator.endpoint().toString(),
                                "--as",
                                principal));
        List.of(words).forEach(word -> all.add(word.replace('\'', '"')));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream printed = new PrintStream(out, true, UTF_8);
        int exitCode =
                new ToolsCommand(
                                printed,
                                printed,
                                Map.of("AWS_ACCESS_KEY_ID", key, "AWS_SECRET_ACCESS_KEY", "secret"))
                        .execute(all.toArray(String[]::new));
        return exitCode + " " + out.toString(UTF_8);
    }

    private String explain(String principal, String... words) {
        return askedBy("olga", principal, words);
    }

    private static String put(String key) {
        return "{'TableName':'books','Item':{'pk':{'S':'" + key + "'}}}";
    }

    @Test
    void eachMemberOfATransactionIsReportedWithItsKeysAndItsStatement() {
        assertThat(
                        explain(
                                IAM + "user/ann",
                                "TransactWriteItems",
                                "{'TransactItems':[{'Put':"
                                        + put("b")
                                        + "},{'Put':"
                                        + put("a")
                                        + "}]}"))
                .matches(text -> text.startsWith("1 as " + IAM + "user/ann"))
                .containsSubsequence(
                        "denied: dynamodb:PutItem on " + BOOKS,
                        "no identity-based policy allows the dynamodb:PutItem action",
                        "aws:PrincipalTag/tenant = \"a\"",
                        "dynamodb:LeadingKeys = \"b\"",
                        "own.json, statement Own: ForAllValues:StringEquals on dynamodb:LeadingKeys is false",
                        "allowed: dynamodb:PutItem on " + BOOKS,
                        "Allow in an identity-based policy: ",
                        "own.json, statement Own",
                        "the request fails: User: " + IAM + "user/ann is not authorized");
    }

    @Test
    void aBatchOfStatementsGoesOnWithoutTheDeniedOne() {
        String select = "{'Statement':'SELECT * FROM books WHERE pk = ?','Parameters':[{'S':'a'}]}";
        assertThat(explain("ann-1", "BatchExecuteStatement", "{'Statements':[" + select + "]}"))
                .startsWith("1 ")
                .contains("denied: dynamodb:PartiQLSelect", "goes on without what is denied");
        assertThat(
                        explain(
                                "ann-1",
                                "ExecuteTransaction",
                                "{'TransactStatements':[" + select + "]}"))
                .startsWith("1 ")
                .contains("denied: dynamodb:PartiQLSelect", "the request fails", "[AccessDenied]");
    }

    @Test
    void theTablesPolicyAndTheSourceAddressCount() {
        String delete = "{'TableName':'books','Key':{'pk':{'S':'a'}}}";
        assertThat(explain("ann-1", "DeleteItem", delete))
                .startsWith("1 ")
                .contains(
                        "Deny in a resource-based policy",
                        "statement Office",
                        "aws:SourceIp = \"127.0.0.1\"");
        assertThat(
                        explain(
                                "ann-1",
                                "DeleteItem",
                                delete,
                                "--source-ip",
                                "192.0.2.7",
                                "--secure-transport",
                                "true"))
                .startsWith("0 ")
                .contains("NotIpAddress on aws:SourceIp is false");
    }

    @Test
    void aRoleIsExplainedWithItsSessionsTagsAndPolicy() {
        String session = "arn:aws:sts::123456789012:assumed-role/app/one";
        String reads =
                "{'Statement':{'Effect':'Allow','Action':'dynamodb:GetItem','Resource':'*'}}";
        assertThat(explain(IAM + "role/app", "PutItem", put("a")))
                .startsWith("1 ")
                .contains("aws:PrincipalTag/tenant is absent");
        assertThat(explain(session, "PutItem", put("a"), "--session-tag", "tenant=a"))
                .startsWith("0 as " + session);
        assertThat(
                        explain(
                                session,
                                "PutItem",
                                put("a"),
                                "--session-tag",
                                "tenant=a",
                                "--session-policy",
                                reads))
                .startsWith("1 ")
                .contains("no session policy allows");
        assertThat(explain(session, "PutItem", put("a"), "--session-policy", "{"))
                .startsWith("1 ")
                .contains("invalid Json");
    }

    @Test
    void anAllowedRequestHasNoEffect() {
        Map.of(
                        "PutItem",
                        put("a"),
                        "TransactWriteItems",
                        "{'TransactItems':[{'Put':" + put("a") + "}]}",
                        "BatchWriteItem",
                        "{'RequestItems':{'books':[{'PutRequest':{'Item':{'pk':{'S':'a'}}}}]}}",
                        "BatchExecuteStatement",
                        "{'Statements':[{'Statement':'INSERT INTO books VALUE {\\u0027pk\\u0027:?}','Parameters':[{'S':'a'}]}]}",
                        "Scan",
                        "{'TableName':'books'}",
                        "DeleteTable",
                        "{'TableName':'books'}",
                        "TagResource",
                        "{'ResourceArn':'" + BOOKS + "','Tags':[{'Key':'a','Value':'b'}]}",
                        "ListEventSourceMappings",
                        "{}",
                        "DrainNode",
                        "{'NodeName':'x','Drain':true}",
                        "ExplainAccess",
                        "{'Principal':'x','Operation':'x','Request':'x'}")
                .forEach((operation, request) ->
                        assertThat(explain("olga", operation, request))
                                .as(operation)
                                .startsWith("0 ")
                                .contains("\nallowed: ", "the request is allowed"));
        assertThat(olga.scan(request -> request.tableName("books").consistentRead(true)).items())
                .isEmpty();
        assertThat(olga.listTagsOfResource(request -> request.resourceArn(BOOKS)).tags()).isEmpty();
    }

    @Test
    void onlyWhoIsAllowedToAskLearnsAnything() {
        assertThat(askedBy("helpdesk", "ann-1", "PutItem", put("a"))).startsWith("0 ");

        for (String key : List.of("ann-1", "viewer")) {
            for (String principal : List.of("ann-1", "nobody")) {
                assertThat(askedBy(key, principal, "PutItem", put("a")))
                        .startsWith("1 ")
                        .contains("AccessDeniedException")
                        .doesNotContain("books");
            }
        }
    }

    @Test
    void aCallThatTheRouterAddsToIsExplainedLikeAnyOther() {
        assertThat(explain("ann-1", "ListRemarks", "{}")).contains("denied: stator:ListRemarks");
        assertThat(explain("viewer", "ListRemarks", "{}")).contains("allowed: stator:ListRemarks");
    }

    @Test
    void whatCannotBeExplainedIsNoSuccess() {
        assertThat(explain("nobody", "PutItem", put("a")))
                .startsWith("1 ")
                .contains("no such access key");
        assertThat(explain("olga", "ApplyWrites", "{}"))
                .startsWith("1 ")
                .contains("Operation must name");
        assertThat(explain("olga", "PutItem", "{"))
                .startsWith("1 ")
                .contains("Request must be JSON");
        assertThat(explain("olga", "PutItem", "{}")).startsWith("1 ").contains("validation error");
        assertThat(explain("olga", "PutItem", put("a").replace("books", "missing")))
                .startsWith("1 ")
                .contains("not found");
        assertThat(explain("olga", "PutItem", put("a"), "--source-ip", "nowhere"))
                .startsWith("1 ")
                .contains("nowhere");
        assertThat(explain("olga", "PutItem", put("a"), "--session-tag", "a=b"))
                .startsWith("1 ")
                .contains("Only a role");
        assertThat(explain("olga", "PutItem", "file://missing.json"))
                .startsWith("2 ")
                .contains("cannot read");
    }
}
