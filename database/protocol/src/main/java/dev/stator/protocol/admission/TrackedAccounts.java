package dev.stator.protocol.admission;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The state that one owner keeps for each account, for at most {@link #ACCOUNTS_MAX} accounts. At
 * the bound a new account replaces an idle one that was not used recently. If none is found, the
 * new account shares one state with all others that found none.
 */
public final class TrackedAccounts<S> {
    public static final int ACCOUNTS_MAX = 1_024;

    /** The number under which the accounts beyond the bound share a state. */
    private static final long OTHERS = Long.MIN_VALUE;

    /** How many states are examined in search of an idle one. */
    private static final int EXAMINED_MAX = 8;

    private final LongFunction<S> create;
    private final Predicate<S> isIdle;

    /** The least recently used state comes first. */
    private final LinkedHashMap<Long, S> states = new LinkedHashMap<>(16, 0.75f, true);

    private long lastAccount;
    private @Nullable S last;

    /**
     * @param create creates the state of an account
     * @param isIdle whether a state holds nothing, and may be forgotten
     */
    public TrackedAccounts(LongFunction<S> create, Predicate<S> isIdle) {
        this.create = create;
        this.isIdle = isIdle;
    }

    /** Returns the state of the account, and creates it if there is none. */
    public S of(long account) {
        S state = last;
        if (state != null && account == lastAccount) {
            return state;
        }
        state = states.get(account);
        lastAccount = account;
        if (state == null) {
            lastAccount = states.size() < ACCOUNTS_MAX || evictOne() ? account : OTHERS;
            state = states.computeIfAbsent(lastAccount, create::apply);
        }
        last = state;
        return state;
    }

    private boolean evictOne() {
        for (int i = 0; i < EXAMINED_MAX; i++) {
            Map.Entry<Long, S> oldest = states.pollFirstEntry();
            if (isIdle.test(oldest.getValue())) {
                return true;
            }
            states.put(oldest.getKey(), oldest.getValue());
        }
        return false;
    }

    /** Returns a view of all states. No call of {@link #of} may come while it is iterated. */
    public Collection<S> all() {
        return Collections.unmodifiableCollection(states.values());
    }
}
