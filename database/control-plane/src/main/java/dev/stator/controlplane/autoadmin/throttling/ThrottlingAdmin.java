package dev.stator.controlplane.autoadmin.throttling;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.context.ClientTask;
import dev.stator.controlplane.autoadmin.memds.MemDsFeed;
import dev.stator.controlplane.autoadmin.records.Commit;
import dev.stator.model.error.ApiException;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.admission.Throttling;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.ThrottlingMessage.PeaksSeen;
import dev.stator.protocol.messages.ThrottlingMessage.PushThrottling;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.throttling.ThrottlingChange;
import dev.stator.protocol.throttling.ThrottlingSetting;
import java.util.List;
import java.util.function.Consumer;

/**
 * Throttling during one term: stores the operators' setting, sends it to the nodes, and raises the
 * capacity of on-demand tables. The default setting is never sent, because every node knows it.
 */
public final class ThrottlingAdmin {
    /** Every node is sent the setting once in this many intervals of the MemDS feed. */
    private static final int TURNS = 5;

    private final AdminContext context;
    private final PeakTracker peaks;
    private long publishedVersion;
    private int turn;
    private long turnAtNanos;

    public ThrottlingAdmin(AdminContext context) {
        this.context = context;
        this.peaks = new PeakTracker(context);
        this.turnAtNanos = context.nowNanos();
    }

    public void request(AdminRequest.AboutThrottling request, Consumer<AdminResponse> reply) {
        switch (request) {
            case AdminRequest.DescribeThrottling _ -> context.answerAsLeader(this::describe, reply);
            case AdminRequest.ChangeThrottling(ThrottlingChange change) ->
                    context.submit(new SettingTask(change, reply), reply);
        }
    }

    private AdminResponse describe() {
        Throttling throttling = context.throttling();
        return throttling.isAvailable()
                ? new AdminResponse.ThrottlingInForce(throttling.mode(), throttling.setting())
                : new AdminResponse.Failed(FeatureLevel.NO_THROTTLING_YET);
    }

    public void onPeaks(PeaksSeen seen) {
        if (context.records().isLoaded()) {
            seen.peaks().forEach(peaks::observe);
        }
    }

    /** Sends the setting to all nodes if this term has not sent its version yet. */
    public void publish() {
        ThrottlingSetting setting = context.records().throttling();
        if (setting.version() > publishedVersion) {
            publishedVersion = setting.version();
            context.host().throttlingKnown(setting);
            context.records().nodes().nodes().forEach(this::sendTo);
        }
    }

    /** Resends the setting to nodes that have restarted or missed it, and follows the peaks. */
    public void tick() {
        if (turnAtNanos - context.nowNanos() > 0) {
            return;
        }
        turnAtNanos = context.nowNanos() + MemDsFeed.INTERVAL_NANOS;
        peaks.advance();
        if (publishedVersion > 0) {
            turn = (turn + 1) % TURNS;
            List<ClusterNode> nodes = context.records().nodes().nodes();
            for (int i = turn; i < nodes.size(); i += TURNS) {
                sendTo(nodes.get(i));
            }
        }
    }

    private void sendTo(ClusterNode node) {
        context.send(
                Address.admin(node.node()), new PushThrottling(context.records().throttling()));
    }

    /** Applies an operator's change to the stored setting. */
    private final class SettingTask extends ClientTask {
        private final ThrottlingChange change;

        SettingTask(ThrottlingChange change, Consumer<AdminResponse> reply) {
            super(ThrottlingAdmin.this.context, reply);
            this.change = change;
        }

        @Override
        public void start() {
            if (!context().throttling().isAvailable()) {
                fail(FeatureLevel.NO_THROTTLING_YET);
                return;
            }
            ThrottlingSetting before = records().throttling();
            ThrottlingSetting after;
            try {
                after = ThrottlingSettingRules.apply(before, change);
            } catch (ApiException e) {
                fail(e.error());
                return;
            }
            if (beginWriting()) {
                records().replace(before, after, this::written);
            }
        }

        private void written(Commit commit) {
            if (commit != Commit.DONE) {
                notCommitted(commit);
                return;
            }
            publish();
            context()
                    .eventLog()
                    .log(
                            "an operator has changed the setting of throttling; the mode is "
                                    + context().throttling().mode().word());
            end(describe());
        }
    }
}
