package dev.stator.api.shapes;

import dev.stator.model.error.ApiException;

/**
 * The value of an enum member of a request, which may be invalid. DynamoDB checks some of these
 * members after many others. To give the same error, the operation refuses an unknown name, and the
 * parser does not.
 */
public sealed interface EnumChoice<E extends Enum<E>> {
    /** A valid name. */
    record Known<E extends Enum<E>>(E value) implements EnumChoice<E> {}

    /**
     * An invalid name.
     *
     * @param refusal DynamoDB's error message for it
     */
    record Unknown<E extends Enum<E>>(String refusal) implements EnumChoice<E> {}

    static <E extends Enum<E>> EnumChoice<E> of(E value) {
        return new Known<>(value);
    }

    /**
     * Returns the value.
     *
     * @throws ApiException (validation) if the name is unknown
     */
    default E orRefuse() {
        return switch (this) {
            case Known<E>(E value) -> value;
            case Unknown<E>(String refusal) -> throw ApiException.validation(refusal);
        };
    }
}
