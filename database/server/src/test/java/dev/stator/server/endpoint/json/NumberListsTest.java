package dev.stator.server.endpoint.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.catalogue.Operation;
import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.ItemSize;
import dev.stator.model.NumberList;
import dev.stator.model.codec.ItemCodec;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.Vectors;
import dev.stator.model.validation.Numbers;
import dev.stator.router.operations.items.PutItemRequest;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** A long list of numbers is read and kept in its own way, which must not show. */
class NumberListsTest {
    private static final String ONE = "{\"N\":\"1\"},";
    private static final List<String> EDGES =
            List.of(
                    "0",
                    "-0",
                    "0.000",
                    "1.",
                    ".5",
                    "+1",
                    "-",
                    "",
                    "1.2.3",
                    "100",
                    "1.50",
                    "007",
                    "1e-5",
                    "1E-127",
                    "1E-128",
                    "1E18",
                    "1E126",
                    "16777217",
                    "999999999999999999",
                    "-1000000000000000000",
                    "0.1234567890123456789",
                    "18446744073709551617",
                    "0." + "0".repeat(140));

    private final ApiJson json = new ApiJson();

    private List<AttributeValue> read(String rest, ParseMemory memory) {
        byte[] body = ("..{\"TableName\":\"abc\",\"Item\":{\"l\":{\"L\":[" + rest).getBytes(UTF_8);
        var put = (PutItemRequest) json.read(Operation.PUT_ITEM, body, 2, body.length - 2, memory);
        return elementsOf(put.item());
    }

    private static List<AttributeValue> elementsOf(Item item) {
        return ((AttributeValue.L) Objects.requireNonNull(item.get("l"))).elements();
    }

    private static Item itemOf(List<AttributeValue> elements) {
        return Item.of(Map.of("l", new AttributeValue.L(elements)));
    }

    /** Returns the elements that follow so many ones, or the error. */
    private Object outcomeAfter(int ones, String rest) {
        try {
            List<AttributeValue> read = read(ONE.repeat(ones) + rest, _ -> {});
            List<AttributeValue> plain = List.copyOf(read);
            byte[] encoded = ItemCodec.encode(itemOf(plain));
            assertThat(ItemCodec.encode(itemOf(read))).isEqualTo(encoded);
            assertThat(ItemCodec.decode(encoded))
                    .isEqualTo(itemOf(read))
                    .isEqualTo(itemOf(plain))
                    .hasSameHashCodeAs(itemOf(plain));
            assertThat(ItemSize.of(itemOf(read))).isEqualTo(ItemSize.of(itemOf(plain)));
            assertThat(Vectors.encode(read)).isEqualTo(Vectors.encode(plain));
            assertThat(read.contains(plain.getLast())).isTrue();
            return plain.subList(ones, plain.size());
        } catch (ApiException refused) {
            return refused.error();
        }
    }

    private void assertSameAsInShortList(String rest) {
        assertThat(outcomeAfter(NumberList.SIZE_MIN + 2, rest))
                .as(rest)
                .isEqualTo(outcomeAfter(1, rest));
    }

    @Test
    void numbersOfEveryLengthAndScaleAreThoseOfAShortList() {
        List<String> numbers = new ArrayList<>(EDGES);
        for (int digits = 1; digits <= 20; digits++) {
            for (int scale = 0; scale <= 24; scale++) {
                for (String whole :
                        List.of("9".repeat(digits), "-1" + "0".repeat(digits - 1) + "1")) {
                    numbers.add(new BigDecimal(whole).movePointLeft(scale).toPlainString());
                }
            }
        }
        numbers.forEach(number -> assertSameAsInShortList("{\"N\":\"" + number + "\"}]}}}"));
    }

    @Test
    void anyChangeOfOneCharacterHasTheSameOutcomeAsInAShortList() {
        String rest = "{\"N\":\"-1.50\"}, {\"N\": \"2\"}]}}}";
        for (int at = 0; at < rest.length(); at++) {
            String before = rest.substring(0, at);
            assertSameAsInShortList(before);
            assertSameAsInShortList(before + rest.substring(at + 1));
            for (char other : " \n\"\\,:{}]-.0eNS/".toCharArray()) {
                assertSameAsInShortList(before + other + rest.substring(at));
                assertSameAsInShortList(before + other + rest.substring(at + 1));
            }
        }
    }

    @Test
    void aVectorBecomesNoObjectsWhenItIsReadOrDecoded() {
        AtomicLong bytes = new AtomicLong();
        List<AttributeValue> read =
                read(ONE.repeat(4_095) + "{\"N\":\"1e-5\"}]}}}", bytes::addAndGet);

        assertThat(bytes).hasValueLessThan(4_096 * 15);
        assertThat(read).isInstanceOf(NumberList.class);
        assertThat(elementsOf(ItemCodec.decode(ItemCodec.encode(itemOf(read)))))
                .isInstanceOf(NumberList.class);
        assertThat(read.contains(new AttributeValue.N(Numbers.parse("0.1")))).isFalse();
        assertThat(read).isNotEqualTo(read(ONE.repeat(4_095) + "{\"N\":\"1e-6\"}]}}}", _ -> {}));
    }

    @Test
    void numbersBeforeAnotherValueAreCountedAsObjects() {
        AtomicLong bytes = new AtomicLong();
        assertThat(read(ONE.repeat(4_095) + "{\"S\":\"\"}]}}}", bytes::addAndGet)).hasSize(4_096);
        assertThat(bytes).hasValueGreaterThan(4_096 * 96);
    }
}
