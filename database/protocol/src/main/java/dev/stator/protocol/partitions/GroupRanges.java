package dev.stator.protocol.partitions;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;

/**
 * A set of groups, as ranges of their identifiers.
 *
 * <pre>
 * count(varint) (gap(varint) further(varint))*
 * </pre>
 *
 * @param ranges are sorted, and those that touch are joined
 */
public record GroupRanges(List<Range> ranges) {
    private static final Comparator<Range> BY_FIRST = Comparator.comparingLong(Range::first);

    public static final GroupRanges NONE = new GroupRanges(List.of());

    /** Both ends are included. */
    public record Range(long first, long last) {
        public Range {
            if (first <= GroupId.SYSTEM.value() || last < first) {
                throw new IllegalArgumentException("no groups of tables: " + first + " to " + last);
            }
        }

        /** A view of the part of a map that is about these groups. */
        public <V> NavigableMap<GroupId, V> in(NavigableMap<GroupId, V> map) {
            return map.subMap(new GroupId(first), true, new GroupId(last), true);
        }
    }

    public GroupRanges {
        List<Range> joined = new ArrayList<>();
        for (Range next : ranges.stream().sorted(BY_FIRST).toList()) {
            if (joined.isEmpty() || joined.getLast().last() < next.first() - 1) {
                joined.add(next);
            } else {
                Range before = joined.removeLast();
                joined.add(new Range(before.first(), Math.max(before.last(), next.last())));
            }
        }
        ranges = List.copyOf(joined);
    }

    public boolean contains(GroupId group) {
        return group.value() > GroupId.SYSTEM.value()
                && overlaps(new Range(group.value(), group.value()));
    }

    public boolean overlaps(Range other) {
        int found = Collections.binarySearch(ranges, new Range(other.last, other.last), BY_FIRST);
        int below = found >= 0 ? found : -found - 2;
        return below >= 0 && ranges.get(below).last() >= other.first();
    }

    public GroupRanges with(List<Range> more) {
        List<Range> all = new ArrayList<>(ranges);
        all.addAll(more);
        return new GroupRanges(all);
    }

    public void write(BinaryWriter writer) {
        writer.writeVarint(ranges.size());
        long before = 0;
        for (Range range : ranges) {
            writer.writeVarint(range.first() - before);
            writer.writeVarint(range.last() - range.first());
            before = range.last();
        }
    }

    /**
     * @throws MalformedEncodingException if it is not what {@link #write} writes
     */
    public static GroupRanges read(BinaryReader reader) {
        List<Range> ranges = new ArrayList<>();
        long before = 0;
        for (int left = reader.readCount(2); left > 0; left--) {
            long first = before + reader.readVarint();
            long last = first + reader.readVarint();
            if (first <= before + 1 || last < first || last == Long.MAX_VALUE) {
                throw new MalformedEncodingException("ranges of groups are out of order");
            }
            ranges.add(new Range(first, last));
            before = last;
        }
        return new GroupRanges(ranges);
    }
}
