package dev.stator.tools.copy;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.interchange.json.Json;
import dev.stator.model.Item;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.KeySchema;
import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.client.Endpoint;
import dev.stator.tools.client.StreamCalls;
import dev.stator.tools.transfer.Pacer;
import dev.stator.tools.transfer.RefusedException;
import dev.stator.tools.transfer.RetryTimeout;
import dev.stator.tools.transfer.ServerAccess;
import dev.stator.tools.transfer.TableKeys;
import dev.stator.tools.transfer.TableScan;
import dev.stator.tools.transfer.TransferException;
import dev.stator.tools.transfer.WriteRequest;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One of the two tables, with its connections and its rates. Thread-safe once it is found. */
final class RemoteTable implements AutoCloseable {
    /** The keys that are read or written together. Their items may have 10 MB. */
    static final int CHUNK_KEYS = WriteRequest.BATCH_ITEMS_MAX;

    static final String NOT_FOUND = "ResourceNotFoundException";
    static final String UNKNOWN_OPERATION = "UnknownOperationException";

    private final String role;
    private final PairPlan.Side side;
    private final ClientLoop loop;
    private final ServerAccess server;
    private final RetryTimeout streamsTimeout;
    private final ClientPool tables;
    private final ClientPool streams;
    private final Pacer reads;

    /** DynamoDB allows an account ten calls of DescribeStream a second. */
    private final Pacer listings = new Pacer(4);

    private @Nullable Json found;
    private @Nullable TableKeys keys;

    /**
     * @param role "source" or "target"
     * @param outages see {@link RetryTimeout}
     */
    RemoteTable(
            String role, PairPlan.Side side, PairPlan plan, @Nullable Consumer<String> outages) {
        this.role = role;
        this.side = side;
        loop = new ClientLoop(side.caBundle());
        Consumer<String> named =
                outages == null ? null : text -> outages.accept("the " + role + ": " + text);
        server =
                new ServerAccess(
                        loop,
                        side.endpoint(),
                        side.credentials(),
                        new RetryTimeout(System::nanoTime, named));
        streamsTimeout = new RetryTimeout(System::nanoTime, named);
        ServerAccess ofStreams =
                new ServerAccess(loop, side.streams(), side.credentials(), streamsTimeout);
        tables = new ClientPool(server::client, plan.connections());
        streams = new ClientPool(ofStreams::client, plan.connections());
        reads = new Pacer(plan.readUnitsPerSecond());
    }

    String name() {
        return side.table();
    }

    Endpoint endpoint() {
        return side.endpoint();
    }

    ServerAccess server() {
        return server;
    }

    /** Records that an earlier run has read the stream, so that an outage is no wrong endpoint. */
    void expectStream() {
        streamsTimeout.answered();
    }

    /** Looks for the table; returns whether it exists. */
    boolean find() throws InterruptedException, TransferException {
        try {
            found = call("DescribeTable", request()).member("Table");
        } catch (RefusedException e) {
            if (e.errorType().equals(NOT_FOUND)) {
                return false;
            }
            throw failure("DescribeTable", e);
        }
        if (!found.member("KeySchema").hasValues()) {
            throw TransferException.ofAnswer(this + " is described without a key");
        }
        keys = TableKeys.read(name(), found);
        return true;
    }

    /** Looks for the table, which must exist. */
    void require() throws InterruptedException, TransferException {
        if (!find()) {
            throw new TransferException(this + " does not exist");
        }
    }

    /** Returns the description from when the table was found. */
    Json description() {
        return Objects.requireNonNull(found);
    }

    /** Returns the present description, of the same table that was found. */
    Json describe() throws InterruptedException, TransferException {
        Json now = ask("DescribeTable", request()).member("Table");
        if (!idOf(now).equals(id())) {
            throw new TransferException(this + " is no longer the table that it was at the start");
        }
        return now;
    }

    /** Tells the table from others of its name, whichever URL leads to it. */
    String id() {
        return idOf(description());
    }

    private static String idOf(Json description) {
        // Two Stators give their first tables the same TableId, and DynamoDB Local gives none.
        return Stream.of("TableName", "TableId", "CreationDateTime")
                .map(name -> description.member(name).text())
                .collect(Collectors.joining(" "));
    }

    /** Returns the region in the table's ARN; empty if it has none. */
    String region() {
        String[] parts = keys().arn().split(":", -1);
        return parts.length > 3 ? parts[3] : "";
    }

    TableKeys keys() {
        return Objects.requireNonNull(keys);
    }

    KeySchema schema() {
        return keys().schema();
    }

    /** Returns the attribute by which the table's items expire, if they do. */
    Optional<String> expiryAttribute() throws InterruptedException, TransferException {
        Json setting = askIfKnown("DescribeTimeToLive", request()).member("TimeToLiveDescription");
        String status = setting.member("TimeToLiveStatus").text();
        return Optional.of(setting.member("AttributeName").text())
                .filter(name -> !name.isEmpty() && !status.equals("DISABLED"));
    }

    /** Returns the earlier of the server's clock and this machine's, since either may be wrong. */
    InstantSource clock() throws InterruptedException, TransferException {
        try {
            return tables.use(client -> {
                client.call("DescribeTable", request().serialize().getBytes(UTF_8));
                client.succeeded();
                long startNanos = System.nanoTime();
                Instant now = Instant.now();
                Instant start =
                        client.lastServerTime().filter(now::isAfter).orElse(now).plusSeconds(1);
                return () -> start.plusNanos(System.nanoTime() - startNanos);
            });
        } catch (RefusedException e) {
            throw failure("DescribeTable", e);
        }
    }

    /** Returns the tags; none at a server that does not know of tags. */
    Map<String, String> tags() throws InterruptedException, TransferException {
        Map<String, String> tags = new TreeMap<>();
        Json token = Json.missing();
        do {
            Json page = askIfKnown("ListTagsOfResource", resource().with("NextToken", token));
            for (Json tag : page.member("Tags").list()) {
                tags.put(tag.member("Key").text(), tag.member("Value").text());
            }
            token = page.member("NextToken");
        } while (token.hasValues());
        return tags;
    }

    Json.Obj request() {
        return Json.object("TableName", name());
    }

    Json.Obj resource() {
        return Json.object("ResourceArn", keys().arn());
    }

    /** Calls an operation; the result is missing if the answer has no body. */
    Json call(String operation, Json request)
            throws RefusedException, InterruptedException, TransferException {
        return call(tables, operation, request.serialize());
    }

    private static Json call(ClientPool clients, String operation, String request)
            throws RefusedException, InterruptedException, TransferException {
        return clients.use(client -> {
            Json answer = client.call(operation, request.getBytes(UTF_8));
            client.succeeded();
            return answer;
        });
    }

    /** As {@link #call}, for an operation that a gateway may refuse with a page of its own. */
    Json callOptional(String operation, Json request)
            throws RefusedException, InterruptedException, TransferException {
        return tables.use(client -> {
            Json answer = client.callOptional(operation, request.serialize().getBytes(UTF_8));
            client.succeeded();
            return answer;
        });
    }

    /** Calls an operation that is to succeed. */
    Json ask(String operation, Json request) throws InterruptedException, TransferException {
        try {
            return call(operation, request);
        } catch (RefusedException e) {
            throw failure(operation, e);
        }
    }

    /** As {@link #ask}; the result is missing if the server does not have the operation. */
    private Json askIfKnown(String operation, Json request)
            throws InterruptedException, TransferException {
        try {
            return call(operation, request);
        } catch (RefusedException e) {
            if (e.errorType().equals(UNKNOWN_OPERATION)) {
                return Json.missing();
            }
            throw failure(operation, e);
        }
    }

    TransferException failure(String operation, RefusedException refusal) {
        return refusal.asFailure(operation + " of " + this);
    }

    TableScan scan() {
        return new TableScan(server, name(), true, reads);
    }

    /** Reads a chunk of items, strongly consistent. Those that do not exist are left out. */
    Map<PlacementKey, Item> get(Collection<Item> wanted)
            throws InterruptedException, TransferException {
        try {
            return tables.use(client -> BatchGet.all(wanted, keys(), client, reads));
        } catch (RefusedException e) {
            throw failure("BatchGetItem", e);
        }
    }

    /** Returns the calls of one of the table's streams. Several threads may use them. */
    StreamCalls<RefusedException, TransferException> stream(String arn) {
        return new StreamCalls<RefusedException, TransferException>(
                (operation, body) -> {
                    if (operation.endsWith("DescribeStream")) {
                        listings.acquire(1);
                    }
                    return call(streams, operation, body);
                },
                arn);
    }

    @Override
    public String toString() {
        return "the " + role + " (" + name() + " at " + side.endpoint().route() + ")";
    }

    @Override
    public void close() {
        loop.close();
    }
}
