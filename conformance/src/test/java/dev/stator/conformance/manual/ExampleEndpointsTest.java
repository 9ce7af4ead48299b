package dev.stator.conformance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No example that a reader pastes can reach AWS, except the marked ones on the page on moving. */
class ExampleEndpointsTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Path MOVING = ROOT.resolve("docs/use/moving.md");
    private static final String MARKER = "# reaches AWS";

    private static final Pattern SPAN = Pattern.compile("(?<!`)`([^`\n]+)`");

    /** Each match is a use of AWS's tools that must name an endpoint. */
    private static final List<Pattern> CLIENTS =
            Stream.of(
                            // A command of the CLI, up to the next one. "configure" is local.
                            "(?<![\\w./-])(?<!profile )aws +(?!configure)[a-z-][^\n;|&)]*",
                            "boto3\\S*\\.(client|resource)\\([^)]*",
                            "new (DynamoDB|DynamoDBStreams|S3)(Client)?\\([^)]*",
                            // A builder that is passed to a method gets its endpoint there.
                            "(?<!\\w\\()(DynamoDb|S3)\\w*Client\\.(builder|create)\\([^;]*",
                            "dynamodb\\.(New\\w*\\(|Options\\{).*",
                            "(?s)provider \"aws\".*",
                            "stator .*--archive[ =]s3://.*",
                            "(?s)\\A.*\\barchive: \"?s3://.*\n")
                    .map(Pattern::compile)
                    .toList();

    private static final Pattern ENDPOINT =
            Pattern.compile(
                    "--endpoint-url|--archive-endpoint|archiveEndpoint|endpoint_url|endpoint:"
                            + "|endpointOverride|endpoints \\{|EndpointResolver|BaseEndpoint");

    private static final Pattern AWS_ADDRESS =
            Pattern.compile("://\\S*\\.(amazonaws\\.com|aws)\\b");

    @Test
    void examplesNameAnEndpointOrAreMarked() throws IOException {
        List<String> reaching = new ArrayList<>();
        for (Path page : pages()) {
            for (String code : codeOf(Files.readString(page))) {
                if (reachesAws(code) && !(page.equals(MOVING) && code.startsWith(MARKER))) {
                    reaching.add(ROOT.relativize(page) + ": " + code);
                }
            }
        }
        assertThat(reaching).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Run `aws dynamodb list-tables`.",
                "```\naws --region us-east-1 s3 ls\n```",
                "    aws dynamodb list-tables",
                "1. ~~~sh\n   aws s3 ls --endpoint-url http://localhost:9000 && aws s3 ls\n   ~~~",
                "```\naws s3 ls --endpoint-url $(aws ssm get-parameter)\naws s3 ls\n```",
                "`alias ddb='aws dynamodb'`",
                "`boto3.resource(\"dynamodb\")`",
                "`new DynamoDBClient({})`",
                "`DynamoDbClient.create()`",
                "`dynamodb.NewFromConfig(config)`",
                "```\nprovider \"aws\" {\n}\n```",
                "`stator verify --archive s3://backups/stator`",
                "```\narchive: s3://backups/stator\n```",
                "`stator export --endpoint https://dynamodb.eu-west-1.amazonaws.com`"
            })
    void theCheckNotices(String page) {
        assertThat(codeOf(page)).anyMatch(ExampleEndpointsTest::reachesAws);
    }

    private static boolean reachesAws(String code) {
        String joined = code.replace("\\\n", " ");
        return AWS_ADDRESS.matcher(joined).find()
                || CLIENTS.stream()
                        .flatMap(client -> client.matcher(joined).results())
                        .anyMatch(use -> !ENDPOINT.matcher(use.group()).find());
    }

    private static List<String> codeOf(String page) {
        return Stream.concat(
                        CodeBlock.of(page).stream().map(CodeBlock::text),
                        SPAN.matcher(page).results().map(span -> span.group(1)))
                .toList();
    }

    private static List<Path> pages() throws IOException {
        List<Path> pages = new ArrayList<>(List.of(ROOT.resolve("packaging/README.txt")));
        addPages(ROOT, pages);
        assertThat(pages).contains(ROOT.resolve("README.md"), MOVING);
        return pages;
    }

    /** Leaves out the directories in which other tests create and delete files. */
    private static void addPages(Path directory, List<Path> pages) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.sorted().toList()) {
                String name = entry.getFileName().toString();
                if (name.endsWith(".md")) {
                    pages.add(entry);
                } else if (Files.isDirectory(entry) && !name.matches("\\..*|target|node_modules")) {
                    addPages(entry, pages);
                }
            }
        }
    }
}
