package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.Tag;
import dev.stator.router.operations.tables.TagResourceRequest;
import java.util.List;

/** Reads and writes the JSON of TagResource. Its response has no members. */
final class TagResourceCodec {
    private TagResourceCodec() {}

    static TagResourceRequest read(RequestReader in) {
        String resourceArn = null;
        List<Tag> tags = List.of();
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "ResourceArn" -> resourceArn = in.string();
                case "Tags" -> tags = TableOptionsReader.tags(in);
                default -> in.skip();
            }
        }
        in.endRequest();
        return new TagResourceRequest(ListTagsOfResourceCodec.requireArn(resourceArn), tags);
    }
}
