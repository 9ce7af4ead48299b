package dev.stator.router.operations.admin;

import dev.stator.model.admin.ControlCall;
import dev.stator.model.admin.ForwardedCall;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.error.ApiException;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.messages.DerivedCodec;
import dev.stator.router.operations.context.ControlPlane;
import dev.stator.router.operations.context.OperationContext;
import java.util.function.Consumer;

/** Forwards operators' calls to auto-admin. */
final class ForwardedCalls {
    private static final int CALL_BYTES_MAX = 64 << 10;

    private ForwardedCalls() {}

    static <A extends ControlCall.Answer> void answer(
            ControlCall<A> call, OperationContext context) {
        ask(call, context, answer -> context.answer(new OperatorResponse<>(call, answer)));
    }

    @SuppressWarnings("unchecked") // Answered.to has paired the answer with the call.
    static <A extends ControlCall.Answer> void ask(
            ControlCall<A> call, OperationContext context, Consumer<A> then) {
        ControlPlane.forward(
                context,
                request(call, context),
                AdminResponse.Answered.class,
                reported -> then.accept((A) reported.answer()));
    }

    static AdminRequest request(ForwardedCall call, OperationContext context) {
        checkEncoding(call);
        return context.operation().isReadOnly()
                ? new AdminRequest.ForwardedRead(call)
                : new AdminRequest.ForwardedWrite(call);
    }

    /** A message that its receiver cannot read would end the connection between two nodes. */
    private static void checkEncoding(ForwardedCall call) {
        BinaryWriter out = new BinaryWriter();
        DerivedCodec.writeForwardedCall(out, call);
        CallMembers.require(
                out.size() <= CALL_BYTES_MAX,
                "The call has more than " + CALL_BYTES_MAX + " bytes");
        try {
            DerivedCodec.readForwardedCall(new BinaryReader(out.toByteArray()));
        } catch (MalformedEncodingException e) {
            throw ApiException.validation("A number of the call is negative or out of range");
        }
    }
}
