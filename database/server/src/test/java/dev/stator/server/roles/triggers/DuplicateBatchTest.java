package dev.stator.server.roles.triggers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.consumers.triggers.FunctionPort;
import dev.stator.consumers.triggers.FunctionPort.Invocation;
import dev.stator.model.Bytes;
import dev.stator.router.consumertable.Mapping;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.server.faults.Faults;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class DuplicateBatchTest {
    private final Faults faults =
            new Faults(
                    Settings.NONE.with(Setting.FAULTS, "duplicate-batch=1"),
                    Optional.empty(),
                    1 << 20);
    private final List<Consumer<Invocation>> calls = new ArrayList<>();
    private final List<Invocation> outcomes = new ArrayList<>();

    private final class Functions implements FunctionPort {
        @Override
        public Runnable invoke(
                Mapping mapping, List<Bytes> records, Runnable sent, Consumer<Invocation> then) {
            calls.add(then);
            return () -> {};
        }

        @Override
        public OptionalInt concurrency(String accountId, String functionName) {
            throw new AssertionError();
        }

        @Override
        public Encoder encoder(Mapping mapping) {
            throw new AssertionError();
        }

        @Override
        public int callBytes(Mapping mapping) {
            throw new AssertionError();
        }

        @Override
        public void store(Mapping mapping, FailedBatch batch, Consumer<Optional<String>> then) {
            throw new AssertionError();
        }
    }

    private void invoke() {
        var _ =
                faults.duplicating(new Functions())
                        .invoke(Mappings.of("one", true), List.of(), () -> {}, outcomes::add);
    }

    @Test
    void aBatchIsHandledHoweverItsSecondCallEnds() {
        invoke();

        calls.get(0).accept(new Invocation.Succeeded());
        assertThat(outcomes).isEmpty();
        calls.get(1).accept(new Invocation.Failed("no"));

        assertThat(outcomes).containsExactly(new Invocation.Succeeded());
    }

    @Test
    void aBatchDoesNotComeAgainInTheNextTest() {
        invoke();
        faults.reset(Mappings.ACCOUNT);

        calls.get(0).accept(new Invocation.Succeeded());

        assertThat(calls).hasSize(1);
        assertThat(outcomes).containsExactly(new Invocation.Succeeded());
    }
}
