package dev.stator.core.autoadmin.nodes;

import dev.stator.core.autoadmin.context.AdminContext;
import dev.stator.core.autoadmin.context.ClientTask;
import dev.stator.core.autoadmin.records.Commit;
import dev.stator.core.wire.AdminResponse;
import dev.stator.core.wire.NodeList;
import java.util.function.Consumer;

/** A change of the list of nodes. */
abstract class NodesTask extends ClientTask {
    NodesTask(AdminContext context, Consumer<AdminResponse> reply) {
        super(context, reply);
    }

    /** Returns the answer for the client, once the list of nodes is as requested. */
    AdminResponse response() {
        return new Occupancy(context()).describe();
    }

    /** Ends the task without changing the list. */
    final void endUnchanged() {
        endUnchanged(response());
    }

    /**
     * Writes the new list and ends the task, or decides again after a conflict.
     *
     * @param event describes the change in the journal
     */
    final void write(NodeList before, NodeList after, String event) {
        if (beginWriting()) {
            records()
                    .replace(
                            before,
                            after,
                            commit -> {
                                if (commit == Commit.DONE) {
                                    context().nodesChanged();
                                    context().journal().note(event);
                                    end(response());
                                } else {
                                    notCommitted(commit);
                                }
                            });
        }
    }
}
