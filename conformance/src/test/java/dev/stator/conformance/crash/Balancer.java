package dev.stator.conformance.crash;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * A load balancer that passes each new connection to the next node that was ready when last asked.
 */
final class Balancer implements AutoCloseable {
    private static final long PROBE_MILLIS = 1_000;

    private final ThreeProcesses cluster;
    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final ScheduledExecutorService prober = Executors.newSingleThreadScheduledExecutor();
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private volatile List<URI> ready;

    /** All nodes must be ready. */
    Balancer(ThreeProcesses cluster) throws IOException {
        this.cluster = cluster;
        ready = ThreeProcesses.NAMES.stream().map(cluster::endpoint).toList();
        var _ = prober.scheduleWithFixedDelay(this::probe, 0, PROBE_MILLIS, TimeUnit.MILLISECONDS);
        Thread.startVirtualThread(this::accept);
    }

    URI endpoint() {
        return URI.create("http://127.0.0.1:" + listener.getLocalPort());
    }

    private void probe() {
        List<URI> found = new ArrayList<>();
        try {
            for (String name : ThreeProcesses.NAMES) {
                if (cluster.status(name, "/ready") == 200) {
                    found.add(cluster.endpoint(name));
                }
            }
            ready = found.isEmpty() ? ready : found;
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private void accept() {
        for (int turn = 0; !listener.isClosed(); turn++) {
            try {
                Socket client = listener.accept();
                List<URI> nodes = ready;
                URI node = nodes.get(turn % nodes.size());
                Thread.startVirtualThread(() -> pass(client, node));
            } catch (IOException closed) {
                return;
            }
        }
    }

    private void pass(Socket client, URI node) {
        sockets.add(client);
        try (client;
                Socket server = new Socket(node.getHost(), node.getPort())) {
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
            Thread.startVirtualThread(() -> copy(client, server));
            copy(server, client);
        } catch (IOException refused) {
            // The client sees its connection closed, and fails.
        } finally {
            sockets.remove(client);
        }
    }

    private static void copy(Socket from, Socket to) {
        try (to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException closed) {
            // The other direction has ended first.
        }
    }

    @Override
    public void close() throws IOException {
        prober.shutdownNow();
        listener.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
