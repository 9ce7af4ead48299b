package dev.stator.controlplane.autoadmin.records;

import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.DecimalNumber;
import dev.stator.model.Item;
import dev.stator.model.admin.ControlCall.ListedEvent;
import dev.stator.model.codec.MalformedEncodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The recent events of nodes and groups, as one item of the system group holds them.
 *
 * @param version rises with every change; zero if there is no item
 */
public record EventList(long version, List<ListedEvent> events) {
    public static final EventList NONE = new EventList(0, List.of());

    /**
     * The bound holds about 2,000 events and fits an item. Beyond it the oldest events are removed.
     */
    static final int BYTES_MAX = 256 << 10;

    /** The most bytes that an event takes besides its text. */
    private static final long EVENT_BYTES = 32;

    static final long KEPT_MILLIS = TimeUnit.HOURS.toMillis(24);

    private static final String AT = "At";
    private static final String TEXT = "Text";

    public EventList {
        events = List.copyOf(events);
    }

    /**
     * Returns the next version, with the added events and without expired ones. An added event may
     * be present already, because a write with an unknown outcome counts as a conflict once another
     * auto-admin has written over it.
     */
    public EventList adding(List<ListedEvent> added, long nowMillis) {
        List<ListedEvent> all = new ArrayList<>(events);
        Set<ListedEvent> known = new HashSet<>(events);
        added.stream().filter(event -> !known.contains(event)).forEach(all::add);
        all.sort(Comparator.comparingLong(ListedEvent::atMillis));
        all.removeIf(event -> nowMillis - event.atMillis() >= KEPT_MILLIS);
        long bytes = all.stream().mapToLong(EventList::sizeBytes).sum();
        int first = 0;
        while (bytes > BYTES_MAX) {
            bytes -= sizeBytes(all.get(first++));
        }
        return new EventList(version + 1, all.subList(first, all.size()));
    }

    private static long sizeBytes(ListedEvent event) {
        return EVENT_BYTES + event.event().getBytes(StandardCharsets.UTF_8).length;
    }

    AttributeValue encode() {
        List<AttributeValue> encoded = new ArrayList<>();
        for (ListedEvent event : events) {
            AttributesBuilder entry = new AttributesBuilder();
            entry.put(AT, new AttributeValue.N(DecimalNumber.of(event.atMillis())));
            entry.put(TEXT, new AttributeValue.S(event.event()));
            encoded.add(entry.toMap());
        }
        return new AttributeValue.L(encoded);
    }

    static List<ListedEvent> decode(List<AttributeValue> encoded) {
        List<ListedEvent> events = new ArrayList<>();
        for (AttributeValue element : encoded) {
            if (!(element instanceof AttributeValue.M(var entries))) {
                throw new MalformedEncodingException("not an event of the cluster");
            }
            Item entry = new Item(entries);
            events.add(
                    new ListedEvent(
                            SystemItems.number(entry, AT), SystemItems.string(entry, TEXT)));
        }
        return events;
    }
}
