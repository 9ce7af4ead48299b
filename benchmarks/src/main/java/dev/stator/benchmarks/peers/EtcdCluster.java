package dev.stator.benchmarks.peers;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.stator.tools.load.BenchException;
import dev.stator.tools.load.BenchItems;
import dev.stator.tools.load.Operation;
import dev.stator.tools.load.RequestStats;
import dev.stator.tools.load.Workload;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Three members of etcd, which syncs each write on a majority. All callers share one HTTP/2
 * connection to the leader, as with etcd's own client. They use the gRPC stubs of jetcd on the
 * thread of the connection, which leaves the most processor time to the servers.
 *
 * <p>An item is one value. etcd cannot change part of it, so an update is a put without a read.
 */
final class EtcdCluster implements Database {
    /** The suggested maximum (etcd.io, "System limits"). */
    private static final long QUOTA_BYTES = 8L << 30;

    /** A transaction may have 128 operations and 1.5 MiB. */
    private static final int BATCH_ITEMS_MAX = 128;

    private static final int BATCH_BYTES_MAX = 1 << 20;
    private static final int STATUS_TIMEOUT_SECONDS = 2;

    private final Programs.Program program;
    private final MemberProcesses members;
    private final PeersPlan.Size size;
    private final int[] fieldBytes;
    private final int valueBytes;
    private final int batchItems;

    private final List<ManagedChannel> channels = new ArrayList<>();
    private final Callers callers;
    private volatile KVGrpc.KVStub leader;

    EtcdCluster(Programs.Program program, MemberProcesses members, PeersPlan.Size size) {
        this.program = program;
        this.members = members;
        this.size = size;
        this.fieldBytes = BenchItems.fieldSizesBytes(size.itemBytes());
        this.valueBytes =
                IntStream.of(fieldBytes).sum() + fieldBytes.length * BenchItems.field(0).length();
        this.batchItems = Math.min(BATCH_ITEMS_MAX, BATCH_BYTES_MAX / size.itemBytes());
        for (int member = 0; member < MemberProcesses.COUNT; member++) {
            InetSocketAddress address =
                    new InetSocketAddress(
                            InetAddress.ofLiteral(MemberProcesses.HOST),
                            members.clientPort(member));
            channels.add(
                    NettyChannelBuilder.forAddress(address)
                            .usePlaintext()
                            .directExecutor()
                            .disableRetry()
                            .build());
        }
        this.leader = KVGrpc.newStub(channels.getFirst());
        this.callers =
                new Callers((_, request, callback) -> send(request, callback), size.connections());
    }

    @Override
    public void start() throws IOException, InterruptedException, BenchException {
        for (int member = 0; member < MemberProcesses.COUNT; member++) {
            // Later versions have this faster list of free pages by default, and lack the flag.
            members.start(
                    command(member),
                    Map.of("ETCD_EXPERIMENTAL_BACKEND_BBOLT_FREELIST_TYPE", "map"));
        }
        members.await(
                "all members of etcd",
                () -> channels.stream().allMatch(each -> status(each).getLeader() != 0));
    }

    private List<String> command(int member) {
        String cluster =
                IntStream.range(0, MemberProcesses.COUNT)
                        .mapToObj(each ->
                                MemberProcesses.name(each) + "=http://" + members.peerAddress(each))
                        .collect(Collectors.joining(","));
        return List.of(
                program.path().toString(),
                "--name=" + MemberProcesses.name(member),
                "--data-dir=" + members.dataDirectory(member),
                "--initial-cluster=" + cluster,
                "--listen-client-urls=http://" + members.clientAddress(member),
                "--advertise-client-urls=http://" + members.clientAddress(member),
                "--listen-peer-urls=http://" + members.peerAddress(member),
                "--initial-advertise-peer-urls=http://" + members.peerAddress(member),
                "--quota-backend-bytes=" + QUOTA_BYTES,
                // Without compaction, old revisions fill the quota.
                "--auto-compaction-mode=periodic",
                "--auto-compaction-retention=5m",
                // The log since the last snapshot is in memory, and batches make its entries large.
                "--snapshot-count=10000",
                "--pre-vote=true",
                "--logger=zap",
                "--log-level=error");
    }

    /** Returns a member's status, or a status without a leader if it does not answer. */
    private static StatusResponse status(ManagedChannel channel) {
        try {
            channel.resetConnectBackoff();
            return MaintenanceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(STATUS_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .status(StatusRequest.getDefaultInstance());
        } catch (StatusRuntimeException e) {
            return StatusResponse.getDefaultInstance();
        }
    }

    private boolean findLeader() {
        for (ManagedChannel channel : channels) {
            StatusResponse status = status(channel);
            if (status.getLeader() != 0 && status.getLeader() == status.getHeader().getMemberId()) {
                leader = KVGrpc.newStub(channel);
                return true;
            }
        }
        return false;
    }

    @Override
    public String description() {
        return program.version()
                + "; quota of 8 GiB; linearizable reads at the leader; batches of "
                + batchItems;
    }

    @Override
    public void load(long from, long to) throws InterruptedException, BenchException {
        members.await("a leader of etcd", this::findLeader);
        callers.load(from, to, batchItems, Duration.ofMillis(2L * TIMEOUT_MILLIS));
    }

    @Override
    public RequestStats run(Workload workload, long keys, long nanos)
            throws InterruptedException, BenchException {
        members.await("a leader of etcd", this::findLeader);
        return callers.run(workload, keys, nanos);
    }

    private void send(Callers.Request request, Callers.Callback callback) {
        KVGrpc.KVStub stub = leader.withDeadlineAfter(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        switch (request.operation()) {
            case PUT, UPDATE ->
                    stub.put(
                            put(request.key(), ThreadLocalRandom.current()),
                            new ResponseObserver<>(callback, _ -> null));
            case GET_STRONG, GET_EVENTUAL -> {
                ByteString key = key(request.key());
                stub.range(
                        RangeRequest.newBuilder()
                                .setKey(key)
                                .setSerializable(request.operation() == Operation.GET_EVENTUAL)
                                .build(),
                        new ResponseObserver<>(callback, found -> errorOf(found, key)));
            }
            case BATCH_WRITE -> {
                TxnRequest.Builder batch = TxnRequest.newBuilder();
                for (long key = request.key(); key < request.key() + request.items(); key++) {
                    batch.addSuccess(
                            RequestOp.newBuilder()
                                    .setRequestPut(put(key, BenchItems.loadedValues(key))));
                }
                stub.txn(batch.build(), new ResponseObserver<>(callback, _ -> null));
            }
            case QUERY, TRANSACT, PUT_INDEXED ->
                    throw new IllegalArgumentException("only Stator is asked for " + request);
        }
    }

    private static ByteString key(long index) {
        return ByteString.copyFromUtf8(BenchItems.key(index));
    }

    /** The value has the names and values of the fields, one after the other. */
    private PutRequest put(long key, RandomGenerator random) {
        byte[] value = new byte[valueBytes];
        int offset = 0;
        for (int i = 0; i < fieldBytes.length; i++) {
            byte[] name = BenchItems.field(i).getBytes(US_ASCII);
            System.arraycopy(name, 0, value, offset, name.length);
            size.values().copy(random, value, offset + name.length, fieldBytes[i]);
            offset += name.length + fieldBytes[i];
        }
        return PutRequest.newBuilder()
                .setKey(key(key))
                .setValue(UnsafeByteOperations.unsafeWrap(value))
                .build();
    }

    private @Nullable String errorOf(RangeResponse found, ByteString key) {
        if (found.getKvsCount() == 0) {
            return "ItemMissing";
        }
        boolean isCorrect =
                found.getKvs(0).getKey().equals(key)
                        && found.getKvs(0).getValue().size() == valueBytes;
        return isCorrect ? null : "WrongItem";
    }

    /** Reports the outcome of a call when the call is complete. */
    private static final class ResponseObserver<T> implements StreamObserver<T> {
        private final Callers.Callback callback;
        private final Function<T, @Nullable String> check;
        private @Nullable String error = "NoAnswer";

        ResponseObserver(Callers.Callback callback, Function<T, @Nullable String> check) {
            this.callback = callback;
            this.check = check;
        }

        @Override
        public void onNext(T response) {
            error = check.apply(response);
        }

        @Override
        public void onError(Throwable failure) {
            // The descriptions of etcd are few and name the cause; those of gRPC differ each time.
            Status status = Status.fromThrowable(failure);
            String description = String.valueOf(status.getDescription());
            callback.complete(
                    description.startsWith("etcdserver:") ? description : status.getCode().name());
        }

        @Override
        public void onCompleted() {
            callback.complete(error);
        }
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
