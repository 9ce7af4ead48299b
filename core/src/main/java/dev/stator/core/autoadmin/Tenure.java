package dev.stator.core.autoadmin;

import dev.stator.core.agenda.Agenda;
import dev.stator.core.autoadmin.MemDsFeed.Voice;
import dev.stator.core.wire.Address;
import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.core.wire.ClusterNode;
import dev.stator.core.wire.Envelope;
import dev.stator.core.wire.FeatureLevel;
import dev.stator.core.wire.GroupRanges;
import dev.stator.core.wire.IndexMessage.TableDefined;
import dev.stator.core.wire.Message;
import dev.stator.core.wire.Message.DropReplica;
import dev.stator.core.wire.Message.PartitionCall;
import dev.stator.core.wire.MetadataMessage.GroupProgress;
import dev.stator.core.wire.MetadataMessage.GroupRoute;
import dev.stator.core.wire.MetadataMessage.GroupsEnded;
import dev.stator.core.wire.MetadataMessage.TablesTaken;
import dev.stator.core.wire.MetadataMessage.UsageTold;
import dev.stator.core.wire.NodeList;
import dev.stator.core.wire.PartitionResponse;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableStatus;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The time in which one auto-admin leads, in one term. It begins by reading all tables, and goes on
 * with every table that is not yet what its status says. What it holds is gone with it.
 */
final class Tenure {
    /**
     * All tables are read anew this often. It finds a creation that took place although its
     * auto-admin could not know.
     */
    static final long RELOAD_NANOS = TimeUnit.SECONDS.toNanos(60);

    /**
     * Or more seldom where there are many, dropped ones included: to read one takes a quarter of a
     * millisecond.
     */
    private static final long RELOAD_NANOS_PER_TABLE = TimeUnit.MILLISECONDS.toNanos(300);

    /** They are read anew at most this often on account of replicas that nobody knows. */
    static final long RELOAD_FOR_STRANGERS_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** Changes that wait for their turn; at the bound: ThrottlingException. */
    static final int MAX_QUEUED = 1_000;

    /** Replicas that nobody knows, remembered until the tables were read anew. */
    static final int MAX_STRANGERS = 10_000;

    /** Names of nodes that are remembered, of former ones too. */
    private static final int NAMES_MAX = 2 * AddNodeTask.NODES_MAX;

    /** For how long nodes are told one slice of the groups that have ended: each reports once. */
    private static final long ENDED_SLICE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** What stays from one tenure to the next. */
    record Surroundings(
            Address self,
            List<ClusterNode> founders,
            KnownReports<GroupRoute> routes,
            KnownReports<GroupProgress> progress,
            LeaderChanges leaderChanges,
            Descriptions descriptions,
            HeldAnswers answers,
            NamedKeys namedKeys,
            AutoAdmin.Clock clock,
            AutoAdmin.Periods periods,
            AutoAdmin.Host host,
            Consumer<Envelope> send) {}

    private final Surroundings surroundings;
    private final long term;
    private final Agenda agenda = new Agenda();
    private final SystemPartition partition;
    private final TableRecords records;
    private final MemDsFeed feed;
    private final NodeListFeed nodeFeed;
    private final UsagePoll usage = new UsagePoll(this);
    private final NavigableMap<TableId, HostingWork> hosting = new TreeMap<>();
    private final NavigableMap<TableId, Work> works = new TreeMap<>();
    private final NavigableMap<TableId, Work> updates = new TreeMap<>();
    private final NavigableMap<TableId, Work> definitions = new TreeMap<>();
    private final StreamRetention retention;
    private final ShardRollOver rollOver;
    private final Relocation relocation;
    private final Splitting splitting;
    private final Journal journal = new Journal(this);
    private final SortedSet<GroupReplica> strangers = new TreeSet<>();
    private final SequencedMap<NodeId, String> names = new LinkedHashMap<>();
    private GroupsEnded ended = new GroupsEnded(GroupRanges.NONE);
    private long endedAtNanos;
    private boolean loaded;
    private boolean reloading;
    private long loadedAtNanos;

    Tenure(Surroundings surroundings, long term) {
        this.surroundings = surroundings;
        this.term = term;
        agenda.begin(surroundings.clock().nowNanos());
        endedAtNanos = nowNanos() - ENDED_SLICE_NANOS;
        retention = new StreamRetention(this);
        rollOver = new ShardRollOver(this);
        relocation = new Relocation(this);
        splitting = new Splitting(this);
        partition =
                new SystemPartition(
                        surroundings.self(),
                        agenda,
                        () -> PartitionCall.idInTerm(term, newCallId()),
                        surroundings.send());
        records =
                new TableRecords(
                        term + "." + surroundings.self().node(),
                        partition,
                        agenda,
                        surroundings.founders());
        Voice voice =
                new Voice(
                        surroundings.self(),
                        term,
                        this::newCallId,
                        surroundings.send(),
                        records::level);
        feed = new MemDsFeed(voice, agenda, surroundings.routes(), surroundings.founders());
        nodeFeed = new NodeListFeed(this, surroundings.founders());
        records.submit(new LoadTask(List.of()));
        records.submit(new LevelTask(this, surroundings.host()));
        prove();
    }

    // ---- For tasks and works

    long nowNanos() {
        return agenda.nowNanos();
    }

    long wallMillis() {
        return surroundings.clock().wallMillis();
    }

    TableRecords records() {
        return records;
    }

    SystemPartition partition() {
        return partition;
    }

    MemDsFeed feed() {
        return feed;
    }

    KnownReports<GroupRoute> routes() {
        return surroundings.routes();
    }

    KnownReports<GroupProgress> progress() {
        return surroundings.progress();
    }

    AutoAdmin.Host host() {
        return surroundings.host();
    }

    Splitting splitting() {
        return splitting;
    }

    Journal journal() {
        return journal;
    }

    Descriptions descriptions() {
        return surroundings.descriptions();
    }

    long routerCacheNanos() {
        return surroundings.periods().routerCacheNanos();
    }

    AutoAdmin.Periods periods() {
        return surroundings.periods();
    }

    Placement placement() {
        return Placement.among(records.nodes().nodes(), feed::isAway, headroom());
    }

    Headroom headroom() {
        return usage.headroom();
    }

    /** Of a node, for people; also of one that has left lately. */
    String name(NodeId node) {
        return names.getOrDefault(node, node.toString());
    }

    void after(long nanos, Runnable action) {
        agenda.after(nanos, action);
    }

    long newCallId() {
        return surroundings.clock().newCallId();
    }

    void send(Address to, Message message) {
        surroundings.send().accept(new Envelope(surroundings.self(), to, message));
    }

    /** Whether the quota of tables that are being created, updated or deleted is not used up. */
    boolean mayChangeOneMore() {
        Set<TableId> changing = new TreeSet<>(works.keySet());
        changing.addAll(updates.keySet());
        for (TableId table : hosting.keySet()) {
            Optional<TableRecord> record = records.find(table);
            if (record.isPresent() && record.get().status() == TableStatus.CREATING) {
                changing.add(table);
            }
        }
        return changing.size() < AdminErrors.MAX_TABLES_CHANGING;
    }

    void change(TableId table, Function<TableRecord, Optional<TableRecord>> change, Runnable done) {
        records.submit(WorkTask.changing(this, table, change, done));
    }

    void remove(TableId table) {
        records.submit(WorkTask.removing(this, table));
    }

    /**
     * Answers a request that arrived at this time once nothing is under way about the table, or
     * after a while.
     */
    void answerWhenDone(TableId table, long arrivedNanos, Runnable answer) {
        surroundings.answers().hold(table, arrivedNanos, answer);
        releaseIfDone(table);
    }

    private void releaseIfDone(TableId table) {
        boolean creating =
                records.find(table)
                        .filter(record -> record.status() == TableStatus.CREATING)
                        .isPresent();
        if (!creating
                && !works.containsKey(table)
                && !updates.containsKey(table)
                && !definitions.containsKey(table)) {
            surroundings.answers().release(table);
        }
    }

    void hostingEnded(TableId table, HostingWork work) {
        agenda.next(() -> hosting.remove(table, work));
    }

    /** The table is stored as this record: what has to be done now? */
    void changed(TableRecord record) {
        TableId id = record.id();
        surroundings.namedKeys().note(record.table());
        splitting.changed(record);
        switch (record.status()) {
            case CREATING -> hosting.computeIfAbsent(id, table -> new HostingWork(this, record));
            case UPDATING -> {
                publish(record);
                followAll(record);
            }
            case DELETING -> {
                hosting.remove(id);
                updates.remove(id);
                definitions.remove(id);
                Work known = works.get(id);
                if (known == null || !known.isFor(record)) {
                    feed.withdraw(id);
                    works.put(id, new DeletionWork(this, record));
                }
            }
            case ACTIVE,
                    INACCESSIBLE_ENCRYPTION_CREDENTIALS,
                    ARCHIVING,
                    ARCHIVED,
                    REPLICATION_NOT_AUTHORIZED -> {
                publish(record);
                followAll(record);
                HostingWork host = hosting.get(id);
                if (host != null && !host.isFor(record)) {
                    hosting.remove(id);
                }
                if (!record.unhosted().isEmpty()) {
                    hosting.computeIfAbsent(id, table -> new HostingWork(this, record));
                }
            }
        }
        releaseIfDone(id);
        agenda.next(() -> advance(id));
    }

    private void publish(TableRecord record) {
        Work work = works.get(record.id());
        feed.publish(work == null ? record : work.announced(record));
    }

    private void followAll(TableRecord record) {
        follow(works, record, IndexWork::of);
        follow(updates, record, UpdateWork::of);
        follow(definitions, record, DefiningWork::of);
    }

    /** Goes on with the work that is known, begins another one, or ends it. */
    private void follow(
            NavigableMap<TableId, Work> known,
            TableRecord record,
            BiFunction<Tenure, TableRecord, Optional<Work>> begin) {
        Work work = known.get(record.id());
        if (work == null || !work.isFor(record)) {
            known.remove(record.id());
            begin.apply(this, record).ifPresent(begun -> known.put(record.id(), begun));
        }
    }

    /** The table is stored no more. */
    void removed(TableId table) {
        surroundings.namedKeys().forget(table);
        feed.withdraw(table);
        works.remove(table);
        updates.remove(table);
        definitions.remove(table);
        hosting.remove(table);
        surroundings.answers().release(table);
    }

    /** The list of nodes was read or written. */
    void nodesChanged() {
        NodeList nodes = records.nodes();
        feed.become(nodes.nodes());
        nodeFeed.become(nodes);
        nodes.nodes().forEach(node -> names.putLast(node.node(), node.name()));
        while (names.size() > NAMES_MAX) {
            names.pollFirstEntry();
        }
    }

    /** Reads all tables anew, for the current task. */
    void reload(Runnable then) {
        List<TableId> before = new ArrayList<>();
        for (TableRecord record : records.all()) {
            before.add(record.id());
        }
        records.load(() -> {
            loaded = true;
            loadedAtNanos = nowNanos();
            nodesChanged();
            for (TableId table : before) {
                if (records.find(table).isEmpty()) {
                    removed(table);
                }
            }
            List.copyOf(records.all()).forEach(this::changed);
            then.run();
        });
    }

    /** Again and again, so that MemDS nodes know how far they may rely on what they were told. */
    private void prove() {
        feed.beginProof();
        records.confirm(
                () -> {
                    records.doubt(false);
                    feed.proved();
                    agenda.after(MemDsFeed.INTERVAL_NANOS, this::prove);
                },
                () -> {
                    records.doubt(true);
                    prove();
                });
    }

    private void advance(TableId table) {
        HostingWork host = hosting.get(table);
        if (host != null) {
            host.advance();
        }
        Work work = works.get(table);
        if (work != null) {
            work.advance();
        }
        Work update = updates.get(table);
        if (update != null) {
            update.advance();
        }
        Work definition = definitions.get(table);
        if (definition != null) {
            definition.advance();
        }
    }

    /** Whether nothing is made, changed or removed at present. */
    boolean isQuiet() {
        return loaded
                && records.queued() == 0
                && hosting.isEmpty()
                && works.isEmpty()
                && updates.isEmpty()
                && definitions.isEmpty()
                && splitting.isQuiet()
                && relocation.isQuiet();
    }

    private void advanceAll() {
        SortedSet<TableId> tables = new TreeSet<>(hosting.keySet());
        tables.addAll(works.keySet());
        tables.addAll(updates.keySet());
        tables.addAll(definitions.keySet());
        tables.forEach(this::advance);
    }

    // ---- Events

    void begin() {
        agenda.begin(surroundings.clock().nowNanos());
    }

    void finish() {
        agenda.finish();
    }

    void tick() {
        partition.expire();
        records.expire();
        if (!loaded) {
            return;
        }
        feed.tick();
        nodeFeed.tick();
        advanceAll();
        if (surroundings.host().offeredLevel() > records.level() && records.queued() == 0) {
            records.submit(new LevelTask(this, surroundings.host()));
        }
        retention.enforce();
        rollOver.advance();
        usage.tick();
        splitting.advance();
        relocation.advance();
        surroundings.leaderChanges().tell(this);
        journal.tick(relocation.takesSystemGroupFrom(surroundings.self().node()));
        long sinceLoadNanos = nowNanos() - loadedAtNanos;
        boolean due =
                sinceLoadNanos >= Math.max(RELOAD_NANOS, records.size() * RELOAD_NANOS_PER_TABLE)
                        || (!strangers.isEmpty() && sinceLoadNanos >= RELOAD_FOR_STRANGERS_NANOS);
        if (due && !reloading) {
            reloading = true;
            records.submit(new LoadTask(List.copyOf(strangers)));
            strangers.clear();
        }
    }

    void request(AdminRequest request, Consumer<AdminResponse> reply) {
        switch (request) {
            case AdminRequest.DescribeTable describe -> reader().describe(describe, reply);
            case AdminRequest.ListTables list -> reader().list(list, reply);
            case AdminRequest.DescribePolicy describe -> reader().describe(describe, reply);
            case AdminRequest.DescribeStream describe -> streams().describe(describe, reply);
            case AdminRequest.DescribeShards describe -> streams().describe(describe, reply);
            case AdminRequest.ListStreams list -> streams().list(list, reply);
            case AdminRequest.AboutStreamResource about ->
                    submit(new StreamResourceTask(this, streams(), about, reply), reply);
            case AdminRequest.ListNodes _ -> answerSafely(this::describeNodes, reply);
            case AdminRequest.ListGroups list ->
                    answerSafely(() -> new GroupReader(this).list(list), reply);
            case AdminRequest.ListPartitions list ->
                    answerSafely(() -> new PartitionReader(this).list(list.after()), reply);
            case AdminRequest.ListEvents _ ->
                    answerSafely(() -> new AdminResponse.Events(records.events().events()), reply);
            case AdminRequest.NoteEvent(String text) ->
                    answerSafely(() -> journal.noteOfNode(text), reply);
            case AdminRequest.ToEachNode own ->
                    throw new IllegalArgumentException("not for a tenure: " + own);
            case AdminRequest.DrainNode drain -> submit(new DrainTask(this, drain, reply), reply);
            case AdminRequest.AddNode add -> submit(new AddNodeTask(this, add, reply), reply);
            case AdminRequest.RemoveNode remove ->
                    submit(new RemoveNodeTask(this, remove, reply), reply);
            case AdminRequest.ReplaceNode replace ->
                    submit(new ReplaceTask(this, replace, reply), reply);
            case AdminRequest.CreateTable create ->
                    submit(new CreateTask(this, create, reply), reply);
            case AdminRequest.UpdateTable update ->
                    submit(new UpdateTask(this, update, reply), reply);
            case AdminRequest.DeleteTable delete ->
                    submit(new DeleteTask(this, delete, reply), reply);
            case AdminRequest.ChangePolicy change ->
                    submit(new PolicyTask(this, change, reply), reply);
        }
    }

    /**
     * By what this auto-admin remembers, once it has read all and is certain that it still leads.
     */
    private void answerSafely(Supplier<AdminResponse> answer, Consumer<AdminResponse> reply) {
        records.confirm(
                () ->
                        reply.accept(
                                loaded
                                        ? answer.get()
                                        : new AdminResponse.NotLeader(Optional.empty())),
                () -> reply.accept(new AdminResponse.NotLeader(Optional.empty())));
    }

    /** The nodes, and how much each has to do. */
    AdminResponse describeNodes() {
        return new Occupancy(this).describe();
    }

    private TableReader reader() {
        return new TableReader(partition, records, descriptions());
    }

    private StreamReader streams() {
        return new StreamReader(records, retention);
    }

    private void submit(ClientTask task, Consumer<AdminResponse> reply) {
        if (records.isInDoubt()) {
            reply.accept(new AdminResponse.NotLeader(Optional.empty()));
        } else if (records.queued() >= MAX_QUEUED) {
            reply.accept(new AdminResponse.Failed(AdminErrors.RATE_EXCEEDED));
        } else {
            records.submit(task);
        }
    }

    void answered(long callId, PartitionResponse response) {
        partition.answered(callId, response);
    }

    void taken(NodeId node, TablesTaken answer) {
        feed.taken(node, answer);
        advanceAll();
    }

    void told(NodeId node, UsageTold answer) {
        usage.told(node, answer);
    }

    void stopped(NodeId node) {
        if (feed.stopped(node)) {
            advanceAll();
        }
    }

    void hosted(GroupReplica replica) {
        records.tableOf(replica.group())
                .ifPresent(table -> {
                    HostingWork work = hosting.get(table);
                    if (work != null) {
                        work.hosted(replica);
                    }
                    Work change = works.get(table);
                    if (change != null) {
                        change.hosted(replica);
                    }
                    advance(table);
                });
    }

    void dropped(GroupReplica replica) {
        records.tableOf(replica.group())
                .ifPresent(table -> {
                    Work work = works.get(table);
                    if (work != null) {
                        work.dropped(replica);
                    }
                    advance(table);
                });
    }

    void defined(TableDefined answer) {
        records.tableOf(answer.group())
                .ifPresent(table -> {
                    HostingWork host = hosting.get(table);
                    if (host != null) {
                        host.defined(answer);
                    }
                    Work work = works.get(table);
                    if (work != null) {
                        work.defined(answer);
                    }
                    Work definition = definitions.get(table);
                    if (definition != null) {
                        definition.defined(answer);
                    }
                    rollOver.defined(answer);
                    advance(table);
                });
    }

    void led(GroupId group) {
        records.tableOf(group).ifPresent(this::advance);
    }

    /**
     * A node has replicas of these groups. One of a group that is of no table is dropped, but only
     * after all tables were read anew: who does not lead any more cannot read, and so can never
     * take a replica for superfluous because the table is too new for him to know.
     */
    void held(NodeId node, List<GroupId> groups) {
        if (!loaded) {
            return;
        }
        nodeFeed.heard(node);
        for (GroupId group : groups) {
            relocation.held(group, node);
            if (!group.equals(GroupId.SYSTEM)
                    && records.tableOf(group).isEmpty()
                    && strangers.size() < MAX_STRANGERS) {
                strangers.add(new GroupReplica(group, node));
            }
        }
    }

    /** A shard has told of its replicas, and is told which groups it may forget. */
    void tellEnded(Address shard) {
        if (!loaded || records.level() < FeatureLevel.GROUPS_END) {
            return;
        }
        if (nowNanos() - endedAtNanos >= ENDED_SLICE_NANOS) {
            endedAtNanos = nowNanos();
            ended = new GroupsEnded(records.nextEnded());
        }
        if (!ended.groups().ranges().isEmpty() && records.nodes().find(shard.node()).isPresent()) {
            send(shard, ended);
            if (shard.instance() == 0) {
                send(Address.admin(shard.node()), ended);
            }
        }
    }

    /** This auto-admin leads no more. */
    void end() {
        records.abandon();
    }

    long term() {
        return term;
    }

    /** Reads all tables, and then asks for replicas to be dropped that are still of none. */
    private final class LoadTask implements TableRecords.Task {
        private final List<GroupReplica> suspects;

        LoadTask(List<GroupReplica> suspects) {
            this.suspects = suspects;
        }

        @Override
        public void start() {
            reload(() -> {
                for (GroupReplica suspect : suspects) {
                    if (records.tableOf(suspect.group()).isEmpty()) {
                        send(
                                Address.storage(suspect.node()),
                                new DropReplica(newCallId(), suspect.group()));
                    }
                }
                reloading = false;
                records.finished();
            });
        }

        @Override
        public void abandon() {}
    }
}
