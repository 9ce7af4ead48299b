package dev.stator.server.startup.seed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which tables the files of a seed define, and where their items are. */
class SeedFolderTest {
    private static final String PEOPLE =
            """
            {"TableName":"people","BillingMode":"PAY_PER_REQUEST",
             "KeySchema":[{"AttributeName":"id","KeyType":"HASH"}],
             "AttributeDefinitions":[{"AttributeName":"id","AttributeType":"S"}]}
            """;
    private static final String NAMED =
            """
            Parameters:
              Stage: {Type: String, Default: dev}
              Parts: {Type: CommaDelimitedList, Default: "one, two"}
              Open: {Type: String}
              Stored: {Type: "AWS::SSM::Parameter::Value<String>", Default: key}
            Mappings: {Names: {dev: {Table: mapped}}}
            Conditions:
              IsDev: !Equals [!Ref Stage, dev]
              IsProd: !Not [!Condition IsDev]
              Loop: !Condition Loop
            Resources:
              Logical:
                Type: AWS::Serverless::SimpleTable
                Properties:
                  TableName: NAME
            """;

    @TempDir private Path seed;

    private final List<String> said = new ArrayList<>();

    private void write(String name, String text) throws IOException {
        Files.writeString(seed.resolve(name), text);
    }

    private SeedFolder read() throws IOException, SeedException {
        return new SeedFolder(seed, List.of("us-east-1"), said::add);
    }

    private String named(String expression) throws IOException, SeedException {
        write("template.yml", NAMED.replace("NAME", expression));
        return read().tables().iterator().next().name();
    }

    @Test
    void functionsAreEvaluatedWithTheDefaultsOfParameters() throws Exception {
        assertThat(named("!Ref Stage")).isEqualTo("dev");
        assertThat(named("!Sub ['${a}-${Stage}', {a: !Ref Stage}]")).isEqualTo("dev-dev");
        assertThat(named("{'Fn::Join': ['-', [a, {Ref: Stage}, 007]]}")).isEqualTo("a-dev-007");
        assertThat(named("!Join ['.', !Ref Parts]")).isEqualTo("one.two");
        assertThat(named("!Select [1, !Split ['|', 'abc|def']]")).isEqualTo("def");
        assertThat(named("!FindInMap [Names, !Ref Stage, Table]")).isEqualTo("mapped");
        assertThat(named("!If [IsProd, !Ref Open, test]")).isEqualTo("test");
        assertThat(said).isEmpty();
    }

    @Test
    void theLogicalIdStandsInForANameThatIsNotKnown() throws Exception {
        for (String name :
                List.of(
                        "!Ref Open",
                        "!Ref Stored",
                        "!Sub ${AWS::StackName}-a",
                        "!ImportValue x",
                        "!Ref AWS::NoValue",
                        "${self:custom.name}",
                        "'{{resolve:ssm:name}}'")) {
            assertThat(named(name)).as(name).isEqualTo("Logical");
        }
        assertThat(String.join("\n", said))
                .contains(
                        "Open has no Default",
                        "knows Stored",
                        "knows AWS::StackName",
                        "Fn::ImportValue",
                        "named after its logical id");
    }

    @Test
    void whatATemplateHasBesideItsTablesIsNamed() throws Exception {
        write(
                "stack.template.json",
                """
                {"Conditions":{"Never":{"Fn::Equals":["a","b"]}},"Resources":{
                 "Queue":{"Type":"AWS::SQS::Queue"},
                 "Off":{"Type":"AWS::Serverless::SimpleTable","Condition":"Never"},
                 "Keyless":{"Type":"AWS::DynamoDB::Table","Properties":{"KeySchema":{"Ref":"Queue"}}},
                 "Global":{"Type":"AWS::DynamoDB::GlobalTable","Properties":{
                  "KeySchema":[{"AttributeName":"id","KeyType":"HASH"}],
                  "AttributeDefinitions":[{"AttributeName":"id","AttributeType":"S"}],
                  "GlobalSecondaryIndexes":[{"Fn::If":["Never",{},{"Ref":"AWS::NoValue"}]}],
                  "TimeToLiveSpecification":{"AttributeName":"ends","Enabled":"true"},
                  "Replicas":[{"Region":{"Ref":"AWS::Region"}}]}}}}
                """);
        assertThat(read().tables())
                .singleElement()
                .satisfies(table -> {
                    assertThat(table.name()).isEqualTo("Global");
                    assertThat(table.timeToLive()).isPresent();
                    assertThat(table.request().globalSecondaryIndexes()).isEmpty();
                });
        assertThat(String.join("\n", said))
                .contains(
                        "left out: Queue",
                        "Off: the table is left out",
                        "Keyless: the table is left out",
                        "Replicas",
                        "is on demand");
    }

    @Test
    void templatesBeyondTheLimitsAreRefused() throws Exception {
        assertThatThrownBy(() -> named("!If [Loop, a, b]"))
                .hasMessageContaining("refers to itself");
        assertThatThrownBy(() -> named("[".repeat(5_000)))
                .hasMessageContaining("template.yml:15: nested deeper");
        assertThatThrownBy(() -> named("a: b: c"))
                .hasMessageContaining("template.yml:15: not YAML");
        StringBuilder aliases = new StringBuilder("[&a0 x");
        for (int i = 1; i < 40; i++) {
            aliases.append(", &a%d [*a%d, *a%d]".formatted(i, i - 1, i - 1));
        }
        assertThatThrownBy(() -> named(aliases + "]")).hasMessageContaining("more than 4 MB");
    }

    private String merged(String properties) throws IOException, SeedException {
        write(
                "template.yml",
                """
                Metadata: [&a {TableName: first}, &b {TableName: second}, &c {<<: *b}]
                Resources: {Own: {Type: "AWS::Serverless::SimpleTable", Properties: {%s}}}
                """
                        .formatted(properties));
        return read().tables().iterator().next().name();
    }

    @Test
    void ownMembersOverrideMergedOnesAndTheFirstMappingTheSecond() throws Exception {
        assertThat(merged("<<: *c")).isEqualTo("second");
        assertThat(merged("<<: [*a, *b]")).isEqualTo("first");
        assertThat(merged("TableName: own, <<: *a")).isEqualTo("own");
        assertThat(merged("<<: *a, <<: {Tags: {}}")).isEqualTo("first");
        assertThat(said).isEmpty();
        assertThat(merged("'<<': *a")).isEqualTo("Own");
    }

    @Test
    void wrongAndExcessiveMergesAreRefused() {
        assertThatThrownBy(() -> merged("<<: a")).hasMessageContaining(":2: the merge key <<");
        assertThatThrownBy(() -> merged("<<: *a, <<: *b"))
                .hasMessageContaining("two merge keys give TableName");
        StringBuilder growing = new StringBuilder("m0: &m0 {}");
        for (int i = 1; i < 300; i++) {
            growing.append(", m%1$d: &m%1$d {k%1$d: v, <<: *m%2$d}".formatted(i, i - 1));
        }
        assertThatThrownBy(() -> merged(growing.toString()))
                .hasMessageContaining("more than 20000 members");
    }

    @Test
    void replicasAreThoseInTheServersRegions() throws Exception {
        write(
                "template.yml",
                """
                Resources:
                  Global:
                    Type: AWS::DynamoDB::GlobalTable
                    Properties:
                      KeySchema: [{AttributeName: id, KeyType: HASH}]
                      AttributeDefinitions: [{AttributeName: id, AttributeType: S}]
                      Replicas:
                        - {Region: !Ref "AWS::Region", DeletionProtectionEnabled: true}
                        - {Region: b, KinesisStreamSpecification: {}}
                        - {Region: b}
                        - {Region: elsewhere}
                        - {Region: !ImportValue region}
                """);
        assertThat(new SeedFolder(seed, List.of("a", "b", "c"), said::add).tables())
                .flatMap(TableDefinition::replicas)
                .extracting(ReplicaDefinition::region)
                .containsExactly("b");
        assertThat(String.join("\n", said))
                .contains(
                        "b.KinesisStreamSpecification",
                        "a second replica in b",
                        "--regions lacks elsewhere",
                        "a replica is left out: a seed cannot resolve Fn::ImportValue")
                .doesNotContain("also in");
    }

    @Test
    void aTemplateMayHaveEmojiAnywhere() throws Exception {
        assertThat(named("people # " + (Character.toString(0x1F600) + "a").repeat(2_000)))
                .isEqualTo("people");
    }

    @Test
    void aRequestOverridesATemplate() throws Exception {
        write("people.json", PEOPLE);
        write("template.yaml", NAMED.replace("NAME", "people"));
        assertThat(read().tables())
                .singleElement()
                .satisfies(table -> assertThat(table.origin()).endsWith("people.json"));
        assertThat(said).singleElement().asString().contains("Logical: its definition is not used");
    }

    @Test
    void itemsAreNotTakenForDefinitions() throws Exception {
        write("people.json", PEOPLE);
        write("people.large.json", "{\"id\":\"KeySchema\"}\n".repeat(60_000));
        write(
                "people.stacks.json",
                "{\"id\":\"a\",\"Resources\":[\"AWS::DynamoDB::Table\"]}\n".repeat(2));
        write("People.tsv", "id\n1\n");
        assertThat(read().sources("people")).hasSize(2);
        assertThat(said).singleElement().asString().contains("People.tsv: not used");
    }

    @Test
    void theSeedMayBeTheDumpOfOneTable() throws Exception {
        write("schema.json", "{\"Table\":" + PEOPLE + "}");
        Path data = Files.createDirectory(seed.resolve("data"));
        assertThat(read().sources("people"))
                .containsExactly(new SeedFolder.ItemSource(data, false));
    }
}
