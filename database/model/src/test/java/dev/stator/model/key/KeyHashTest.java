package dev.stator.model.key;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.model.AttributeValue;
import dev.stator.model.Bytes;
import dev.stator.model.validation.Numbers;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Keys in the order in which the service was seen to scan them. */
class KeyHashTest {
    private static AttributeValue text(String text) {
        return new AttributeValue.S(text);
    }

    private static AttributeValue number(String text) {
        return new AttributeValue.N(Numbers.parse(text));
    }

    private static List<String> inOrder(Function<String, AttributeValue> value, String... keys) {
        return Stream.of(keys)
                .sorted(Comparator.comparing(key -> KeyHash.of(List.of(value.apply(key)))))
                .toList();
    }

    private static String hash(AttributeValue... values) {
        return KeyHash.of(List.of(values)).toString();
    }

    @Test
    void ordersStringsAsTheServiceDoes() {
        assertThat(
                        inOrder(
                                KeyHashTest::text,
                                "0 1 2 3 4 5 6 7 8 9 aardman hello zapf äáöü".split(" ")))
                .containsExactly("2 8 9 1 6 hello 0 5 4 äáöü aardman 7 3 zapf".split(" "));
    }

    @Test
    void ordersNumbersAsTheServiceDoes() {
        assertThat(
                        inOrder(
                                KeyHashTest::number,
                                "0 1 2 3 4 5 6 7 8 9 -0.09 999.9 0.012345 -999.9".split(" ")))
                .containsExactly("7 999.9 8 3 2 -999.9 9 4 -0.09 6 1 0 0.012345 5".split(" "));
    }

    /** The first twelve bits name the segment of 4,096. */
    @Test
    void putsKeysIntoTheSegmentsOfTheService() {
        assertThat(hash(text("228"))).startsWith("000");
        assertThat(hash(text("1668"))).startsWith("001");
        assertThat(hash(text("3435"))).startsWith("004");
        assertThat(hash(number("251"))).startsWith("001");
        assertThat(hash(number("2388"))).startsWith("fff");
    }

    @Test
    void aValueHasOneHashHoweverItIsWritten() {
        assertThat(hash(number("1E+3"))).isEqualTo(hash(number("1000.0")));
        assertThat(hash(text("ab"))).isEqualTo(hash(text("a"), text("b")));
        assertThat(hash(text("a")))
                .isEqualTo(hash(new AttributeValue.B(Bytes.wrap(new byte[] {'a'}))));
    }

    @Test
    void onlyScalarsCanBeKeys() {
        assertThatThrownBy(() -> hash(AttributeValue.Null.INSTANCE))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
