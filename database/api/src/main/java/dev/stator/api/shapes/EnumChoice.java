package dev.stator.api.shapes;

import dev.stator.model.error.ApiException;

/**
 * What a request says where one of the names of an enumeration belongs. The service looks at some
 * of these members late, after much else that may be wrong with the request, so an unknown name is
 * for the operation to refuse.
 */
public sealed interface EnumChoice<E extends Enum<E>> {
    /** One of the names. */
    record Known<E extends Enum<E>>(E value) implements EnumChoice<E> {}

    /**
     * Something else.
     *
     * @param refusal what the service says of it
     */
    record Unknown<E extends Enum<E>>(String refusal) implements EnumChoice<E> {}

    static <E extends Enum<E>> EnumChoice<E> of(E value) {
        return new Known<>(value);
    }

    /**
     * The value that was named.
     *
     * @throws ApiException (validation) if there is none
     */
    default E orRefuse() {
        return switch (this) {
            case Known<E>(E value) -> value;
            case Unknown<E>(String refusal) -> throw ApiException.validation(refusal);
        };
    }
}
