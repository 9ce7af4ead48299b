package dev.stator.controlplane.autoadmin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.controlplane.autoadmin.context.AdminPeriods;
import dev.stator.controlplane.memds.MemDs;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Address.Role;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.RandomMessages;
import dev.stator.protocol.messages.Recipients;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Which role takes which messages. */
class MessageTest {
    private static final NodeId NODE = new NodeId(0, 1);
    private static final int MESSAGES = 2_000;

    private static boolean takes(Envelope envelope, Consumer<Envelope> role) {
        try {
            role.accept(envelope);
            return true;
        } catch (IllegalArgumentException notForIt) {
            return false;
        }
    }

    @Test
    void rolesTakeExactlyTheMessagesThatAreForThem() {
        AutoAdmin admin =
                new AutoAdmin(
                        Address.admin(NODE),
                        List.of(),
                        AdminPeriods.of(0),
                        _ -> {},
                        (PlainAdminHost) _ -> {});
        MemDs memDs = new MemDs(Address.memDs(NODE), _ -> {}, () -> {});
        admin.systemLeadership(1, true, 0, 0); // Only a leading auto-admin handles every kind.
        for (int seed = 0; seed < MESSAGES; seed++) {
            Envelope envelope = new RandomMessages(seed).envelope();
            Message message = envelope.message();
            assertThat(Recipients.isFor(message, Role.MEMDS))
                    .as("MemDS, %s", message)
                    .isEqualTo(takes(envelope, taken -> memDs.receive(taken, 0)));
            assertThat(Recipients.isFor(message, Role.ADMIN))
                    .as("auto-admin, %s", message)
                    .isEqualTo(takes(envelope, taken -> admin.receive(taken, 0, 0)));
        }
    }
}
