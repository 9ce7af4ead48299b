package dev.stator.interchange.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import tools.jackson.core.JsonParser;
import tools.jackson.core.json.JsonFactory;

class JsonParsersTest {
    private final JsonParsers parsers = new JsonParsers(JsonFactory::new);

    private String firstName(int paddingBytes) {
        byte[] text = ("{\"name\":1}" + " ".repeat(paddingBytes)).getBytes(UTF_8);
        try (JsonParser parser = parsers.of(text, 0, text.length)) {
            parser.nextToken();
            return parser.nextName();
        }
    }

    @Test
    void namesAreSharedForAWhileAndThenForgotten() {
        String first = firstName(0);

        assertThat(firstName(JsonParsers.BYTES_PER_FACTORY)).isSameAs(first);
        assertThat(firstName(0)).isEqualTo(first).isNotSameAs(first);
    }
}
