package dev.stator.server.startup.seed;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which triggers the files of a seed declare. */
class SeedTriggersTest {
    private static final String TEMPLATE =
            """
            Conditions:
              Never: !Equals [a, b]
              Loop: !Condition Loop
            Resources:
              Table: {Type: "AWS::Serverless::SimpleTable", Properties: {TableName: people}}
              Queue: {Type: "AWS::SQS::Queue"}
              Named: {Type: "AWS::Lambda::Function", Properties: {FunctionName: notify}}
              Unnamed: {Type: "AWS::Lambda::Function", Properties: {FunctionName: !Ref "AWS::StackName"}}
            """;
    private static final String MAPPING =
            """
              Mapping:
                Type: AWS::Lambda::EventSourceMapping
                Properties:
                  EventSourceArn: %s
                  FunctionName: %s
            """;

    @TempDir private Path seed;

    private final List<String> said = new ArrayList<>();

    private List<TriggerDefinition> read(String resources) throws IOException, SeedException {
        Files.writeString(seed.resolve("template.yaml"), TEMPLATE + resources);
        return List.copyOf(new SeedFolder(seed, List.of("us-east-1"), said::add).triggers());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    !GetAtt Table.StreamArn    | !Ref Named          | people to notify
                    !GetAtt [Table, StreamArn] | !GetAtt Named.Arn   | people to notify
                    !Sub ${Table.StreamArn}    | !Sub ${Unnamed.Arn} | people to Unnamed
                    arn:aws:dynamodb:r:1:table/other/stream/x | arn:aws:lambda:r:1:function:f:live | other to f:live
                    """)
    void aMappingNamesItsTableAndFunction(String source, String function, String name)
            throws Exception {
        assertThat(read(MAPPING.formatted(source, function)))
                .extracting(TriggerDefinition::name)
                .containsExactly(name);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    !GetAtt Queue.Arn       | f          | Never | its Condition is false
                    !GetAtt Queue.Arn       | f          | None  | its source is no table of the seed
                    !ImportValue stream     | f          | None  | a seed cannot resolve Fn::ImportValue
                    !GetAtt Table.StreamArn | !Ref Queue | None  | only a deployment knows Queue
                    !GetAtt Table.StreamArn | f          | Loop  | refers to itself
                    """)
    void aMappingThatIsNotUnderstoodStopsNoStart(
            String source, String function, String condition, String cause) throws Exception {
        assertThat(read(MAPPING.formatted(source, function) + "    Condition: " + condition))
                .isEmpty();
        assertThat(said)
                .anySatisfy(line ->
                        assertThat(line)
                                .contains(
                                        "template.yaml: Mapping: the trigger is left out", cause));
    }

    @Test
    void anEventOfAFunctionGetsTheTypesOfTheApi() throws Exception {
        List<TriggerDefinition> triggers =
                read(
                        """
                          Sam:
                            Type: AWS::Serverless::Function
                            Properties:
                              Events:
                                Http: {Type: Api}
                                Changes:
                                  Type: DynamoDB
                                  Properties:
                                    Stream: !GetAtt Table.StreamArn
                                    BatchSize: 10
                                    MaximumRecordAgeInSeconds: -1
                                    BisectBatchOnFunctionError: true
                                    KmsKeyArn: key
                                    DestinationConfig: {OnFailure: {Destination: !GetAtt Queue.Arn}}
                        """);

        assertThat(triggers).extracting(TriggerDefinition::name).containsExactly("people to Sam");
        assertThat(triggers.getFirst().members())
                .hasToString(
                        "{\"BatchSize\":10,\"MaximumRecordAgeInSeconds\":-1,\"BisectBatchOnFunctionError\":true}");
        assertThat(String.join("\n", said)).contains("no use for it: KmsKeyArn");
        assertThat(triggers.getFirst().queue()).contains("Queue");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    arn:aws:sqs:r:1:failed | arn:aws:sqs:r:1:failed
                    !Sub arn:aws:sqs:${AWS::Region}:${AWS::AccountId}:failed | failed
                    !Sub arn:aws:sqs:${AWS::Region}:${AWS::AccountId}:${AWS::StackName} |
                    arn:aws:sns:r:1:failed |
                    """)
    void aDestinationNamesAQueueOrIsLeftOutWithANote(String destination, @Nullable String queue)
            throws Exception {
        String config = "      DestinationConfig:\n        OnFailure:\n          Destination: ";
        TriggerDefinition trigger =
                read(MAPPING.formatted("!GetAtt Table.StreamArn", "f") + config + destination)
                        .getFirst();

        assertThat(trigger.queue().orElse(null)).isEqualTo(queue);
        assertThat(String.join("\n", said).contains("DestinationConfig is left out"))
                .isEqualTo(queue == null);
    }

    @Test
    void aFileThatIsAlmostARequestIsReported() throws Exception {
        Files.writeString(seed.resolve("comma.json"), "{\"EventSourceArn\": \"people\",\n}");
        Files.writeString(seed.resolve("short.json"), "{\"EventSourceArn\": \"people\"}");

        assertThat(read("")).isEmpty();
        assertThat(String.join("\n", said))
                .contains(
                        "comma.json:2: not JSON", "short.json: no trigger: it lacks FunctionName");
    }

    @Test
    void aRequestOverridesATemplateAndItemsAreNoRequest() throws Exception {
        String request = "{\"EventSourceArn\": \"people\", \"FunctionName\": \"notify\"}\n";
        Path trigger = Files.writeString(seed.resolve("people.trigger.json"), request);
        Path items = Files.writeString(seed.resolve("people.items.json"), request.repeat(2));

        assertThat(read(MAPPING.formatted("!GetAtt Table.StreamArn", "notify")))
                .extracting(TriggerDefinition::origin)
                .containsExactly(trigger.toString());
        assertThat(said).anyMatch(line -> line.endsWith("defines the same trigger"));
        assertThat(new SeedFolder(seed, List.of("us-east-1"), said::add).sources("people"))
                .containsExactly(new SeedFolder.ItemSource(items, false));
    }
}
