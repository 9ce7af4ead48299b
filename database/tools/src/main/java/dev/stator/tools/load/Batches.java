package dev.stator.tools.load;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.stator.tools.load.TableSpec.Form;
import java.util.BitSet;

/**
 * The BatchWriteItem requests that write a range of items. The key of a request is its number. A
 * batch stays pending until all of it is written, and is sent again after {@link #rewind}.
 */
final class Batches extends RequestSource {
    /** The most that the API takes. */
    static final int BATCH_ITEMS = 25;

    private static final byte[] TAIL = "]}}".getBytes(US_ASCII);

    private final boolean collections;
    private final Range range;

    private final ValueText values;
    private final RequestTemplate element;
    private final int headLength;
    private final byte[] body;
    private final BitSet pending = new BitSet();

    private int batch = -1;
    private int bodyLength;

    /** The items with an index from {@code from} to before {@code to}. */
    record Range(long from, long to) {
        long items() {
            return to - from;
        }

        /** One of that many ranges of about the same length. */
        Range part(int index, int parts) {
            return new Range(from + items() * index / parts, from + items() * (index + 1) / parts);
        }
    }

    Batches(TableSpec tables, Form form, Range range) {
        this.collections = form == Form.COLLECTIONS;
        this.range = range;

        this.values = tables.values();
        this.element = BenchItems.putRequest(tables, collections);
        byte[] head = ("{\"RequestItems\":{\"" + tables.name(form) + "\":[").getBytes(US_ASCII);
        this.headLength = head.length;
        this.body = new byte[head.length + BATCH_ITEMS * element.length() + TAIL.length];
        System.arraycopy(head, 0, body, 0, head.length);
        pending.set(0, Math.toIntExact(Math.ceilDiv(range.items(), BATCH_ITEMS)));
    }

    /** Returns the keys of the item with that index. */
    static RequestTemplate.Keys keysOf(long item, boolean collections) {
        return collections
                ? new RequestTemplate.Keys(item / COLLECTION_SIZE, (int) (item % COLLECTION_SIZE))
                : new RequestTemplate.Keys(item, 0);
    }

    boolean isWritten() {
        return pending.isEmpty();
    }

    /** Goes back to the first batch that is pending. */
    void rewind() {
        batch = -1;
    }

    @Override
    boolean hasNext() {
        return pending.nextSetBit(batch + 1) >= 0;
    }

    @Override
    void next() {
        batch = pending.nextSetBit(batch + 1);
        long first = range.from() + (long) batch * BATCH_ITEMS;
        int offset = headLength;
        for (long item = first; item < Math.min(range.to(), first + BATCH_ITEMS); item++) {
            element.fill(
                    body, offset, keysOf(item, collections), values, BenchItems.loadedValues(item));
            offset += element.length();
        }
        // The tail takes the place of the last comma.
        System.arraycopy(TAIL, 0, body, offset - 1, TAIL.length);
        bodyLength = offset - 1 + TAIL.length;
    }

    @Override
    void succeeded(long key) {
        pending.clear((int) key);
    }

    @Override
    Operation operation() {
        return Operation.BATCH_WRITE;
    }

    @Override
    long key() {
        return batch;
    }

    @Override
    byte[] body() {
        return body;
    }

    @Override
    int bodyLength() {
        return bodyLength;
    }
}
