package dev.stator.server.roles.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.admin.MonitorCall;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ProcessMeterTest {
    @Test
    void theThreadThatReceivesAQuestionForAHistoryDoesNotAnswerIt() throws InterruptedException {
        BlockingQueue<Thread> answering = new LinkedBlockingQueue<>();
        new ProcessMeter(List.of(), 0)
                .describe(
                        new MonitorCall.DescribeTableMetrics("1", "a", 900),
                        0,
                        _ -> answering.add(Thread.currentThread()));
        assertThat(answering.poll(1, TimeUnit.MINUTES))
                .isNotNull()
                .isNotSameAs(Thread.currentThread());
    }
}
