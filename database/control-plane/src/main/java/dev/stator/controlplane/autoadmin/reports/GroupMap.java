package dev.stator.controlplane.autoadmin.reports;

import dev.stator.replication.GroupId;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A map from groups to values, stored in pages of consecutive identifiers. It has no order. */
final class GroupMap<V> {
    private static final int PAGE_BITS = 6;
    private static final int PAGE_GROUPS = 1 << PAGE_BITS;

    /** No page is empty. The map is never iterated. */
    private final Map<Long, @Nullable Object[]> pages = new HashMap<>();

    private static long pageOf(GroupId group) {
        return group.value() >>> PAGE_BITS;
    }

    private static int slotOf(GroupId group) {
        return (int) (group.value() & (PAGE_GROUPS - 1));
    }

    @SuppressWarnings("unchecked") // Only put fills a slot.
    @Nullable V get(GroupId group) {
        @Nullable Object[] page = pages.get(pageOf(group));
        return page == null ? null : (V) page[slotOf(group)];
    }

    void put(GroupId group, V value) {
        pages.computeIfAbsent(pageOf(group), _ -> new Object[PAGE_GROUPS])[slotOf(group)] = value;
    }

    void remove(GroupId group) {
        @Nullable Object[] page = pages.get(pageOf(group));
        if (page != null) {
            page[slotOf(group)] = null;
            if (Arrays.stream(page).allMatch(Objects::isNull)) {
                pages.remove(pageOf(group));
            }
        }
    }
}
