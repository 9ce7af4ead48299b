package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.AttributeDefinition;
import dev.stator.api.shapes.CreateTableResponse;
import dev.stator.api.shapes.GlobalSecondaryIndex;
import dev.stator.api.shapes.KeySchemaElement;
import dev.stator.api.shapes.LocalSecondaryIndex;
import dev.stator.api.shapes.TableOptions;
import dev.stator.api.shapes.Tag;
import dev.stator.api.shapes.VectorIndex;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.BillingMode;
import dev.stator.router.operations.tables.CreateTableRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** Reads and writes the JSON of CreateTable. */
final class CreateTableCodec {
    private static final int KEY_LENGTH_MAX = 2;

    /** Members of the service model that the request record has no shape for. */
    private static final List<String> OTHER_MEMBERS =
            List.of("GlobalTableSourceArn", "GlobalTableSettingsReplicationMode");

    private CreateTableCodec() {}

    static CreateTableRequest read(RequestReader in) {
        Members members = new Members();
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            members.read(member, in);
        }
        in.endRequest();
        return members.toRequest();
    }

    static void write(CreateTableResponse response, JsonGenerator out) {
        TableDescriptionWriter.write("TableDescription", response.tableDescription(), out);
    }

    /**
     * The members that were read. Their violations are kept separately, so that the message lists
     * them in DynamoDB's order.
     */
    private static final class Members {
        private @Nullable String tableName;
        private @Nullable List<AttributeDefinition> attributeDefinitions;
        private @Nullable List<KeySchemaElement> keySchema;
        private @Nullable List<LocalSecondaryIndex> localIndexes;
        private @Nullable List<GlobalSecondaryIndex> globalIndexes;
        private @Nullable List<VectorIndex> vectorIndexes;
        private @Nullable List<Tag> tags;
        private @Nullable String resourcePolicy;
        private boolean isOnlyForCaller;
        private final BillingModeReader billing = new BillingModeReader();
        private final ThroughputReader throughput = new ThroughputReader();
        private final TableOptionsReader options = new TableOptionsReader();
        private final List<String> otherMembers = new ArrayList<>();
        private final Violations definitionViolations = new Violations();
        private final Violations throughputViolations = new Violations();
        private final Violations keySchemaViolations = new Violations();
        private final Violations globalIndexViolations = new Violations();
        private final Violations localIndexViolations = new Violations();
        private final Violations optionViolations = new Violations();

        void read(String member, RequestReader in) {
            switch (member) {
                case "TableName" -> tableName = in.string();
                case "AttributeDefinitions" ->
                        attributeDefinitions =
                                KeySchemaReader.attributeDefinitions(in, "", definitionViolations);
                case "KeySchema" ->
                        keySchema =
                                KeySchemaReader.keySchema(
                                        in, "keySchema", KEY_LENGTH_MAX, keySchemaViolations);
                case "LocalSecondaryIndexes" ->
                        localIndexes =
                                IndexReader.local(
                                        in, IndexReader.IndexParent.TABLE, localIndexViolations);
                case "GlobalSecondaryIndexes" ->
                        globalIndexes =
                                IndexReader.global(
                                        in, IndexReader.IndexParent.TABLE, globalIndexViolations);
                case "VectorIndexes" ->
                        vectorIndexes =
                                VectorIndexCodec.indexes(
                                        in, "vectorIndexes", globalIndexViolations);
                case "Tags" -> tags = TableOptionsReader.tags(in);
                case "ResourcePolicy" -> resourcePolicy = in.string();
                case "OnlyForCaller" -> isOnlyForCaller = in.bool();
                default -> readSettingOrSkip(member, in);
            }
        }

        private void readSettingOrSkip(String member, RequestReader in) {
            boolean read =
                    billing.read(member, in)
                            || throughput.read(member, "", in, throughputViolations)
                            || options.read(member, in, optionViolations);
            if (!read) {
                if (OTHER_MEMBERS.contains(member)) {
                    otherMembers.add(member);
                }
                in.skip();
            }
        }

        CreateTableRequest toRequest() {
            String name = TableNames.required(tableName);
            Violations violations = new Violations();
            Optional<BillingMode> mode = billing.mode(violations);
            boolean replica = otherMembers.contains("GlobalTableSourceArn");
            if (attributeDefinitions == null && !replica) {
                violations.addNull("attributeDefinitions");
            }
            violations.addAll(definitionViolations);
            TableNames.checkControlPlane(name, violations);
            violations.addAll(throughputViolations);
            if (keySchema == null && !replica) {
                violations.addNull("keySchema");
            }
            violations.addAll(keySchemaViolations);
            violations.addAll(globalIndexViolations);
            violations.addAll(localIndexViolations);
            violations.addAll(optionViolations);
            TableOptions knownOptions = options.options(violations);
            violations.throwIfAny();
            options.checkTableClass();
            if (isOnlyForCaller && resourcePolicy == null) {
                throw ApiException.validation("OnlyForCaller needs a ResourcePolicy");
            }
            return new CreateTableRequest(
                    name,
                    Optional.ofNullable(attributeDefinitions),
                    Optional.ofNullable(keySchema),
                    Optional.ofNullable(localIndexes),
                    Optional.ofNullable(globalIndexes),
                    Optional.ofNullable(vectorIndexes),
                    mode,
                    throughput.settings(),
                    knownOptions,
                    Optional.ofNullable(tags),
                    Optional.ofNullable(resourcePolicy).map(text -> PolicyReader.read(text, false)),
                    isOnlyForCaller,
                    otherMembers);
        }
    }
}
