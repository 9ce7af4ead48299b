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

/** Keeps this node's address, roles and rack up to date in the cluster's list of nodes. */
public record OwnEntry(
        ClusterNode place,
        KnownNodes nodes,
        IntSupplier featureLevel,
        BiConsumer<AdminRequest, Consumer<AdminResponse>> controlPlane) {
    private static final Logger LOG = LoggerFactory.getLogger(OwnEntry.class);
    private static final long LOOK_EVERY_MILLIS = 2_000;

    /** Checks the entry periodically until the result is closed. */
    public AutoCloseable startIn(EventLoop loop) {
        Future<?> looking =
                loop.scheduleWithFixedDelay(
                        this::look, LOOK_EVERY_MILLIS, LOOK_EVERY_MILLIS, TimeUnit.MILLISECONDS);
        return () -> looking.cancel(false);
    }

    private void look() {
        int level = featureLevel.getAsInt();
        ClusterNode wanted = level >= FeatureLevel.PLACEMENT ? place : place.inRack("");
        boolean isOutdated =
                nodes.current()
                        .find(place.node())
                        .filter(known -> !known.withDraining(false).equals(wanted))
                        .isPresent();
        if (isOutdated && level >= FeatureLevel.NODES_JOIN) {
            controlPlane.accept(new AdminRequest.AddNode(wanted), OwnEntry::answered);
        }
    }

    private static void answered(AdminResponse response) {
        if (response instanceof AdminResponse.Failed(ApiError.Validation(String reason))) {
            LOG.warn("the cluster does not take this node as it is: {}", reason);
        }
    }
}
