package dev.stator.server.startup.seed;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.api.catalogue.Operation;
import dev.stator.interchange.DisplayText;
import dev.stator.model.error.ApiException;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.tables.CreateTableRequest;
import dev.stator.server.endpoint.json.ApiJson;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A table that a seed creates.
 *
 * @param origin the file that defines it, for messages
 * @param alias a second name that its files with items may have, such as a logical id
 * @param timeToLive the request that enables time to live, if the definition asks for that
 * @param replicas the replicas in regions other than the one that gets the seed
 */
record TableDefinition(
        String origin,
        Optional<String> alias,
        CreateTableRequest request,
        Optional<ApiRequest> timeToLive,
        List<ReplicaDefinition> replicas) {
    static final String THROUGHPUT = "ProvisionedThroughput";
    static final String GLOBAL_INDEXES = "GlobalSecondaryIndexes";
    static final String ON_DEMAND = "PAY_PER_REQUEST";

    /** Matches the members that a seed uses, and the read-only members of a description. */
    private static final Pattern KNOWN =
            Pattern.compile(
                    "Table(Name|Class|ClassSummary|Status|SizeBytes|Arn|Id)|AttributeDefinitions|KeySchema"
                            + "|(Local|Global)SecondaryIndexes|BillingMode(Summary)?|Tags|ResourcePolicy|VectorIndexes"
                            + "|(Provisioned|OnDemand|Warm)Throughput|(Stream|SSE|TimeToLive)Specification"
                            + "|DeletionProtectionEnabled|CreationDateTime|ItemCount|LatestStream(Label|Arn)");

    /** Reads a CreateTable request, which may have a TimeToLiveSpecification. */
    static TableDefinition ofRequest(String origin, ObjectNode table, Consumer<String> report)
            throws SeedException {
        for (String member : table.propertyNames()) {
            if (!KNOWN.matcher(member).matches()) {
                report.accept(
                        origin
                                + ": "
                                + DisplayText.text(member)
                                + " is left out: a seed does not know it");
            }
        }
        try {
            return new TableDefinition(
                    origin,
                    Optional.empty(),
                    (CreateTableRequest) request(Operation.CREATE_TABLE, table),
                    table.path("TimeToLiveSpecification").path("Enabled").asBoolean(false)
                            ? Optional.of(request(Operation.UPDATE_TIME_TO_LIVE, table))
                            : Optional.empty(),
                    List.of());
        } catch (ApiException e) {
            throw new SeedException(origin + " is no CreateTable request: " + e.error().message());
        }
    }

    /** Reads the member {@code "Table"} of an answer of DescribeTable. */
    static TableDefinition ofDescription(String origin, ObjectNode table, Consumer<String> report)
            throws SeedException {
        // A description shows a throughput of zero for an on-demand table, which no request may
        // have.
        if (table.path(THROUGHPUT).path("ReadCapacityUnits").asLong(0) == 0
                || table.path("BillingModeSummary")
                        .path("BillingMode")
                        .asString("")
                        .equals(ON_DEMAND)) {
            makeOnDemand(table);
        }
        removeAbsentLimits(table);
        table.path(GLOBAL_INDEXES).forEach(TableDefinition::removeAbsentLimits);
        if (table.path("TableClassSummary").has("TableClass")) {
            table.set("TableClass", table.path("TableClassSummary").get("TableClass"));
        }
        if (removeWithIndexes(table, "WarmThroughput")) {
            report.accept(
                    origin + ": WarmThroughput is left out: DynamoDB derives it from past load");
        }
        return ofRequest(origin, table, report);
    }

    static void makeOnDemand(ObjectNode table) {
        table.put("BillingMode", ON_DEMAND);
        removeWithIndexes(table, THROUGHPUT);
    }

    String name() {
        return request.tableName();
    }

    TableDefinition withAlias(String name) {
        return new TableDefinition(origin, Optional.of(name), request, timeToLive, replicas);
    }

    TableDefinition withReplicas(List<ReplicaDefinition> others) {
        return new TableDefinition(origin, alias, request, timeToLive, others);
    }

    /**
     * Removes on-demand limits of -1. A description shows that value for a lifted limit, but
     * CreateTable rejects it.
     */
    private static void removeAbsentLimits(JsonNode tableOrIndex) {
        if (tableOrIndex instanceof ObjectNode owner
                && owner.path("OnDemandThroughput") instanceof ObjectNode limits) {
            limits.removeIf(limit -> limit.asLong(0) == -1);
            if (limits.isEmpty()) {
                owner.remove("OnDemandThroughput");
            }
        }
    }

    /**
     * Removes a member from the table and its global indexes, and returns whether any of them had
     * it.
     */
    private static boolean removeWithIndexes(ObjectNode table, String member) {
        boolean wasThere = table.remove(member) != null;
        for (JsonNode index : table.path(GLOBAL_INDEXES)) {
            if (index instanceof ObjectNode members) {
                wasThere |= members.remove(member) != null;
            }
        }
        return wasThere;
    }

    static ApiRequest request(Operation operation, ObjectNode members) {
        byte[] text = members.toString().getBytes(UTF_8);
        return new ApiJson().read(operation, text, 0, text.length);
    }
}
