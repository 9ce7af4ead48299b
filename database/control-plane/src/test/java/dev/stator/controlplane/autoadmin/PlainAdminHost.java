package dev.stator.controlplane.autoadmin;

import dev.stator.controlplane.autoadmin.context.AdminHost;
import dev.stator.controlplane.autoadmin.context.ArchivePort;
import dev.stator.controlplane.autoadmin.context.OldArchivePort;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.jobs.JobWorker;
import dev.stator.protocol.messages.Compatibility;
import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.nodes.NodeUsage;
import dev.stator.protocol.speed.NodeSpeeds;
import dev.stator.protocol.throttling.ThrottlingMode;
import dev.stator.protocol.throttling.ThrottlingSetting;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A node without an archive or jobs, for tests that replace only some answers. */
public interface PlainAdminHost extends AdminHost {
    @Override
    default void nodesKnown(NodeList nodes) {}

    @Override
    default ThrottlingMode configuredThrottling() {
        return ThrottlingMode.OFF;
    }

    @Override
    default void logEvent(String event) {}

    @Override
    default void groupChanged(GroupRoute before, GroupRoute after) {}

    @Override
    default int partitionsMax() {
        return 8_192;
    }

    @Override
    default void describe(AdminRequest.ToEachNode request, Consumer<AdminResponse> reply) {
        reply.accept(Compatibility.NO_HEALTH_YET);
    }

    @Override
    default boolean dividesWork() {
        return false;
    }

    @Override
    default long jobPartBytesMin() {
        return 1;
    }

    @Override
    default boolean canFlushToNow() {
        return false;
    }

    @Override
    default Optional<String> region() {
        return Optional.empty();
    }

    @Override
    default long incrementMillisMin() {
        return TimeUnit.MINUTES.toMillis(15);
    }

    @Override
    default int offeredLevel() {
        return FeatureLevel.HIGHEST;
    }

    @Override
    default void levelInForce(int level) {}

    @Override
    default void throttlingKnown(ThrottlingSetting setting) {}

    @Override
    default int shardsOfEachTable() {
        return 1;
    }

    @Override
    default Optional<ArchivePort> archive() {
        return Optional.empty();
    }

    @Override
    default JobWorker jobWorker() {
        return JobWorker.NONE;
    }

    @Override
    default Optional<OldArchivePort> oldArchives() {
        return Optional.empty();
    }

    @Override
    default boolean hasBuckets() {
        return false;
    }

    @Override
    default NodeUsage usage() {
        return NodeUsage.NONE;
    }

    @Override
    default void tableChanged(TableDescriptor table) {}

    @Override
    default void tableForgotten(TableDescriptor table) {}

    @Override
    default boolean isInMemory() {
        return false;
    }

    @Override
    default long capacityUnits() {
        return Integer.MAX_VALUE;
    }

    @Override
    default void provisionedKnown(long units) {}

    @Override
    default NodeSpeeds speeds() {
        return NodeSpeeds.ALL_FAST;
    }
}
