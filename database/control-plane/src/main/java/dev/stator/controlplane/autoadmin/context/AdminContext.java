package dev.stator.controlplane.autoadmin.context;

import dev.stator.controlplane.autoadmin.memds.MemDsFeed;
import dev.stator.controlplane.autoadmin.records.ClusterRecords;
import dev.stator.controlplane.autoadmin.records.Commit;
import dev.stator.controlplane.autoadmin.records.SystemPartition;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.controlplane.autoadmin.records.TableRecords;
import dev.stator.controlplane.autoadmin.records.TaskQueue;
import dev.stator.controlplane.autoadmin.reports.Descriptions;
import dev.stator.controlplane.autoadmin.reports.FailureDetector;
import dev.stator.controlplane.autoadmin.reports.KnownReports;
import dev.stator.controlplane.autoadmin.reports.ReplicaIndex;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.admission.Throttling;
import dev.stator.protocol.format.Dating;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.Message.PartitionCall;
import dev.stator.protocol.messages.MetadataMessage.GroupProgress;
import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.scheduling.Agenda;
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
 * What the features of the control plane share during one tenure: time, sending, the cluster's
 * records, the reports of nodes, the feed of MemDS and the journal. It knows no feature; a change
 * of the records reaches them through the {@link Listener}.
 */
public final class AdminContext {
    /** How many names of nodes are remembered, including those of removed nodes. */
    private static final int NAMES_MAX = 2 * ClusterRecords.NODES_MAX;

    /** How many tasks may wait. Beyond it a client gets a ThrottlingException. */
    private static final int QUEUED_MAX = 1_000;

    private static final AdminResponse NOT_LEADER = new AdminResponse.NotLeader(Optional.empty());

    /** The parts of the context that outlast a tenure. */
    public record Surroundings(
            Address self,
            List<ClusterNode> founders,
            KnownReports<GroupRoute> routes,
            KnownReports<GroupProgress> progress,
            Descriptions descriptions,
            AdminClock clock,
            AdminPeriods periods,
            AdminHost host,
            Consumer<Envelope> send) {}

    /** Is told of the records after each write and after each reload. */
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

    private final Surroundings surroundings;
    private final Agenda agenda;
    private final Listener listener;
    private final SystemPartition partition;
    private final ClusterRecords records;
    private final FailureDetector failures;
    private final MemDsFeed feed;
    private final ReplicaIndex replicas;
    private final UsagePoll usage = new UsagePoll(this);
    private final Journal journal = new Journal(this);
    private final SequencedMap<NodeId, String> names = new LinkedHashMap<>();

    /** The clients that {@link #redirectedAtEnd} has noted, and that have no answer yet. */
    private final SequencedMap<Long, Consumer<AdminResponse>> unanswered = new LinkedHashMap<>();

    private long lastReply;
    private long loadedAtNanos;
    private GroupId firstNewGroup = ReplicaIndex.START;

    /**
     * @param term the ballot round in which this node leads the system group
     */
    public AdminContext(Surroundings surroundings, long term, Agenda agenda, Listener listener) {
        this.surroundings = surroundings;
        this.agenda = agenda;
        this.listener = listener;
        Address self = surroundings.self();
        partition =
                new SystemPartition(
                        self,
                        agenda,
                        () -> PartitionCall.idInTerm(term, newCallId()),
                        surroundings.send());
        records =
                new ClusterRecords(
                        term + "." + self.node(), partition, agenda, surroundings.founders());
        failures = new FailureDetector(agenda);
        replicas = new ReplicaIndex(surroundings.routes(), listener::placed);
        MemDsFeed.Voice voice =
                new MemDsFeed.Voice(
                        self,
                        term,
                        this::newCallId,
                        surroundings.send(),
                        records::level,
                        surroundings.periods().roundTripNanos());
        feed =
                new MemDsFeed(
                        voice, agenda, failures, surroundings.routes(), surroundings.founders());
    }

    // ---- Time and messages

    public long nowNanos() {
        return agenda.nowNanos();
    }

    public long wallMillis() {
        return surroundings.clock().wallMillis();
    }

    /** Returns the time of something past, or zero if a clock that was far ahead has given it. */
    public long pastMillis(long millis) {
        return pastMillis(millis, wallMillis());
    }

    public static long pastMillis(long millis, long wallMillis) {
        return TimeUnit.MILLISECONDS.toMicros(millis - wallMillis) > Dating.SHORT_JUMP_MICROS
                ? 0
                : millis;
    }

    /** Runs the action after the current step. */
    public void next(Runnable action) {
        agenda.next(action);
    }

    public void after(long nanos, Runnable action) {
        agenda.after(nanos, action);
    }

    public long newCallId() {
        return surroundings.clock().newCallId();
    }

    public void send(Address to, Message message) {
        surroundings.send().accept(new Envelope(surroundings.self(), to, message));
    }

    // ---- Shared parts

    public AdminHost host() {
        return surroundings.host();
    }

    public AdminPeriods periods() {
        return surroundings.periods();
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

    public TaskQueue tasks() {
        return records.tasks();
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
        return surroundings.routes();
    }

    public KnownReports<GroupProgress> progress() {
        return surroundings.progress();
    }

    public Descriptions descriptions() {
        return surroundings.descriptions();
    }

    public UsagePoll usage() {
        return usage;
    }

    public Journal journal() {
        return journal;
    }

    /** Returns the throttling that is in force, by the records and this node's configuration. */
    public Throttling throttling() {
        return Throttling.of(host().configuredThrottling(), records.throttling())
                .atLevel(records.level());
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
     * Returns the reply for a request that has changed nothing. If the tenure ends before it is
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

    /** Answers the clients that still wait, because the tenure ends. */
    public void end() {
        tasks().abandon();
        while (!unanswered.isEmpty()) {
            unanswered.pollFirstEntry().getValue().accept(NOT_LEADER);
        }
    }

    /**
     * Queues a client's change, or refuses it if the leadership is in doubt or the queue is full.
     */
    public void submit(TaskQueue.Task task, Consumer<AdminResponse> reply) {
        if (records.isInDoubt()) {
            reply.accept(NOT_LEADER);
        } else if (tasks().queued() >= QUEUED_MAX) {
            reply.accept(new AdminResponse.Failed(AdminErrors.RATE_EXCEEDED));
        } else {
            tasks().submit(task);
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
        tasks().submit(new ChangeTask(this, table, change, done));
    }

    /** Tells the features that the current task has written this record. */
    public void changed(TableRecord record) {
        replicas.put(record.table());
        listener.changed(record);
    }

    /** Tells the features that the current task has removed the table's record. */
    public void removed(TableId table) {
        replicas.remove(table);
        listener.removed(table);
    }

    /** Tells the features that the current task has read or written the list of nodes. */
    public void nodesChanged() {
        NodeList nodes = records.nodes();
        feed.become(nodes.nodes());
        listener.nodesChanged(nodes);
        nodes.nodes().forEach(node -> names.putLast(node.node(), node.name()));
        while (names.size() > NAMES_MAX) {
            names.pollFirstEntry();
        }
    }

    /** Reads all records for the current task, and tells the features of them. */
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
