package dev.stator.router.routing;

import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.AdminMessage.AdminCall;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Sends one request to the leading auto-admin. It tries the known leader first, and then each
 * storage node in turn. A change that may have been applied is never sent again.
 */
final class ControlPlaneCall implements PendingCall, CallAttempts.Owner {
    private final RouterCore core;
    private final AdminRequest request;
    private final Consumer<AdminResponse> receiver;

    private final List<NodeId> tried = new ArrayList<>();
    private int redirects;
    private int waits;
    private boolean inFlight;
    private boolean ended;
    private boolean isOneRound;

    ControlPlaneCall(RouterCore core, AdminRequest request, Consumer<AdminResponse> receiver) {
        this.core = core;
        this.request = request;
        this.receiver = receiver;
    }

    private boolean onlyReads() {
        return request instanceof AdminRequest.DescribeRecovery
                || (request instanceof AdminRequest.RestoreCluster restore
                        && restore.begin().isEmpty())
                || isAnsweredAtOnce();
    }

    private boolean isAnsweredAtOnce() {
        return request instanceof AdminRequest.ReadOnly;
    }

    /** Gives up when each node was asked once. */
    void startOneRound() {
        isOneRound = true;
        start();
    }

    void start() {
        tried.clear();
        redirects = 0;
        callNext();
    }

    private void callNext() {
        Optional<NodeId> leader = core.adminLeader();
        if (leader.isPresent() && !tried.contains(leader.get())) {
            call(leader.get());
            return;
        }
        for (ClusterNode node : core.storageNodes()) {
            if (!tried.contains(node.node())) {
                call(node.node());
                return;
            }
        }
        if (isOneRound) {
            expire();
            return;
        }
        core.backOff(
                waits++,
                () -> {
                    if (!ended) {
                        start();
                    }
                });
    }

    private void call(NodeId target) {
        tried.add(target);
        inFlight = true;
        long callId = core.adminAttempts(!isAnsweredAtOnce()).begin(target, this, core.nowNanos());
        core.send(new Envelope(core.self(), Address.admin(target), new AdminCall(callId, request)));
    }

    /** Handles an auto-admin's answer. */
    void answered(NodeId from, AdminResponse response) {
        inFlight = false;
        if (ended) {
            return;
        }
        if (!(response instanceof AdminResponse.NotLeader(Optional<NodeId> leader))) {
            core.noteAdminLeader(Optional.of(from));
            end(response);
        } else if (leader.isPresent()
                && !tried.contains(leader.get())
                && redirects++ < RouterLimits.MAX_REDIRECTS) {
            core.noteAdminLeader(leader);
            call(leader.get());
        } else {
            forgetLeader(from);
            callNext();
        }
    }

    @Override
    public void unanswered(NodeId node, boolean certainlyLost) {
        inFlight = false;
        forgetLeader(node);
        if (ended) {
            return;
        }
        if (onlyReads() || certainlyLost) {
            callNext();
        } else {
            end(new AdminResponse.Failed(RouterErrors.CONTROL_PLANE_OUTCOME_UNKNOWN));
        }
    }

    private void forgetLeader(NodeId node) {
        if (core.adminLeader().equals(Optional.of(node))) {
            core.noteAdminLeader(Optional.empty());
        }
    }

    private void end(AdminResponse response) {
        ended = true;
        if (request instanceof AdminRequest.DeleteTable
                && response instanceof AdminResponse.Table deleted) {
            core.metadataCache().invalidate(deleted.table());
        }
        receiver.accept(response);
    }

    @Override
    public void expire() {
        if (!ended) {
            boolean unknown = inFlight && !onlyReads();
            end(
                    new AdminResponse.Failed(
                            unknown
                                    ? RouterErrors.CONTROL_PLANE_OUTCOME_UNKNOWN
                                    : RouterErrors.NO_CONTROL_PLANE));
        }
    }
}
