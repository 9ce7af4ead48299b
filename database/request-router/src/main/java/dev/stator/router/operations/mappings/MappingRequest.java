package dev.stator.router.operations.mappings;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.api.shapes.Tag;
import dev.stator.router.consumertable.Mapping.StartingPosition;
import dev.stator.router.consumertable.StoredMapping;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.OperationContext;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/** The requests of Lambda's API, and their answers. */
public sealed interface MappingRequest extends ApiRequest {
    /**
     * A mapping in an answer.
     *
     * @param warning names a setting that cannot take effect
     */
    record Described(StoredMapping stored, Optional<String> warning) implements ApiResponse {}

    record Listed(List<Described> mappings, Optional<String> nextMarker) implements ApiResponse {}

    record Tags(SequencedMap<String, String> tags) implements ApiResponse {}

    record Tagged() implements ApiResponse {}

    /**
     * @param uuid a random one, for the new mapping
     * @param startingPosition is required, but checked only once the source is known to be a stream
     * @param settings names a function
     */
    record Create(
            String uuid,
            String eventSourceArn,
            Optional<StartingPosition> startingPosition,
            SettingsChange settings,
            List<Tag> tags)
            implements MappingRequest {
        @Override
        public Operation operation() {
            return Operation.CREATE_EVENT_SOURCE_MAPPING;
        }

        @Override
        public void start(OperationContext context) {
            new MappingOperations(context).create(this);
        }
    }

    record Get(String uuid) implements MappingRequest {
        @Override
        public Operation operation() {
            return Operation.GET_EVENT_SOURCE_MAPPING;
        }

        @Override
        public void start(OperationContext context) {
            new MappingOperations(context).get(uuid);
        }
    }

    record Listing(
            Optional<String> eventSourceArn,
            Optional<String> functionName,
            Optional<String> marker,
            int itemsMax)
            implements MappingRequest {
        @Override
        public Operation operation() {
            return Operation.LIST_EVENT_SOURCE_MAPPINGS;
        }

        @Override
        public void start(OperationContext context) {
            new MappingOperations(context).list(this);
        }
    }

    record Update(String uuid, SettingsChange settings) implements MappingRequest {
        @Override
        public Operation operation() {
            return Operation.UPDATE_EVENT_SOURCE_MAPPING;
        }

        @Override
        public void start(OperationContext context) {
            new MappingOperations(context).update(uuid, settings);
        }
    }

    record Delete(String uuid) implements MappingRequest {
        @Override
        public Operation operation() {
            return Operation.DELETE_EVENT_SOURCE_MAPPING;
        }

        @Override
        public void start(OperationContext context) {
            new MappingOperations(context).delete(uuid);
        }
    }

    record ListTags(String arn) implements MappingRequest {
        @Override
        public Operation operation() {
            return Operation.LAMBDA_LIST_TAGS;
        }

        @Override
        public void start(OperationContext context) {
            new MappingOperations(context).listTags(arn);
        }
    }

    record TagResource(String arn, List<Tag> tags) implements MappingRequest {
        @Override
        public Operation operation() {
            return Operation.LAMBDA_TAG_RESOURCE;
        }

        @Override
        public void start(OperationContext context) {
            new MappingOperations(context).tag(arn, tags, List.of());
        }
    }

    record UntagResource(String arn, List<String> keys) implements MappingRequest {
        @Override
        public Operation operation() {
            return Operation.LAMBDA_UNTAG_RESOURCE;
        }

        @Override
        public void start(OperationContext context) {
            new MappingOperations(context).tag(arn, List.of(), keys);
        }
    }
}
