package dev.stator.router.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.catalogue.IamAction;
import dev.stator.api.catalogue.Operation;
import dev.stator.api.rules.TableChanges;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.Item;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.policy.Principal;
import dev.stator.model.table.IndexEntries;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableIdentity;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.capacity.PageUnits;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.messages.Compatibility;
import dev.stator.protocol.tables.TableContents;
import dev.stator.protocol.throttling.Quotas;
import dev.stator.replication.GroupId;
import dev.stator.router.operations.context.DeclaredResources;
import dev.stator.router.operations.context.IamResource;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.OperationContext.NodeAnswer;
import dev.stator.router.operations.context.OperationContext.Outcome;
import dev.stator.router.operations.context.OperationContext.RangeOutcome;
import dev.stator.router.operations.context.RemoteRegions;
import dev.stator.router.operations.context.RequestKeys;
import dev.stator.router.operations.context.ShardReadRules;
import dev.stator.router.operations.context.TriggerRules;
import dev.stator.router.transactions.ReadOutcome;
import dev.stator.router.transactions.ReadTransaction;
import dev.stator.router.transactions.WriteOutcome;
import dev.stator.router.transactions.WriteTransaction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster in memory, as operations see it: tables cut into real partitions, each of one replica,
 * and a control plane whose tables are made at once. Answers come later, in the order of the
 * questions, or in the reverse order.
 */
public final class FakeCluster {
    public static final String ACCOUNT = "123456789012";
    public static final String REGION = "eu-stator-1";
    public static final long NOW_MILLIS = 1_700_000_000_000L;
    static final String POLICY_REVISION = "7";

    public static final ApiError UNKNOWN = new ApiError.InternalServerError("outcome unknown");
    static final ApiError REFUSED = new ApiError.Validation("too large");
    private static final ApiError UNREACHABLE = new ApiError.ServiceUnavailable("no leader");

    public final NavigableMap<String, FakeTable> tables = new TreeMap<>();

    /** By the names of their tables; empty once deleted. */
    private final Map<String, String> policies = new TreeMap<>();

    final FakeTransactions transactions = new FakeTransactions();
    public final FakeStreams streams = new FakeStreams();

    /** Whether the control plane is of a version below feature level 6. */
    boolean isOlder;

    /** Keys whose partition can not be reached. */
    final Set<PlacementKey> unreachable = new HashSet<>();

    /** Keys of which it is not known whether a write was done. */
    final Set<PlacementKey> undecided = new HashSet<>();

    /** Keys whose writes are refused where they are evaluated. */
    final Set<PlacementKey> refused = new HashSet<>();

    /** Whether the newest answer comes first. */
    boolean reversed;

    /** How large an item collection may become. */
    static final long COLLECTION_BYTES_MAX = 3 << 20;

    /** When requests arrive. */
    public long nowMillis = NOW_MILLIS;

    /** The account of the requests. All accounts see the same tables. */
    public String caller = ACCOUNT;

    public int partitionsPerTable = 4;
    int callsInFlight;
    int mostCallsInFlight;
    int calls;

    private long nextTableId = 1;

    /** What an operation ended with. */
    public sealed interface Ending {
        record Answer(ApiResponse response) implements Ending {}

        record Failure(ApiError error) implements Ending {}
    }

    int featureLevel = FeatureLevel.HIGHEST;
    long reservedBytes;

    /** Answers the pages of vector searches in place of partitions. */
    Function<PartitionRequest.Range, OperationContext.RangeOutcome> searched =
            _ -> new OperationContext.RangeOutcome.Failed(UNREACHABLE);

    /** Runs before each request that an operation runs itself. */
    Consumer<Operation> beforeInternal = _ -> {};

    /** Runs whenever an operation pauses. */
    Runnable whilePaused = () -> {};

    /** Runs a request that must be answered. */
    public <R extends ApiResponse> R run(ApiRequest request, Class<R> type) {
        return switch (end(request)) {
            case Ending.Answer(ApiResponse response) -> type.cast(response);
            case Ending.Failure(ApiError error) -> throw new AssertionError(error);
        };
    }

    /** Runs a request that must be refused. */
    public ApiError refuse(ApiRequest request) {
        return switch (end(request)) {
            case Ending.Answer(ApiResponse response) -> throw new AssertionError(response);
            case Ending.Failure(ApiError error) -> error;
        };
    }

    public Ending end(ApiRequest request) {
        return end(request.operation(), request::start);
    }

    private Ending end(Operation operation, Consumer<OperationContext> start) {
        Running running = new Running(operation);
        running.step(() -> start.accept(running));
        while (running.ending == null) {
            if (running.questions.isEmpty()) {
                throw new AssertionError("neither ended nor waiting: " + operation);
            }
            running.step(
                    reversed ? running.questions.removeLast() : running.questions.removeFirst());
        }
        return running.ending;
    }

    public FakeTable table(String name) {
        FakeTable table = tables.get(name);
        if (table == null) {
            throw new AssertionError("no table " + name);
        }
        return table;
    }

    /** The item with a key, read around the operations. */
    Optional<Item> item(String tableName, Item key) {
        FakeTable table = table(tableName);
        PlacementKey placed = table.descriptor.key().placementKey(key);
        PartitionRequest.Get get = new PartitionRequest.Get(placed, true, Optional.empty());
        return ((PartitionResponse.Got) table.partitionOf(placed).call(get)).item();
    }

    /** Puts an item without any check. */
    public void put(String tableName, Item item) {
        FakeTable table = table(tableName);
        PlacementKey key = table.descriptor.key().placementKey(item);
        table.partitionOf(key)
                .call(
                        new PartitionRequest.Write(
                                key,
                                new PartitionRequest.Change.Put(item),
                                Optional.empty(),
                                false,
                                false,
                                false));
    }

    /** Gives a table other settings, and tells its partitions. */
    void redefine(String tableName, TableSettings settings) {
        FakeTable table = table(tableName);
        table.descriptor = table.descriptor.withSettings(settings);
        streams.defined(table.descriptor, table.partitions);
    }

    /** What is known of a table. */
    public TableDescriptor descriptor(String tableName) {
        return table(tableName).descriptor;
    }

    /** Repartitions a table, which must be empty. */
    void partition(String tableName, List<PlacementKey> bounds) {
        FakeTable table = table(tableName);
        if (!table.items().isEmpty()) {
            throw new AssertionError(tableName + " is not empty");
        }
        List<KeyRange> ranges = new ArrayList<>();
        PlacementKey from = PlacementKey.FIRST;
        for (PlacementKey bound : bounds) {
            ranges.add(new KeyRange(from, bound));
            from = bound;
        }
        ranges.add(new KeyRange(from, null));
        tables.put(tableName, new FakeTable(table.descriptor, ranges));
    }

    private final class Running implements OperationContext {
        final DeclaredResources bound;
        final Operation operation;
        final Deque<Runnable> questions = new ArrayDeque<>();
        @Nullable Ending ending;
        long pausedNanos;

        Running(Operation operation) {
            this.operation = operation;
            this.bound = new DeclaredResources(operation, caller);
        }

        @Override
        public void authorize(IamResource resource) {
            authorize(operation.action(), resource);
        }

        @Override
        public void authorize(IamAction action, IamResource resource, RequestKeys keys) {
            bound.add(action, resource);
        }

        void step(Runnable step) {
            try {
                step.run();
            } catch (ApiException refused) {
                end(new Ending.Failure(refused.error()));
            }
        }

        private void end(Ending found) {
            if (ending != null) {
                throw new AssertionError("ended twice: " + ending + ", " + found);
            }
            ending = found;
        }

        @Override
        public String accountId() {
            return caller;
        }

        @Override
        public String callerArn() {
            return Principal.asArn(accountId());
        }

        @Override
        public void authorize(IamAction action, IamResource resource) {
            authorize(action, resource, RequestKeys.NONE);
        }

        @Override
        public void takeDenials(Consumer<List<Denial>> then) {
            then.accept(List.of());
        }

        @Override
        public void tryPolicy(String document, boolean isNew, Consumer<Boolean> then) {
            then.accept(true);
        }

        @Override
        public boolean wouldRefuse(IamAction action, IamResource.Bucket objects) {
            return false;
        }

        @Override
        public Optional<String> fixedRegion() {
            return Optional.of(region());
        }

        @Override
        public boolean isOperator() {
            return true;
        }

        @Override
        public String principalArn() {
            return callerArn();
        }

        @Override
        public void batchCalls(Runnable calls) {
            calls.run();
        }

        @Override
        public long roundTripNanos() {
            return 0;
        }

        @Override
        public Quotas quotas() {
            return Quotas.DEFAULT;
        }

        /** The partitions of this cluster know no global indexes. */
        @Override
        public boolean leadersCountIndexes() {
            return false;
        }

        @Override
        public long elapsedNanos() {
            return pausedNanos;
        }

        @Override
        public int featureLevel() {
            return featureLevel;
        }

        @Override
        public RemoteRegions remoteRegions() {
            return RemoteRegions.NONE;
        }

        /**
         * All functions but "unknown" exist, and the destinations "failed"; "bad" is no pattern.
         */
        @Override
        public TriggerRules triggerRules() {
            return new TriggerRules(
                    (_, name) -> name.equals("unknown") ? OptionalInt.empty() : OptionalInt.of(2),
                    (_, name) -> name.equals("failed"),
                    _ -> List.of("arn:aws:sqs:eu-west-1:000000000000:failed"),
                    pattern -> Optional.of("no pattern").filter(_ -> pattern.equals("bad")),
                    () -> {});
        }

        /** This cluster has one account, which then holds the system's tables too. */
        @Override
        public void runInternally(
                String accountId,
                Operation other,
                Consumer<OperationContext> start,
                Consumer<ApiResponse> answered,
                Consumer<ApiError> failed) {
            questions.add(() -> {
                beforeInternal.accept(other);
                switch (FakeCluster.this.end(other, start)) {
                    case Ending.Answer(ApiResponse response) -> answered.accept(response);
                    case Ending.Failure(ApiError error) -> failed.accept(error);
                }
            });
        }

        @Override
        public Operation operation() {
            return operation;
        }

        @Override
        public String region() {
            return REGION;
        }

        @Override
        public boolean isOwnRegion(String region) {
            return region.equals(REGION);
        }

        @Override
        public long arrivedAtMillis() {
            return nowMillis;
        }

        @Override
        public void findTable(String tableName, Consumer<Optional<TableDescriptor>> then) {
            bound.checkLookup(tableName);
            questions.add(() -> {
                FakeTable table = tables.get(tableName);
                then.accept(Optional.ofNullable(table).map(found -> found.descriptor.header()));
            });
        }

        @Override
        public void findPartition(
                TableDescriptor table,
                GroupId group,
                Consumer<Optional<PartitionDescriptor>> then) {
            bound.checkLookup(table.name());
            Optional<PartitionDescriptor> found =
                    partitionsOf(table).filter(each -> each.groupId() == group.value()).findFirst();
            questions.add(() -> then.accept(found));
        }

        @Override
        public Optional<GroupId> knownGroup(TableDescriptor table, PlacementKey key) {
            return partitionsOf(table)
                    .filter(each -> each.range().contains(key))
                    .map(each -> new GroupId(each.groupId()))
                    .findFirst();
        }

        private Stream<PartitionDescriptor> partitionsOf(TableDescriptor table) {
            return table(table.name()).descriptor.partitions().stream();
        }

        @Override
        public <R extends PartitionResponse.Served> void call(
                TableDescriptor table,
                PlacementKey key,
                PartitionRequest<R> request,
                Consumer<Outcome<R>> then) {
            bound.checkItemCall(table);
            begin();
            questions.add(() -> {
                callsInFlight--;
                then.accept(served(table(table.name()), key, request));
            });
        }

        @Override
        public void write(WriteTransaction transaction, Consumer<WriteOutcome> then) {
            transaction.writes().forEach(write -> bound.checkItemCall(write.table()));
            questions.add(
                    () -> then.accept(transactions.write(transaction, FakeCluster.this::call)));
        }

        @Override
        public void read(ReadTransaction transaction, Consumer<ReadOutcome> then) {
            transaction.reads().forEach(read -> bound.checkItemCall(read.table()));
            questions.add(
                    () -> then.accept(transactions.read(transaction, FakeCluster.this::call)));
        }

        @Override
        public void callRange(
                TableDescriptor table,
                TableId read,
                PartitionRequest.Range request,
                PageUnits before,
                Consumer<RangeOutcome> then) {
            bound.checkRangeCall(table);
            if (request.range().isEmpty()) {
                var page = new PartitionResponse.Page(List.of(), 0, 0, 0, Optional.empty());
                questions.add(() -> then.accept(new RangeOutcome.Served(page, Optional.empty())));
                return;
            }
            begin();
            questions.add(() -> {
                callsInFlight--;
                then.accept(FakeCluster.this.range(readOf(table(table.name()), read), request));
            });
        }

        @Override
        public void readStreamShard(
                PartitionDescriptor partition,
                PartitionRequest.ReadChanges request,
                ShardReadRules rules,
                Consumer<Outcome<PartitionResponse.ToReadChanges>> then) {
            bound.checkStreamCall();
            questions.add(() ->
                    then.accept(
                            new Outcome.Served<>(
                                    streams.read(partition, request, rules.awaitsUnresponsive()))));
        }

        private void begin() {
            calls++;
            callsInFlight++;
            mostCallsInFlight = Math.max(mostCallsInFlight, callsInFlight);
        }

        @Override
        public void callAdmin(AdminRequest request, Consumer<AdminResponse> then) {
            bound.checkAdminCall(request);
            questions.add(() -> then.accept(administer(request)));
        }

        @Override
        public void askEachNode(AdminRequest.ToEachNode request, Consumer<List<NodeAnswer>> then) {
            throw new AssertionError("this cluster has no nodes");
        }

        @Override
        public void reserve(long bytes) {
            reservedBytes += bytes;
        }

        @Override
        public void after(long nanos, Runnable then) {
            pausedNanos += nanos;
            whilePaused.run();
            questions.add(then);
        }

        @Override
        public void answer(ApiResponse response) {
            end(new Ending.Answer(response));
        }

        @Override
        public void fail(ApiError error) {
            end(new Ending.Failure(error));
        }
    }

    PartitionResponse call(String table, PlacementKey key, PartitionRequest<?> request) {
        return table(table).partitionOf(key).call(request);
    }

    private <R extends PartitionResponse.Served> OperationContext.Outcome<R> served(
            FakeTable table, PlacementKey key, PartitionRequest<R> request) {
        if (unreachable.contains(key)) {
            return new OperationContext.Outcome.Failed<>(UNREACHABLE, true);
        }
        if (undecided.contains(key)) {
            return new OperationContext.Outcome.Failed<>(UNKNOWN, false);
        }
        if (refused.contains(key)) {
            return new OperationContext.Outcome.Served<>(
                    request.answerType().cast(new PartitionResponse.Refused(REFUSED, 0)));
        }
        return new OperationContext.Outcome.Served<>(
                request.answerType().cast(table.partitionOf(key).call(request)));
    }

    private OperationContext.RangeOutcome range(FakeTable table, PartitionRequest.Range request) {
        if (request.search().isPresent()) {
            return searched.apply(request);
        }
        LonePartition partition = partitionWhereItBegins(table, request);
        for (PlacementKey key : unreachable) {
            if (partition.range.contains(key)) {
                return new OperationContext.RangeOutcome.Failed(UNREACHABLE);
            }
        }
        return new OperationContext.RangeOutcome.Served(
                (PartitionResponse.Page) partition.call(request),
                request.continueAt(partition.range));
    }

    /** The table itself, or an index of it as it must be: made of the items there are now. */
    private FakeTable readOf(FakeTable table, TableId read) {
        for (SecondaryIndex.Global index : table.descriptor.schema().globalIndexes()) {
            if (index.placement().id().equals(read)) {
                return copyOf(table, index);
            }
        }
        assertThat(read).isEqualTo(table.descriptor.id());
        return table;
    }

    private FakeTable copyOf(FakeTable table, SecondaryIndex.Global index) {
        FakeTable copy = new FakeTable(table.descriptor, KeyRange.splitEvenly(partitionsPerTable));
        IndexEntries entries = new IndexEntries(table.descriptor.key(), index);
        for (Item item : table.items()) {
            entries.of(item)
                    .ifPresent(entry ->
                            copy.partitionOf(entry.key())
                                    .call(
                                            new PartitionRequest.Write(
                                                    entry.key(),
                                                    new PartitionRequest.Change.Put(
                                                            entry.projected()),
                                                    Optional.empty(),
                                                    false,
                                                    false,
                                                    false)));
        }
        return copy;
    }

    private static LonePartition partitionWhereItBegins(
            FakeTable table, PartitionRequest.Range request) {
        if (request.range().isEmpty()) {
            return table.partitions.getFirst();
        }
        List<LonePartition> touched = new ArrayList<>();
        for (LonePartition partition : table.partitions) {
            if (request.range().intersect(partition.range).isPresent()) {
                touched.add(partition);
            }
        }
        return request.forward() ? touched.getFirst() : touched.getLast();
    }

    private AdminResponse administer(AdminRequest request) {
        try {
            return switch (request) {
                case AdminRequest.CreateTable(TableDescriptor wanted, var policy) -> {
                    policy.ifPresent(document -> policies.put(wanted.name(), document));
                    yield create(wanted);
                }
                case AdminRequest.DescribePolicy(String account, String name) -> policy(name);
                case AdminRequest.ChangePolicy change -> {
                    policies.put(change.tableName(), change.policy().orElse(""));
                    yield policy(change.tableName());
                }
                case AdminRequest.DescribeTable(String account, String name) ->
                        new AdminResponse.Table(existing(name).descriptor, TableContents.NONE);
                case AdminRequest.DeleteTable(String account, String name) -> delete(name);
                case AdminRequest.AboutStreamResource _,
                        AdminRequest.DescribeAccess _,
                        AdminRequest.AboutThrottling _,
                        AdminRequest.ChangeReplicas _,
                        AdminRequest.ListGlobalTables _,
                        AdminRequest.ClearAccount _,
                        AdminRequest.ListInsights _ ->
                        Compatibility.answerOfOlder(request);
                case AdminRequest.AboutRecovery _,
                        AdminRequest.RestoreCluster _,
                        AdminRequest.AboutImportExports _,
                        AdminRequest.AboutBackups _,
                        AdminRequest.Forwarded _ ->
                        Compatibility.answerOfOlder(request);
                case AdminRequest.AboutNodes _ -> new AdminResponse.Nodes(List.of());
                case AdminRequest.UpdateTable(String account, String name, var change) -> {
                    FakeTable table = existing(name);
                    TableDescriptor changing =
                            TableChanges.apply(table.descriptor, change, NOW_MILLIS);
                    table.descriptor =
                            placed(
                                    TableChanges.withUpdateDone(
                                            TableChanges.withIndexChangeDone(changing)));
                    streams.defined(table.descriptor, table.partitions);
                    yield new AdminResponse.Table(changing, TableContents.NONE);
                }
                case AdminRequest.ListTables(
                                String account,
                                Optional<String> startAfter,
                                int limit) ->
                        list(startAfter, limit);
                case AdminRequest.DescribeStreamShards _ when isOlder ->
                        Compatibility.answerOfOlder(request);
                case AdminRequest.DescribeStreamShards(String account, var stream, var choice) -> {
                    AdminResponse whole = streams.describe(stream);
                    yield whole instanceof AdminResponse.Stream(var found)
                            ? streams.numbered(found.narrowedTo(choice))
                            : whole;
                }
                case AdminRequest.DescribeStream(String account, var stream) ->
                        streams.describe(stream);
                case AdminRequest.ListStreams(
                                String account,
                                var tableName,
                                var startAfter,
                                int limit) ->
                        streams.list(tableName, startAfter, limit);
            };
        } catch (ApiException refused) {
            return new AdminResponse.Failed(refused.error());
        }
    }

    private AdminResponse policy(String tableName) {
        existing(tableName);
        Optional<String> document =
                Optional.ofNullable(policies.get(tableName)).filter(text -> !text.isEmpty());
        return new AdminResponse.Policy(document, document.map(_ -> POLICY_REVISION));
    }

    private FakeTable existing(String name) {
        FakeTable table = tables.get(name);
        if (table == null) {
            throw new ApiException(new ApiError.ResourceNotFound(Messages.tableNotFound(name)));
        }
        return table;
    }

    private AdminResponse create(TableDescriptor wanted) {
        if (tables.containsKey(wanted.name())) {
            throw new ApiException(new ApiError.ResourceInUse(Messages.tableExists(wanted.name())));
        }
        TableDescriptor made =
                wanted.withIdentity(
                        new TableIdentity(
                                wanted.accountId(),
                                wanted.name(),
                                new TableId(nextTableId++),
                                NOW_MILLIS));
        FakeTable table =
                new FakeTable(
                        placed(made.withStatus(TableStatus.ACTIVE)),
                        KeyRange.splitEvenly(partitionsPerTable));
        tables.put(made.name(), table);
        streams.defined(table.descriptor, table.partitions);
        return new AdminResponse.Table(made, TableContents.NONE);
    }

    private TableDescriptor placed(TableDescriptor table) {
        List<SecondaryIndex.Global> placed = new ArrayList<>();
        for (SecondaryIndex.Global index : table.schema().globalIndexes()) {
            placed.add(
                    index.withPlacement(
                            new SecondaryIndex.Placement(new TableId(nextTableId++), List.of())));
        }
        return table.withSchema(table.schema().withGlobalIndexes(placed));
    }

    private AdminResponse delete(String name) {
        FakeTable table = existing(name);
        TableDescriptor deleted = table.descriptor;
        if (deleted.settings().deletionProtection()) {
            throw ApiException.validation(Messages.DELETION_PROTECTED);
        }
        tables.remove(name);
        streams.deleted(deleted, table.partitions);
        return new AdminResponse.Table(
                deleted.withStatus(TableStatus.DELETING), TableContents.NONE);
    }

    private AdminResponse list(Optional<String> startAfter, int limit) {
        List<String> names =
                new ArrayList<>(
                        startAfter
                                .map(after -> tables.tailMap(after, false))
                                .orElse(tables)
                                .keySet());
        boolean more = names.size() > limit;
        return new AdminResponse.TableNames(
                more ? List.copyOf(names.subList(0, limit)) : names, more);
    }
}
