package dev.stator.controlplane.autoadmin.reports;

import dev.stator.controlplane.memds.MemDs;
import dev.stator.protocol.scheduling.TaskQueue;
import dev.stator.replication.NodeId;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Decides which nodes are down. The pushes of {@code MemDsFeed} are its heartbeats: every node gets
 * them, also one without MemDS. A node is down if its process is known to have stopped, or if it
 * has not answered for {@link #DOWN_AFTER_NANOS}.
 */
public final class FailureDetector {
    /**
     * After this long without contact, a MemDS node has stopped denying that unknown tables exist,
     * so no change has to wait for it. The extra quarter covers the largest clock drift that {@code
     * Timing} allows.
     */
    private static final long DOWN_AFTER_NANOS = MemDs.LEASE_NANOS * 5 / 4;

    /** Ticks that lie further apart show that auto-admin itself was paused. */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final class Contact {
        private long lastContactNanos;
        private boolean hasAnswered;
        private boolean stopped;

        /** The time since the last contact in which auto-admin sent no heartbeats. */
        private long pausedNanos;

        Contact(long nowNanos) {
            // The node may have answered the previous auto-admin until a moment ago.
            lastContactNanos = nowNanos;
        }
    }

    private final TaskQueue taskQueue;
    private final NavigableMap<NodeId, Contact> contacts = new TreeMap<>();

    private long tickedAtNanos;

    public FailureDetector(TaskQueue taskQueue) {
        this.tickedAtNanos = taskQueue.nowNanos();
        this.taskQueue = taskQueue;
    }

    /** Monitors exactly these nodes from now on. */
    public void monitor(Set<NodeId> nodes) {
        nodes.forEach(
                node -> contacts.computeIfAbsent(node, _ -> new Contact(taskQueue.nowNanos())));
        contacts.keySet().retainAll(nodes);
    }

    /**
     * Called whenever heartbeats may be sent. A takeover or a pause before it does not count
     * against any node.
     */
    public void tick() {
        long now = taskQueue.nowNanos();
        long pauseNanos = now - tickedAtNanos;
        tickedAtNanos = now;
        if (pauseNanos > PAUSE_NANOS) {
            contacts.values()
                    .forEach(contact ->
                            contact.pausedNanos +=
                                    Math.min(
                                            pauseNanos - PAUSE_NANOS / 2,
                                            now - contact.lastContactNanos));
        }
    }

    /** Records that the node has answered a heartbeat. */
    public void answered(NodeId node) {
        Contact contact = contacts.get(node);
        if (contact != null) {
            contact.stopped = false;
            contact.hasAnswered = true;
            contact.pausedNanos = 0;
            contact.lastContactNanos = taskQueue.nowNanos();
        }
    }

    /**
     * Records that the node's process does not run. The node is down until it answers again.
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

    /** Returns whether the node is down; false for a node that is not in the cluster. */
    public boolean isDown(NodeId node) {
        Contact contact = contacts.get(node);
        return contact != null
                && (contact.stopped
                        || taskQueue.nowNanos() - contact.lastContactNanos - contact.pausedNanos
                                >= DOWN_AFTER_NANOS);
    }

    /** Returns whether the node has answered after the given time. */
    public boolean hasAnsweredAfter(NodeId node, long nanos) {
        Contact contact = contacts.get(node);
        return contact != null && contact.hasAnswered && contact.lastContactNanos - nanos > 0;
    }
}
