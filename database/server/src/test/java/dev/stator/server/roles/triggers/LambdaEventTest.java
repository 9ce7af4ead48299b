package dev.stator.server.roles.triggers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.shapes.StreamRecord;
import dev.stator.model.AttributeValue;
import dev.stator.model.DecimalNumber;
import dev.stator.model.table.StreamViewType;
import java.math.BigDecimal;
import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LambdaEventTest {
    private static String textWith(int numbers) {
        var number = new AttributeValue.N(new DecimalNumber(new BigDecimal("1e125")));
        Map<String, AttributeValue> image =
                Map.of("l", new AttributeValue.L(Collections.nCopies(numbers, number)));
        StreamRecord.Images images = Mappings.record(image, false).change().images();
        var change =
                new StreamRecord.Change(1, "100", 3L * numbers, StreamViewType.NEW_IMAGE, images);
        var record = new StreamRecord("id", StreamRecord.EventName.INSERT, "r", change, false);
        var event = new LambdaEvent(Mappings.of("u", true), new ParsedFilters());
        return new String(event.encode(record).orElseThrow().unsafeArray(), UTF_8);
    }

    @Test
    void numbersGetExponentsOnlyIfTheRecordWouldNotFitIntoAnEvent() {
        assertThat(textWith(40_000).contains("\"1" + "0".repeat(125) + "\"")).isTrue();
        String large = textWith(130_000);
        assertThat(large.length()).isLessThan(2_000_000);
        assertThat(large.contains("{\"N\":\"1E+125\"}")).isTrue();
    }
}
