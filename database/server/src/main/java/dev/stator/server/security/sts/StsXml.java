package dev.stator.server.security.sts;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.api.catalogue.Operation;

/** Writes the answers of STS. */
public final class StsXml {
    private static final String ROOT =
            "<%1$s xmlns=\"https://sts.amazonaws.com/doc/2011-06-15/\">%2$s</%1$s>\n";

    private StsXml() {}

    /**
     * @param members elements of the result
     */
    public static byte[] answer(Operation operation, String members, String requestId) {
        String content =
                element(operation.wireName() + "Result", members)
                        + element("ResponseMetadata", text("RequestId", requestId));
        return ROOT.formatted(operation.wireName() + "Response", content).getBytes(UTF_8);
    }

    public static byte[] error(int status, String code, String message, String requestId) {
        String error =
                element(
                        "Error",
                        text("Type", status < 500 ? "Sender" : "Receiver"),
                        text("Code", code),
                        text("Message", message));
        return ROOT.formatted("ErrorResponse", error + text("RequestId", requestId))
                .getBytes(UTF_8);
    }

    static String element(String name, String... elements) {
        return "<" + name + ">" + String.join("", elements) + "</" + name + ">";
    }

    /** Characters that XML cannot hold are replaced. */
    static String text(String name, String value) {
        String legal =
                value.replaceAll(
                        "[^\\t\\n\\x20-\\uD7FF\\uE000-\\uFFFD\\x{10000}-\\x{10FFFF}]", "\uFFFD");
        return element(name, legal.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;"));
    }
}
