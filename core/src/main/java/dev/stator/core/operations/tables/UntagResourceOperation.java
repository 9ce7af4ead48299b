package dev.stator.core.operations.tables;

import dev.stator.core.operations.api.UntagResourceRequest;
import dev.stator.core.operations.api.UntagResourceResponse;
import dev.stator.core.operations.context.OperationContext;
import dev.stator.core.wire.TableChange;
import dev.stator.model.error.ApiException;
import java.util.LinkedHashMap;

/** Takes tags from a table or a stream (API reference, UntagResource). */
public final class UntagResourceOperation {
    private UntagResourceOperation() {}

    public static void start(UntagResourceRequest request, OperationContext context) {
        if (request.tagKeys().isEmpty()) {
            throw ApiException.validation("Atleast one Tag Key needs to be provided as Input.");
        }
        TagRules.checkKeys(request.tagKeys());
        new ResourceTags(context, request.resourceArn())
                .change(
                        new TableChange.Tags(new LinkedHashMap<>(), request.tagKeys()),
                        new UntagResourceResponse());
    }
}
