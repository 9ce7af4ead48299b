package dev.stator.router.operations.context;

import dev.stator.api.catalogue.IamAction;
import dev.stator.api.catalogue.Operation;
import dev.stator.api.catalogue.RequestContext;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.capacity.PageUnits;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.throttling.Quotas;
import dev.stator.replication.GroupId;
import dev.stator.router.transactions.ReadOutcome;
import dev.stator.router.transactions.ReadTransaction;
import dev.stator.router.transactions.WriteOutcome;
import dev.stator.router.transactions.WriteTransaction;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The services that a router gives to an operation. Each call is answered exactly once, later and
 * on the router's owner thread. The router handles routing, retries and the deadline.
 *
 * <p>An operation keeps its own state, and ends with one call of {@code answer} or {@code fail}.
 * Later answers are not delivered. An {@code ApiException} from one of its steps ends it as {@code
 * fail} does.
 */
public interface OperationContext extends RequestContext {

    /** The caller as a denial names it: the account's root, unless the credentials declare it. */
    String callerArn();

    /** Returns the quotas of the caller's account. */
    Quotas quotas();

    /**
     * Returns whether leaders report a write's units in the indexes, as they do from feature level
     * 9.
     */
    boolean leadersCountIndexes();

    /** The feature level that is in force. */
    int featureLevel();

    TriggerRules triggerRules();

    /** Returns the link to other regions. Its calls end with the request's deadline. */
    RemoteRegions remoteRegions();

    /** Authorizes the operation's own IAM action on a resource. */
    void authorize(IamResource resource);

    /**
     * Requests authorization for an action on a resource. An operation does so for a table before
     * it looks it up, and for all its resources before its first call. The decision may come later:
     * the router holds back the table, every call and the answer until all access checks so far are
     * decided. A denial ends the request.
     */
    void authorize(IamAction action, IamResource resource);

    /** Authorizes an action with condition keys that come from the request. */
    void authorize(IamAction action, IamResource resource, RequestKeys keys);

    /** The denial of one of the {@link RequestKeys#parts}. */
    record Denial(RequestKeys part, ApiError error) {}

    /**
     * Hands over the denied parts in their order, once all access checks are decided. The operation
     * must then neither call for them nor reveal anything about their tables. It takes them after
     * its last look-up: a denial that is not taken ends the request at its next call, answer or
     * error.
     */
    void takeDenials(Consumer<List<Denial>> then);

    /**
     * Reports whether the first access check would still be allowed if its resource had this
     * policy. A Deny that is about other resources ends the request.
     *
     * @param isNew false for a policy that is restored, which a strict server accepts too
     */
    void tryPolicy(String document, boolean isNew, Consumer<Boolean> then);

    /** Returns whether authorizing this action would end the request. It adds no access check. */
    boolean wouldRefuse(IamAction action, IamResource.Bucket objects);

    /** The cluster's region; empty where it has none, so that each caller chooses one. */
    Optional<String> fixedRegion();

    /** The caller's user or role, as the condition key aws:PrincipalArn has it. */
    String principalArn();

    /** Whether the caller may make all operators' calls, whatever its policies say. */
    boolean isOperator();

    /** Whether ARNs of a region name tables of this cluster. */
    boolean isOwnRegion(String region);

    /** The time since the arrival of the request. */
    long elapsedNanos();

    /**
     * Looks the table up in the routing metadata; empty where the account has no such table that
     * takes requests. It may lack its partitions.
     */
    void findTable(String tableName, Consumer<Optional<TableDescriptor>> then);

    /** Looks up the partition of a table that a group holds; empty where that is not known. */
    void findPartition(
            TableDescriptor table, GroupId group, Consumer<Optional<PartitionDescriptor>> then);

    /**
     * Returns the group that holds a key, if its route is cached. It is cached once that partition
     * has served a call.
     */
    Optional<GroupId> knownGroup(TableDescriptor table, PlacementKey key);

    /** Sends a read or write of one item to the partition that holds the key. */
    <R extends PartitionResponse.Served> void call(
            TableDescriptor table,
            PlacementKey key,
            PartitionRequest<R> request,
            Consumer<Outcome<R>> then);

    /**
     * Makes the calls of a batch. Its writes to one partition may travel and be logged together.
     */
    void batchCalls(Runnable calls);

    /**
     * Sends a range read to the partition where it begins: at its low end if forward, else at its
     * high end.
     *
     * @param read the table's identity, or that of its index which is read
     * @param before what the page has cost in earlier partitions
     */
    void callRange(
            TableDescriptor table,
            TableId read,
            PartitionRequest.Range request,
            PageUnits before,
            Consumer<RangeOutcome> then);

    /**
     * Reads a partition's stream records from whichever node has them.
     *
     * @param partition the current descriptor, or the one from when the stream ended
     */
    void readStreamShard(
            PartitionDescriptor partition,
            PartitionRequest.ReadChanges request,
            ShardReadRules rules,
            Consumer<Outcome<PartitionResponse.ToReadChanges>> then);

    /** Writes several items, all of them or none. */
    void write(WriteTransaction transaction, Consumer<WriteOutcome> then);

    /** Reads several items as they are at one point in time. */
    void read(ReadTransaction transaction, Consumer<ReadOutcome> then);

    /** Sends a request to the control plane. {@code NotLeader} is never delivered. */
    void callAdmin(AdminRequest request, Consumer<AdminResponse> then);

    /**
     * Asks every node that the router knows, or only the one that the request names. The answer of
     * the router's own node comes first.
     */
    void askEachNode(AdminRequest.ToEachNode request, Consumer<List<NodeAnswer>> then);

    /**
     * Runs another request on this router, with the key of the server itself. It authorizes its own
     * resources, and continues if this request ends first.
     *
     * @param start starts the other request
     */
    void runInternally(
            String accountId,
            Operation operation,
            Consumer<OperationContext> start,
            Consumer<ApiResponse> answered,
            Consumer<ApiError> failed);

    /** The longest round trip between two zones; zero if they are near each other. */
    long roundTripNanos();

    /**
     * Reserves memory for the results that a vector search keeps. The router itself reserves it for
     * all other reads.
     *
     * @throws ApiException if not enough memory is free
     */
    void reserve(long bytes);

    /** Continues after a pause, unless the request has ended by then. */
    void after(long nanos, Runnable then);

    void answer(ApiResponse response);

    void fail(ApiError error);

    /**
     * What one node has answered.
     *
     * @param response empty where the node is down; {@code Failed} where it could not be asked
     */
    record NodeAnswer(ClusterNode node, Optional<AdminResponse> response) {}

    /** The result of a call. */
    sealed interface Outcome<R extends PartitionResponse.Served> {
        record Served<R extends PartitionResponse.Served>(R response) implements Outcome<R> {}

        /**
         * @param nothingDone false if a write may still have been applied
         */
        record Failed<R extends PartitionResponse.Served>(ApiError error, boolean nothingDone)
                implements Outcome<R> {}
    }

    /** The result of a range call. */
    sealed interface RangeOutcome {
        /**
         * @param continueAt where the next partition of the asked range begins (forward: its first
         *     key; backward: the exclusive upper bound of what remains); empty where this partition
         *     was the last one
         */
        record Served(PartitionResponse.Page page, Optional<PlacementKey> continueAt)
                implements RangeOutcome {}

        record Failed(ApiError error) implements RangeOutcome {}
    }
}
