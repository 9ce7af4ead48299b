package dev.stator.server.endpoint.http;

import static dev.stator.server.endpoint.http.ResponseHead.ascii;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.AttributeValue;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.protocol.globaltables.RemoteCall;
import dev.stator.protocol.items.Tenant;
import dev.stator.protocol.items.VersionedItem;
import dev.stator.protocol.messages.LinkCodec;
import dev.stator.router.operations.globaltables.RemoteRequest;
import dev.stator.router.operations.globaltables.RemoteResponse;
import dev.stator.router.routing.Overload;
import dev.stator.server.endpoint.http.BodyDecompression.RequestBody;
import dev.stator.server.network.inbound.HttpHead;
import dev.stator.server.security.signature.CallerIdentity;
import dev.stator.server.security.signature.LinkKey;
import dev.stator.server.security.signature.SignedMessage;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Serves the calls of remote regions. It accepts only their keys, and no other protocol accepts
 * those. Each remote region is queued and gets memory as a separate account, so its flood delays
 * neither clients nor other regions.
 */
final class LinkProtocol implements ClientProtocol {
    /** The account numbers of remote regions lie above those of clients, jobs and probes. */
    private static final long FIRST_ACCOUNT = 2 * Tenant.JOBS;

    /**
     * A decoded call takes about this multiple of its bytes, plus {@link #VALUE_BYTES} for each
     * value.
     */
    private static final long DECODED_FACTOR = 4;

    private static final long VALUE_BYTES = 96;

    private static final byte[] TIME = ascii(LinkKey.TIME_HEADER + ": ");
    private static final byte[] SIGNATURE = ascii(LinkKey.SIGNATURE_HEADER + ": ");
    private static final ApiError UNKNOWN_REGION =
            new ApiError.AccessDenied(
                    "The key 'peers' of this server does not name the caller's region, or its key 'region' is another");

    private final Map<String, RemoteAccount> remoteRegions = new HashMap<>();
    private final ResponseFormat format;
    private final ApiHandler handler;

    private record RemoteAccount(RemoteAccess access, String account) {}

    /**
     * A call with a valid signature. It encodes and signs the answer.
     *
     * @param key the key that verified the call; the caller knows no other
     * @param account the account whose queue and memory the remote region uses
     * @param isCurrent false if the signing time is too far off; the call then gets an empty
     *     answer, which only reports this server's clock
     */
    private record VerifiedCall(
            RemoteAccess remote,
            LinkKey key,
            String account,
            String authorization,
            boolean isCurrent)
            implements ResponseFormat {
        @Override
        public Response success(RequestHead head, ApiResponse answer, ByteBufAllocator allocator) {
            return signedResponse(
                    head.requestId(), LinkCodec.encode(((RemoteResponse) answer).answer()));
        }

        @Override
        public Response error(RequestHead head, ApiError error, ByteBufAllocator allocator) {
            return signedResponse(head.requestId(), LinkCodec.encode(error));
        }

        Response signedResponse(RequestId id, byte[] body) {
            String time = Long.toString(System.currentTimeMillis());
            return new Response(HttpResponseStatus.OK, id, Unpooled.wrappedBuffer(body))
                    .with(TIME, ascii(time))
                    .with(SIGNATURE, ascii(key.signAnswer(authorization, time, body)));
        }

        /**
         * Returns the caller, or throws if the call's account is not shared with the remote region.
         */
        CallerIdentity callerOf(RemoteCall<?> call) {
            if (!remote.allows().test(call.target().accountId())) {
                throw new ApiException(
                        new ApiError.AccessDenied(
                                "The region %s does not share this account's tables with %s"
                                        .formatted(key.toRegion(), key.fromRegion())));
            }
            return new CallerIdentity(call.target().accountId(), key.id(), key.toRegion(), false);
        }
    }

    LinkProtocol(List<RemoteAccess> accesses, ResponseFormat format, ApiHandler handler) {
        this.format = format;
        this.handler = handler;
        for (RemoteAccess access : accesses) {
            String account = Long.toString(FIRST_ACCOUNT + remoteRegions.size());
            remoteRegions.put(access.keys().getFirst().id(), new RemoteAccount(access, account));
        }
    }

    /** Returns the account whose share a key uses. No signature is verified. */
    @Override
    public Optional<String> accountOf(String accessKeyId) {
        return Optional.ofNullable(remoteRegions.get(accessKeyId)).map(RemoteAccount::account);
    }

    @Override
    public boolean accepts(RequestHead head) {
        return head.isPost() && head.target().pathAndQuery().equals(LinkKey.PATH);
    }

    /**
     * Errors are unsigned until the call is verified. From then on, its {@link VerifiedCall} signs
     * them.
     */
    @Override
    public ResponseFormat format() {
        return format;
    }

    @Override
    public void handle(Exchange exchange, RequestBody body) {
        RequestHead head = exchange.head();
        if (body.length() > LinkCodec.BYTES_MAX) {
            exchange.respond(HttpResponses.bare(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE, head));
            return;
        }
        VerifiedCall verified = verify(head.request(), body);
        if (!verified.isCurrent()) {
            exchange.audit().record().fail("InvalidSignatureException", "Signature expired");
            exchange.respond(verified.signedResponse(head.requestId(), new byte[0]));
            return;
        }
        exchange.sender().setVerified(verified.account());
        exchange.setFormat(verified);
        try {
            RemoteCall<?> decoded =
                    decode(body, exchange.reservation(), exchange.memory().maxBytes());
            ApiCall call =
                    new ApiCall(
                            new RemoteRequest(verified.key().fromRegion(), decoded),
                            verified.callerOf(decoded),
                            exchange);
            var _ =
                    verified.remote()
                            .gate()
                            .get()
                            .thenRunAsync(() -> handler.handle(call), call.eventLoop())
                            .exceptionally(failure -> {
                                call.fail(
                                        failure.getCause() instanceof ApiException refused
                                                ? refused.error()
                                                : HttpResponses.INTERNAL_ERROR);
                                return null;
                            });
        } catch (LinkCodec.UnreadableCall e) {
            exchange.respond(verified.signedResponse(head.requestId(), e.answer()));
        }
    }

    /** Throws an ApiException unless a remote region has signed the request. */
    private VerifiedCall verify(HttpHead request, RequestBody body) {
        SignedMessage message =
                new SignedMessage(
                        "POST",
                        LinkKey.PATH,
                        request.headers(),
                        body.bytes(),
                        body.offset(),
                        body.length());
        RemoteAccount remote = remoteRegions.get(LinkKey.idIn(message));
        if (remote == null) {
            throw new ApiException(UNKNOWN_REGION);
        }
        Iterator<LinkKey> keys = remote.access.keys().iterator();
        while (true) {
            LinkKey key = keys.next();
            try {
                Duration age = Duration.between(key.verify(message), Instant.now());
                return new VerifiedCall(
                        remote.access,
                        key,
                        remote.account,
                        request.headers().get(HttpHeaderNames.AUTHORIZATION, ""),
                        age.abs().compareTo(LinkKey.VALIDITY) <= 0);
            } catch (ApiException refused) {
                if (!keys.hasNext()) {
                    throw refused;
                }
            }
        }
    }

    /**
     * Decodes a call and reserves its memory. The reservation is capped below the budget, so that
     * every valid call can be served.
     */
    static RemoteCall<?> decode(RequestBody body, Reservation memory, long budgetBytes)
            throws LinkCodec.UnreadableCall {
        reserve(memory, Math.min(DECODED_FACTOR * body.length(), budgetBytes / 4));
        RemoteCall<?> call =
                LinkCodec.decodeCall(
                        Arrays.copyOfRange(
                                body.bytes(), body.offset(), body.offset() + body.length()));
        if (call instanceof RemoteCall.ApplyWrites writes) {
            long values = writes.items().stream().mapToLong(LinkProtocol::valuesOf).sum();
            reserve(memory, Math.min(VALUE_BYTES * values, budgetBytes / 2));
        }
        return call;
    }

    private static long valuesOf(VersionedItem write) {
        return 1 + write.item().map(item -> count(item.attributes().values())).orElse(0L);
    }

    private static long count(Collection<AttributeValue> values) {
        long count = values.size();
        for (AttributeValue value : values) {
            count +=
                    switch (value) {
                        case AttributeValue.L(var elements) -> count(elements);
                        case AttributeValue.M(var entries) -> count(entries.values());
                        case AttributeValue.StringSet(var members) -> members.size();
                        case AttributeValue.NumberSet(var members) -> members.size();
                        case AttributeValue.BinarySet(var members) -> members.size();
                        default -> 0;
                    };
        }
        return count;
    }

    private static void reserve(Reservation memory, long bytes) {
        if (!memory.tryReserve(bytes)) {
            throw new ApiException(Overload.MEMORY.error());
        }
    }
}
