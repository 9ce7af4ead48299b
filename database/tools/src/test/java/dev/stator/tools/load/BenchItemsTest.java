package dev.stator.tools.load;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Item;
import dev.stator.model.ItemSize;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.Deflater;
import org.junit.jupiter.api.Test;

class BenchItemsTest {
    private static final Pattern ATTRIBUTE = Pattern.compile("\"(\\w+)\":\\{\"S\":\"([^\"]*)\"}");

    private final TableSpec tables = new TableSpec("t", 900, ValueText.WORDS);
    private final SplittableRandom random = new SplittableRandom(1);
    private final ValueText values = ValueText.WORDS;

    private String fill(RequestTemplate template, long key, int sortKey) {
        byte[] target = new byte[template.length()];
        template.fill(target, 0, new RequestTemplate.Keys(key, sortKey), values, random);
        return new String(target, US_ASCII);
    }

    private static Item item(String request) {
        AttributesBuilder item = new AttributesBuilder();
        Matcher attributes = ATTRIBUTE.matcher(request);
        while (attributes.find()) {
            item.put(attributes.group(1), new AttributeValue.S(attributes.group(2)));
        }
        return item.toItem();
    }

    @Test
    void itemsHaveTheSizeThatIsAskedFor() {
        for (int bytes : new int[] {32, 120, 127, 128, 237, 238, 900, 1024, 100_000}) {
            TableSpec sized = new TableSpec("t", bytes, ValueText.WORDS);
            assertThat(ItemSize.of(item(fill(BenchItems.put(sized, TableSpec.Form.ITEMS), 7, 0))))
                    .isEqualTo(bytes);
            assertThat(ItemSize.of(item(fill(BenchItems.putRequest(sized, true), 7, 3))))
                    .isEqualTo(bytes);
        }
        assertThat(BenchItems.fieldSizesBytes(900))
                .containsExactly(104, 104, 104, 104, 104, 104, 104, 106);
    }

    @Test
    void valuesDifferFromRequestToRequest() {
        RequestTemplate template = BenchItems.put(tables, TableSpec.Form.ITEMS);
        assertThat(fill(template, 7, 0)).isNotEqualTo(fill(template, 7, 0));
    }

    private static double compression(ValueText text) {
        Batches batches =
                new Batches(
                        new TableSpec("t", 900, text),
                        TableSpec.Form.ITEMS,
                        new Batches.Range(0, 5));
        batches.next();
        String request = new String(batches.body(), 0, batches.bodyLength(), US_ASCII);
        byte[] block = request.replaceAll("\"\\w+\":|[\"{}]", "").getBytes(US_ASCII);
        try (Deflater deflater = new Deflater(Deflater.BEST_SPEED)) {
            deflater.setInput(block);
            deflater.finish();
            return block.length / (double) deflater.deflate(new byte[2 * block.length]);
        }
    }

    @Test
    void wordsCompressAsJsonDoesAndRandomValuesHardly() {
        assertThat(compression(ValueText.WORDS)).isBetween(2.0, 4.0);
        assertThat(compression(ValueText.RANDOM)).isLessThan(1.5);
    }

    @Test
    void aTransactionNamesTwoItemsAlsoAmongFewKeys() {
        RequestSource source =
                RequestSource.of(
                        Workload.TRANSACT,
                        tables,
                        new RequestSource.KeySpace(2, KeyChooser.Distribution.UNIFORM),
                        random);
        for (int i = 0; i < 20; i++) {
            source.next();
            assertThat(new String(source.body(), US_ASCII))
                    .contains(BenchItems.key(0), BenchItems.key(1));
        }
    }

    @Test
    void keysAreFilledIn() {
        assertThat(fill(BenchItems.get(tables, true), 42, 0))
                .isEqualTo(
                        "{\"TableName\":\"t-items\",\"Key\":{\"pk\":{\"S\":\"user000000000042\"}},"
                                + "\"ConsistentRead\":true}");
        assertThat(fill(BenchItems.get(tables, false), 999_999_999_999L, 0))
                .isEqualTo(
                        "{\"TableName\":\"t-items\",\"Key\":{\"pk\":{\"S\":\"user999999999999\"}}}");
        assertThat(fill(BenchItems.putRequest(tables, true), 1, 23))
                .startsWith(
                        "{\"PutRequest\":{\"Item\":{\"pk\":{\"S\":\"user000000000001\"},"
                                + "\"sk\":{\"S\":\"0023\"},\"field0\"");
    }
}
