package dev.stator.router.operations.tables;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.rules.TagRules;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.error.ApiException;
import dev.stator.protocol.tables.TableChange;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.RequestKeys;
import java.util.LinkedHashMap;
import java.util.List;

/** Removes tags from a table or a stream (API reference, UntagResource). */
public record UntagResourceRequest(String resourceArn, List<String> tagKeys) implements ApiRequest {
    public UntagResourceRequest {
        tagKeys = List.copyOf(tagKeys);
    }

    /** The answer to an UntagResource. It has no body. */
    public record Response() implements ApiResponse {}

    @Override
    public Operation operation() {
        return Operation.UNTAG_RESOURCE;
    }

    @Override
    public void start(OperationContext context) {
        if (tagKeys.isEmpty()) {
            throw ApiException.validation("Atleast one Tag Key needs to be provided as Input.");
        }
        TagRules.checkKeys(tagKeys);
        new ResourceTags(context, resourceArn, RequestKeys.ofRemovedTags(tagKeys))
                .change(new TableChange.Tags(new LinkedHashMap<>(), tagKeys), new Response());
    }
}
