package dev.stator.simulator.cluster;

import dev.stator.controlplane.autoadmin.AutoAdmin;
import dev.stator.controlplane.autoadmin.context.AdminHost;
import dev.stator.controlplane.autoadmin.context.AdminPeriods;
import dev.stator.controlplane.autoadmin.context.ArchivePort;
import dev.stator.controlplane.autoadmin.context.OldArchivePort;
import dev.stator.controlplane.autoadmin.context.StreamPeriods;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.jobs.JobWorker;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Compatibility;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.nodes.NodeUsage;
import dev.stator.protocol.speed.NodeSpeeds;
import dev.stator.protocol.tables.TableCaching;
import dev.stator.protocol.throttling.ThrottlingMode;
import dev.stator.protocol.throttling.ThrottlingSetting;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A node's auto-admin. */
final class AdminProcess {
    private static final long TICK_NANOS = 50_000_000;

    /** This is so short that some machines lose their replicas while they are down. */
    private static final long REPLACE_AFTER_NANOS = 8_000_000_000L;

    private static final long LOG_REPLICA_AFTER_NANOS = 1_000_000_000L;

    private static final NodeUsage LOW_USAGE = new NodeUsage(500L << 30, 1000L << 30, 20);
    private static final List<NodeUsage> USAGES =
            List.of(
                    LOW_USAGE,
                    LOW_USAGE,
                    LOW_USAGE,
                    LOW_USAGE,
                    LOW_USAGE,
                    new NodeUsage(500L << 30, 1000L << 30, 90),
                    new NodeUsage(120L << 30, 1000L << 30, 20),
                    new NodeUsage(50L << 30, 1000L << 30, 20));

    private final NodeProcess process;
    private final AutoAdmin admin;

    AdminProcess(NodeProcess process) {
        this.process = process;
        this.admin =
                new AutoAdmin(
                        Address.admin(process.node().id()),
                        process.node().cluster().initialNodes().nodes(),
                        AdminPeriods.of(
                                        process.node().cluster().sharedTableChanges().isPresent()
                                                ? 0
                                                : TableCaching.CACHES_ELSEWHERE_NANOS)
                                .withDownTimeouts(LOG_REPLICA_AFTER_NANOS, REPLACE_AFTER_NANOS)
                                .withStreams(
                                        new StreamPeriods(
                                                Math.min(
                                                        StreamPeriods.DEFAULT.retentionMillis(),
                                                        process.node()
                                                                .cluster()
                                                                .region()
                                                                .retentionMillis()),
                                                process.node()
                                                        .cluster()
                                                        .setup()
                                                        .usual()
                                                        .shardMillis())),
                        process.node().cluster().network()::send,
                        new Host());
    }

    private final class Host implements AdminHost {
        @Override
        @NotSimulated
        public void encryptionKeyNamed(TableDescriptor table) {}

        @Override
        @NotSimulated
        public void tableChanged(TableDescriptor table) {}

        @Override
        @NotSimulated
        public void tableForgotten(TableDescriptor table) {}

        @Override
        @NotSimulated
        public boolean isInMemory() {
            return false;
        }

        @Override
        @NotSimulated
        public void groupChanged(GroupRoute before, GroupRoute after) {}

        @Override
        @NotSimulated
        public int shardsOfEachTable() {
            return 1;
        }

        @Override
        @NotSimulated
        public void describe(AdminRequest.ToEachNode request, Consumer<AdminResponse> reply) {
            reply.accept(Compatibility.NO_HEALTH_YET);
        }

        @Override
        public int offeredLevel() {
            return process.node().cluster().versions().offeredTo(process.node());
        }

        @Override
        public void levelInForce(int level) {
            process.node().cluster().versions().reportLevel(process.node(), level);
        }

        @Override
        public Optional<ArchivePort> archive() {
            return process.archive().map(port -> port);
        }

        @Override
        public boolean dividesWork() {
            return process.node().cluster().sharedTableChanges().isEmpty();
        }

        /** This is so small that the jobs of a few items have several parts. */
        @Override
        public long jobPartBytesMin() {
            return 64;
        }

        @Override
        public JobWorker jobWorker() {
            return process.archive().map(ArchiveProcess::jobWorker).orElse(JobWorker.NONE);
        }

        @Override
        public Optional<OldArchivePort> oldArchives() {
            return process.archive().map(ArchiveProcess::oldArchives);
        }

        @Override
        public boolean hasBuckets() {
            return true;
        }

        @Override
        public Optional<String> region() {
            return Optional.empty();
        }

        @Override
        public long incrementMillisMin() {
            return 1;
        }

        @Override
        public boolean canFlushToNow() {
            return process.node()
                    .cluster()
                    .archive()
                    .filter(given -> given.closeLagMillis() == 0)
                    .isPresent();
        }

        /** Some machines are full, nearly full or busy, by their identities. */
        @Override
        public NodeUsage usage() {
            return process.node().cluster().hasLowUsage()
                    ? LOW_USAGE
                    : USAGES.get(Math.floorMod(process.node().id().low(), USAGES.size()));
        }

        @Override
        public long capacityUnits() {
            return process.node().cluster().setup().shards() * ShardProcess.CAPACITY_UNITS;
        }

        @Override
        @NotSimulated
        public void provisionedKnown(long units) {}

        @Override
        public NodeSpeeds speeds() {
            return process.speeds();
        }

        @Override
        public ThrottlingMode configuredThrottling() {
            return process.node().cluster().configuredThrottling().mode();
        }

        @Override
        public void throttlingKnown(ThrottlingSetting setting) {
            process.update(setting);
        }

        @Override
        public void logEvent(String event) {
            process.node()
                    .simulation()
                    .note(process.node().cluster().region().prefix() + "auto-admin: " + event);
        }

        @Override
        public int partitionsMax() {
            return process.node().cluster().partitionsMax();
        }

        /** The server does this on another thread, so it is a separate event. */
        @Override
        public void nodesKnown(NodeList nodes) {
            process.after(0, () -> process.node().launcher().setNodes(nodes));
        }
    }

    void start() {
        process.after(
                process.node().clock().realNanos(TICK_NANOS),
                () -> {
                    admin.tick(process.clockNanos(), process.agreedMillis());
                    process.memDs().tick(process.clockNanos());
                    start();
                });
    }

    void receive(Envelope envelope) {
        admin.receive(envelope, process.clockNanos(), process.agreedMillis());
    }

    /** The server reports this from another thread, so it is a separate event. */
    void systemLeadership(boolean leads, long ballotRound) {
        process.after(
                0,
                () ->
                        admin.systemLeadership(
                                ballotRound, leads, process.clockNanos(), process.agreedMillis()));
    }
}
