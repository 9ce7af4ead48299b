package dev.stator.server.network.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import org.junit.jupiter.api.Test;

class SendBudgetTest {
    private final SendBudget budget = new SendBudget(8 << 20);

    /** Returns how many MiB it takes. */
    private static int fill(Outbox outbox) {
        int taken = 0;
        while (outbox.add(new byte[1 << 20], 1 << 20, new SendOrder.Unordered())) {
            taken++;
        }
        return taken;
    }

    @Test
    void nodesThatTakeNothingHaveHalfEachAndLeaveOthersOneMessageAtATime() {
        assertThat(fill(new Outbox(budget))).isEqualTo(4);
        assertThat(fill(new Outbox(budget))).isEqualTo(4);
        assertThat(fill(new Outbox(budget))).isEqualTo(1);
    }

    @Test
    void whatIsSentOrForgottenFreesItsBudget() {
        Outbox sent = new Outbox(budget);
        Outbox forgotten = new Outbox(budget);
        fill(sent);
        fill(forgotten);

        for (ByteBuf batch = sent.nextBatch(UnpooledByteBufAllocator.DEFAULT);
                batch != null;
                batch = sent.nextBatch(UnpooledByteBufAllocator.DEFAULT)) {
            batch.release();
        }
        forgotten.clear();

        assertThat(fill(new Outbox(budget))).isEqualTo(4);
        assertThat(fill(new Outbox(budget))).isEqualTo(4);
    }
}
