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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which tables and triggers a serverless.yml defines. */
class ServerlessFileTest {
    private static final String SERVICE =
            """
            service: {name: shop}
            provider: {name: aws, stage: "${opt:stage, 'test'}"}
            params: {default: {a: all, b: all}, test: {b: own}}
            stages: {test: {params: {c: fourth}}}
            custom:
              names: {test: picked, default: other}
              list: [first, second]
              file: ${file(config/${sls:stage}.json)}
              secret: ${ssm:/name}
              loop: x${self:custom.loop}
            """;
    private static final String TABLE =
            """
            resources:
              Resources:
                Logical:
                  Type: AWS::Serverless::SimpleTable
                  Properties:
                    TableName: %s
            """;

    @TempDir private Path seed;

    private final List<String> said = new ArrayList<>();

    private void write(String name, String text) throws IOException {
        Files.createDirectories(seed.resolve(name).resolveSibling(""));
        Files.writeString(seed.resolve(name), text);
    }

    private SeedFolder read(String more) throws IOException, SeedException {
        write("serverless.yml", SERVICE + more);
        return new SeedFolder(seed, List.of("us-east-1"), said::add);
    }

    private String named(String expression) throws IOException, SeedException {
        write("config/test.json", "{\"table\": \"${self:service}-json\"}");
        write("config/code.js", "");
        write(".env", "# names\nexport SEED_A = 'one' # remark\nSEED_B=two\n");
        write(".env.test", "SEED_B=staged # remark\r\n");
        return read(TABLE.formatted(expression)).tables().iterator().next().name();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    ${self:service}-${sls:stage}-${aws:region}                  | shop-test-us-east-1
                    ${opt:stage, self:provider.stage}.${opt:n, 5}               | test.5
                    ${self:custom.names.${sls:stage}, self:custom.names.default} | picked
                    ${self:custom.names.none, "${self:custom.list.1}-x"}        | second-x
                    ${env:SEED_NONE, ${self:custom.file.table}}                 | shop-json
                    ${file(./config/test.json):table}                           | shop-json
                    ${file(none.yml):table, 'preset'}                           | preset
                    ${env:SEED_A}-${env:SEED_B}                                 | one-staged
                    ${param:a}-${param:b}-${param:c}                            | all-own-fourth
                    !Sub ['${Part}-${sls:stage}', {Part: sub}]                  | sub-test
                    ${strToBool(${opt:on, 1})}                                  | true
                    """)
    void variablesAreResolved(String expression, String name) throws Exception {
        assertThat(named(expression)).isEqualTo(name);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    a-${opt:stage}                     | ${opt:stage} has no value
                    ${self:custom.secret, 'wrong'}     | only a deployment knows ssm:/name
                    ${file(config/code.js):a, 'wrong'} | only YAML and JSON
                    a-${self:custom.list}              | is no text
                    a-${self:service                   | is not closed
                    ${opt:stage, dev}                  | dev is no variable
                    ${env:SEED_NONE, null}             | named after its logical id
                    """)
    void theLogicalIdStandsInForANameThatIsNotKnown(String expression, String reason)
            throws Exception {
        assertThat(named(expression)).isEqualTo("Logical");
        assertThat(String.join("\n", said)).contains(reason);
    }

    @Test
    void includedFilesAreMergedAndAreNoTemplatesOfTheirOwn() throws Exception {
        write("tables.yml", TABLE.formatted("${sls:stage}-a").replace("resources:\n", ""));
        write("more/b.yml", "Type: AWS::Serverless::SimpleTable\nProperties: {TableName: bbb}");
        SeedFolder folder =
                read(
                        """
                        resources:
                          - ${file(tables.yml)}
                          - ${file(gone.yml)}
                          - Resources:
                              B: ${file(more/b.yml)}
                              C: ${file(gone.yml):C}
                              D: {Type: "AWS::DynamoDB::Table", Properties: "${ssm:d}"}
                          - extensions: {B: {Properties: {TableName: extended}}}
                        """);
        assertThat(folder.tables())
                .extracting(TableDefinition::name)
                .containsExactly("extended", "test-a");
        assertThat(String.join("\n", said))
                .contains(
                        "a part of resources is left out: ${file(gone.yml)} has no value",
                        "C is left out",
                        "D: the table is left out: only a deployment knows ssm:d")
                .doesNotContain("not used");
    }

    @Test
    void streamEventsAreTriggersWithTheFrameworksNamesAndDefaults() throws Exception {
        SeedFolder folder =
                read(
                        TABLE.formatted("people")
                                + """
                                functions:
                                  notify:
                                    events:
                                      - http: {path: "${self:custom.loop}"}
                                      - stream:
                                          arn: !GetAtt Logical.StreamArn
                                          batchWindow: 2
                                          functionResponseType: ReportBatchItemFailures
                                          filterPatterns: [{a: [{exists: true}, 5, "5", null]}]
                                  named:
                                    name: own
                                    events:
                                      - stream: arn:aws:dynamodb:r:1:table/people/stream/x
                                      - stream: arn:aws:kinesis:r:1:stream/x
                                  unfiltered:
                                    events:
                                      - stream:
                                          arn: !GetAtt Logical.StreamArn
                                          filterPatterns: [{a: ["${ssm:a}"]}]
                                """);
        assertThat(folder.triggers())
                .extracting(TriggerDefinition::name)
                .containsExactly("people to own", "people to shop-test-notify");
        assertThat(List.copyOf(folder.triggers()).getLast().members().toString().replace("\\", ""))
                .contains(
                        "\"BatchSize\":10",
                        "TRIM_HORIZON",
                        "\"MaximumBatchingWindowInSeconds\":2",
                        "[\"ReportBatchItemFailures\"]",
                        "{\"a\":[{\"exists\":true},5,\"5\",null]}");
        assertThat(String.join("\n", said))
                .contains("its source is no table of the seed", "only a deployment knows ssm:a");
    }

    @Test
    void servicesBeyondTheLimitsAreRefused() throws Exception {
        assertThatThrownBy(() -> named("${self:custom.loop}"))
                .hasMessageContaining("refers to itself");
        assertThatThrownBy(() -> named("${self:resources}"))
                .hasMessageContaining("refers to itself");
        StringBuilder doubling = new StringBuilder("v0: x\n");
        StringBuilder files = new StringBuilder();
        for (int i = 1; i < 40; i++) {
            doubling.append("v%d: ${self:v%d}${self:v%<d}\n".formatted(i, i - 1));
        }
        for (int i = 0; i <= 100; i++) {
            write("parts/" + i + ".yml", "a");
            files.append("${file(parts/" + i + ".yml)}");
        }
        assertThatThrownBy(() -> read(doubling + TABLE.formatted("${self:v39}")))
                .hasMessageContaining("more than 4 MB");
        assertThatThrownBy(() -> named(files.toString())).hasMessageContaining("100 files");
        write("parts/bad.yml", "a: b\nc: d: e");
        assertThatThrownBy(() -> named("${file(parts/bad.yml):a}"))
                .hasMessageContaining("bad.yml:2: not YAML");
    }

    @Test
    void aServiceWithoutTablesSaysSo() throws Exception {
        write("serverless.ts", "");
        assertThatThrownBy(() -> read("")).isInstanceOf(SeedException.class);
        assertThat(String.join("\n", said)).contains("defines no table", "'serverless print'");
    }
}
