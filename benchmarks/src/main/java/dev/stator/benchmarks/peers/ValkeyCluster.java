package dev.stator.benchmarks.peers;

import dev.stator.tools.load.BenchException;
import dev.stator.tools.load.BenchItems;
import dev.stator.tools.load.RequestStats;
import dev.stator.tools.load.Workload;
import io.valkey.Jedis;
import io.valkey.Pipeline;
import io.valkey.Response;
import io.valkey.exceptions.JedisException;
import io.valkey.util.KeyValue;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A primary and two replicas of Valkey. Each write is sent together with WAITAOF, which returns
 * when the primary and one replica have synced it. Each caller has a thread and a connection.
 *
 * <p>Valkey is a ceiling, and no equal: it keeps all data in memory, a read may see what is not
 * synced, and a failover can lose writes.
 */
final class ValkeyCluster implements Database {
    private static final int BATCH_ITEMS = 25;

    /** What an item takes in memory beside its value, with the allocator's rounding. */
    private static final int ITEM_OVERHEAD_BYTES = 200;

    private final Programs.Program program;
    private final MemberProcesses members;
    private final PeersPlan.Size size;
    private final ItemValues values;
    private final List<Jedis> connections = new ArrayList<>();
    private final BlockingCallers threads;
    private final Callers callers;

    ValkeyCluster(Programs.Program program, MemberProcesses members, PeersPlan.Size size) {
        this.program = program;
        this.members = members;
        this.size = size;
        this.values = new ItemValues(size);
        this.threads = new BlockingCallers(size.connections(), this::errorOf);
        this.callers = new Callers(threads, size.connections());
    }

    @Override
    public void start() throws IOException, InterruptedException, BenchException {
        for (int member = 0; member < MemberProcesses.COUNT; member++) {
            List<String> command = new ArrayList<>(List.of(program.path().toString()));
            command.addAll(List.of("--bind", MemberProcesses.HOST));
            command.addAll(List.of("--port", Integer.toString(members.clientPort(member))));
            command.addAll(
                    List.of(
                            "--dir",
                            Files.createDirectories(members.dataDirectory(member)).toString()));
            command.addAll(List.of("--appendonly", "yes", "--appendfsync", "always", "--save", ""));
            if (member > 0) {
                command.addAll(
                        List.of(
                                "--replicaof",
                                MemberProcesses.HOST,
                                Integer.toString(members.clientPort(0))));
            }
            members.start(command, Map.of());
        }
        members.await("the replicas of Valkey", this::hasReplicas);
        while (connections.size() < size.connections()) {
            connections.add(connect());
        }
    }

    private Jedis connect() {
        return new Jedis(MemberProcesses.HOST, members.clientPort(0), TIMEOUT_MILLIS);
    }

    private boolean hasReplicas() throws IOException {
        try (Jedis primary = connect()) {
            return primary.info("replication")
                            .lines()
                            .filter(line -> line.contains("state=online"))
                            .count()
                    == MemberProcesses.COUNT - 1;
        } catch (JedisException e) {
            throw new IOException(e);
        }
    }

    @Override
    public String description() {
        return program.version()
                + "; all in memory; appendfsync always, and WAITAOF 1 1 with each write; batches of "
                + BATCH_ITEMS;
    }

    @Override
    public void load(long from, long to) throws InterruptedException, BenchException {
        if (to * (size.itemBytes() + ITEM_OVERHEAD_BYTES) > (long) size.memoryMebibytes() << 20) {
            throw new BenchException("it keeps all items in memory, and they exceed --memory");
        }
        callers.load(from, to, BATCH_ITEMS, Duration.ofMillis(2L * TIMEOUT_MILLIS));
    }

    @Override
    public RequestStats run(Workload workload, long keys, long nanos) throws InterruptedException {
        return callers.run(workload, keys, nanos);
    }

    private @Nullable String errorOf(int caller, Callers.Request request) {
        Jedis connection = connections.get(caller);
        byte[] key = ItemValues.key(request.key());
        RandomGenerator random = ThreadLocalRandom.current();
        try {
            return switch (request.operation()) {
                case GET_STRONG, GET_EVENTUAL -> values.errorOf(request.key(), connection.get(key));
                case PUT ->
                        errorOfWrite(
                                connection, to -> to.set(key, values.item(request.key(), random)));
                case UPDATE ->
                        errorOfWrite(
                                connection,
                                to -> to.setrange(key, key.length, values.firstField(random)));
                case BATCH_WRITE -> errorOfWrite(connection, to -> to.mset(keysAndValues(request)));
                case QUERY, TRANSACT, PUT_INDEXED ->
                        throw new IllegalArgumentException("only Stator is asked for " + request);
            };
        } catch (JedisException e) {
            return e.getClass().getSimpleName();
        }
    }

    private byte[][] keysAndValues(Callers.Request batch) {
        byte[][] all = new byte[2 * batch.items()][];
        for (int i = 0; i < batch.items(); i++) {
            long index = batch.key() + i;
            all[2 * i] = ItemValues.key(index);
            all[2 * i + 1] = values.item(index, BenchItems.loadedValues(index));
        }
        return all;
    }

    private static @Nullable String errorOfWrite(
            Jedis connection, Function<Pipeline, Response<?>> write) {
        try (Pipeline pipeline = connection.pipelined()) {
            Response<?> written = write.apply(pipeline);
            Response<KeyValue<Long, Long>> synced = pipeline.waitAOF(1, 1, TIMEOUT_MILLIS / 2);
            pipeline.sync();
            var _ = written.get(); // It throws the write's error.
            return synced.get().getKey() >= 1 && synced.get().getValue() >= 1 ? null : "NotSynced";
        }
    }

    @Override
    public void close() {
        threads.close();
        connections.forEach(Jedis::close);
    }
}
