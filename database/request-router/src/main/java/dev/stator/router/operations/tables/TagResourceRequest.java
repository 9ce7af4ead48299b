package dev.stator.router.operations.tables;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.rules.TagRules;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.api.shapes.Tag;
import dev.stator.model.error.ApiException;
import dev.stator.protocol.tables.TableChange;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.RequestKeys;
import java.util.List;

/** Adds tags to a table or a stream (API reference, TagResource). */
public record TagResourceRequest(String resourceArn, List<Tag> tags) implements ApiRequest {
    public TagResourceRequest {
        tags = List.copyOf(tags);
    }

    /** The answer to a TagResource. It has no body. */
    public record Response() implements ApiResponse {}

    @Override
    public Operation operation() {
        return Operation.TAG_RESOURCE;
    }

    @Override
    public void start(OperationContext context) {
        if (tags.isEmpty()) {
            throw ApiException.validation("Atleast one Tag needs to be provided as Input.");
        }
        new ResourceTags(context, resourceArn, RequestKeys.ofTags(tags))
                .change(new TableChange.Tags(TagRules.newTags(tags), List.of()), new Response());
    }
}
