package dev.stator.tools.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Carries what nodes of this machine send to each other, and can stop doing so, in each direction
 * by itself. Then nothing is refused and no connection ends: the other side is silent, and what is
 * under way arrives late.
 *
 * <p>Node {@code i} listens at 127.0.9.(i+1); node {@code j} reaches it at 127.0.(10+j).(i+1), at
 * the same port. At 127.0.0.1 a connection of anybody could take the port while a node is away.
 */
public final class CuttableNetwork implements AutoCloseable {
    private static final String NODES = "127.0.9.";
    private static final int FIRST_SENDER = 10;
    private static final int CONNECTIONS_WAITING_MAX = 64;
    private static final int CHUNK_BYTES = 64 << 10;

    /** How often a port that is free for a node may be taken at another address. */
    private static final int ATTEMPTS_MAX = 20;

    private final int nodes;
    private final int[] ports;
    private final boolean[][] cut;
    private final List<AutoCloseable> open = new ArrayList<>();
    private boolean closed;

    CuttableNetwork(int nodes) throws IOException {
        this.nodes = nodes;
        this.ports = new int[nodes];
        this.cut = new boolean[nodes][nodes];
        for (int node = 0; node < nodes; node++) {
            listenFor(node);
        }
    }

    /** Where a node listens. */
    static String address(int node) {
        return NODES + (node + 1);
    }

    /** Where a node finds another one, or itself. */
    static String address(int node, int from) {
        return node == from ? address(node) : "127.0." + (FIRST_SENDER + from) + "." + (node + 1);
    }

    int port(int node) {
        return ports[node];
    }

    static int freePort(int node) throws IOException {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(address(node), 0));
            return socket.getLocalPort();
        }
    }

    private void listenFor(int node) throws IOException {
        for (int attempt = 1; ; attempt++) {
            int port = freePort(node);
            List<ServerSocket> listeners = new ArrayList<>();
            try {
                for (int from = 0; from < nodes; from++) {
                    InetAddress address = InetAddress.getByName(address(node, from));
                    listeners.add(
                            from == node
                                    ? new ServerSocket()
                                    : new ServerSocket(port, CONNECTIONS_WAITING_MAX, address));
                }
            } catch (IOException e) {
                for (ServerSocket listener : listeners) {
                    listener.close();
                }
                if (attempt == ATTEMPTS_MAX) {
                    throw e;
                }
                continue;
            }
            ports[node] = port;
            for (int from = 0; from < nodes; from++) {
                ServerSocket listener = listeners.get(from);
                open.add(listener);
                if (from != node) {
                    int sender = from;
                    Thread.startVirtualThread(() -> accept(listener, sender, node));
                }
            }
            return;
        }
    }

    private void accept(ServerSocket listener, int from, int to) {
        while (true) {
            try {
                Socket near = listener.accept();
                Thread.startVirtualThread(() -> connect(near, from, to));
            } catch (IOException e) {
                return; // It was closed.
            }
        }
    }

    private void connect(Socket near, int from, int to) {
        Socket far = new Socket();
        if (!keep(near, far)) {
            return;
        }
        try {
            awaitWay(from, to);
            awaitWay(to, from);
            far.connect(new InetSocketAddress(address(to), ports[to]));
            near.setTcpNoDelay(true);
            far.setTcpNoDelay(true);
        } catch (IOException e) {
            end(near, far); // Nobody listens there: the sender finds its connection closed.
            return;
        }
        Thread.startVirtualThread(() -> carry(near, far, from, to));
        carry(far, near, to, from);
    }

    private void carry(Socket source, Socket target, int from, int to) {
        byte[] chunk = new byte[CHUNK_BYTES];
        try {
            InputStream in = source.getInputStream();
            OutputStream out = target.getOutputStream();
            for (int length = in.read(chunk); length >= 0; length = in.read(chunk)) {
                awaitWay(from, to);
                out.write(chunk, 0, length);
            }
        } catch (IOException e) {
            // One of the two has ended it, which the other one is told below.
        }
        awaitWay(from, to);
        end(source, target);
    }

    private synchronized boolean keep(Socket near, Socket far) {
        if (closed) {
            close(near);
            return false;
        }
        open.add(near);
        open.add(far);
        return true;
    }

    private synchronized void end(Socket near, Socket far) {
        open.remove(near);
        open.remove(far);
        close(near);
        close(far);
    }

    private static void close(AutoCloseable socket) {
        try {
            socket.close();
        } catch (Exception e) {
            throw new IllegalStateException("a socket that cannot be closed", e);
        }
    }

    private synchronized void awaitWay(int from, int to) {
        while (cut[from][to] && !closed) {
            try {
                wait();
            } catch (InterruptedException e) {
                throw new IllegalStateException("nobody interrupts these threads", e);
            }
        }
    }

    /** Lets nothing through any more from one node to another. */
    public synchronized void cut(int from, int to) {
        cut[from][to] = true;
    }

    /** Cuts a node off from all others, in both directions. */
    public synchronized void isolate(int node) {
        for (int other = 0; other < nodes; other++) {
            cut[node][other] = true;
            cut[other][node] = true;
        }
    }

    /** Lets everything through again. */
    synchronized void heal() {
        for (boolean[] ways : cut) {
            Arrays.fill(ways, false);
        }
        notifyAll();
    }

    @Override
    public synchronized void close() {
        closed = true;
        notifyAll();
        open.forEach(CuttableNetwork::close);
        open.clear();
    }
}
