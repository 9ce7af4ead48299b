package dev.stator.router.operations.tables;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.api.shapes.Tag;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.RequestKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Lists the tags of a table or a stream, all on one page (API reference, ListTagsOfResource). */
public record ListTagsOfResourceRequest(String resourceArn, Optional<String> nextToken)
        implements ApiRequest {
    /** A page of tags. */
    public record Response(List<Tag> tags, Optional<String> nextToken) implements ApiResponse {
        public Response {
            tags = List.copyOf(tags);
        }
    }

    @Override
    public Operation operation() {
        return Operation.LIST_TAGS_OF_RESOURCE;
    }

    @Override
    public void start(OperationContext context) {
        new ResourceTags(context, resourceArn, RequestKeys.NONE)
                .list(byKey -> {
                    List<Tag> tags = new ArrayList<>();
                    byKey.forEach((key, value) -> tags.add(new Tag(key, value)));
                    context.answer(new Response(tags, Optional.empty()));
                });
    }
}
