package dev.stator.simulator.plant;

import dev.stator.bootstrap.formation.Handshake;
import dev.stator.bootstrap.formation.JoinMessage;
import dev.stator.bootstrap.formation.ReplacementMessage;
import dev.stator.bootstrap.formation.ReplacementMessage.MemberInfo;
import dev.stator.bootstrap.formation.StartCheckMessage;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;

/** Planted bugs in a member's messages to a starting node. */
public final class StartBugs {
    private StartBugs() {}

    /** Returns what is sent in the place of a message. */
    public static byte[] message(PlantedBug bug, byte[] original) {
        if (bug == PlantedBug.TELL_NO_GROUPS
                && ReplacementMessage.decode(original).orElse(null) instanceof MemberInfo info) {
            return new MemberInfo(
                            info.name(),
                            info.node(),
                            info.lastIncarnation(),
                            GroupId.SYSTEM.value(),
                            info.level())
                    .encode();
        }
        if (bug == PlantedBug.HIDE_GENESIS_FROM_STRANGERS
                && ReplacementMessage.decode(original).isEmpty()
                && JoinMessage.decode(original).isEmpty()) {
            return forUnlistedNode(Handshake.decode(original)).encode();
        }
        return original;
    }

    private static Handshake forUnlistedNode(Handshake handshake) {
        NodeId receiver = handshake.receiver();
        return new Handshake(
                handshake.name(),
                handshake.node(),
                receiver,
                handshake.nodeList(),
                handshake
                        .initialCluster()
                        .filter(initialCluster -> initialCluster.nameOf(receiver).isPresent()),
                handshake.wantsAnswer(),
                handshake.roles(),
                handshake.shards());
    }

    /** Returns what is sent in the place of the answer to a start check request. */
    public static StartCheckMessage answer(PlantedBug bug, StartCheckMessage original) {
        return bug == PlantedBug.HIDE_GENESIS_FROM_STRANGERS || bug.admitsAnyIncarnation()
                ? new StartCheckMessage.InNoCluster()
                : original;
    }
}
