package dev.stator.simulator.entry;

import dev.stator.bootstrap.join.EntryPort.Reply;
import dev.stator.simulator.engine.Simulation;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Carries the handshakes and start check requests of starting nodes, each over a connection of its
 * own. A machine's address is its name.
 */
public final class HandshakeNetwork {
    private static final long CONNECT_NANOS_MAX = 1_000_000_000L;

    /** The links between the machines, with their faults. */
    public interface Links {
        boolean reaches(String from, String to);

        /** Runs the arrival later, not at all, or twice. */
        void carry(String from, String to, Runnable arrival);
    }

    /** A process that listens at an address. */
    interface Listener {
        void receive(byte[] message);

        void answer(byte[] request, Consumer<Reply> reply);
    }

    private final Simulation simulation;
    private final Links links;

    /** The listeners by address. The map is never iterated. */
    private final Map<String, Listener> listeners = new HashMap<>();

    public HandshakeNetwork(Simulation simulation, Links links) {
        this.simulation = simulation;
        this.links = links;
    }

    void listen(String address, Listener listener) {
        listeners.put(address, listener);
    }

    void close(String address) {
        listeners.remove(address);
    }

    void send(String from, String to, byte[] message) {
        links.carry(
                from,
                to,
                () -> {
                    Listener listener = listeners.get(to);
                    if (listener != null) {
                        listener.receive(message);
                    }
                });
    }

    /** Passes on one reply at most. */
    void ask(String from, String to, byte[] request, Consumer<Reply> then) {
        if (!links.reaches(from, to) || !links.reaches(to, from)) {
            simulation.after(
                    CONNECT_NANOS_MAX, () -> then.accept(new Reply.Unreachable("timed out")));
            return;
        }
        Consumer<Reply> once = new Once(then);
        Consumer<Reply> back = reply -> links.carry(to, from, () -> once.accept(reply));
        links.carry(
                from,
                to,
                () -> {
                    Listener listener = listeners.get(to);
                    if (listener == null) {
                        back.accept(new Reply.Unreachable("refused"));
                    } else {
                        listener.answer(request, back);
                    }
                });
    }

    private static final class Once implements Consumer<Reply> {
        private final Consumer<Reply> then;
        private boolean isDone;

        Once(Consumer<Reply> then) {
            this.then = then;
        }

        @Override
        public void accept(Reply reply) {
            if (!isDone) {
                isDone = true;
                then.accept(reply);
            }
        }
    }
}
