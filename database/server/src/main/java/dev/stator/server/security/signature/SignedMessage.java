package dev.stator.server.security.signature;

import dev.stator.server.network.inbound.Headers;

/**
 * A request as it was sent, which is what was signed.
 *
 * @param uri path and query as in the request line
 * @param body holds the bytes of the body as they were sent, before any decompression, from {@code
 *     bodyOffset} on
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared; the body is not copied.
public record SignedMessage(
        String method, String uri, Headers headers, byte[] body, int bodyOffset, int bodyLength) {}
