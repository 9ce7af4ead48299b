package dev.stator.server.network.rpc;

import dev.stator.replication.GroupId;

/** What a message may overtake, and be overtaken by, on its way to the socket. */
sealed interface SendOrder {
    /** The message overtakes all others, and counts against a separate limit. */
    record Urgent() implements SendOrder {}

    /** The message stays behind the earlier messages of its group. */
    record InGroup(GroupId group) implements SendOrder {}

    /** The message needs no order. Short messages may overtake long ones. */
    record Unordered() implements SendOrder {}
}
