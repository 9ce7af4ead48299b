package dev.stator.benchmarks.peers;

import dev.stator.tools.client.Credentials;
import dev.stator.tools.client.Endpoint;
import dev.stator.tools.load.BenchException;
import dev.stator.tools.load.Pacing;
import dev.stator.tools.load.RequestStats;
import dev.stator.tools.load.Workload;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.Map;

/** One process of {@code stator bare-server}: the least that HTTP and two syncs take here. */
final class BareServer implements OpenLoadTarget {
    private final Programs.Program program;
    private final MemberProcesses members;
    private final ApiLoad load;

    BareServer(Programs.Program program, MemberProcesses members, PeersPlan.Size size) {
        this.program = program;
        this.members = members;
        this.load =
                new ApiLoad(
                        List.of(
                                new Endpoint(
                                        "bare", URI.create("http://" + members.clientAddress(0)))),
                        new Credentials("any", "any", "us-east-1", "dynamodb"),
                        size);
    }

    @Override
    public void start() throws IOException, InterruptedException, BenchException {
        members.start(
                List.of(
                        program.path().toString(),
                        "bare-server",
                        "--port=" + members.clientPort(0),
                        "--log-dir=" + members.directory()),
                Map.of());
        members.await(
                "the bare server",
                () -> {
                    try (Socket socket =
                            new Socket(
                                    InetAddress.ofLiteral(MemberProcesses.HOST),
                                    members.clientPort(0))) {
                        return socket.isConnected();
                    }
                });
        load.connect();
    }

    @Override
    public String description() {
        return "one process that stores nothing; a write is synced to two of three files";
    }

    @Override
    public void load(long from, long to) {
        // It answers for every key.
    }

    @Override
    public RequestStats run(Workload workload, long keys, long nanos)
            throws InterruptedException, BenchException {
        return load.run(workload, keys, new Pacing.ClosedLoop(), nanos);
    }

    @Override
    public RequestStats offer(Workload workload, long keys, Pacing.OpenLoop rate, long nanos)
            throws InterruptedException, BenchException {
        return load.run(workload, keys, rate, nanos);
    }

    @Override
    public void close() {
        load.close();
    }
}
