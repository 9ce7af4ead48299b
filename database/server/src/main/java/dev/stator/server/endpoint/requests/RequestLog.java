package dev.stator.server.endpoint.requests;

import dev.stator.model.admin.TestCall;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * The most recent requests of all accounts, numbered from 1 in the order of their answers. Any
 * thread may use it.
 */
public final class RequestLog {
    static final int REQUESTS_MAX = 10_000;

    /** A page ends with the request that reaches this size. */
    private static final int PAGE_BYTES = 512 << 10;

    /** For so many accounts the log remembers that it has dropped requests. */
    private static final int ACCOUNTS_MAX = 10_000;

    private final long bytesMax;
    private final Deque<Entry> entries = new ArrayDeque<>();

    /** The number of each account's last dropped request. The oldest comes first. */
    private final SequencedMap<String, Long> dropped = new LinkedHashMap<>();

    private long bytes;
    private long last;

    private static final class Entry {
        private final LoggedRequest request;

        /** Whether its account has been reset since. */
        private boolean isForgotten;

        Entry(LoggedRequest request) {
            this.request = request;
        }

        boolean isOf(String accountId) {
            return !isForgotten && request.accountId().equals(accountId);
        }
    }

    public RequestLog(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    public synchronized void add(LoggedRequest request) {
        entries.addLast(new Entry(request));
        bytes += request.memoryBytes();
        last++;
        while (entries.size() > REQUESTS_MAX || bytes > bytesMax) {
            Entry oldest = entries.removeFirst();
            bytes -= oldest.request.memoryBytes();
            if (!oldest.isForgotten) {
                dropped.putLast(oldest.request.accountId(), last - entries.size());
            }
        }
        while (dropped.size() > ACCOUNTS_MAX) {
            dropped.pollFirstEntry();
        }
    }

    /**
     * Hides an account's requests from that account. Whoever follows all accounts still gets them.
     */
    public synchronized void forget(String accountId) {
        dropped.remove(accountId);
        entries.forEach(entry -> entry.isForgotten |= entry.isOf(accountId));
    }

    /** Returns the number of the last request. */
    public synchronized long last() {
        return last;
    }

    /** Returns an account's requests after a number that had faults, also those before a reset. */
    public synchronized List<TestCall.RecentRequest> withFaults(String accountId, long after) {
        long number = last - entries.size();
        List<TestCall.RecentRequest> found = new ArrayList<>();
        for (Entry entry : entries) {
            if (++number > after
                    && entry.request.accountId().equals(accountId)
                    && entry.request.hasFaults()) {
                found.add(entry.request.described(number));
            }
        }
        return found;
    }

    /**
     * Returns a page of the requests with numbers above {@code after}.
     *
     * @param accountId empty for all accounts
     */
    public synchronized TestCall.RecentRequests page(Optional<String> accountId, long after) {
        long number = last - entries.size();
        long droppedUpTo = accountId.map(id -> dropped.getOrDefault(id, 0L)).orElse(number);
        List<TestCall.RecentRequest> found = new ArrayList<>();
        long pageBytes = 0;
        for (Iterator<Entry> each = entries.iterator();
                each.hasNext() && pageBytes < PAGE_BYTES; ) {
            Entry entry = each.next();
            if (++number > after && (accountId.isEmpty() || entry.isOf(accountId.get()))) {
                found.add(entry.request.described(number));
                pageBytes += entry.request.memoryBytes();
            }
        }
        return new TestCall.RecentRequests(found, number, number < last, droppedUpTo > after);
    }
}
