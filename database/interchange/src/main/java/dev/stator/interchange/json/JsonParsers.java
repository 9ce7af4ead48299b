package dev.stator.interchange.json;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Creates parsers for texts of users. Safe for use by any thread.
 *
 * <p>A Jackson factory keeps thousands of the names that its parsers have read, however long they
 * are, and an attribute's name may have 64 KB. So the factory is replaced after a few megabytes of
 * text.
 */
public final class JsonParsers {
    static final int BYTES_PER_FACTORY = 4 << 20;

    private final Supplier<JsonFactory> factories;
    private final AtomicLong parsedBytes = new AtomicLong();
    private volatile JsonFactory factory;

    /**
     * @param factories creates a new factory each time
     */
    public JsonParsers(Supplier<JsonFactory> factories) {
        this.factories = factories;
        factory = factories.get();
    }

    public JsonParser of(byte[] text, int offset, int length) {
        return factoryFor(length).createParser(ObjectReadContext.empty(), text, offset, length);
    }

    public JsonParser of(String text) {
        return factoryFor(text.length()).createParser(ObjectReadContext.empty(), text);
    }

    private JsonFactory factoryFor(int length) {
        JsonFactory present = factory;
        if (parsedBytes.addAndGet(length) > BYTES_PER_FACTORY) {
            parsedBytes.set(0);
            factory = factories.get();
        }
        return present;
    }
}
