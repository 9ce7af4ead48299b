package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.Tag;
import dev.stator.model.error.ApiException;
import dev.stator.router.operations.tables.ListTagsOfResourceRequest;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** Reads and writes the JSON of ListTagsOfResource. */
final class ListTagsOfResourceCodec {
    private ListTagsOfResourceCodec() {}

    static ListTagsOfResourceRequest read(RequestReader in) {
        String resourceArn = null;
        String nextToken = null;
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "ResourceArn" -> resourceArn = in.string();
                case "NextToken" -> nextToken = in.string();
                default -> in.skip();
            }
        }
        in.endRequest();
        return new ListTagsOfResourceRequest(
                requireArn(resourceArn), Optional.ofNullable(nextToken));
    }

    /**
     * Checks the presence and length of a tagged resource's ARN. The operation checks its format.
     */
    static String requireArn(@Nullable String resourceArn) {
        if (resourceArn == null) {
            throw ApiException.validation("Invalid TableArn");
        }
        Violations violations = new Violations();
        MemberConstraints.RESOURCE_ARN.check(resourceArn, violations);
        violations.throwIfAny();
        return resourceArn;
    }

    static void write(ListTagsOfResourceRequest.Response response, JsonGenerator out) {
        out.writeArrayPropertyStart("Tags");
        for (Tag tag : response.tags()) {
            out.writeStartObject();
            out.writeStringProperty("Key", Objects.requireNonNull(tag.key()));
            out.writeStringProperty("Value", Objects.requireNonNull(tag.value()));
            out.writeEndObject();
        }
        out.writeEndArray();
        StringsWriter.writeOptional("NextToken", response.nextToken(), out);
    }
}
