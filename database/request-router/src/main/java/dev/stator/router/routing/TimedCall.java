package dev.stator.router.routing;

import dev.stator.protocol.items.CallTimes;
import dev.stator.replication.GroupId;
import org.jspecify.annotations.Nullable;

/**
 * Where the time of a call to a partition went. The call has just ended.
 *
 * @param node the name of the node that was asked last
 * @param retryNanos in the attempts before the last one, and in the waits between them
 * @param attemptNanos in the last attempt
 * @param times what that node has reported of it; null if it was quick there
 */
public record TimedCall(
        GroupId group,
        String node,
        long retryNanos,
        long attemptNanos,
        boolean isAnswered,
        @Nullable CallTimes times) {}
