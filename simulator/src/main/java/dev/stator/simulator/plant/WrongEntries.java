package dev.stator.simulator.plant;

import dev.stator.bootstrap.formation.DiskQuestion;
import dev.stator.bootstrap.formation.DiskQuestion.Tell;
import dev.stator.bootstrap.formation.Hello;
import dev.stator.bootstrap.formation.Inquiry;
import dev.stator.bootstrap.formation.JoinMessage;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;

/** The mistakes in what a member tells a node that starts. */
public final class WrongEntries {
    private WrongEntries() {}

    /** Returns what is sent in the place of a message. */
    public static byte[] message(PlantedBug bug, byte[] meant) {
        if (bug == PlantedBug.TELL_NO_GROUPS
                && DiskQuestion.decode(meant).orElse(null) instanceof Tell tell) {
            return new Tell(
                            tell.name(),
                            tell.node(),
                            tell.lastRun(),
                            GroupId.SYSTEM.value(),
                            tell.level())
                    .encode();
        }
        if (bug == PlantedBug.HIDE_GENESIS_FROM_STRANGERS
                && DiskQuestion.decode(meant).isEmpty()
                && JoinMessage.decode(meant).isEmpty()) {
            return forStranger(Hello.decode(meant)).encode();
        }
        return meant;
    }

    private static Hello forStranger(Hello hello) {
        NodeId receiver = hello.receiver();
        return new Hello(
                hello.name(),
                hello.node(),
                receiver,
                hello.nodeList(),
                hello.genesis().filter(genesis -> genesis.nameOf(receiver).isPresent()),
                hello.answered(),
                hello.roles(),
                hello.shards());
    }

    /** Returns what is sent in the place of the answer to an inquiry. */
    public static Inquiry answer(PlantedBug bug, Inquiry meant) {
        return bug == PlantedBug.HIDE_GENESIS_FROM_STRANGERS || bug.admitsAnyRun()
                ? new Inquiry.InNoCluster()
                : meant;
    }
}
