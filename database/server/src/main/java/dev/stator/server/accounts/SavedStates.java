package dev.stator.server.accounts;

import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.server.endpoint.heap.HeapGuard;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;

/**
 * The states that tests have saved, in memory and within one bound for all accounts. Any thread may
 * use it, but only one at a time for an account.
 */
final class SavedStates {
    private static final Pattern NAME = Pattern.compile("[\\w.-]{1,255}");

    /** The memory of a state without tables. */
    private static final int OWN_BYTES = 1 << 10;

    /**
     * @param regions in the order of the server's
     */
    private record Entry(List<SavedState> regions, long bytes) {}

    private final long bytesMax;
    private final AtomicLong bytes = new AtomicLong();
    private final Map<String, Map<String, Entry>> byAccount = new ConcurrentHashMap<>();

    SavedStates(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Saves an account. If that fails, an earlier state of the name stays. */
    void save(List<RegionalAccount> account, String name) throws InterruptedException {
        checkName(name);
        AtomicLong spent = new AtomicLong();
        LongConsumer spend =
                more -> {
                    spent.addAndGet(more);
                    if (bytes.addAndGet(more) > bytesMax) {
                        throw full();
                    }
                    if (account.getFirst().region().routers().isMemoryFull()) {
                        throw new ApiException(new ApiError.LimitExceeded(HeapGuard.ADVICE));
                    }
                };
        try {
            spend.accept(OWN_BYTES);
            List<SavedState> regions = new ArrayList<>();
            for (RegionalAccount each : account) {
                regions.add(SavedState.of(each, spend));
            }
            Entry replaced =
                    byAccount
                            .computeIfAbsent(account.getFirst().id(), _ -> new HashMap<>())
                            .put(name, new Entry(regions, spent.get()));
            spent.set(replaced == null ? 0 : replaced.bytes());
        } finally {
            bytes.addAndGet(-spent.get());
        }
    }

    private ApiException full() {
        return new ApiException(
                new ApiError.LimitExceeded(
                        "The saved states of all accounts may take %d MiB. Delete some, or give the server more memory with STATOR_MEMORY."
                                .formatted(bytesMax >> 20)));
    }

    /** Returns the state of each region. */
    List<SavedState> find(String accountId, String name) {
        checkName(name);
        Entry entry = byAccount.getOrDefault(accountId, Map.of()).get(name);
        if (entry == null) {
            throw new ApiException(
                    new ApiError.ResourceNotFound(
                            "Account %s has no saved state '%s'".formatted(accountId, name)));
        }
        return entry.regions();
    }

    void delete(String accountId, String name) {
        var _ = find(accountId, name);
        byAccount.computeIfPresent(
                accountId,
                (_, states) -> {
                    bytes.addAndGet(-Objects.requireNonNull(states.remove(name)).bytes());
                    return states.isEmpty() ? null : states;
                });
    }

    void deleteAll(String accountId) {
        Map<String, Entry> states = byAccount.remove(accountId);
        if (states != null) {
            states.values().forEach(entry -> bytes.addAndGet(-entry.bytes()));
        }
    }

    private static void checkName(String name) {
        if (!NAME.matcher(name).matches()) {
            throw ApiException.validation(
                    "Name must have 1 to 255 letters, digits, underscores, dots and hyphens");
        }
    }
}
