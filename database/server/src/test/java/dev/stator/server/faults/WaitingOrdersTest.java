package dev.stator.server.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.model.admin.TestCall;
import dev.stator.server.config.Settings;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WaitingOrdersTest {
    @Test
    void allAccountsTogetherHaveABound() {
        Faults faults = new Faults(Settings.NONE, Optional.empty(), 1 << 20);
        var order =
                new TestCall.InjectFault(
                        "conflict", Optional.empty(), Optional.empty(), 1, Optional.empty());
        for (int i = 0; i < 10_000; i++) {
            var _ = faults.inject("account " + i / 100, order);
        }

        assertThatThrownBy(() -> faults.inject("further", order))
                .hasMessageContaining("10000 faults of all accounts");

        faults.drop("account 0");
        assertThat(faults.inject("further", order).waiting()).hasSize(1);
    }
}
