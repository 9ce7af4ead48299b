package dev.stator.interchange;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DisplayTextTest {
    @ParameterizedTest
    @ValueSource(ints = {0x1B, 0x9B, 0x202E, 0x2067})
    void whatSteersATerminalBecomesASpace(int character) {
        assertThat(DisplayText.text("a" + Character.toString(character) + "b")).isEqualTo("a b");
    }
}
