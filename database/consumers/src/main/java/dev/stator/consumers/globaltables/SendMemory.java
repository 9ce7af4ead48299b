package dev.stator.consumers.globaltables;

import dev.stator.protocol.globaltables.RemoteCall.ApplyWrites;
import dev.stator.protocol.items.VersionedItem;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Bounds the items that have been read and not yet acknowledged, by their encoded size.
 *
 * <p>The regions have equal shares, so one that is slow holds up no other. Within a region, each
 * table's stream may take half, and all passes share one quota. A region or quota that holds
 * nothing may exceed a share by one page, but never the total.
 */
final class SendMemory {
    /** The largest reservation: a page that is full but for one byte, and the largest item. */
    static final int PAGE_BYTES_MAX = ApplyWrites.BYTES_MAX + (512 << 10);

    /** What an item takes besides its key and attributes. */
    private static final int ITEM_BYTES = 64;

    private final long capacityBytes;
    private final Map<String, Region> regions = new TreeMap<>();
    private final SequencedSet<Quota> waiting = new LinkedHashSet<>();
    private int shares = 1;
    private long heldBytes;
    private boolean isServing;
    private boolean servesAgain;

    private record Request(int bytes, Consumer<Reservation> granted) {}

    private final class Region {
        private final String name;
        private final Quota passes = new Quota(this);
        private long bytes;

        Region(String name) {
            this.name = name;
        }
    }

    /**
     * The memory of one table's stream, or of a region's passes. Its requests are served in order.
     */
    final class Quota {
        private final Region region;
        private final Deque<Request> requests = new ArrayDeque<>();
        private long bytes;

        private Quota(Region region) {
            this.region = region;
        }

        /** Calls back once, at once or later. The receiver must release what it gets. */
        void reserve(int wantedBytes, Consumer<Reservation> granted) {
            requests.add(new Request(Math.min(wantedBytes, PAGE_BYTES_MAX), granted));
            waiting.add(this);
            serve();
        }

        private void add(long more) {
            bytes += more;
            region.bytes += more;
            heldBytes += more;
        }
    }

    final class Reservation {
        private final Quota quota;
        private long bytes;

        private Reservation(Quota quota, long bytes) {
            this.quota = quota;
            this.bytes = bytes;
            quota.add(bytes);
        }

        void shrinkTo(List<VersionedItem> items) {
            long neededBytes =
                    items.stream().mapToLong(item -> ITEM_BYTES + item.sizeBytes()).sum();
            if (neededBytes < bytes) {
                quota.add(neededBytes - bytes);
                bytes = neededBytes;
                serve();
            }
        }

        void release() {
            shrinkTo(List.of());
        }
    }

    SendMemory(long capacityBytes) {
        this.capacityBytes = Math.max(capacityBytes, PAGE_BYTES_MAX);
    }

    long heldBytes() {
        return heldBytes;
    }

    void divideAmong(int regionCount) {
        shares = Math.max(1, regionCount);
    }

    Quota openStream(String region) {
        return new Quota(regions.computeIfAbsent(region, Region::new));
    }

    Quota ofPasses(String region) {
        return regions.computeIfAbsent(region, Region::new).passes;
    }

    private void serve() {
        servesAgain = true;
        if (isServing) {
            return;
        }
        isServing = true;
        while (servesAgain && !waiting.isEmpty()) {
            servesAgain = false;
            serveEachOnce();
        }
        isServing = false;
    }

    /** A request that does not fit is not overtaken, so that large ones get their turn. */
    private void serveEachOnce() {
        long shareBytes = capacityBytes / shares;
        Set<String> fullRegions = new TreeSet<>();
        for (Quota quota : List.copyOf(waiting)) {
            Request request = quota.requests.getFirst();
            if (exceeds(
                            quota.bytes,
                            request,
                            quota.equals(quota.region.passes) ? shareBytes : shareBytes / 2)
                    || fullRegions.contains(quota.region.name)) {
                continue;
            }
            if (exceeds(quota.region.bytes, request, shareBytes)) {
                fullRegions.add(quota.region.name);
                continue;
            }
            if (exceeds(heldBytes, request, capacityBytes)) {
                return;
            }
            quota.requests.remove();
            waiting.remove(quota);
            if (!quota.requests.isEmpty()) {
                waiting.add(quota);
                servesAgain = true;
            }
            request.granted().accept(new Reservation(quota, request.bytes()));
        }
    }

    private static boolean exceeds(long held, Request request, long limit) {
        return held > 0 && held + request.bytes() > limit;
    }
}
