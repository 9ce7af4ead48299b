package dev.stator.benchmarks.peers;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.mongodb.ErrorCategory;
import com.mongodb.MongoBulkWriteException;
import com.mongodb.MongoCommandException;
import com.mongodb.MongoException;
import com.mongodb.ReadConcern;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.InsertManyOptions;
import com.mongodb.client.model.ReplaceOptions;
import dev.stator.tools.load.BenchException;
import dev.stator.tools.load.BenchItems;
import dev.stator.tools.load.RequestStats;
import dev.stator.tools.load.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.Document;
import org.bson.RawBsonDocument;
import org.jspecify.annotations.Nullable;

/**
 * A replica set of three mongod. A write is acknowledged when a majority has it in its journal.
 * Each caller has a thread and a connection to the primary.
 *
 * <p>A consistent read has the read concern "majority" at the primary: it sees what is durable and
 * all acknowledged writes, unless the primary has been deposed and does not know it. That favours
 * MongoDB, since "linearizable" confirms each read with the secondaries.
 */
final class MongoCluster implements Database {
    private static final String SET = "bench";
    private static final String ID = "_id";
    private static final int BATCH_ITEMS_MAX = 1_000;
    private static final int BATCH_BYTES_MAX = 1 << 20;
    private static final int ALREADY_INITIALIZED = 23;
    private static final double MEBIBYTES_PER_GIBIBYTE = 1024;
    private static final ReplaceOptions UPSERT = new ReplaceOptions().upsert(true);
    private static final InsertManyOptions UNORDERED = new InsertManyOptions().ordered(false);

    private final Programs.Program program;
    private final MemberProcesses members;
    private final PeersPlan.Size size;
    private final int[] fieldBytes;
    private final int batchItems;

    private final BlockingCallers threads;
    private final Callers callers;
    private final MongoClient client;
    private final MongoCollection<BsonDocument> written;

    /** Documents that are read stay bytes, as the answers of Stator do. */
    private final MongoCollection<RawBsonDocument> consistent;

    private final MongoCollection<RawBsonDocument> eventual;

    MongoCluster(Programs.Program program, MemberProcesses members, PeersPlan.Size size) {
        this.program = program;
        this.members = members;
        this.size = size;
        this.fieldBytes = BenchItems.fieldSizesBytes(size.itemBytes());
        this.batchItems = Math.min(BATCH_ITEMS_MAX, BATCH_BYTES_MAX / size.itemBytes());
        String hosts =
                IntStream.range(0, MemberProcesses.COUNT)
                        .mapToObj(members::clientAddress)
                        .collect(Collectors.joining(","));
        // Retryable writes cost the server a record of each; the other systems keep none.
        this.client =
                MongoClients.create(
                        "mongodb://"
                                + hosts
                                + "/?replicaSet="
                                + SET
                                + "&w=majority&journal=true&retryWrites=false&retryReads=false"
                                + "&maxPoolSize="
                                + size.connections()
                                + "&socketTimeoutMS="
                                + TIMEOUT_MILLIS);
        this.written = client.getDatabase("bench").getCollection("items", BsonDocument.class);
        this.consistent =
                written.withDocumentClass(RawBsonDocument.class)
                        .withReadConcern(ReadConcern.MAJORITY);
        this.eventual = consistent.withReadConcern(ReadConcern.LOCAL);
        this.threads = new BlockingCallers(size.connections(), (_, request) -> errorOf(request));
        this.callers = new Callers(threads, size.connections());
    }

    @Override
    public void start() throws IOException, InterruptedException, BenchException {
        for (int member = 0; member < MemberProcesses.COUNT; member++) {
            members.start(
                    List.of(
                            program.path().toString(),
                            "--replSet=" + SET,
                            "--bind_ip=" + MemberProcesses.HOST,
                            "--port=" + members.clientPort(member),
                            "--dbpath=" + Files.createDirectories(members.dataDirectory(member)),
                            "--nounixsocket",
                            "--quiet",
                            "--wiredTigerCacheSizeGB="
                                    + size.memoryMebibytes() / MEBIBYTES_PER_GIBIBYTE,
                            "--setParameter=shutdownTimeoutMillisForSignaledShutdown=0"),
                    // The allocator keeps its default: with the caches per processor that
                    // GLIBC_TUNABLES enables, MongoDB 8.3 refuses to start on Linux 6.19 and later.
                    Map.of());
        }
        try (MongoClient first =
                MongoClients.create(
                        "mongodb://"
                                + members.clientAddress(0)
                                + "/?directConnection=true&serverSelectionTimeoutMS=1000")) {
            members.await("the replica set of MongoDB", () -> isFormed(first));
        }
    }

    /** Initiates the set where needed, and returns whether it has a primary and two secondaries. */
    private boolean isFormed(MongoClient first) throws IOException {
        List<Document> all =
                IntStream.range(0, MemberProcesses.COUNT)
                        .mapToObj(member ->
                                new Document(ID, member)
                                        .append("host", members.clientAddress(member)))
                        .toList();
        try {
            try {
                first.getDatabase("admin")
                        .runCommand(
                                new Document(
                                        "replSetInitiate",
                                        new Document(ID, SET).append("members", all)));
            } catch (MongoCommandException e) {
                if (e.getErrorCode() != ALREADY_INITIALIZED) {
                    throw e;
                }
            }
            return first
                    .getDatabase("admin")
                    .runCommand(new Document("replSetGetStatus", 1))
                    .getList("members", Document.class)
                    .stream()
                    .map(member -> member.getString("stateStr"))
                    .sorted()
                    .toList()
                    .equals(List.of("PRIMARY", "SECONDARY", "SECONDARY"));
        } catch (MongoException e) {
            throw new IOException(e);
        }
    }

    @Override
    public String description() {
        return program.version()
                + "; cache of "
                + size.memoryMebibytes()
                + " MiB a process; w=majority with journal;"
                + " read concern majority at the primary; batches of "
                + batchItems;
    }

    @Override
    public void load(long from, long to) throws InterruptedException, BenchException {
        callers.load(from, to, batchItems, Duration.ofMillis(2L * TIMEOUT_MILLIS));
    }

    @Override
    public RequestStats run(Workload workload, long keys, long nanos) throws InterruptedException {
        return callers.run(workload, keys, nanos);
    }

    /** Carries out a request; null if the answer is right. */
    private @Nullable String errorOf(Callers.Request request) {
        BsonDocument key = key(request.key());
        RandomGenerator random = ThreadLocalRandom.current();
        try {
            return switch (request.operation()) {
                case PUT -> {
                    written.replaceOne(key, item(request.key(), random), UPSERT);
                    yield null;
                }
                case UPDATE -> {
                    BsonDocument set =
                            new BsonDocument(
                                    "$set",
                                    new BsonDocument(
                                            BenchItems.field(0), text(fieldBytes[0], random)));
                    yield written.updateOne(key, set).getMatchedCount() == 1 ? null : "ItemMissing";
                }
                case GET_STRONG -> errorOfRead(consistent, key);
                case GET_EVENTUAL -> errorOfRead(eventual, key);
                case BATCH_WRITE -> {
                    written.insertMany(
                            LongStream.range(request.key(), request.key() + request.items())
                                    .mapToObj(index -> item(index, BenchItems.loadedValues(index)))
                                    .toList(),
                            UNORDERED);
                    yield null;
                }
                case QUERY, TRANSACT, PUT_INDEXED ->
                        throw new IllegalArgumentException("only Stator is asked for " + request);
            };
        } catch (MongoBulkWriteException e) {
            // A batch that is sent again finds items of its first attempt.
            boolean isWritten =
                    e.getWriteConcernError() == null
                            && e.getWriteErrors().stream()
                                    .allMatch(error ->
                                            error.getCategory() == ErrorCategory.DUPLICATE_KEY);
            return isWritten ? null : "BulkWriteError";
        } catch (MongoCommandException e) {
            return e.getErrorCodeName();
        } catch (MongoException | IllegalStateException e) {
            return e.getClass().getSimpleName();
        }
    }

    private @Nullable String errorOfRead(MongoCollection<RawBsonDocument> items, BsonDocument key) {
        RawBsonDocument found = items.find(key).first();
        if (found == null) {
            return "ItemMissing";
        }
        boolean isCorrect =
                key.getString(ID).equals(found.get(ID))
                        && found.getByteBuffer().remaining() >= size.itemBytes();
        return isCorrect ? null : "WrongItem";
    }

    private static BsonDocument key(long index) {
        return new BsonDocument(ID, new BsonString(BenchItems.key(index)));
    }

    private BsonDocument item(long index, RandomGenerator random) {
        BsonDocument item = key(index);
        for (int i = 0; i < fieldBytes.length; i++) {
            item.append(BenchItems.field(i), text(fieldBytes[i], random));
        }
        return item;
    }

    private BsonString text(int length, RandomGenerator random) {
        byte[] text = new byte[length];
        size.values().copy(random, text, 0, length);
        return new BsonString(new String(text, US_ASCII));
    }

    @Override
    public void close() {
        threads.close();
        client.close();
    }
}
