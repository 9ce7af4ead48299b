package dev.stator.simulator.workload;

import dev.stator.api.shapes.GetItemResponse;
import dev.stator.model.history.Guard;
import dev.stator.model.history.ItemCall;
import dev.stator.model.history.ItemKey;
import dev.stator.model.history.ObservedItem;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableStatus;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.tables.DescribeTableRequest;
import dev.stator.simulator.check.Checkers;
import dev.stator.simulator.check.LeaseReadChecker;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.WallClock;
import dev.stator.simulator.plant.PlantedBug;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * The clients of one history, and their tables. They use the API at random, on contended items,
 * counters, items that are written once, and ranges.
 *
 * <p>Tables are requested first, and clients start once all are ready. Each write gets a unique id,
 * and is registered with the checkers before it is sent. So every item that is read or committed
 * can be traced to its call.
 */
public final class Workload {
    private static final int MANY_PARTITIONS = 20;
    private static final int TRANSACTION_CLIENTS = 4;
    private static final int FLOOD_CLIENTS_OF_LARGE = 2;
    private static final long DESCRIBE_NANOS = 10_000_000;

    private final SimulatedCluster cluster;
    private final Checkers checkers;
    private final List<SimulatedTable> tables = new ArrayList<>();
    private final List<String> wanted = new ArrayList<>();

    /** The requested tables that DescribeTable has reported as ACTIVE. */
    private final Set<String> active = new HashSet<>();

    private final KeyChooser keys;
    private final RequestCounts requestCounts = new RequestCounts();
    private final List<ItemClient> clients = new ArrayList<>();
    private final TableClient tableClient;
    private final List<IndexClient> indexClients = new ArrayList<>();
    private final Accounts accounts = new Accounts();
    private final List<TransactionClient> transactionClients = new ArrayList<>();
    private final List<BulkClient> bulkClients = new ArrayList<>();
    private final List<OperatorClient> operators = new ArrayList<>();
    private final List<FloodClient> floodClients = new ArrayList<>();
    private final List<EventualClient> eventualClients = new ArrayList<>();
    private final SequencedSet<ItemKey> flooded = new TreeSet<>();

    /** Tables that one kind of clients has for itself. */
    private final List<SimulatedTable> ownTables = new ArrayList<>();

    /** The tables of {@link ManyPartitions}. */
    private final List<SimulatedTable> manyTables = new ArrayList<>();

    private final Map<String, SimulatedTable> byName = new HashMap<>();

    private Optional<ExpiringTable> expiring = Optional.empty();
    private Optional<LateStreams> lateStreams = Optional.empty();
    private Optional<SimulatedTable> global = Optional.empty();
    private final Set<String> ownNames = new HashSet<>();
    private long lastToken;
    private long lastNumber;
    private boolean running;
    private boolean streamed;

    public Workload(SimulatedCluster cluster, Checkers checkers) {
        this.cluster = cluster;
        this.checkers = checkers;
        this.keys = new KeyChooser(cluster.simulation().split());
        this.tableClient = new TableClient(this);
    }

    /** Asks for a table; {@link #tablesReady} says when it is there. */
    public void createTable(String name, boolean sorted) {
        lateStreams.ifPresent(late -> late.add(name));
        create(name, TableCreation.request(name, sorted, streamed));
    }

    /** Asks for a table with a sort key and so many partitions. */
    public void createWideTable(String name, int partitions) {
        lateStreams.ifPresent(late -> late.add(name));
        create(name, TableCreation.wide(name, partitions, streamed));
    }

    /** Gives streams to the tables that are created from now on. */
    public void addStreams() {
        streamed = true;
    }

    /** Enables streams on new tables once the feature level allows them. */
    public void addStreamsAfterUpgrade() {
        lateStreams = Optional.of(new LateStreams(this));
    }

    /** Whether tables have streams, or are going to. */
    boolean streamed() {
        return streamed || lateStreams.isPresent();
    }

    /** Whether a table that is created now gets a stream. */
    boolean createsStreams() {
        return streamed || lateStreams.filter(LateStreams::areEnabled).isPresent();
    }

    /** Reads all streams, after the clients have stopped. */
    public StreamReader readStreams() {
        StreamReader reader = new StreamReader(this);
        reader.skipPauses();
        reader.start();
        return reader;
    }

    /** Reads all streams while clients write, until the reader is finished. */
    public StreamReader followStreams() {
        StreamReader reader = new StreamReader(this);
        lateStreams.ifPresentOrElse(late -> late.whenEnabled(reader::start), reader::start);
        return reader;
    }

    /** Lets a client write large items, to a table of its own. */
    public void addBulk() {
        bulkClients.add(new BulkClient(this));
        // The table has no stream, since the simulated disks would have to hold all that was ever
        // written.
        create(BulkClient.TABLE, TableCreation.request(BulkClient.TABLE, true, false));
    }

    /** Lets clients use transactions, on a table of their own. */
    public void addTransactions() {
        for (int i = 0; i < TRANSACTION_CLIENTS; i++) {
            transactionClients.add(new TransactionClient(this, accounts, i));
        }
        createTable(Accounts.TABLE, false);
    }

    /** Checks the transactions against the committed versions, after the clients have stopped. */
    public void checkTransactions() {
        for (ItemKey key : accounts.used()) {
            checkers.versionsOf(key, tableOf(key).storeKey(key));
        }
        checkers.serializability().check();
    }

    /** Lets an operator drain nodes. */
    public void addOperator() {
        operators.add(new OperatorClient(this));
    }

    /** Lets a client write many times at once, to a table of its own. */
    public void createFloodTable() {
        createTable(FloodClient.TABLE, false);
    }

    /** Adds a table with global secondary indexes, and a client that reads and changes them. */
    public void addIndexes() {
        indexClients.add(new IndexClient(this));
        create(IndexClient.TABLE, IndexClient.creation());
    }

    /** Asks for a table that the other clients leave alone. */
    void createOwn(String name, ApiRequest request) {
        ownNames.add(name);
        create(name, request);
    }

    /** Adds a table whose items expire, and its clients. */
    public void addExpiry() {
        expiring = Optional.of(new ExpiringTable(this));
        create(ExpiringTable.NAME, TableCreation.expiring(ExpiringTable.NAME, streamed));
    }

    public Optional<ExpiringTable> expiring() {
        return expiring;
    }

    /** Registers the cluster's replica of a global table, which other clients write. */
    public void shareGlobalTable(TableDescriptor table) {
        global = Optional.of(new SimulatedTable(table));
        byName.put(table.name(), global.get());
    }

    /** Records that the global table's replica may be deleted from now on. */
    public void releaseGlobalTable() {
        global = Optional.empty();
    }

    Optional<SimulatedTable> globalTable() {
        return global;
    }

    /** Compares all indexes with their table, after the clients have stopped. */
    public List<IndexClient> walkIndexes() {
        indexClients.forEach(IndexClient::walkAll);
        return indexClients;
    }

    private void create(String name, ApiRequest request) {
        create(name, request, () -> {});
    }

    void create(String name, ApiRequest request, Runnable whenActive) {
        wanted.add(name);
        Connection connection = new Connection(this, cluster.simulation().split(), 0, true);
        connection.send("create table", request, _ -> awaitActive(connection, name, whenActive));
    }

    /**
     * Polls until the table is ACTIVE. MemDS knows a table slightly earlier, but another leader's
     * push may still remove it then. Only an ACTIVE table must be found by every router.
     */
    private void awaitActive(Connection connection, String name, Runnable whenActive) {
        connection.send(
                "describe table",
                new DescribeTableRequest(name),
                result -> {
                    if (result
                                    instanceof
                                    Connection.Result.Served(DescribeTableRequest.Response response)
                            && response.table().tableStatus() == TableStatus.ACTIVE) {
                        active.add(name);
                        whenActive.run();
                    } else {
                        cluster.simulation()
                                .after(
                                        DESCRIBE_NANOS,
                                        () -> awaitActive(connection, name, whenActive));
                    }
                });
    }

    /** Whether all tables that were asked for take requests; from then on clients can begin. */
    public boolean tablesReady() {
        if (!active.containsAll(wanted)) {
            return false;
        }
        List<SimulatedTable> found = new ArrayList<>();
        for (String name : wanted) {
            cluster.findTable(name).map(SimulatedTable::new).ifPresent(found::add);
        }
        if (found.size() < wanted.size()) {
            return false;
        }
        tables.clear();
        ownTables.clear();
        manyTables.clear();
        for (SimulatedTable table : found) {
            byName.put(table.name(), table);
            (isOwn(table) ? ownTables : ManyPartitions.includes(table) ? manyTables : tables)
                    .add(table);
            int partitions = table.descriptor().partitions().size();
            if (partitions > MANY_PARTITIONS) {
                cluster.simulation().happened(RareEvent.TABLE_OF_MANY_PARTITIONS);
            }
        }
        return true;
    }

    private boolean isOwn(SimulatedTable table) {
        return table.name().equals(BulkClient.TABLE)
                || table.name().equals(FloodClient.TABLE)
                || ownNames.contains(table.name())
                || table.name().equals(ExpiringTable.NAME)
                || table.name().equals(Accounts.TABLE);
    }

    /** Starts this many item clients, and all the special clients. */
    public void start(int count) {
        running = true;
        for (int i = 0; i < count; i++) {
            ItemClient client = new ItemClient(this, i);
            clients.add(client);
            client.start();
        }
        tableClient.start();
        lateStreams.ifPresent(LateStreams::start);
        bulkClients.forEach(BulkClient::start);
        transactionClients.forEach(TransactionClient::start);
        indexClients.forEach(IndexClient::start);
        operators.forEach(OperatorClient::start);
        expiring.ifPresent(table -> table.start(tableOf(ExpiringTable.NAME)));
        for (int node = 0; node < cluster.nodes().size(); node++) {
            if (node < FLOOD_CLIENTS_OF_LARGE || !cluster.setup().isLarge()) {
                floodClients.add(new FloodClient(this, node));
            }
            eventualClients.add(new EventualClient(this, node));
        }
        floodClients.forEach(FloodClient::start);
        eventualClients.forEach(EventualClient::start);
    }

    /**
     * Makes floods rarer. They are costly, and without faults they seldom meet a change of leader.
     */
    public void slowFloods() {
        floodClients.forEach(FloodClient::slowDown);
    }

    /** Lets every client end what it has begun, and begin nothing more. */
    public void stop() {
        running = false;
    }

    public boolean isIdle() {
        return clients.stream().noneMatch(ItemClient::isBusy)
                && floodClients.stream().noneMatch(FloodClient::isBusy)
                && eventualClients.stream().noneMatch(EventualClient::isBusy)
                && bulkClients.stream().noneMatch(BulkClient::isBusy)
                && transactionClients.stream().noneMatch(TransactionClient::isBusy)
                && indexClients.stream().noneMatch(IndexClient::isBusy)
                && expiring.filter(ExpiringTable::isBusy).isEmpty()
                && lateStreams.map(LateStreams::areEnabled).orElse(true)
                && !tableClient.isBusy();
    }

    /**
     * Reads all that was ever written, consistently, for the checkers to compare with the clients'
     * answers.
     */
    public FinalReader readEverything() {
        FinalReader reader = new FinalReader(this);
        reader.start();
        return reader;
    }

    /** Returns the number of tables that were created, used and deleted. */
    public long tablesUsed() {
        return tableClient.tablesUsed();
    }

    public RequestCounts requestCounts() {
        return requestCounts;
    }

    boolean isRunning() {
        return running;
    }

    public SimulatedCluster cluster() {
        return cluster;
    }

    public Checkers checkers() {
        return checkers;
    }

    KeyChooser keys() {
        return keys;
    }

    /** The tables whose items clients contend for. */
    List<SimulatedTable> tables() {
        List<SimulatedTable> all = new ArrayList<>(tables);
        all.addAll(manyTables);
        return all;
    }

    public List<SimulatedTable> allTables() {
        List<SimulatedTable> all = tables();
        all.addAll(ownTables);
        return all;
    }

    /** The tables whose items are large. */
    public List<SimulatedTable> bulkTables() {
        return ownTables.stream().filter(table -> table.name().equals(BulkClient.TABLE)).toList();
    }

    /** Registers an item that gets many concurrent writes. */
    void addFlooded(ItemKey key) {
        flooded.add(key);
    }

    /** Returns the items that transactions have used. */
    List<ItemKey> transacted() {
        return accounts.used();
    }

    Accounts accounts() {
        return accounts;
    }

    SequencedSet<ItemKey> flooded() {
        return flooded;
    }

    SimulatedTable tableOf(ItemKey key) {
        return tableOf(key.table());
    }

    private SimulatedTable tableOf(String name) {
        SimulatedTable table = byName.get(name);
        if (table == null) {
            throw new IllegalArgumentException("not of this workload: " + name);
        }
        return table;
    }

    /**
     * In a large cluster the usual tables get half of the requests, so that their items stay
     * contended.
     */
    SimulatedTable anyTable(SplittableRandom random) {
        List<SimulatedTable> among =
                !manyTables.isEmpty() && random.nextBoolean() ? manyTables : tables;
        return among.get(random.nextInt(among.size()));
    }

    SimulatedTable anySortedTable(SplittableRandom random) {
        List<SimulatedTable> sorted = tables.stream().filter(SimulatedTable::sorted).toList();
        return sorted.get(random.nextInt(sorted.size()));
    }

    long newToken() {
        return ++lastToken;
    }

    long newNumber() {
        return ++lastNumber;
    }

    /** Creates a write that is about to be sent, and registers it with the checkers. */
    ApiCalls.Write newWrite(ItemKey key, ItemCall call) {
        ApiCalls.Write write = new ApiCalls.Write(key, call, newNumber());
        checkers.prefix().calling(write.id(), key, call);
        checkers.origin().calling(write.id(), key, call);
        if (call.equals(new ItemCall.Delete(Guard.NONE))) {
            checkers.prefix().deletingUnconditionally(tableOf(key).storeKey(key));
        }
        return write;
    }

    /** Records that a write was acknowledged. */
    void written(ApiCalls.Write write) {
        if (!(write.call() instanceof ItemCall.Delete)) {
            checkers.leaseReads()
                    .acknowledged(
                            write.key(),
                            tableOf(write.key()).storeKey(write.key()),
                            write.id(),
                            cluster.simulation().nowNanos());
        }
    }

    /** A consistent read has ended. */
    ObservedItem sawConsistently(ItemKey key, GetItemResponse response, long calledNanos) {
        response.item().ifPresent(item -> checkers.origin().seen(key, item));
        ObservedItem observed = ObservedItem.of(response.item());
        sawConsistently(key, observed, calledNanos);
        return observed;
    }

    void sawConsistently(ItemKey key, ObservedItem observed, long calledNanos) {
        checkers.leaseReads()
                .read(
                        key,
                        tableOf(key).storeKey(key),
                        observed,
                        new LeaseReadChecker.CallTimes(
                                calledNanos, cluster.simulation().nowNanos()));
    }

    /**
     * Returns whether consistent reads ask for consistency. They do, except under one planted bug.
     */
    boolean consistencyAsked() {
        return cluster.setup().bug() != PlantedBug.READ_FROM_ANY_REPLICA;
    }

    /** Whether a wall clock has shown a time that is still far ahead. */
    boolean aWallClockWasAhead() {
        long farMillis = WallClock.trueMillis(cluster.simulation()) + TimeUnit.MINUTES.toMillis(1);
        return cluster.nodes().stream()
                .anyMatch(node -> node.wallClock().latestMillis() > farMillis);
    }

    /**
     * Returns whether client request tokens are sure to be honoured. A router that starts cannot
     * know of a clock's jump.
     */
    boolean tokensHold() {
        return cluster.nodes().stream().noneMatch(node -> node.wallClock().wasWrong());
    }
}
