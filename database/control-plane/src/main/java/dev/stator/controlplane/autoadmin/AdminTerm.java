package dev.stator.controlplane.autoadmin;

import dev.stator.controlplane.autoadmin.accounts.AccountAdmin;
import dev.stator.controlplane.autoadmin.archive.ArchiveAdmin;
import dev.stator.controlplane.autoadmin.backups.BackupAdmin;
import dev.stator.controlplane.autoadmin.cleanup.EndedGroupsFeed;
import dev.stator.controlplane.autoadmin.cleanup.Reconciler;
import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.context.LeaderChanges;
import dev.stator.controlplane.autoadmin.disaster.DisasterAdmin;
import dev.stator.controlplane.autoadmin.importexport.ImportExportAdmin;
import dev.stator.controlplane.autoadmin.jobs.JobAdmin;
import dev.stator.controlplane.autoadmin.jobs.Restores;
import dev.stator.controlplane.autoadmin.memds.MemDsFeed;
import dev.stator.controlplane.autoadmin.nodes.NodeAdmin;
import dev.stator.controlplane.autoadmin.placement.ReplicaMover;
import dev.stator.controlplane.autoadmin.records.GroupReplica;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.controlplane.autoadmin.recovery.RecoveryAdmin;
import dev.stator.controlplane.autoadmin.reports.ReplicaIndex;
import dev.stator.controlplane.autoadmin.splits.SplitCoordinator;
import dev.stator.controlplane.autoadmin.streams.StreamAdmin;
import dev.stator.controlplane.autoadmin.tables.EncryptionKeyWarnings;
import dev.stator.controlplane.autoadmin.tables.HeldAnswers;
import dev.stator.controlplane.autoadmin.tables.TableAdmin;
import dev.stator.controlplane.autoadmin.throttling.ThrottlingAdmin;
import dev.stator.controlplane.autoadmin.workers.Workers;
import dev.stator.model.admin.ArchiveCall;
import dev.stator.model.admin.ControlCall;
import dev.stator.model.admin.ForwardedCall;
import dev.stator.model.admin.JobCall;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.IndexMessage.TableDefined;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.Message.ArchiveSettingsReported;
import dev.stator.protocol.messages.Message.PartitionAnswer;
import dev.stator.protocol.messages.Message.ReplicaDropped;
import dev.stator.protocol.messages.Message.ReplicaHosted;
import dev.stator.protocol.messages.Message.SpoolReported;
import dev.stator.protocol.messages.MetadataMessage;
import dev.stator.protocol.messages.MetadataMessage.ReplicasHeld;
import dev.stator.protocol.messages.MetadataMessage.TablesApplied;
import dev.stator.protocol.messages.MetadataMessage.UsageReported;
import dev.stator.protocol.messages.SplitMessage;
import dev.stator.protocol.messages.StreamRepairMessage.NeedReported;
import dev.stator.protocol.messages.ThrottlingMessage.PeaksSeen;
import dev.stator.protocol.messages.WorkerMessage;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.scheduling.TaskQueue;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * One term of leadership of an auto-admin. It wires the features of the control plane to one {@link
 * AdminContext}, and passes requests, messages and ticks to them. It begins by reading all records,
 * from which each feature resumes its work. The features' state in memory is discarded when the
 * term ends, except for {@link RetainedState}.
 */
final class AdminTerm {
    /** The state of features that outlasts a term. */
    record RetainedState(
            LeaderChanges leaderChanges, HeldAnswers answers, EncryptionKeyWarnings keyWarnings) {}

    private final NodeId self;
    private final long ballotRound;
    private final TaskQueue taskQueue = new TaskQueue();
    private final AdminContext context;
    private final LeaderChanges leaderChanges;
    private final TableAdmin tables;
    private final StreamAdmin streams;
    private final SplitCoordinator splits;
    private final ReplicaMover mover;
    private final NodeAdmin nodes;
    private final Workers workers;
    private final ArchiveAdmin archive;
    private final ImportExportAdmin importExports;
    private final JobAdmin jobs;
    private final RecoveryAdmin recovery;
    private final ThrottlingAdmin throttling;
    private final BackupAdmin backups;
    private final DisasterAdmin disaster;
    private final AccountAdmin accounts;
    private final Reconciler reconciler;
    private final EndedGroupsFeed endedGroups;

    AdminTerm(AdminContext.Environment environment, RetainedState retained, long ballotRound) {
        this.self = environment.self().node();
        this.ballotRound = ballotRound;
        taskQueue.begin(environment.clock().nowNanos());
        context = new AdminContext(environment, ballotRound, taskQueue, new RecordListener());
        leaderChanges = retained.leaderChanges();
        workers = new Workers(context, ballotRound);
        archive = new ArchiveAdmin(context, workers, ballotRound);
        tables = new TableAdmin(context, retained.answers(), retained.keyWarnings());
        streams = new StreamAdmin(context);
        splits = new SplitCoordinator(context);
        mover = new ReplicaMover(context, splits.findings());
        nodes = new NodeAdmin(context, splits, archive, environment.initialNodes());
        backups = new BackupAdmin(context, archive, tables);
        disaster = new DisasterAdmin(context, tables, backups);
        importExports = new ImportExportAdmin(context, archive, tables);
        jobs =
                new JobAdmin(
                        context,
                        archive,
                        workers,
                        List.of(
                                new Restores(context, archive),
                                importExports.exports(),
                                importExports.imports()));
        recovery = new RecoveryAdmin(context, archive, tables);
        throttling = new ThrottlingAdmin(context);
        accounts = new AccountAdmin(context, jobs, backups);
        reconciler = new Reconciler(context);
        endedGroups = new EndedGroupsFeed(context);
        context.changeQueue().submit(() -> context.load(this::loaded));
        nodes.updateLevel();
        confirmLeadership();
    }

    private void loaded() {
        context.feed().start();
        tables.advance();
        context.next(context.feed()::tick);
        context.changeQueue().finished();
    }

    /** Passes changes of the records to the features that follow them. */
    private final class RecordListener implements AdminContext.Listener {
        @Override
        public void changed(TableRecord record) {
            archive.changed(record);
            splits.changed(record);
            tables.changed(record);
            jobs.changed(record);
            backups.changed(record);
        }

        @Override
        public void placed(ReplicaIndex.Group group) {
            mover.placed(group);
        }

        @Override
        public void removed(TableId table) {
            archive.removed(table);
            tables.removed(table);
            jobs.removed(table);
        }

        @Override
        public void nodesChanged(NodeList list) {
            nodes.nodesChanged(list);
            throttling.publish();
        }
    }

    /**
     * Confirms the leadership periodically by a read index, so that MemDS nodes may rely on the
     * pushes that they have received.
     */
    private void confirmLeadership() {
        context.feed().beginReadIndex();
        context.records()
                .confirm(
                        () -> {
                            context.records().setInDoubt(false);
                            context.feed().readIndexConfirmed();
                            taskQueue.after(MemDsFeed.INTERVAL_NANOS, this::confirmLeadership);
                        },
                        () -> {
                            setInDoubt();
                            confirmLeadership();
                        });
    }

    private ControlCall.Remarks remarks() {
        return new ControlCall.Remarks(
                Stream.concat(tables.remarks().stream(), nodes.remark().stream()).toList());
    }

    private ControlCall.WorkerListing listWorkers() {
        return new ControlCall.WorkerListing(
                context.name(self), workers.list(), archive.backlog(), jobs.divided());
    }

    void tick() {
        context.partition().expire();
        context.changeQueue().expire();
        if (!context.records().isLoaded()) {
            return;
        }
        context.feed().tick();
        nodes.tick();
        tables.advance();
        nodes.raiseLevelIfOffered();
        streams.advance();
        throttling.tick();
        context.usage().tick();
        workers.tick();
        archive.tick();
        splits.advance();
        mover.advance();
        importExports.tick();
        jobs.advance();
        workers.send();
        backups.tick();

        leaderChanges.log(context);
        context.eventLog().tick(mover.takesSystemGroupFrom(self));
        reconciler.advance();
    }

    void request(AdminRequest request, Consumer<AdminResponse> reply) {
        switch (request) {
            case AdminRequest.DescribeTable describe -> tables.describe(describe, reply);
            case AdminRequest.DescribePolicy describe -> tables.describe(describe, reply);
            case AdminRequest.DescribeAccess describe when describe.streamLabel().isPresent() ->
                    streams.describe(describe, reply);
            case AdminRequest.DescribeAccess describe -> tables.describe(describe, reply);
            case AdminRequest.ListInsights list -> tables.list(list, reply);
            case AdminRequest.ListTables list -> tables.list(list, reply);
            case AdminRequest.CreateTable create -> tables.create(create, reply);
            case AdminRequest.UpdateTable update -> tables.update(update, reply);
            case AdminRequest.DeleteTable delete -> tables.delete(delete, reply);
            case AdminRequest.ChangePolicy change -> tables.change(change, reply);
            case AdminRequest.ChangeReplicas change -> tables.change(change, reply);
            case AdminRequest.ListGlobalTables list -> tables.list(list, reply);
            case AdminRequest.DescribeStream describe -> streams.describe(describe, reply);
            case AdminRequest.DescribeStreamShards describe -> streams.describe(describe, reply);
            case AdminRequest.ListStreams list -> streams.list(list, reply);
            case AdminRequest.AboutStreamResource about -> streams.request(about, reply);
            case AdminRequest.AboutThrottling about -> throttling.request(about, reply);
            case AdminRequest.AboutNodes about -> nodes.request(about, reply);
            case AdminRequest.AboutRecovery about -> recovery.request(about, reply);
            case AdminRequest.RestoreCluster restore -> disaster.request(restore, reply);
            case AdminRequest.AboutImportExports about -> importExports.request(about, reply);
            case AdminRequest.AboutBackups about -> backups.request(about, reply);
            case AdminRequest.ClearAccount clear -> accounts.clear(clear, reply);
            case AdminRequest.Forwarded forwarded -> answer(forwarded.call(), reply);
        }
    }

    private void answer(ForwardedCall call, Consumer<AdminResponse> reply) {
        switch (call) {
            case ForwardedCall.AboutNodes about -> nodes.answer(about, reply);
            case ForwardedCall.AboutJobs about -> jobs.answer(about, reply);
            case JobCall.RestoreArchivedTable restore -> recovery.answer(restore, reply);
            case ArchiveCall.DescribeArchive describe -> archive.describe(describe, reply);

            case ControlCall.CheckArchive check -> archive.check(check, reply);
            case ControlCall.ListEvents _ ->
                    context.answerAsLeader(context.eventLog()::list, reply);
            case ControlCall.ListRemarks list ->
                    context.answerAsLeader(() -> AdminResponse.Answered.to(list, remarks()), reply);
            case ControlCall.ListWorkers list ->
                    context.answerAsLeader(
                            () -> AdminResponse.Answered.to(list, listWorkers()), reply);
            case ControlCall.AboutBackups<?> about -> backups.answer(about, reply);
        }
    }

    /** Handles a message that only the leading auto-admin acts on. */
    void receive(Envelope envelope) {
        NodeId from = envelope.from().node();
        switch (envelope.message()) {
            case PartitionAnswer(long callId, var response) ->
                    context.partition().answered(callId, response);
            case UsageReported answer -> context.usage().onResponse(from, answer);
            case MetadataMessage.CapacityReported(long units) ->
                    context.usage().onCapacity(from, units);
            case NeedReported answer -> nodes.onResponse(answer);
            case PeaksSeen seen -> throttling.onPeaks(seen);
            case SpoolReported message -> archive.reported(from, message);
            case WorkerMessage.PartsReported message -> workers.onReport(from, message);
            case ArchiveSettingsReported message -> archive.onSettings(from, message);
            case TablesApplied answer -> {
                if (context.feed().onAck(from, answer)) {
                    tables.advance();
                }
            }
            case ReplicaHosted(long _, GroupId group) ->
                    tables.hosted(new GroupReplica(group, from));
            case ReplicaDropped(long _, GroupId group) ->
                    tables.dropped(new GroupReplica(group, from));
            case TableDefined answer -> {
                streams.defined(answer);
                tables.defined(answer);
            }
            case ReplicasHeld(List<GroupId> groups) -> onReplicasReported(envelope.from(), groups);
            case SplitMessage message -> splits.receive(from, message);
            case Message other ->
                    throw new IllegalArgumentException("not for the leading auto-admin: " + other);
        }
    }

    /** Handles a shard's report of the groups of which it has replicas. */
    private void onReplicasReported(Address shard, List<GroupId> groups) {
        if (!context.records().isLoaded()) {
            return;
        }
        nodes.onNodeReport(shard.node());
        for (GroupId group : groups) {
            mover.onReplicasReported(group, shard.node());
            reconciler.onReplicasReported(new GroupReplica(group, shard.node()));
        }
        endedGroups.sendTo(shard);
    }

    /** Called when the leader of a group has reported a new route. */
    void onRouteReported(GroupId group) {
        context.replicas().reported(group);
        tables.onRouteReported(group);
    }

    /** Called when a node's process is known not to run. */
    void stopped(NodeId node) {
        if (context.failures().stopped(node)) {
            tables.advance();
        }
    }

    /** Returns whether no task waits, and no table, split or move is in progress. */
    boolean isIdle() {
        return context.records().isLoaded()
                && context.changeQueue().queued() == 0
                && tables.isIdle()
                && jobs.isIdle()
                && backups.isIdle()
                && splits.isIdle()
                && archive.isIdle()
                && workers.isIdle()
                && mover.isIdle();
    }

    long ballotRound() {
        return ballotRound;
    }

    /** Begins the handling of an event. */
    void begin(long nowNanos) {
        taskQueue.begin(nowNanos);
    }

    /** Runs all steps and timers that are due after the event. */
    void finish() {
        taskQueue.finish();
    }

    /**
     * Notes that the leadership seems lost: clients are redirected, and no refused write is
     * retried.
     */
    void setInDoubt() {
        context.records().setInDoubt(true);
    }

    /** Returns whether a client waits for the outcome of a write that is in flight. */
    boolean writesForClient() {
        return context.changeQueue().writesForClient();
    }

    /** Ends the term, and answers the clients whose tasks are unfinished. */
    void end() {
        context.end();
        archive.end();

        jobs.end();
    }
}
