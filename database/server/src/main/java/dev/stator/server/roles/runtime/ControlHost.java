package dev.stator.server.roles.runtime;

import dev.stator.controlplane.autoadmin.context.AdminHost;
import dev.stator.controlplane.autoadmin.context.ArchivePort;
import dev.stator.controlplane.autoadmin.context.OldArchivePort;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.jobs.JobWorker;
import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.nodes.NodeUsage;
import dev.stator.protocol.speed.NodeSpeeds;
import dev.stator.protocol.throttling.ThrottlingMode;
import dev.stator.protocol.throttling.ThrottlingSetting;
import dev.stator.server.config.JavaProperty;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The services that a process provides to its auto-admin. */
record ControlHost(
        ClusterContext clusterContext,
        KnownThrottling throttling,
        UsageGauge gauge,
        ProvisionedGauge provisioned,
        GroupChanges changes,
        OwnReplicas replicas,
        int partitionsMax,
        int shardsOfEachTable,
        JobWorker jobWorker,
        boolean hasBuckets,
        Optional<String> region,
        Optional<OldArchivePort> oldArchives,
        boolean canFlushToNow,
        boolean dividesWork,
        Optional<ArchivePort> archive)
        implements AdminHost {
    private static final Logger LOG = LoggerFactory.getLogger(ControlRunner.class);

    /** With less, assigning a part takes about as long as doing it. */
    private static final long JOB_PART_BYTES_MIN = 4 << 20;

    @Override
    public long jobPartBytesMin() {
        return JOB_PART_BYTES_MIN;
    }

    @Override
    public long incrementMillisMin() {
        return JavaProperty.INCREMENT_MILLIS_MIN.number();
    }

    @Override
    public NodeUsage usage() {
        return gauge.measure();
    }

    @Override
    public void describe(AdminRequest.ToEachNode request, Consumer<AdminResponse> reply) {
        replicas.describe(request, reply);
    }

    @Override
    public void groupChanged(GroupRoute before, GroupRoute after) {
        changes.changed(before, after);
    }

    @Override
    public void encryptionKeyNamed(TableDescriptor table) {
        LOG.warn(
                "table {} of account {} asks for encryption with a KMS key. The setting is stored, but Stator encrypts nothing: use encrypted disks",
                table.name(),
                table.accountId());
    }

    @Override
    public boolean isInMemory() {
        return clusterContext.memory().isPresent();
    }

    @Override
    public void tableChanged(TableDescriptor table) {
        clusterContext.accountClocks().ifPresent(clocks -> clocks.tableChanged(table));
    }

    @Override
    public void tableForgotten(TableDescriptor table) {
        clusterContext.accountClocks().ifPresent(clocks -> clocks.tableRemoved(table.id()));
        clusterContext.memory().ifPresent(memory -> memory.freeStreams().accept(table));
    }

    @Override
    public ThrottlingMode configuredThrottling() {
        return throttling.configured();
    }

    @Override
    public void throttlingKnown(ThrottlingSetting setting) {
        throttling.update(setting);
    }

    @Override
    public void logEvent(String event) {
        LOG.info("{}", event);
    }

    @Override
    public int offeredLevel() {
        return clusterContext.offeredLevel();
    }

    @Override
    public void levelInForce(int level) {
        clusterContext.levelInForce(level);
    }

    @Override
    public void nodesKnown(NodeList nodes) {
        clusterContext.nodesKnown(nodes);
    }

    @Override
    public long capacityUnits() {
        return provisioned.capacityUnits();
    }

    @Override
    public void provisionedKnown(long units) {
        provisioned.set(units);
    }

    @Override
    public NodeSpeeds speeds() {
        return clusterContext.speeds();
    }
}
