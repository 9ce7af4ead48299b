package dev.stator.tools.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.interchange.json.Json;
import dev.stator.tools.transfer.Answers;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ExpiryTest {
    @Test
    void anItemHasExpiredByTheClockOfTheServerThatLacksIt() throws Exception {
        var item = Answers.item(Json.parse("{\"until\":{\"N\":\"1000\"}}"));
        InstantSource before = InstantSource.fixed(Instant.ofEpochSecond(999));
        InstantSource after = InstantSource.fixed(Instant.ofEpochSecond(1_001));
        Expiry expiry = new Expiry(Optional.of("until"), Optional.of("until"), after, before);

        assertThat(expiry.explains(new ItemPair(item, null, item))).isTrue();
        assertThat(expiry.explains(new ItemPair(item, item, null))).isFalse();
    }
}
