package dev.stator.replication;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Consecutive entries of one log, without an object for each. Their kinds and payloads form one
 * sequence of bytes that runs through {@link LogPages}. A reader gets a copy, so nothing refers to
 * a page after it is released.
 */
final class PagedEntries {
    private static final List<LogEntry.Kind> KINDS = List.of(LogEntry.Kind.values());

    private final LogPages source;
    private final List<byte[]> pages = new ArrayList<>();

    /** Each ballot by the first LSN that has it. */
    private final NavigableMap<Long, Ballot> ballots = new TreeMap<>();

    private long firstLsn;
    private int count;

    /**
     * The start of each entry and the end of the last one, in bytes from the start of the first
     * page.
     */
    private long[] offsets = new long[1];

    PagedEntries(LogPages source, long firstLsn) {
        this.source = source;
        this.firstLsn = firstLsn;
    }

    long lastLsn() {
        return firstLsn + count - 1;
    }

    void add(LogEntry entry) {
        Invariants.check(entry.lsn() == lastLsn() + 1, "paged entries have no holes", entry, count);
        if (count == 0 || !entry.ballot().equals(ballots.get(ballots.lastKey()))) {
            ballots.put(entry.lsn(), entry.ballot());
        }
        byte[] payload = entry.payload();
        long start = offsets[count];
        long end = start + 1 + payload.length;
        while ((long) pages.size() * source.pageBytes() < end) {
            pages.add(source.acquire());
        }
        pageAt(start)[inPage(start)] = (byte) KINDS.indexOf(entry.kind());
        for (int done = 0; done < payload.length; ) {
            long at = start + 1 + done;
            int length = Math.min(payload.length - done, source.pageBytes() - inPage(at));
            System.arraycopy(payload, done, pageAt(at), inPage(at), length);
            done += length;
        }
        if (++count == offsets.length) {
            offsets = Arrays.copyOf(offsets, 2 * count);
        }
        offsets[count] = end;
    }

    LogEntry get(long lsn) {
        long start = offsetOf(lsn);
        byte[] payload = new byte[(int) (offsetOf(lsn + 1) - start - 1)];
        for (int done = 0; done < payload.length; ) {
            long at = start + 1 + done;
            int length = Math.min(payload.length - done, source.pageBytes() - inPage(at));
            System.arraycopy(pageAt(at), inPage(at), payload, done, length);
            done += length;
        }
        return new LogEntry(lsn, ballotAt(lsn), KINDS.get(pageAt(start)[inPage(start)]), payload);
    }

    Ballot ballotAt(long lsn) {
        return ballots.floorEntry(lsn).getValue();
    }

    /**
     * Removes the entries up to and including one of them.
     *
     * @return the sum of their {@linkplain LogEntry#sizeBytes() sizes}
     */
    long truncateTo(long lsn) {
        int removed = (int) (lsn + 1 - firstLsn);
        long bytes = offsets[removed] - offsets[0] + removed * (LogEntry.OVERHEAD_BYTES - 1L);
        firstLsn += removed;
        count -= removed;
        if (count == 0) {
            release(pages);
            ballots.clear();
            offsets = new long[1];
            return bytes;
        }
        ballots.headMap(ballots.floorKey(firstLsn)).clear();
        int freed = (int) (offsets[removed] / source.pageBytes());
        release(pages.subList(0, freed));
        for (int i = 0; i <= count; i++) {
            offsets[i] = offsets[removed + i] - (long) freed * source.pageBytes();
        }
        return bytes;
    }

    private void release(List<byte[]> freed) {
        freed.forEach(source::release);
        freed.clear();
    }

    private long offsetOf(long lsn) {
        return offsets[(int) (lsn - firstLsn)];
    }

    private byte[] pageAt(long offset) {
        return pages.get((int) (offset / source.pageBytes()));
    }

    private int inPage(long offset) {
        return (int) (offset % source.pageBytes());
    }
}
