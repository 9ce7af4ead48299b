package dev.stator.controlplane.autoadmin.reports;

import dev.stator.controlplane.memds.MemDs;
import dev.stator.protocol.scheduling.Agenda;
import dev.stator.replication.NodeId;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Decides which nodes are away. The pushes of {@code MemDsFeed} are its heartbeats: every node gets
 * them, also one without MemDS. A node is away if its process is known to have stopped, or if it
 * has not answered for {@link #SILENCE_NANOS}.
 */
public final class FailureDetector {
    /**
     * After so long a silence, a MemDS node has stopped denying that unknown tables exist, so no
     * change has to wait for it. The extra quarter covers the largest clock drift that {@code
     * Timing} allows.
     */
    private static final long SILENCE_NANOS = MemDs.DENIAL_NANOS * 5 / 4;

    /** Ticks that lie further apart show that auto-admin itself has been silent. */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final class Contact {
        private long answeredAtNanos;
        private boolean hasAnswered;
        private boolean stopped;

        /** The part of its silence in which it got no heartbeats. */
        private long excusedNanos;

        Contact(long nowNanos) {
            // The node may have answered the previous auto-admin until a moment ago.
            answeredAtNanos = nowNanos;
        }
    }

    private final Agenda agenda;
    private final NavigableMap<NodeId, Contact> contacts = new TreeMap<>();

    private long tickedAtNanos;

    public FailureDetector(Agenda agenda) {
        this.tickedAtNanos = agenda.nowNanos();
        this.agenda = agenda;
    }

    /** Watches exactly these nodes from now on. */
    public void watch(Set<NodeId> nodes) {
        nodes.forEach(node -> contacts.computeIfAbsent(node, _ -> new Contact(agenda.nowNanos())));
        contacts.keySet().retainAll(nodes);
    }

    /**
     * Called whenever heartbeats may be sent. A takeover or a pause before it makes no node away.
     */
    public void tick() {
        long now = agenda.nowNanos();
        long pauseNanos = now - tickedAtNanos;
        tickedAtNanos = now;
        if (pauseNanos > PAUSE_NANOS) {
            contacts.values()
                    .forEach(contact ->
                            contact.excusedNanos +=
                                    Math.min(
                                            pauseNanos - PAUSE_NANOS / 2,
                                            now - contact.answeredAtNanos));
        }
    }

    /** Records that the node has answered a heartbeat. */
    public void answered(NodeId node) {
        Contact contact = contacts.get(node);
        if (contact != null) {
            contact.stopped = false;
            contact.hasAnswered = true;
            contact.excusedNanos = 0;
            contact.answeredAtNanos = agenda.nowNanos();
        }
    }

    /**
     * Records that the node's process does not run. The node is away until it answers again.
     *
     * @return whether that was not known yet
     */
    public boolean stopped(NodeId node) {
        Contact contact = contacts.get(node);
        if (contact == null || contact.stopped) {
            return false;
        }
        contact.stopped = true;
        return true;
    }

    /** Returns whether the node is away; false for a node that is not in the cluster. */
    public boolean isAway(NodeId node) {
        Contact contact = contacts.get(node);
        return contact != null
                && (contact.stopped
                        || agenda.nowNanos() - contact.answeredAtNanos - contact.excusedNanos
                                >= SILENCE_NANOS);
    }

    /** Returns whether the node has answered after the given time. */
    public boolean hasAnsweredAfter(NodeId node, long nanos) {
        Contact contact = contacts.get(node);
        return contact != null && contact.hasAnswered && contact.answeredAtNanos - nanos > 0;
    }
}
