package dev.stator.core.autoadmin;

import dev.stator.core.autoadmin.context.AdminHost;
import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.core.wire.FeatureLevel;
import dev.stator.core.wire.MetadataMessage.GroupRoute;
import dev.stator.core.wire.NodeList;
import dev.stator.core.wire.ThrottlingMode;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The answers of a host in which the tests of auto-admin vary nothing. */
public interface PlainAdminHost extends AdminHost {
    @Override
    default void nodesKnown(NodeList nodes) {}

    @Override
    default ThrottlingMode configuredThrottling() {
        return ThrottlingMode.OFF;
    }

    @Override
    default void happened(String event) {}

    @Override
    default void groupChanged(GroupRoute before, GroupRoute after) {}

    @Override
    default int partitionsMax() {
        return 8_192;
    }

    @Override
    default void describe(AdminRequest.ToEachNode request, Consumer<AdminResponse> reply) {
        reply.accept(FeatureLevel.NO_HEALTH_YET);
    }

    @Override
    default boolean settlesAtOnce() {
        return false;
    }

    @Override
    default long incrementMillisMin() {
        return TimeUnit.MINUTES.toMillis(15);
    }
}
