package dev.stator.controlplane.autoadmin.nodes;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.context.ClientTask;
import dev.stator.controlplane.autoadmin.records.Commit;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A change of the list of nodes. The MemDS of a node that leaves the list is emptied first: it gets
 * no pushes afterwards, and would deny new ones to the routers that still ask it.
 */
abstract class NodesTask extends ClientTask {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    NodesTask(AdminContext context, Consumer<AdminResponse> reply) {
        super(context, reply);
    }

    /** Returns the answer for the client, once the list of nodes is as requested. */
    AdminResponse response() {
        return new NodeOccupancy(context()).describe();
    }

    /** Ends the task without changing the list. */
    final void endUnchanged() {
        endUnchanged(response());
    }

    /**
     * Writes the new list and ends the task, or decides again after a conflict.
     *
     * @param event describes the change in the event log
     */
    final void write(NodeList before, NodeList after, String event) {
        if (!emptyRemoved(before, after)) {
            context().after(POLL_NANOS, () -> write(before, after, event));
        } else if (!beginWriting()) {
            resumePushes();
        } else {
            records()
                    .replace(
                            before,
                            after,
                            commit -> {
                                if (commit == Commit.DONE) {
                                    context().nodesChanged();
                                    context().eventLog().log(event);
                                    end(response());
                                } else {
                                    notCommitted(commit);
                                }
                            });
        }
    }

    /** Returns whether all nodes that leave the list have stopped denying that tables exist. */
    private boolean emptyRemoved(NodeList before, NodeList after) {
        boolean areEmpty = true;
        for (ClusterNode node : before.nodes()) {
            if (after.find(node.node()).isEmpty()) {
                areEmpty &= context().feed().clearNode(node.node());
            }
        }
        return areEmpty;
    }

    @Override
    protected final void end(AdminResponse response) {
        resumePushes();
        super.end(response);
    }

    /**
     * Resumes the pushes of tables to a node whose MemDS was emptied, but which stays in the list.
     */
    private void resumePushes() {
        context().feed().setNodes(records().nodes().nodes());
    }
}
