package dev.stator.router.operations.globaltables;

import dev.stator.model.AttributeValue;
import java.util.Base64;

/** Formats the value of a key attribute for operators. */
public final class KeyValueText {
    private KeyValueText() {}

    public static String of(AttributeValue value) {
        return switch (value) {
            case AttributeValue.S(String text) -> text;
            case AttributeValue.N number -> number.value().value().toPlainString();
            case AttributeValue.B bytes ->
                    Base64.getEncoder().encodeToString(bytes.value().unsafeArray());
            default -> throw new IllegalStateException("a key is a scalar");
        };
    }
}
