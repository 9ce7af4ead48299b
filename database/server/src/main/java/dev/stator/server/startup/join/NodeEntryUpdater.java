package dev.stator.server.startup.join;

import dev.stator.bootstrap.join.KnownNodes;
import dev.stator.model.error.ApiError;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.nodes.ClusterNode;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps this node's addresses, roles and rack up to date in the cluster's list of nodes. */
public record NodeEntryUpdater(
        ClusterNode self,
        KnownNodes nodes,
        IntSupplier featureLevel,
        BiConsumer<AdminRequest, Consumer<AdminResponse>> controlPlane) {
    private static final Logger LOG = LoggerFactory.getLogger(NodeEntryUpdater.class);
    private static final long CHECK_INTERVAL_MILLIS = 2_000;

    /** Checks the entry periodically until the result is closed. */
    public AutoCloseable startIn(EventLoop loop) {
        Future<?> checks =
                loop.scheduleWithFixedDelay(
                        this::check,
                        CHECK_INTERVAL_MILLIS,
                        CHECK_INTERVAL_MILLIS,
                        TimeUnit.MILLISECONDS);
        return () -> checks.cancel(false);
    }

    private void check() {
        int level = featureLevel.getAsInt();
        ClusterNode wanted =
                self.inRack(level >= FeatureLevel.PLACEMENT ? self.rack() : "")
                        .withClientUrl(level >= FeatureLevel.CLIENT_URLS ? self.clientUrl() : "");
        boolean isOutdated =
                nodes.current()
                        .find(self.node())
                        .filter(known -> !known.withDraining(false).equals(wanted))
                        .isPresent();
        if (isOutdated && level >= FeatureLevel.NODES_JOIN) {
            controlPlane.accept(new AdminRequest.AddNode(wanted), NodeEntryUpdater::onResponse);
        }
    }

    private static void onResponse(AdminResponse response) {
        if (response instanceof AdminResponse.Failed(ApiError.Validation(String reason))) {
            LOG.warn("the cluster does not take this node as it is: {}", reason);
        }
    }
}
