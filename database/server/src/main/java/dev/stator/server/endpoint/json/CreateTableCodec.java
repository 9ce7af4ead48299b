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

/** CreateTable. */
final class CreateTableCodec {
    private static final int KEY_LENGTH_MAX = 2;

    /** Members of the service model that the request record has no shape for. */
    private static final List<String> OTHER_MEMBERS =
            List.of("GlobalTableSourceArn", "GlobalTableSettingsReplicationMode");

    private CreateTableCodec() {}

    static CreateTableRequest read(RequestReader in) {
        Parts parts = new Parts();
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            parts.read(member, in);
        }
        in.endRequest();
        return parts.toRequest();
    }

    static void write(CreateTableResponse response, JsonGenerator out) {
        TableDescriptionWriter.write("TableDescription", response.tableDescription(), out);
    }

    /** What was read; the violations of each member wait for their turn in the message. */
    private static final class Parts {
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
        private final Violations ofDefinitions = new Violations();
        private final Violations ofThroughput = new Violations();
        private final Violations ofKeySchema = new Violations();
        private final Violations ofGlobalIndexes = new Violations();
        private final Violations ofLocalIndexes = new Violations();
        private final Violations ofOptions = new Violations();

        void read(String member, RequestReader in) {
            switch (member) {
                case "TableName" -> tableName = in.string();
                case "AttributeDefinitions" ->
                        attributeDefinitions =
                                KeySchemaReader.attributeDefinitions(in, "", ofDefinitions);
                case "KeySchema" ->
                        keySchema =
                                KeySchemaReader.keySchema(
                                        in, "keySchema", KEY_LENGTH_MAX, ofKeySchema);
                case "LocalSecondaryIndexes" ->
                        localIndexes =
                                IndexReader.local(in, IndexReader.Place.TABLE, ofLocalIndexes);
                case "GlobalSecondaryIndexes" ->
                        globalIndexes =
                                IndexReader.global(in, IndexReader.Place.TABLE, ofGlobalIndexes);
                case "VectorIndexes" ->
                        vectorIndexes =
                                VectorIndexCodec.indexes(in, "vectorIndexes", ofGlobalIndexes);
                case "Tags" -> tags = TableOptionsReader.tags(in);
                case "ResourcePolicy" -> resourcePolicy = in.string();
                case "OnlyForCaller" -> isOnlyForCaller = in.bool();
                default -> readSettingOrSkip(member, in);
            }
        }

        private void readSettingOrSkip(String member, RequestReader in) {
            boolean read =
                    billing.read(member, in)
                            || throughput.read(member, "", in, ofThroughput)
                            || options.read(member, in, ofOptions);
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
            violations.addAll(ofDefinitions);
            TableNames.checkOfTable(name, violations);
            violations.addAll(ofThroughput);
            if (keySchema == null && !replica) {
                violations.addNull("keySchema");
            }
            violations.addAll(ofKeySchema);
            violations.addAll(ofGlobalIndexes);
            violations.addAll(ofLocalIndexes);
            violations.addAll(ofOptions);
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
