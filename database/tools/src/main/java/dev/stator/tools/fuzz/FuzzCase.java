package dev.stator.tools.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

/**
 * One generated request as raw bytes.
 *
 * @param number determines the case, together with the seed
 * @param operation of the request that it was made from
 * @param framed whether it is clear where it ends, so that another one may follow on the connection
 * @param inflates false where the body is not what its Content-Encoding says, to which DynamoDB
 *     itself answers with an internal error
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record FuzzCase(long number, String operation, byte[] request, boolean framed, boolean inflates) {
    private static final int SHOWN_BYTES_MAX = 4_000;

    /** Returns whether the operation can change items. */
    boolean writes() {
        return switch (operation) {
            case "PutItem",
                    "UpdateItem",
                    "DeleteItem",
                    "BatchWriteItem",
                    "TransactWriteItems",
                    "ExecuteStatement",
                    "BatchExecuteStatement",
                    "ExecuteTransaction" ->
                    true;
            default -> false;
        };
    }

    /** Returns the request as text, with unprintable bytes escaped, and truncated if it is long. */
    String printable() {
        StringBuilder text = new StringBuilder();
        for (char c : new String(request, ISO_8859_1).toCharArray()) {
            if (text.length() > SHOWN_BYTES_MAX) {
                return text + "... (" + request.length + " bytes)";
            }
            if (c == '\n' || (c >= ' ' && c < 0x7f)) {
                text.append(c);
            } else if (c != '\r') {
                text.append("\\x%02x".formatted((int) c));
            }
        }
        return text.toString();
    }
}
