package dev.stator.tools.importexport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.stator.tools.client.Credentials;
import dev.stator.tools.client.Endpoint;
import dev.stator.tools.transfer.TransferException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What is printed of a stream whose first shard was closed and has a child. */
@Tag("slow")
class TailTest {
    private static final String CLOSED =
            "{'ShardId':'one','SequenceNumberRange':{'StartingSequenceNumber':'1','EndingSequenceNumber':'2'}}";
    private static final String CHILD =
            "{'ShardId':'two','ParentShardId':'one','SequenceNumberRange':{'StartingSequenceNumber':'3'}}";

    private final List<String> requests = Collections.synchronizedList(new ArrayList<>());
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private HttpServer server;

    /** How often the stream is still being enabled, and an iterator has expired. */
    private int enabling;

    private int expired;
    private String expiring = "one-end";
    private String refusal = "ExpiredIteratorException";

    /** How often the child is still left out. */
    private int late;

    private String table = "{'StreamSpecification':{'StreamEnabled':true},'LatestStreamArn':'arn'}";

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private void answer(HttpExchange exchange) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        String target = exchange.getRequestHeaders().getFirst("X-Amz-Target");
        String operation = target.substring(target.indexOf('.') + 1);
        requests.add(operation + " " + body.replace('"', '\''));
        boolean isExpired =
                operation.equals("GetRecords") && body.contains(expiring) && expired-- > 0;
        byte[] answer =
                (isExpired ? "{'__type':'x#" + refusal + "'}" : answer(operation, body))
                        .replace('\'', '"')
                        .getBytes(UTF_8);
        exchange.sendResponseHeaders(isExpired ? 400 : 200, answer.length);
        exchange.getResponseBody().write(answer);
        exchange.close();
    }

    /** An iterator has the name of its shard; each shard has two pages. */
    private String answer(String operation, String body) {
        if (operation.equals("DescribeStream") && late-- > 0) {
            return "{'StreamDescription':{'StreamStatus':'ENABLED','Shards':[" + CLOSED + "]}}";
        }
        return switch (operation) {
            case "DescribeTable" -> "{'Table':" + table + "}";
            case "DescribeStream" ->
                    enabling-- > 0
                            ? "{'StreamDescription':{'StreamStatus':'ENABLING','Shards':[]}}"
                            : body.contains("ExclusiveStartShardId")
                                    ? "{'StreamDescription':{'StreamStatus':'DISABLED','Shards':["
                                            + CHILD
                                            + "]}}"
                                    : "{'StreamDescription':{'StreamStatus':'DISABLED','Shards':["
                                            + CLOSED
                                            + "],'LastEvaluatedShardId':'one'}}";
            case "GetShardIterator" ->
                    "{'ShardIterator':'" + (body.contains("two") ? "two" : "one") + "'}";
            default -> {
                String shard = body.contains("two") ? "two" : "one";
                yield body.contains("end")
                        ? "{'Records':[]}"
                        : ("{'Records':[{'eventID':'%s','n':1.50,'dynamodb':{'SequenceNumber':'7'}}],"
                                        + "'NextShardIterator':'%s-end'}")
                                .formatted(shard, shard);
            }
        };
    }

    private static String record(String shard) {
        return "{\"eventID\":\"" + shard + "\",\"n\":1.5,\"dynamodb\":{\"SequenceNumber\":\"7\"}}";
    }

    private void tail(boolean fromStart) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        TailPlan plan =
                new TailPlan(
                        "orders",
                        fromStart,
                        new Endpoint("server", uri),
                        new Endpoint("streams", uri),
                        new Credentials("any", "any", "us-east-1", "dynamodb"),
                        null);
        new Tail(plan, new PrintStream(out, false, UTF_8), _ -> {}).run();
    }

    @Test
    void aShardIsReadAfterItsParent() throws Exception {
        tail(true);

        assertThat(out.toString(UTF_8).lines()).containsExactly(record("one"), record("two"));
        assertThat(requests).filteredOn(request -> request.contains("LATEST")).isEmpty();
    }

    @Test
    void onlyWhatComesIsPrinted() throws Exception {
        tail(false);

        assertThat(out.toString(UTF_8).lines()).containsExactly(record("two"));
        assertThat(requests)
                .filteredOn(request -> request.startsWith("GetShardIterator"))
                .singleElement()
                .asString()
                .contains("'ShardIteratorType':'LATEST'");
    }

    @Test
    void aStreamThatIsBeingEnabledIsWaitedFor() throws Exception {
        enabling = 2;
        tail(true);

        assertThat(out.toString(UTF_8).lines()).containsExactly(record("one"), record("two"));
    }

    @Test
    void itGoesOnBehindTheLastRecordAfterAnIteratorHasExpired() throws Exception {
        expired = 1;
        tail(true);

        assertThat(out.toString(UTF_8).lines())
                .containsExactly(record("one"), record("one"), record("two"));
        assertThat(requests)
                .filteredOn(request -> request.contains("AFTER_SEQUENCE_NUMBER"))
                .singleElement()
                .asString()
                .contains("'SequenceNumber':'7'");
    }

    @Test
    void aChildThatIsListedLateIsWaitedFor() throws Exception {
        late = 4;
        tail(true);

        assertThat(out.toString(UTF_8).lines()).containsExactly(record("one"), record("two"));
    }

    @Test
    void aShardWithoutARecordIsBegunAgainAfterItsIteratorHasExpired() throws Exception {
        expiring = "two";
        expired = 1;
        tail(false);

        assertThat(out.toString(UTF_8).lines()).containsExactly(record("two"));
        assertThat(requests).filteredOn(request -> request.contains("TRIM_HORIZON")).hasSize(1);
    }

    @Test
    void lostFirstRecordsOfAChildAreReported() {
        expiring = "two";
        expired = 1;
        refusal = "TrimmedDataAccessException";

        assertThatThrownBy(() -> tail(true))
                .isInstanceOf(TransferException.class)
                .hasMessageContaining("records of two were trimmed before they were read");
    }

    @Test
    void itSaysHowToEnableAStream() {
        table = "{'TableName':'orders'}";

        assertThatThrownBy(() -> tail(false))
                .isInstanceOf(TransferException.class)
                .hasMessageContaining(
                        "table orders has no stream; enable one: aws dynamodb update-table"
                                + " --table-name orders --stream-specification"
                                + " StreamEnabled=true,StreamViewType=NEW_AND_OLD_IMAGES");
    }
}
