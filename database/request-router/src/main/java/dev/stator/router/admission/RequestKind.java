package dev.stator.router.admission;

import dev.stator.api.catalogue.Metering;
import dev.stator.api.catalogue.Operation;
import dev.stator.api.catalogue.Trait;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Requests of one kind cost about the same, as far as a router can tell before it parses them.
 *
 * @param operation null for all requests that touch no items
 * @param sizeClass 0 for a body below 4 KiB, and one more for each factor of 16
 * @param tableClass keeps a scan or a load of one table from holding up the others
 */
public record RequestKind(@Nullable Operation operation, int sizeClass, int tableClass) {
    private static final RequestKind OTHER = new RequestKind(null, 0, 0);
    private static final int TABLE_CLASSES = 8;

    /**
     * The initial window sizes, by size class. A cold process on a small machine serves that many
     * requests in time.
     */
    private static final int[] OF_ONE_ITEM = {256, 32, 4, 1};

    private static final int[] OF_MANY_ITEMS = {8, 4, 2, 1};

    /**
     * @param table gives a hash of the table's name
     */
    public static RequestKind of(@Nullable Operation operation, int bodyBytes, IntSupplier table) {
        int size = bodyBytes < 4 << 10 ? 0 : bodyBytes < 64 << 10 ? 1 : bodyBytes < 1 << 20 ? 2 : 3;
        if (operation == null || operation.metering() == Metering.NONE) {
            return OTHER;
        }
        int tableClass =
                operation.has(Trait.QUEUED_BY_TABLE)
                        ? Math.floorMod(table.getAsInt(), TABLE_CLASSES)
                        : 0;
        return new RequestKind(operation, size, tableClass);
    }

    int initialWindow() {
        if (operation == null) {
            return RequestWindow.MAX;
        }
        if (operation.has(Trait.SINGLE_ITEM)) {
            return OF_ONE_ITEM[sizeClass];
        }
        int window = OF_MANY_ITEMS[sizeClass];
        return operation.has(Trait.TWO_PHASE_WRITE) ? Math.ceilDiv(window, 2) : window;
    }
}
