package dev.stator.server.startup.launch;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Finds loopback ports for servers that must know each other's ports before they listen. They lie
 * outside the ephemeral range, where an outgoing connection of one server could take the port of
 * another.
 */
public final class FreePorts {
    private static final int FIRST = 20_000;
    private static final int COUNT = 10_000;

    private static final AtomicLong NEXT = new AtomicLong(ProcessHandle.current().pid() * 97);

    private FreePorts() {}

    public static int next() throws IOException {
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
