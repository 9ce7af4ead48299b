package dev.stator.core.autoadmin;

import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.core.wire.NodeList;
import java.util.function.Consumer;

/** A change of the list of nodes. */
abstract class NodesTask extends ClientTask {
    NodesTask(AdminContext context, Consumer<AdminResponse> reply) {
        super(context, reply);
    }

    /** The answer, once the list is as it is to be. */
    AdminResponse response() {
        return new Occupancy(context()).describe();
    }

    /** Ends with the list as it is. */
    final void endUnchanged() {
        endUnchanged(response());
    }

    /**
     * Ends with another list, or decides anew.
     *
     * @param event what that means, for operators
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
