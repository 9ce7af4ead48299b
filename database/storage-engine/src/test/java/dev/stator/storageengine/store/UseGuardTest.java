package dev.stator.storageengine.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class UseGuardTest {
    private final UseGuard guard = new UseGuard("it");

    @Test
    void aRefusedCallerIsNotWaitedFor() {
        guard.enter();
        assertThat(guard.close()).isTrue();
        assertThat(guard.close()).as("twice").isFalse();
        assertThatThrownBy(guard::enter).hasMessage("it is closed");
        assertThat(guard.awaitUnused(0)).isFalse();
        guard.leave();
        assertThat(guard.awaitUnused(0)).isTrue();
    }
}
