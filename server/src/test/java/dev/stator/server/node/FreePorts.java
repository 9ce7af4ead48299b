package dev.stator.server.node;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Ports of the loopback interface for servers that know each other's before they listen. None is of
 * those that the system gives to connections: the first connections of one server could take the
 * port of another.
 */
final class FreePorts {
    private static final int FIRST = 20_000;
    private static final int COUNT = 10_000;

    private static final AtomicLong NEXT = new AtomicLong(ProcessHandle.current().pid() * 97);

    private FreePorts() {}

    static int next() throws IOException {
        int port;
        do {
            port = (int) (FIRST + NEXT.getAndIncrement() % COUNT);
        } while (!isFree(port));
        return port;
    }

    private static boolean isFree(int port) throws IOException {
        try (ServerSocket free =
                new ServerSocket(port, 1, InetAddress.getAllByName("127.0.0.1")[0])) {
            return free.isBound();
        } catch (BindException taken) {
            return false;
        }
    }
}
