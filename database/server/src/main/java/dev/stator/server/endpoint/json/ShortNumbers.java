package dev.stator.server.endpoint.json;

import dev.stator.model.DecimalNumber;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.util.JsonGeneratorDelegate;

/** A generator into which numbers are written with an exponent where that is shorter. */
final class ShortNumbers extends JsonGeneratorDelegate {
    ShortNumbers(JsonGenerator out) {
        super(out);
    }

    static String textOf(DecimalNumber number) {
        String plain = number.toString();
        String scientific = number.value().stripTrailingZeros().toString();
        return scientific.length() < plain.length() ? scientific : plain;
    }
}
