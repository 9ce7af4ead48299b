package dev.stator.server.endpoint.json;

import dev.stator.router.operations.tables.UntagResourceRequest;
import java.util.List;

/** Reads and writes the JSON of UntagResource. Its response has no members. */
final class UntagResourceCodec {
    private UntagResourceCodec() {}

    static UntagResourceRequest read(RequestReader in) {
        String resourceArn = null;
        List<String> tagKeys = List.of();
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "ResourceArn" -> resourceArn = in.string();
                case "TagKeys" -> tagKeys = LegacyReader.strings(in);
                default -> in.skip();
            }
        }
        in.endRequest();
        return new UntagResourceRequest(ListTagsOfResourceCodec.requireArn(resourceArn), tagKeys);
    }
}
