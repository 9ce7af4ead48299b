package dev.stator.protocol.messages;

import dev.stator.generator.Tag;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;

/**
 * A call to auto-admin, or its answer. Only the auto-admin beside the system group's leader acts.
 */
@Tag(12)
public sealed interface AdminMessage extends Message {

    @Tag(value = 1, since = FeatureLevel.FIRST)
    @To(Address.Role.ADMIN)
    record AdminCall(long callId, AdminRequest request) implements AdminMessage {}

    @Tag(value = 2, since = FeatureLevel.FIRST)
    @To(Address.Role.ROUTER)
    record AdminAnswer(long callId, AdminResponse response) implements AdminMessage {}
}
