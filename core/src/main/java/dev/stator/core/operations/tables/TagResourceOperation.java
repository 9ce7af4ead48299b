package dev.stator.core.operations.tables;

import dev.stator.core.operations.api.TagResourceRequest;
import dev.stator.core.operations.api.TagResourceResponse;
import dev.stator.core.operations.context.OperationContext;
import dev.stator.core.wire.TableChange;
import dev.stator.model.error.ApiException;
import java.util.List;

/** Gives tags to a table or a stream (API reference, TagResource). */
public final class TagResourceOperation {
    private TagResourceOperation() {}

    public static void start(TagResourceRequest request, OperationContext context) {
        if (request.tags().isEmpty()) {
            throw ApiException.validation("Atleast one Tag needs to be provided as Input.");
        }
        new ResourceTags(context, request.resourceArn())
                .change(
                        new TableChange.Tags(TagRules.newTags(request.tags()), List.of()),
                        new TagResourceResponse());
    }
}
