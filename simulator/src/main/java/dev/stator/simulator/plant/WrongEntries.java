package dev.stator.simulator.plant;

import dev.stator.bootstrap.formation.Handshake;
import dev.stator.bootstrap.formation.JoinMessage;
import dev.stator.bootstrap.formation.ReplacementMessage;
import dev.stator.bootstrap.formation.ReplacementMessage.MemberInfo;
import dev.stator.bootstrap.formation.StartCheckMessage;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;

/** The mistakes in what a member tells a node that starts. */
public final class WrongEntries {
    private WrongEntries() {}

    /** Returns what is sent in the place of a message. */
    public static byte[] message(PlantedBug bug, byte[] meant) {
        if (bug == PlantedBug.TELL_NO_GROUPS
                && ReplacementMessage.decode(meant).orElse(null) instanceof MemberInfo tell) {
            return new MemberInfo(
                            tell.name(),
                            tell.node(),
                            tell.lastIncarnation(),
                            GroupId.SYSTEM.value(),
                            tell.level())
                    .encode();
        }
        if (bug == PlantedBug.HIDE_GENESIS_FROM_STRANGERS
                && ReplacementMessage.decode(meant).isEmpty()
                && JoinMessage.decode(meant).isEmpty()) {
            return forStranger(Handshake.decode(meant)).encode();
        }
        return meant;
    }

    private static Handshake forStranger(Handshake hello) {
        NodeId receiver = hello.receiver();
        return new Handshake(
                hello.name(),
                hello.node(),
                receiver,
                hello.nodeList(),
                hello.initialCluster().filter(genesis -> genesis.nameOf(receiver).isPresent()),
                hello.wantsAnswer(),
                hello.roles(),
                hello.shards());
    }

    /** Returns what is sent in the place of the answer to an inquiry. */
    public static StartCheckMessage answer(PlantedBug bug, StartCheckMessage meant) {
        return bug == PlantedBug.HIDE_GENESIS_FROM_STRANGERS || bug.admitsAnyRun()
                ? new StartCheckMessage.InNoCluster()
                : meant;
    }
}
