package dev.stator.server.endpoint.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.api.shapes.BatchExecuteStatementResponse;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.CancellationReason;
import dev.stator.model.key.XxHash64;
import dev.stator.model.policy.AccessRequest;
import dev.stator.model.policy.ConditionKey;
import dev.stator.model.policy.Decision;
import dev.stator.model.policy.Policy;
import dev.stator.model.policy.Principal;
import dev.stator.model.table.IndexKeySchema;
import dev.stator.model.table.IndexProjection;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeySchema;
import dev.stator.model.table.ProjectionType;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableIdentity;
import dev.stator.model.table.TableSchema;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.TableStatus;
import dev.stator.model.table.Throughput;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.capacity.ConsumedUnits;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.AdminMessage;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.MetadataMessage;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.replication.NodeId;
import dev.stator.router.routing.Authorizer;
import dev.stator.router.routing.Caller;
import dev.stator.router.routing.Router;
import dev.stator.router.routing.RouterEnvironment;
import dev.stator.router.routing.RouterLimits;
import dev.stator.router.routing.TimedCall;
import dev.stator.router.routing.UsedRoute;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the requests of {@code authorizations.txt} in a router, for keys with policies. */
@Tag("slow")
class OperationAuthorizationTest {
    private static final String ACCOUNT = "111122223333";
    private static final String REGION = "eu-west-1";
    private static final String TABLES = "arn:aws:dynamodb:eu-west-1:111122223333:table";
    private static final long NOW_MILLIS = 1_700_000_000_000L;
    private static final String ALLOW_ALL =
            "{'Effect':'Allow','Action':['*','stator:*'],'Resource':'*'}";

    /** The condition keys that depend on the request. */
    private static final List<ConditionKey> SHOWN =
            List.of(
                    ConditionKey.LEADING_KEYS,
                    ConditionKey.SECOND_PARTITION_KEY_VALUES,
                    ConditionKey.THIRD_PARTITION_KEY_VALUES,
                    ConditionKey.FOURTH_PARTITION_KEY_VALUES,
                    ConditionKey.ATTRIBUTES,
                    ConditionKey.SELECT,
                    ConditionKey.RETURN_VALUES,
                    ConditionKey.RETURN_CONSUMED_CAPACITY,
                    ConditionKey.FULL_TABLE_SCAN,
                    ConditionKey.FUNCTION_ARN,
                    ConditionKey.S3_PREFIX,
                    ConditionKey.REQUEST_TAG,
                    ConditionKey.TAG_KEYS,
                    ConditionKey.ENCLOSING_OPERATION,
                    ConditionKey.REQUESTED_REGION);

    record Row(Operation operation, String body, List<String> checks) {}

    static List<Row> rows() throws IOException {
        String text;
        try (InputStream in =
                OperationAuthorizationTest.class.getResourceAsStream("authorizations.txt")) {
            text = new String(Objects.requireNonNull(in).readAllBytes(), UTF_8);
        }
        List<Row> rows = new ArrayList<>();
        for (String line :
                text.replace("@", TABLES).replace("ITERATOR", iterator()).lines().toList()) {
            if (line.startsWith(" ")) {
                rows.getLast().checks().add(line.strip());
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                int blank = line.indexOf(' ');
                rows.add(
                        new Row(
                                named(line.substring(0, blank)),
                                line.substring(blank + 1).replace("`", "\\u0027"),
                                new ArrayList<>()));
            }
        }
        return rows;
    }

    private static Operation named(String name) {
        return Arrays.stream(Operation.values())
                .filter(each -> each.wireName().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** Returns a shard iterator of the first version. */
    private static String iterator() {
        BinaryWriter writer = new BinaryWriter();
        writer.writeByte(1);
        writer.writeString("abc");
        writer.writeString("2030-01-01T00:00:00.000");
        writer.writeVarint(7);
        writer.writeVarint(0);
        writer.writeZigzag(0);
        writer.writeVarint(NOW_MILLIS);
        writer.writeFixed64(XxHash64.hash(writer.unsafeArray(), 0, writer.size()));
        return Base64.getEncoder().encodeToString(writer.toByteArray());
    }

    @Test
    void everyOperationOfTheCatalogueHasARow() throws IOException {
        assertThat(rows())
                .extracting(Row::operation)
                .containsAll(
                        Arrays.stream(Operation.values())
                                .filter(it -> !it.isForReplicators() && !it.isOfSts())
                                .toList());
        assertThat(rows()).allMatch(row -> !row.checks().isEmpty());
    }

    @ParameterizedTest
    @MethodSource("rows")
    void itNeedsTheActionsOfItsRowWithTheirConditionKeys(Row row) {
        String listed =
                row.checks().stream().map(check -> statement("Allow", check)).collect(joining(","));

        Run run = new Run(row, listed, true);

        assertThat(run.decided).isEqualTo(row.checks());
        assertThat(run.allowed).containsOnly(true);
    }

    @ParameterizedTest
    @MethodSource("rows")
    void eachDenialPrecedesEveryCallAndHidesWhetherTheTableExists(Row row) {
        for (String check : row.checks()) {
            String[] words = check.split(" ", -1);
            ApiError denied =
                    new ApiError.AccessDenied(
                            "User: arn:aws:iam::111122223333:user/ada is not authorized to perform: %s on resource: %s with an explicit deny in an identity-based policy"
                                    .formatted(words[0], words[1]));
            if (row.operation() == Operation.BATCH_EXECUTE_STATEMENT) {
                continue; // The other statements run.
            }
            for (boolean hasTables : List.of(true, false)) {
                Run run = new Run(row, ALLOW_ALL + "," + statement("Deny", check), hasTables);

                assertThat(run.firstDenials()).as(check).containsExactly(denied);
                assertThat(run.calls).as(check).isEmpty();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT * FROM abc WHERE k = 1",
                "SELECT * FROM abc.nope",
                "SELECT * FROM sorted WHERE k = ?",
                "DELETE FROM abc WHERE k = ?",
                "DELETE FROM sorted WHERE k = ?",
                "INSERT INTO num VALUE {`k`: ?}"
            })
    void aDeniedStatementAmongOthersTellsNothingOfItsTable(String text) {
        String one =
                "{'Statement':'%s','Parameters':[{'S':'a'}]}"
                        .formatted(text.replace("`", "\\u0027"));
        String select = "{'Statement':'SELECT * FROM def'}";
        for (String statements : List.of(one + "," + one, one + "," + select)) {
            for (Row row :
                    List.of(
                            new Row(
                                    Operation.BATCH_EXECUTE_STATEMENT,
                                    "{'Statements':[" + statements + "]}",
                                    List.of()),
                            new Row(
                                    Operation.EXECUTE_TRANSACTION,
                                    "{'TransactStatements':[" + statements + "]}",
                                    List.of()))) {
                String policy = statement("Allow", "sqs:SendMessage *");
                Run run = new Run(row, policy, true);

                assertThat(run.ends).hasSize(1).isEqualTo(new Run(row, policy, false).ends);
                assertThat(run.calls).isEmpty();
            }
        }
    }

    static List<Row> rowsThatNeedAnAllow() throws IOException {
        return rows().stream()
                .filter(row -> row.operation() != Operation.DESCRIBE_ENDPOINTS)
                .toList();
    }

    @ParameterizedTest
    @MethodSource("rowsThatNeedAnAllow")
    void aKeyThatIsAllowedSomethingElseIsDenied(Row row) {
        Run run = new Run(row, statement("Allow", "sqs:SendMessage *"), true);

        assertThat(run.firstDenials())
                .singleElement()
                .isInstanceOfSatisfying(
                        ApiError.AccessDenied.class,
                        denied ->
                                assertThat(denied.message())
                                        .endsWith(
                                                "because no identity-based policy allows the "
                                                        + row.checks().getFirst().split(" ", -1)[0]
                                                        + " action"));
        assertThat(run.calls).isEmpty();
    }

    /** Returns a statement that matches no other action and no other resource. */
    private static String statement(String effect, String check) {
        String[] words = check.split(" ", -1);
        return "{'Effect':'%s','Action':'%s','Resource':'%s'}"
                .formatted(
                        effect,
                        words[0],
                        words[1].equals("*") ? "*" : words[1].replace("*", "${*}"));
    }

    private static String describe(AccessRequest request) {
        StringBuilder text = new StringBuilder(request.action() + " " + request.resource());
        for (ConditionKey key : SHOWN) {
            List<String> values = request.context().valuesOf(key, "A");
            if (values != null && !values.isEmpty() && !values.equals(List.of(REGION))) {
                text.append(' ')
                        .append(key.iamName().replaceAll(".*:", "").replace("/", "/a"))
                        .append('=')
                        .append(String.join(",", new TreeSet<>(values)));
            }
        }
        assertThat(request.context().valuesOf(ConditionKey.FIRST_PARTITION_KEY_VALUES, ""))
                .isEqualTo(request.context().valuesOf(ConditionKey.LEADING_KEYS, ""));
        return text.toString();
    }

    private static TableDescriptor table(String name) {
        ScalarType type =
                switch (name) {
                    case "num" -> ScalarType.N;
                    case "bin" -> ScalarType.B;
                    default -> ScalarType.S;
                };
        KeySchema key =
                new KeySchema(
                        new KeyAttribute("k", type),
                        name.equals("sorted") ? new KeyAttribute("s", ScalarType.S) : null);
        return new TableDescriptor(
                new TableIdentity(
                        ACCOUNT, name, new TableId(Integer.toUnsignedLong(name.hashCode())), 0),
                TableStatus.ACTIVE,
                TableSchema.of(key)
                        .withGlobalIndexes(
                                List.of(
                                        index("byColor", "color"),
                                        index("byFour", "a", "b", "c", "d"))),
                TableSettings.of(TableSettings.Billing.onDemand(0)),
                List.of());
    }

    private static SecondaryIndex.Global index(String name, String... key) {
        return new SecondaryIndex.Global(
                name,
                new IndexKeySchema(
                        Arrays.stream(key).map(it -> new KeyAttribute(it, ScalarType.S)).toList(),
                        List.of()),
                new IndexProjection(ProjectionType.ALL, List.of()),
                SecondaryIndex.State.ACTIVE,
                Throughput.onDemand());
    }

    /** Runs a request in a router until it waits for more than the look-up of a table. */
    private static final class Run implements Router.Requester {
        final List<String> decided = new ArrayList<>();
        final List<Boolean> allowed = new ArrayList<>();
        final List<Envelope> calls = new ArrayList<>();
        final List<Object> ends = new ArrayList<>();

        Run(Row row, String statements, boolean hasTables) {
            String json = "{'Version':'2012-10-17','Statement':[" + statements + "]}";
            Policy policy =
                    PolicyReader.parse("policy", Policy.Kind.IDENTITY, json.replace('\'', '"'));
            Principal ada = new Principal(ACCOUNT, "ada", Map.of(), List.of(policy), null, false);
            ClusterNode node = new ClusterNode(new NodeId(0, 1), "a", "a", "", false);
            RouterEnvironment place =
                    new RouterEnvironment(
                            new Address(node.node(), Address.Role.ROUTER, 0),
                            List.of(node),
                            REGION);
            Queue<Envelope> sent = new ArrayDeque<>();
            Router router =
                    new Router(
                            place,
                            RouterLimits.DEFAULT,
                            1,
                            new Authorizer(
                                    _ -> false,
                                    (name, text) ->
                                            PolicyReader.parse(name, Policy.Kind.RESOURCE, text),
                                    false),
                            sent::add);
            router.start(
                    this,
                    JsonCalls.read(row.operation(), row.body()),
                    new Caller(ACCOUNT, "AKIDADA", REGION, ada, Caller.Connection.LOCAL),
                    0,
                    NOW_MILLIS);
            for (router.flush(); !sent.isEmpty(); router.flush()) {
                Envelope next = sent.remove();
                if (next.message()
                        instanceof
                        MetadataMessage.FindTable(long callId, String account, String name)) {
                    Optional<TableDescriptor> found =
                            Optional.of(table(name))
                                    .filter(_ -> hasTables && account.equals(ACCOUNT));
                    router.receive(
                            new Envelope(
                                    next.to(),
                                    next.from(),
                                    new MetadataMessage.TableFound(callId, found, true)),
                            0);
                } else if (next.message()
                        instanceof AdminMessage.AdminCall(long id, AdminRequest.DescribeAccess _)) {
                    router.receive(
                            new Envelope(
                                    next.to(),
                                    next.from(),
                                    new AdminMessage.AdminAnswer(id, AdminResponse.Access.MISSING)),
                            0);
                } else {
                    calls.add(next);
                }
            }
        }

        /** Returns the ends, of a batch or transaction of statements by its first denial. */
        List<Object> firstDenials() {
            return ends.stream().map(Run::firstDenial).toList();
        }

        private static Object firstDenial(Object end) {
            Stream<String> messages =
                    switch (end) {
                        case BatchExecuteStatementResponse batch ->
                                batch.responses().stream()
                                        .flatMap(it -> it.error().stream())
                                        .filter(it -> it.code().equals("AccessDenied"))
                                        .map(BatchExecuteStatementResponse.Failure::message);
                        case ApiError.TransactionCanceled canceled ->
                                canceled.reasons().stream()
                                        .filter(it ->
                                                it.code() == CancellationReason.Code.ACCESS_DENIED)
                                        .flatMap(it -> it.message().stream());
                        default -> Stream.empty();
                    };
            return messages.<Object>map(ApiError.AccessDenied::new).findFirst().orElse(end);
        }

        @Override
        public void decided(AccessRequest request, Decision decision, boolean isEnforced) {
            decided.add(describe(request));
            allowed.add(decision.allows());
        }

        @Override
        public void answer(ApiResponse response) {
            ends.add(response);
        }

        @Override
        public void fail(ApiError error) {
            ends.add(error);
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
        public boolean meetsOverload() {
            return false;
        }

        @Override
        public void awaitsLeader() {}

        @Override
        public @Nullable Consumer<UsedRoute> routeListener() {
            return null;
        }

        @Override
        public boolean isDryRun() {
            return false;
        }

        @Override
        public void consumed(ConsumedUnits units) {}

        @Override
        public void called(TimedCall call) {}

        @Override
        public void charge(long costNanos) {}
    }
}
