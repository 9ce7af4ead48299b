package dev.stator.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class JsonTextTest {
    @Test
    void readsWhatItWrites() {
        Map<String, Object> value =
                Map.of(
                        "text",
                        "a\"b\\c\n,]}é😀",
                        "list",
                        List.of(List.of(), Map.of(), true, new BigDecimal("-1.5E+3")));
        assertThat(JsonText.readObject(JsonText.write(value))).isEqualTo(value);
    }

    @Test
    void readsShortEscapes() {
        assertThat(JsonText.readObject("{\"a\":\"\\b\\f\\n\\r\\t\\\"\\\\\\/\"}"))
                .isEqualTo(Map.of("a", "\b\f\n\r\t\"\\/"));
    }
}
