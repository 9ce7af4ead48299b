package dev.stator.server.security.explain;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.admin.PolicyCall.AccessExplanation;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.policy.AccessRequest;
import dev.stator.model.policy.Decision;
import dev.stator.model.policy.Policy;
import dev.stator.model.policy.Principal;
import dev.stator.model.table.PolicyRevisions;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.capacity.ConsumedUnits;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.AdminMessage.AdminAnswer;
import dev.stator.protocol.messages.AdminMessage.AdminCall;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.MetadataMessage.FindTable;
import dev.stator.protocol.messages.MetadataMessage.TableFound;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.replication.NodeId;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.routing.Authorizer;
import dev.stator.router.routing.Caller;
import dev.stator.router.routing.Router;
import dev.stator.router.routing.RouterEnvironment;
import dev.stator.router.routing.RouterLimits;
import dev.stator.router.routing.TimedCall;
import dev.stator.router.routing.UsedRoute;
import dev.stator.server.config.ClientAccess;
import dev.stator.server.endpoint.json.ApiJson;
import dev.stator.server.endpoint.json.PolicyReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A router without a cluster. It knows the tables that it is given, and decides as any router does.
 */
public final class OfflineRouter {
    private final ClientAccess access;
    private final Principal principal;
    private final Map<String, AdminRequest.CreateTable> tables = new HashMap<>();
    private final SortedSet<String> unknownTables = new TreeSet<>();

    public OfflineRouter(ClientAccess access, Principal principal) {
        this.access = access;
        this.principal = principal;
    }

    /**
     * Gives the principal's account a table.
     *
     * @throws ApiException if the text is no valid CreateTable request
     */
    public void add(String createTable) {
        byte[] body = createTable.getBytes(StandardCharsets.UTF_8);
        OfflineRequest run = new OfflineRequest(null);
        run.start(
                new ApiJson().read(Operation.CREATE_TABLE, body, 0, body.length),
                new Caller(principal.accountId(), Caller.INTERNAL_KEY, access.regionName()));
        if (!run.errors.isEmpty()) {
            throw new ApiException(run.errors.getFirst());
        }
    }

    /**
     * @throws ApiException if the request needs a cluster before its policies are decided
     */
    public AccessExplanation explain(
            ApiRequest request, String accessKeyId, Caller.Connection connection) {
        DryRunDecisions decisions = new DryRunDecisions(principal);
        OfflineRequest run = new OfflineRequest(decisions);
        unknownTables.clear();
        run.start(
                request,
                new Caller(
                        principal.accountId(),
                        accessKeyId,
                        access.regionName(),
                        principal,
                        connection));
        ApiError end =
                run.errors.stream()
                        .findFirst()
                        .orElseThrow(() ->
                                ApiException.validation(
                                        "This request is decided only with a running cluster: use 'stator admin explain'"));
        return decisions.explanationAfter(end).orElseThrow(() -> new ApiException(end));
    }

    /** Returns the tables that the last request has named, and that were not given. */
    public List<String> unknownTables() {
        return List.copyOf(unknownTables);
    }

    private Optional<TableDescriptor> find(String accountId, String name) {
        AdminRequest.CreateTable created =
                accountId.equals(principal.accountId()) ? tables.get(name) : null;
        if (created == null) {
            unknownTables.add(name);
            return Optional.empty();
        }
        PolicyRevisions revisions =
                new PolicyRevisions(1, created.policy().isPresent() ? 1 : 0, 0, 0);
        return Optional.of(
                created.table()
                        .withStatus(TableStatus.ACTIVE)
                        .withSettings(created.table().settings().withPolicies(revisions)));
    }

    private Optional<Message> answerTo(Message message) {
        return switch (message) {
            case FindTable(long id, String account, String name) ->
                    Optional.of(new TableFound(id, find(account, name), true));
            case AdminCall(long id, AdminRequest.DescribeAccess query) ->
                    Optional.of(
                            new AdminAnswer(
                                    id,
                                    find(query.accountId(), query.tableName())
                                            .filter(_ -> query.streamLabel().isEmpty())
                                            .map(table ->
                                                    new AdminResponse.Access(
                                                            Optional.of(table),
                                                            new TreeMap<>(table.settings().tags()),
                                                            Optional.ofNullable(
                                                                            tables.get(
                                                                                    table.name()))
                                                                    .flatMap(
                                                                            AdminRequest.CreateTable
                                                                                    ::policy)))
                                            .orElse(AdminResponse.Access.MISSING)));
            case AdminCall(long _, AdminRequest.CreateTable create) -> {
                tables.put(create.table().name(), create);
                yield Optional.empty();
            }
            default -> Optional.empty();
        };
    }

    /** Runs one request until it ends, or needs more from a cluster than a table's metadata. */
    private final class OfflineRequest implements Router.Requester {
        private final List<ApiError> errors = new ArrayList<>();
        private final @Nullable DryRunDecisions decisions;

        /**
         * @param decisions null unless it is a dry run
         */
        OfflineRequest(@Nullable DryRunDecisions decisions) {
            this.decisions = decisions;
        }

        void start(ApiRequest request, Caller caller) {
            ClusterNode node = new ClusterNode(new NodeId(0, 1), "a", "a", "", false);
            Queue<Envelope> sent = new ArrayDeque<>();
            Router router =
                    new Router(
                            new RouterEnvironment(
                                    new Address(node.node(), Address.Role.ROUTER, 0),
                                    List.of(node),
                                    access.regionName()),
                            RouterLimits.DEFAULT,
                            1,
                            new Authorizer(
                                    access.identities()::onlyLogs,
                                    (name, json) ->
                                            PolicyReader.parse(name, Policy.Kind.RESOURCE, json),
                                    access.region().isEmpty()),
                            sent::add);
            router.start(this, request, caller, 0, System.currentTimeMillis());
            for (router.flush(); !sent.isEmpty(); router.flush()) {
                Envelope next = sent.remove();
                answerTo(next.message())
                        .ifPresent(answer ->
                                router.receive(new Envelope(next.to(), next.from(), answer), 0));
            }
        }

        @Override
        public void decided(AccessRequest request, Decision decision, boolean isEnforced) {
            if (decisions != null) {
                decisions.add(request, decision, isEnforced);
            }
        }

        @Override
        public boolean isDryRun() {
            return decisions != null;
        }

        @Override
        public void answer(ApiResponse response) {
            fail(Router.DRY_RUN_ENDED);
        }

        @Override
        public void fail(ApiError error) {
            errors.add(error);
        }

        @Override
        public void uses(String tableName, @Nullable TableDescriptor found) {}

        @Override
        public boolean reserve(long bytes) {
            return true;
        }

        @Override
        public boolean hasLeft() {
            return false;
        }

        @Override
        public @Nullable Consumer<UsedRoute> routeListener() {
            return null;
        }

        @Override
        public boolean meetsOverload() {
            return false;
        }

        @Override
        public void awaitsLeader() {}

        @Override
        public void consumed(ConsumedUnits units) {}

        @Override
        public void called(TimedCall call) {}

        @Override
        public void charge(long costNanos) {}
    }
}
