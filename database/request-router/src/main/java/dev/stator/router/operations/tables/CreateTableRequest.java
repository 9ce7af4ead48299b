package dev.stator.router.operations.tables;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.AttributeDefinition;
import dev.stator.api.shapes.GlobalSecondaryIndex;
import dev.stator.api.shapes.KeySchemaElement;
import dev.stator.api.shapes.LocalSecondaryIndex;
import dev.stator.api.shapes.PolicyDocument;
import dev.stator.api.shapes.TableOptions;
import dev.stator.api.shapes.Tag;
import dev.stator.api.shapes.ThroughputSettings;
import dev.stator.api.shapes.VectorIndex;
import dev.stator.model.table.BillingMode;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.OperationContext;
import java.util.List;
import java.util.Optional;

/**
 * Creates a table.
 *
 * @param tableName a name or an ARN
 * @param otherMembers members of the API that were given and that have no shape here, by name, in
 *     the order given; the operation refuses what it cannot do
 * @param isOnlyForCaller whether the policy also denies all to every other principal. This member
 *     is Stator's own
 */
public record CreateTableRequest(
        String tableName,
        Optional<List<AttributeDefinition>> attributeDefinitions,
        Optional<List<KeySchemaElement>> keySchema,
        Optional<List<LocalSecondaryIndex>> localSecondaryIndexes,
        Optional<List<GlobalSecondaryIndex>> globalSecondaryIndexes,
        Optional<List<VectorIndex>> vectorIndexes,
        Optional<BillingMode> billingMode,
        ThroughputSettings throughput,
        TableOptions options,
        Optional<List<Tag>> tags,
        Optional<PolicyDocument> resourcePolicy,
        boolean isOnlyForCaller,
        List<String> otherMembers)
        implements ApiRequest {
    public CreateTableRequest {
        attributeDefinitions = attributeDefinitions.map(List::copyOf);
        keySchema = keySchema.map(List::copyOf);
        localSecondaryIndexes = localSecondaryIndexes.map(List::copyOf);
        globalSecondaryIndexes = globalSecondaryIndexes.map(List::copyOf);
        tags = tags.map(List::copyOf);
        otherMembers = List.copyOf(otherMembers);
    }

    @Override
    public Operation operation() {
        return Operation.CREATE_TABLE;
    }

    @Override
    public void start(OperationContext context) {
        CreateTableOperation.start(this, context);
    }

    /** Collects the members. */
    public static final class Builder {
        private final String tableName;
        private Optional<List<AttributeDefinition>> attributeDefinitions = Optional.empty();
        private Optional<List<KeySchemaElement>> keySchema = Optional.empty();
        private Optional<List<LocalSecondaryIndex>> localSecondaryIndexes = Optional.empty();
        private Optional<List<GlobalSecondaryIndex>> globalSecondaryIndexes = Optional.empty();
        private Optional<List<VectorIndex>> vectorIndexes = Optional.empty();
        private Optional<BillingMode> billingMode = Optional.empty();
        private ThroughputSettings throughput = ThroughputSettings.NONE;
        private TableOptions options = TableOptions.NONE;
        private Optional<List<Tag>> tags = Optional.empty();
        private Optional<PolicyDocument> resourcePolicy = Optional.empty();
        private List<String> otherMembers = List.of();

        public Builder(String tableName) {
            this.tableName = tableName;
        }

        public Builder attributeDefinitions(List<AttributeDefinition> value) {
            attributeDefinitions = Optional.of(value);
            return this;
        }

        public Builder keySchema(List<KeySchemaElement> value) {
            keySchema = Optional.of(value);
            return this;
        }

        public Builder localSecondaryIndexes(List<LocalSecondaryIndex> value) {
            localSecondaryIndexes = Optional.of(value);
            return this;
        }

        public Builder globalSecondaryIndexes(List<GlobalSecondaryIndex> value) {
            globalSecondaryIndexes = Optional.of(value);
            return this;
        }

        public Builder vectorIndexes(List<VectorIndex> value) {
            vectorIndexes = Optional.of(value);
            return this;
        }

        public Builder billingMode(BillingMode value) {
            billingMode = Optional.of(value);
            return this;
        }

        public Builder throughput(ThroughputSettings value) {
            throughput = value;
            return this;
        }

        public Builder options(TableOptions value) {
            options = value;
            return this;
        }

        public Builder tags(List<Tag> value) {
            tags = Optional.of(value);
            return this;
        }

        public Builder resourcePolicy(PolicyDocument value) {
            resourcePolicy = Optional.of(value);
            return this;
        }

        public Builder otherMembers(List<String> value) {
            otherMembers = value;
            return this;
        }

        public CreateTableRequest build() {
            return new CreateTableRequest(
                    tableName,
                    attributeDefinitions,
                    keySchema,
                    localSecondaryIndexes,
                    globalSecondaryIndexes,
                    vectorIndexes,
                    billingMode,
                    throughput,
                    options,
                    tags,
                    resourcePolicy,
                    false,
                    otherMembers);
        }
    }
}
