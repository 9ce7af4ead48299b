package dev.stator.tools.transfer;

import static dev.stator.tools.transfer.DumpedPolicies.encode;

import dev.stator.interchange.Shown;
import dev.stator.interchange.files.DescribedTable;
import dev.stator.interchange.json.Documents;
import dev.stator.interchange.json.Json;
import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Creates a table as the {@code schema.json} of a recovered folder defines it.
 *
 * <p>The table is loaded on demand and without global indexes. All that could slow the load, refuse
 * an item or delete one is set afterwards. So is the stream, which gets no record of the load. The
 * tags are there from the start, because a Deny may depend on them.
 */
final class DumpedTable {
    private static final long POLL_MILLIS = 200;
    private static final String GLOBAL_INDEXES = "GlobalSecondaryIndexes";
    private static final String VECTOR_INDEXES = "VectorIndexes";
    private static final String DEFINITIONS = "AttributeDefinitions";
    private static final String PROVISIONED = "PROVISIONED";
    private static final String SSE = "SSESpecification";
    private static final int KEY_ID_CHARS_MAX = 2_048;

    /** It would slow the load. */
    private static final String THROTTLING_TAG = "stator:throttling";

    private final String name;
    private final AttributeValue.M wanted;
    private final TransferProgress progress;
    private final DumpedPolicies policies;
    private final List<String> refused = new ArrayList<>();

    /** A call that changes one setting, unless the table's description shows it. */
    private record Step(
            String setting, String operation, AttributesBuilder request, Check isDone) {}

    private interface Check {
        boolean of(Json description)
                throws RefusedException, TransferException, InterruptedException;
    }

    private DumpedTable(String name, AttributeValue.M wanted, TransferProgress progress) {
        this.name = name;
        this.wanted = wanted;
        this.progress = progress;
        this.policies = new DumpedPolicies(name, wanted, progress);
    }

    DumpedPolicies policies() {
        return policies;
    }

    /** Reads the definition in the folder of one table. */
    static DumpedTable of(ImportPlan plan, TransferProgress progress)
            throws IOException, TransferException {
        Path folder = plan.files().getFirst();
        List<DescribedTable> found =
                plan.files().size() == 1 && Files.isDirectory(folder)
                        ? DescribedTable.in(folder)
                        : List.of();
        // The description in a dynamodump has no such member.
        if (found.size() != 1
                || Documents.text(found.getFirst().definition(), "BillingMode").isEmpty()) {
            throw new TransferException(
                    "--create takes the folder of one table that 'stator recover' has written;"
                            + " for other files, --key creates the table");
        }
        return new DumpedTable(plan.table(), found.getFirst().definition(), progress);
    }

    /** Returns the request that creates the table for the load. */
    byte[] createRequest() {
        List<AttributeValue> keyed =
                new ArrayList<>(Documents.elements(wanted, "LocalSecondaryIndexes"));
        keyed.add(wanted);
        AttributesBuilder request = members("KeySchema", "LocalSecondaryIndexes", "TableClass");
        if (!hasOverlongKey()) {
            Optional.ofNullable(Documents.member(wanted, SSE))
                    .ifPresent(it -> request.put(SSE, it));
        }
        request.put(DEFINITIONS, definitionsOf(keyed));
        request.put("BillingMode", new AttributeValue.S("PAY_PER_REQUEST"));
        List<AttributeValue> tags =
                Documents.elements(wanted, "Tags").stream()
                        .filter(tag -> !Documents.text(tag, "Key").equals(THROTTLING_TAG))
                        .toList();
        if (!tags.isEmpty()) {
            request.put("Tags", new AttributeValue.L(tags));
        }
        policies.addLock(request);
        return encode(request);
    }

    /** A stored table may have a key whose name is refused. That must not stop the load. */
    private boolean hasOverlongKey() {
        AttributeValue sse = Documents.member(wanted, SSE);
        return sse != null && Documents.text(sse, "KMSMasterKeyId").length() > KEY_ID_CHARS_MAX;
    }

    /** Returns the definitions of the key attributes of the table or of indexes. */
    private AttributeValue definitionsOf(List<AttributeValue> keyed) {
        Set<String> names = new HashSet<>();
        for (AttributeValue each : keyed) {
            for (String schema : List.of("KeySchema", "SearchSchema")) {
                Documents.elements(each, schema)
                        .forEach(it -> names.add(Documents.text(it, "AttributeName")));
            }
        }
        return new AttributeValue.L(
                Documents.elements(wanted, DEFINITIONS).stream()
                        .filter(it -> names.contains(Documents.text(it, "AttributeName")))
                        .toList());
    }

    /**
     * Sets all else but the table's policy, and waits for the backfill of each index. It may be
     * repeated.
     *
     * @return the settings that the server has refused
     */
    List<String> complete(PatientClient client) throws TransferException, InterruptedException {
        try {
            String arn = awaitActive(client).member("TableArn").text();
            for (Step step : steps(arn)) {
                run(step, client);
            }
            policies.protectStream(awaitActive(client), client);
            // Expired items would reach a stream that has no policy yet.
            String expiry = "TimeToLiveSpecification";
            if (Documents.member(wanted, expiry) != null) {
                run(
                        new Step(expiry, "UpdateTimeToLive", members(expiry), _ -> expires(client)),
                        client);
            }
            awaitActive(client);
            return refused;
        } catch (RefusedException e) {
            throw e.asFailure("table " + name);
        }
    }

    private List<Step> steps(String arn) {
        List<Step> steps = new ArrayList<>();
        if (Documents.text(wanted, "BillingMode").equals(PROVISIONED)) {
            steps.add(
                    new Step(
                            "ProvisionedThroughput",
                            "UpdateTable",
                            members("BillingMode", "ProvisionedThroughput"),
                            table ->
                                    table.at("/BillingModeSummary/BillingMode")
                                            .text()
                                            .equals(PROVISIONED)));
        }
        List<Step> indexes = new ArrayList<>();
        for (String kind : List.of(GLOBAL_INDEXES, VECTOR_INDEXES)) {
            Documents.elements(wanted, kind)
                    .forEach(index -> indexes.add(stepOfIndex(kind, index)));
        }
        steps.addAll(indexes);
        for (String member : List.of("OnDemandThroughput", "DeletionProtectionEnabled")) {
            steps.add(shown(member));
        }
        if (hasOverlongKey()) {
            steps.add(repeatable(SSE, "UpdateTable"));
        }
        steps.add(repeatable("WarmThroughput", "UpdateTable"));
        steps.add(repeatable("PointInTimeRecoverySpecification", "UpdateContinuousBackups"));
        AttributesBuilder tagging = new AttributesBuilder();
        tagging.put("Tags", new AttributeValue.L(Documents.elements(wanted, "Tags")));
        tagging.put("ResourceArn", new AttributeValue.S(arn));
        steps.add(new Step("Tags", "TagResource", tagging, _ -> false));
        steps.add(shown("StreamSpecification")); // Its policy follows at once.
        steps.removeIf(step ->
                !indexes.contains(step) && Documents.member(wanted, step.setting()) == null);
        return steps;
    }

    private Step stepOfIndex(String kind, AttributeValue index) {
        String indexName = Documents.text(index, "IndexName");
        AttributesBuilder request = members();
        request.put(DEFINITIONS, definitionsOf(List.of(index)));
        // A stored table may project more attributes than a new one.
        request.put("Recovered", new AttributeValue.Bool(true));
        request.put(
                kind.equals(VECTOR_INDEXES) ? "VectorIndexUpdates" : "GlobalSecondaryIndexUpdates",
                new AttributeValue.L(List.of(AttributeValue.M.of(Map.of("Create", index)))));
        return new Step(
                "index " + Shown.text(indexName),
                "UpdateTable",
                request,
                table -> table.member(kind).texts("/IndexName").contains(indexName));
    }

    private Step shown(String member) {
        return new Step(
                member,
                "UpdateTable",
                members(member),
                table -> table.member(member).document().equals(Documents.member(wanted, member)));
    }

    private Step repeatable(String member, String operation) {
        return new Step(member, operation, members(member), _ -> false);
    }

    private boolean expires(PatientClient client)
            throws RefusedException, TransferException, InterruptedException {
        return client.call("DescribeTimeToLive", encode(members()))
                .at("/TimeToLiveDescription/TimeToLiveStatus")
                .text()
                .startsWith("ENABL");
    }

    private void run(Step step, PatientClient client)
            throws RefusedException, TransferException, InterruptedException {
        if (step.isDone().of(awaitActive(client))) {
            return;
        }
        progress.note("setting " + step.setting());
        try {
            client.send(step.operation(), encode(step.request()));
            client.succeeded();
        } catch (RefusedException e) {
            // The retry of a call whose answer was lost is refused too.
            if (!step.isDone().of(awaitActive(client))) {
                progress.note(
                        "%s is not set: %s: %s"
                                .formatted(step.setting(), e.errorType(), e.getMessage()));
                refused.add(step.setting());
            }
        }
    }

    /** Returns the description, once the table and its global indexes are ACTIVE. */
    private Json awaitActive(PatientClient client)
            throws RefusedException, TransferException, InterruptedException {
        while (true) {
            Json table = TableKeys.describe(name, client);
            client.succeeded();
            if (table.member("TableStatus").text().equals("ACTIVE")
                    && Stream.of(GLOBAL_INDEXES, VECTOR_INDEXES)
                            .flatMap(kind -> table.member(kind).texts("/IndexStatus").stream())
                            .allMatch("ACTIVE"::equals)) {
                return table;
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    /** Returns a request with the table's name, and those of the members that the file has. */
    private AttributesBuilder members(String... members) {
        AttributesBuilder request = new AttributesBuilder();
        request.put("TableName", new AttributeValue.S(name));
        for (String member : members) {
            Optional.ofNullable(Documents.member(wanted, member))
                    .ifPresent(value -> request.put(member, value));
        }
        return request;
    }
}
