package dev.stator.server.endpoint.http;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The beginning and the end of a request's body. SDKs put the table's name at one of them, so a
 * refusal counts for its table without the cost of parsing.
 */
record BodyExcerpt(String text) {
    static final BodyExcerpt NONE = new BodyExcerpt("");

    private static final int END_BYTES = 512;
    private static final Pattern SELECT = Pattern.compile("\"Statement\"[ :]++\" *+(?i:SELECT)");
    private static final Pattern TABLE =
            Pattern.compile(
                    "\"(?:TableName\"[\\s:]++\"|RequestItems\"[\\s:{]++\""
                            + "|Statement\"[^:]*+:[^:]*?\\b(?i:FROM|INTO|UPDATE) [ \\\\\"]*+)"
                            + "(?:arn:[\\w:-]++/)?+([\\w.-]{3,255}+)[\" \\\\]");

    /** Returns the excerpt after these bytes are appended to the body. */
    BodyExcerpt followedBy(ByteBuf part) {
        int first = Math.clamp(END_BYTES - text.length(), 0, part.readableBytes());
        int last = Math.min(END_BYTES, part.readableBytes() - first);
        StringBuilder ends =
                new StringBuilder(text)
                        .append(
                                part.toString(
                                        part.readerIndex(), first, StandardCharsets.ISO_8859_1))
                        .append(
                                part.toString(
                                        part.writerIndex() - last,
                                        last,
                                        StandardCharsets.ISO_8859_1));
        if (text.length() + part.readableBytes() > 2 * END_BYTES) {
            // The separator keeps a name from matching across the omitted middle.
            ends.replace(END_BYTES, ends.length() - END_BYTES, "~");
        }
        return new BodyExcerpt(ends.toString());
    }

    Stream<String> tables() {
        return TABLE.matcher(text).results().map(found -> found.group(1));
    }

    boolean selects() {
        return SELECT.matcher(text).find();
    }
}
