package dev.stator.controlplane.autoadmin.context;

import dev.stator.controlplane.autoadmin.memds.MemDsFeed;
import dev.stator.controlplane.autoadmin.records.ChangeQueue;
import dev.stator.controlplane.autoadmin.records.ClusterRecords;
import dev.stator.controlplane.autoadmin.records.Commit;
import dev.stator.controlplane.autoadmin.records.SystemPartition;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.controlplane.autoadmin.records.TableRecords;
import dev.stator.controlplane.autoadmin.reports.FailureDetector;
import dev.stator.controlplane.autoadmin.reports.KnownReports;
import dev.stator.controlplane.autoadmin.reports.ReplicaIndex;
import dev.stator.controlplane.autoadmin.reports.TableDescriptions;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.admission.Throttling;
import dev.stator.protocol.format.TimeRecord;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.Message.PartitionCall;
import dev.stator.protocol.messages.MetadataMessage.GroupProgress;
import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.scheduling.TaskQueue;
import dev.stator.protocol.throttling.ThrottlingMode;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * What the features of the control plane share during one term: time, sending, the cluster's
 * records, the reports of nodes, the feed of MemDS and the event log. It knows no feature; a change
 * of the records reaches them through the {@link Listener}.
 */
public final class AdminContext {
    /** How many names of nodes are remembered, including those of removed nodes. */
    private static final int NAMES_MAX = 2 * ClusterRecords.NODES_MAX;

    /** How many tasks may wait. Beyond it a client gets a ThrottlingException. */
    private static final int QUEUED_MAX = 1_000;

    private static final AdminResponse NOT_LEADER = new AdminResponse.NotLeader(Optional.empty());

    /** The parts of the context that outlast a term. */
    public record Environment(
            Address self,
            List<ClusterNode> initialNodes,
            KnownReports<GroupRoute> routes,
            KnownReports<GroupProgress> progress,
            TableDescriptions descriptions,
            AdminClock clock,
            AdminPeriods periods,
            AdminHost host,
            Consumer<Envelope> send) {}

    /** Is notified of the records after each write and after each reload. */
    public interface Listener {
        /** Called when a table's record was read or written. */
        void changed(TableRecord record);

        /** Called when a group is new, or has another leader or other members. */
        void placed(ReplicaIndex.Group group);

        /** Called when a table's record is gone. */
        void removed(TableId table);

        /** Called when the list of nodes was read or written. */
        void nodesChanged(NodeList nodes);
    }

    private final Environment environment;
    private final TaskQueue taskQueue;
    private final Listener listener;
    private final SystemPartition partition;
    private final ClusterRecords records;
    private final FailureDetector failures;
    private final MemDsFeed feed;
    private final ReplicaIndex replicas;
    private final UsagePoll usage = new UsagePoll(this);
    private final EventLog eventLog = new EventLog(this);
    private final SequencedMap<NodeId, String> names = new LinkedHashMap<>();

    /** The clients that {@link #redirectedAtEnd} has noted, and that have no answer yet. */
    private final SequencedMap<Long, Consumer<AdminResponse>> unanswered = new LinkedHashMap<>();

    private long lastReply;
    private long loadedAtNanos;
    private GroupId firstNewGroup = ReplicaIndex.START;

    /**
     * @param term the ballot round in which this node leads the system group
     */
    public AdminContext(
            Environment environment, long term, TaskQueue taskQueue, Listener listener) {
        this.environment = environment;
        this.taskQueue = taskQueue;
        this.listener = listener;
        Address self = environment.self();
        partition =
                new SystemPartition(
                        self,
                        taskQueue,
                        () -> PartitionCall.idInTerm(term, newCallId()),
                        environment.send());
        records =
                new ClusterRecords(
                        term + "." + self.node(), partition, taskQueue, environment.initialNodes());
        failures = new FailureDetector(taskQueue);
        replicas = new ReplicaIndex(environment.routes(), listener::placed);
        MemDsFeed.Sender sender =
                new MemDsFeed.Sender(
                        self,
                        term,
                        this::newCallId,
                        environment.send(),
                        records::level,
                        environment.periods().roundTripNanos());
        feed =
                new MemDsFeed(
                        sender,
                        taskQueue,
                        failures,
                        environment.routes(),
                        environment.initialNodes());
    }

    // ---- Time and messages

    public long nowNanos() {
        return taskQueue.nowNanos();
    }

    public long wallMillis() {
        return environment.clock().wallMillis();
    }

    /**
     * Returns the timestamp of a past event, or zero if it lies far in the future because a clock
     * was ahead.
     */
    public long pastMillis(long millis) {
        return pastMillis(millis, wallMillis());
    }

    public static long pastMillis(long millis, long wallMillis) {
        return TimeUnit.MILLISECONDS.toMicros(millis - wallMillis) > TimeRecord.SHORT_JUMP_MICROS
                ? 0
                : millis;
    }

    /** Runs the action after the current step. */
    public void next(Runnable action) {
        taskQueue.next(action);
    }

    public void after(long nanos, Runnable action) {
        taskQueue.after(nanos, action);
    }

    public long newCallId() {
        return environment.clock().newCallId();
    }

    public void send(Address to, Message message) {
        environment.send().accept(new Envelope(environment.self(), to, message));
    }

    // ---- Shared parts

    public NodeId self() {
        return environment.self().node();
    }

    public AdminHost host() {
        return environment.host();
    }

    public AdminPeriods periods() {
        return environment.periods();
    }

    public SystemPartition partition() {
        return partition;
    }

    public ClusterRecords records() {
        return records;
    }

    public TableRecords tables() {
        return records.tables();
    }

    public ChangeQueue changeQueue() {
        return records.changeQueue();
    }

    public MemDsFeed feed() {
        return feed;
    }

    public ReplicaIndex replicas() {
        return replicas;
    }

    public FailureDetector failures() {
        return failures;
    }

    public KnownReports<GroupRoute> routes() {
        return environment.routes();
    }

    public KnownReports<GroupProgress> progress() {
        return environment.progress();
    }

    public TableDescriptions descriptions() {
        return environment.descriptions();
    }

    public UsagePoll usage() {
        return usage;
    }

    public EventLog eventLog() {
        return eventLog;
    }

    /** Returns the throttling that is in force, by the records and this node's configuration. */
    public Throttling throttling() {
        return Throttling.of(host().configuredThrottling(), records.throttling())
                .atLevel(records.level());
    }

    /**
     * Returns whether tables have as few partitions as they can. In memory a partition costs more
     * than a test's items, and only throttling gives it a cap.
     */
    public boolean savesPartitions() {
        return host().isInMemory() && throttling().mode() == ThrottlingMode.OFF;
    }

    /** Returns the node's display name, also for recently removed nodes. */
    public String name(NodeId node) {
        return Objects.requireNonNullElseGet(names.get(node), node::toString);
    }

    // ---- Requests of clients

    /** Answers from the records once they are loaded and a read has confirmed the leadership. */
    public void answerAsLeader(Supplier<AdminResponse> answer, Consumer<AdminResponse> reply) {
        Consumer<AdminResponse> once = redirectedAtEnd(reply);
        records.confirm(
                () -> once.accept(records.isLoaded() ? answer.get() : NOT_LEADER),
                () -> once.accept(NOT_LEADER));
    }

    /**
     * Returns the reply for a request that has changed nothing. If the term ends before it is
     * called, the client is sent to the next leader.
     */
    public Consumer<AdminResponse> redirectedAtEnd(Consumer<AdminResponse> reply) {
        long number = ++lastReply;
        unanswered.put(number, reply);
        return response -> {
            if (unanswered.remove(number) != null) {
                reply.accept(response);
            }
        };
    }

    /** Answers the clients that still wait, because the term ends. */
    public void end() {
        changeQueue().abandon();
        while (!unanswered.isEmpty()) {
            unanswered.pollFirstEntry().getValue().accept(NOT_LEADER);
        }
    }

    /**
     * Queues a client's change, or refuses it if the leadership is in doubt or the queue is full.
     */
    public void submit(ChangeQueue.Task task, Consumer<AdminResponse> reply) {
        if (records.isInDoubt()) {
            reply.accept(NOT_LEADER);
        } else if (changeQueue().queued() >= QUEUED_MAX) {
            reply.accept(new AdminResponse.Failed(AdminErrors.RATE_EXCEEDED));
        } else {
            changeQueue().submit(task);
        }
    }

    // ---- Changes of the records

    /**
     * Queues a change of a table's record.
     *
     * @param change gets the record as it is when the task runs, and returns empty to leave it
     * @param done runs when the change is committed or has become unnecessary
     */
    public void change(
            TableId table, Function<TableRecord, Optional<TableRecord>> change, Runnable done) {
        changeQueue().submit(new ChangeTask(this, table, change, done));
    }

    /** Notifies the features that the current task has written this record. */
    public void changed(TableRecord record) {
        replicas.put(record.table());
        listener.changed(record);
    }

    /** Notifies the features that the current task has removed the table's record. */
    public void removed(TableId table) {
        replicas.remove(table);
        listener.removed(table);
    }

    /** Notifies the features that the current task has read or written the list of nodes. */
    public void nodesChanged() {
        NodeList nodes = records.nodes();
        feed.setNodes(nodes.nodes());
        listener.nodesChanged(nodes);
        nodes.nodes().forEach(node -> names.putLast(node.node(), node.name()));
        while (names.size() > NAMES_MAX) {
            names.pollFirstEntry();
        }
    }

    /** Reads all records for the current task, and notifies the features of them. */
    public void load(Runnable then) {
        List<TableId> before = tables().all().stream().map(TableRecord::id).toList();
        records.load(
                () -> {
                    nodesChanged();
                    before.stream()
                            .filter(table -> tables().find(table).isEmpty())
                            .forEach(this::removed);
                },
                this::changed,
                () -> {
                    loadedAtNanos = nowNanos();
                    firstNewGroup = new GroupId(records.counters().nextGroup());
                    then.run();
                });
    }

    /**
     * Returns whether a group that was loaded may have members of which a report is still to come.
     */
    public boolean awaitsReports() {
        return !replicas.areReportedBelow(firstNewGroup)
                && nanosSinceLoad() < KnownReports.GENERATION_NANOS;
    }

    public long nanosSinceLoad() {
        return nowNanos() - loadedAtNanos;
    }

    /**
     * Makes the records current again after a write of the current task has failed. It reads all of
     * them only after a conflict that no late creation of a table explains.
     */
    public void reload(Commit failed, Runnable then) {
        records.refresh(found -> {
            found.forEach(this::changed);
            if (failed == Commit.CONFLICT && found.isEmpty()) {
                load(then);
            } else {
                then.run();
            }
        });
    }
}
