package dev.stator.simulator.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.messages.AdminMessage.AdminAnswer;
import dev.stator.protocol.messages.Message;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LevelCheckerTest {
    @Test
    void metricsAndDiagnosticsDoNotWaitForTheLevelInForce() {
        List<AdminResponse> answers =
                List.of(
                        new AdminResponse.Diagnostics("a", "", "", Optional.empty()),
                        new AdminResponse.NodeMetrics(Optional.empty(), List.of()),
                        new AdminResponse.TableMetrics(0, false, List.of()));
        assertThat(answers)
                .allMatch(answer -> LevelChecker.isSentAtAnyLevel(new AdminAnswer(1, answer)));
        assertThat(LevelChecker.isSentAtAnyLevel(new Message.DiskFull(true))).isFalse();
    }
}
