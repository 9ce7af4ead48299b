package dev.stator.tools.importexport;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.interchange.json.Json;
import dev.stator.interchange.json.JsonWriter;
import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.client.StreamCalls;
import dev.stator.tools.client.StreamCalls.Description;
import dev.stator.tools.client.StreamCalls.Shard;
import dev.stator.tools.transfer.RefusedException;
import dev.stator.tools.transfer.RetryingClient;
import dev.stator.tools.transfer.ServerAccess;
import dev.stator.tools.transfer.ShardLineage;
import dev.stator.tools.transfer.ShardListings;
import dev.stator.tools.transfer.TableKeys;
import dev.stator.tools.transfer.TransferException;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import tools.jackson.core.JsonGenerator;

/**
 * Follows the stream of a table: writes each record as one line of JSON, as GetRecords gives it, in
 * the order of its shard. A shard is read once its parent was read to its end.
 */
public final class Tail {
    /** The pause after reads that found nothing. DynamoDB allows five reads of a shard a second. */
    private static final int PAUSE_MILLIS = 250;

    /** A disabled stream has ended once no further shard has been listed for this long. */
    private static final Duration LAST_CHILDREN = Duration.ofMillis(750);

    private final TailPlan plan;
    private final PrintStream out;
    private final Consumer<String> notes;

    /** The shards that are being read, by their ids. */
    private final Map<String, TailedShard> readers = new LinkedHashMap<>();

    /**
     * @param notes receives warnings for the user
     */
    public Tail(TailPlan plan, PrintStream out, Consumer<String> notes) {
        this.plan = plan;
        this.out = out;
        this.notes = notes;
    }

    /**
     * Runs until the stream ends, as it does when it is disabled or the table deleted, or until the
     * output is closed.
     *
     * @throws TransferException if there is no stream, records are lost, or the server is down for
     *     long
     */
    public void run() throws InterruptedException, TransferException {
        try (ClientLoop loop = new ClientLoop(plan.caBundle());
                RetryingClient reading = streamsClient(loop);
                RetryingClient listing = streamsClient(loop)) {
            String arn = streamArn(loop);
            follow(stream(reading, arn), new ShardListings(() -> describe(stream(listing, arn))));
        } catch (RefusedException e) {
            throw e.asFailure("table " + plan.table());
        }
    }

    private RetryingClient streamsClient(ClientLoop loop) {
        return new ServerAccess(loop, plan.streams(), plan.credentials()).client();
    }

    private static StreamCalls<RefusedException, TransferException> stream(
            RetryingClient client, String arn) {
        return new StreamCalls<RefusedException, TransferException>(
                (operation, body) -> {
                    Json answer = client.call(operation, body.getBytes(UTF_8));
                    client.succeeded();
                    return answer;
                },
                arn);
    }

    private String streamArn(ClientLoop loop)
            throws InterruptedException, TransferException, RefusedException {
        try (RetryingClient client =
                new ServerAccess(loop, plan.endpoint(), plan.credentials()).client()) {
            Json table = TableKeys.describe(plan.table(), client);
            return TableKeys.streamArn(table, plan.table(), plan.endpoint());
        }
    }

    /** Lists the shards, once the stream is enabled. */
    private Description describe(StreamCalls<RefusedException, TransferException> stream)
            throws InterruptedException, TransferException {
        try {
            Description description = stream.describe();
            while (description.status().equals("ENABLING")) {
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
                description = stream.describe();
            }
            return description;
        } catch (RefusedException e) {
            throw e.asFailure("table " + plan.table());
        }
    }

    private void follow(
            StreamCalls<RefusedException, TransferException> stream, ShardListings listings)
            throws InterruptedException, TransferException, RefusedException {
        ShardLineage lineage = new ShardLineage(listings, Set.of(), Map.of(), LAST_CHILDREN);
        listings.poll();
        if (!plan.fromStart()) {
            listings.latest().parents().forEach(id -> lineage.finish(id, Instant.now()));
        }
        openNext(stream, lineage, plan.fromStart() ? Optional.empty() : Optional.of(Instant.now()));
        while (!out.checkError() && !lineage.hasEnded()) {
            int openBefore = readers.size();
            boolean mayHaveMore = readPages(lineage);
            boolean hasAnyEnded = readers.size() < openBefore;
            if (hasAnyEnded) {
                listings.hurry();
            }
            if (listings.poll() || hasAnyEnded) {
                openNext(stream, lineage, Optional.empty());
            } else if (!mayHaveMore) {
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            }
        }
    }

    /** Opens the shards whose turn has come: at their ends if {@code since} is given. */
    private void openNext(
            StreamCalls<RefusedException, TransferException> stream,
            ShardLineage lineage,
            Optional<Instant> since)
            throws InterruptedException, TransferException, RefusedException {
        for (Shard shard : lineage.openNext(Instant.now())) {
            boolean isSuccessor = lineage.endOf(shard.parentId()).isPresent();
            readers.put(shard.id(), new TailedShard(stream, shard.id(), since, isSuccessor, notes));
        }
    }

    /** Reads a page of each shard; returns whether any had records. */
    private boolean readPages(ShardLineage lineage)
            throws InterruptedException, TransferException, RefusedException {
        boolean found = false;
        for (Map.Entry<String, TailedShard> shard : List.copyOf(readers.entrySet())) {
            TailedShard reader = shard.getValue();
            List<Json> records = reader.next();
            print(records);
            found |= !records.isEmpty() || reader.isSkipping();
            if (reader.hasEnded()) {
                lineage.finish(shard.getKey(), Instant.now());
                readers.remove(shard.getKey());
            }
        }
        return found;
    }

    private void print(List<Json> records) {
        ByteArrayOutputStream lines = new ByteArrayOutputStream();
        for (Json record : records) {
            try (JsonGenerator json = JsonWriter.to(lines)) {
                JsonWriter.writeDocument(record.document(), json);
            }
            lines.write('\n');
        }
        out.write(lines.toByteArray(), 0, lines.size());
    }
}
