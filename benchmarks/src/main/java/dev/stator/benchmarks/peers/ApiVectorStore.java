package dev.stator.benchmarks.peers;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.interchange.json.Json;
import dev.stator.tools.client.BlockingClient;
import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.client.Credentials;
import dev.stator.tools.client.Endpoint;
import dev.stator.tools.load.BenchException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.stream.IntStream;

/** A durable {@code stator start} that checks signatures, or dynoxide in memory. */
final class ApiVectorStore implements VectorStore {
    private static final int BATCH_ITEMS = 25;
    private static final int BATCH_TRIES_MAX = 100;
    private static final int RETRY_MILLIS = 200;
    private static final int TIMEOUT_SECONDS = 300;

    /** This many vectors are written last, enough to reach every partition. */
    private static final int MARKERS = 100;

    private final boolean isStator;
    private final MemberProcesses members;
    private final Vectors data;
    private final String secret = UUID.randomUUID().toString();
    private final ClientLoop loop = new ClientLoop();
    private final List<BlockingClient> clients = new ArrayList<>();
    private final List<String> requests = new ArrayList<>();

    ApiVectorStore(boolean isStator, MemberProcesses members, Vectors data) {
        this.isStator = isStator;
        this.members = members;
        this.data = data;
        Endpoint endpoint = new Endpoint("api", URI.create("http://" + members.clientAddress(0)));
        Credentials credentials = new Credentials("BENCH", secret, "us-east-1", "dynamodb");
        for (int client = 0; client < CLIENTS; client++) {
            clients.add(new BlockingClient(loop, endpoint, credentials, TIMEOUT_SECONDS));
        }
        for (int query = 0; query < data.queries().length; query++) {
            requests.add(request(data.queries()[query], data.tenantOfQuery(query)));
        }
    }

    @Override
    public String load(Programs programs) throws IOException, InterruptedException, BenchException {
        Programs.Program program =
                isStator ? programs.of(SystemKind.STATOR, Optional.empty()) : programs.dynoxide();
        List<String> command = new ArrayList<>(List.of(program.path().toString()));
        if (isStator) {
            String keys = "credentials: [{accessKeyId: BENCH, secretAccessKey: " + secret + "}]";
            Path file = Files.writeString(members.directory().resolve("stator.yaml"), keys);
            command.addAll(
                    List.of("start", "--config=" + file, "--data-dir=" + members.dataDirectory(0)));
        }
        command.add("--port=" + members.clientPort(0));
        members.start(command, Map.of());
        createTable(clients.getFirst());
        int count = data.stored().length;
        int bulk = Math.max(0, count - MARKERS);
        Parallel.run(CLIENTS, i -> write(i, bulk * i / CLIENTS, bulk * (i + 1) / CLIENTS));
        write(0, bulk, count);
        if (isStator) { // dynoxide updates its index within the write.
            for (int id : IntStream.range(bulk, count).toArray()) {
                String own = request(data.stored()[id], id / data.perTenant());
                members.await(
                        "the index to find vector " + id,
                        () -> hits(0, own).stream().anyMatch(hit -> hit.id() == id));
            }
        }
        return program.version();
    }

    private void createTable(BlockingClient client)
            throws IOException, InterruptedException, BenchException {
        String table =
                """
                {"TableName":"vectors","BillingMode":"PAY_PER_REQUEST",
                 "KeySchema":[{"AttributeName":"id","KeyType":"HASH"}],
                 "AttributeDefinitions":[{"AttributeName":"id","AttributeType":"S"}%s],
                 "VectorIndexes":[{"IndexName":"near","VectorAttribute":{"AttributeName":"v"},"Dimensions":%d,
                  "DistanceFunction":"COSINE","Projection":{"ProjectionType":"KEYS_ONLY"}%s}]}\
                """
                        .formatted(
                                ifTenants(
                                        ",{\"AttributeName\":\"tenant\",\"AttributeType\":\"S\"}"),
                                data.dimensions(),
                                ifTenants(
                                        ",\"SearchSchema\":[{\"AttributeName\":\"tenant\",\"SearchSchemaElementType\":\"HASH\"}]"));
        members.await("the server", () -> client.ask("ListTables", "{}").isPresent());
        client.ask("CreateTable", table);
        members.await(
                "the table",
                () -> {
                    Json answer = client.ask("DescribeTable", "{\"TableName\":\"vectors\"}");
                    return answer.at("/Table/TableStatus").text().equals("ACTIVE");
                });
    }

    private void write(int client, int from, int to) throws IOException, InterruptedException {
        for (int first = from; first < to; first += BATCH_ITEMS) {
            StringJoiner batch = new StringJoiner(",", "{\"RequestItems\":{\"vectors\":[", "]}}");
            for (int id = first; id < Math.min(to, first + BATCH_ITEMS); id++) {
                batch.add(
                        "{\"PutRequest\":{\"Item\":{\"id\":{\"S\":\"%d\"},\"tenant\":{\"S\":\"%d\"},\"v\":{\"L\":%s}}}}"
                                .formatted(id, id / data.perTenant(), numbers(data.stored()[id])));
            }
            writeBatch(clients.get(client), batch.toString().getBytes(UTF_8));
        }
    }

    private static void writeBatch(BlockingClient client, byte[] batch)
            throws IOException, InterruptedException {
        for (int tries = 0; tries < BATCH_TRIES_MAX; tries++) {
            BlockingClient.Response answer = client.call("BatchWriteItem", batch);
            if (answer.isSuccess() && !answer.json().member("UnprocessedItems").hasValues()) {
                return;
            }
            if (answer.status() / 100 == 4 && !answer.isThrottled()) {
                throw new IOException("BatchWriteItem: " + answer.message());
            }
            Thread.sleep(RETRY_MILLIS);
        }
        throw new IOException("a batch is unwritten after " + BATCH_TRIES_MAX + " tries");
    }

    private String request(float[] vector, int tenant) {
        String condition =
                ",\"SearchConditionExpression\":\"tenant = :t\",\"ExpressionAttributeValues\":{\":t\":{\"S\":\"%d\"}}"
                        .formatted(tenant);
        return "{\"TableName\":\"vectors\",\"IndexName\":\"near\",\"TopK\":%d,\"SearchVector\":%s%s}"
                .formatted(Vectors.TOP_K, numbers(vector), ifTenants(condition));
    }

    private String ifTenants(String text) {
        return data.tenants() > 1 ? text : "";
    }

    private static String numbers(float[] vector) {
        StringBuilder text = new StringBuilder();
        for (float value : vector) {
            text.append(text.isEmpty() ? '[' : ',').append("{\"N\":\"").append(value).append("\"}");
        }
        return text.append(']').toString();
    }

    @Override
    public List<Vectors.Hit> search(int client, int query)
            throws IOException, InterruptedException {
        return hits(client, requests.get(query));
    }

    private List<Vectors.Hit> hits(int client, String request)
            throws IOException, InterruptedException {
        Json answer = clients.get(client).ask("SearchVectors", request);
        List<Vectors.Hit> hits = new ArrayList<>();
        if (answer.member("SearchResults") instanceof Json.Arr(List<Json> results)) {
            for (Json result : results) {
                int id = Integer.parseInt(result.at("/Item/id/S").text());
                hits.add(new Vectors.Hit(id, Double.parseDouble(result.member("Score").text())));
            }
        }
        return hits;
    }

    @Override
    public void close() {
        loop.close();
    }
}
