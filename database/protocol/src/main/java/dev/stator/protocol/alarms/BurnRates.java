package dev.stator.protocol.alarms;

import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.protocol.availability.AvailabilityReport;
import dev.stator.protocol.availability.RequestCounts;
import dev.stator.protocol.availability.Subject;
import dev.stator.protocol.availability.SubjectCounts;
import dev.stator.protocol.availability.Tally;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the subjects that use up their error budget too quickly. The burn rate is the part of
 * requests that fail, divided by the part that the objective allows. It has to be high over a long
 * window, so that the loss matters, and over a short one, so that the alarm ends soon after its
 * cause. Reads and writes are judged apart.
 *
 * <p>A rate of 14.4 for an hour takes 2 % of the budget of 30 days, and 6 for six hours takes 5 %.
 */
public final class BurnRates {
    /** Fewer failures in the short window raise no alarm, however few requests there are. */
    static final int FAILURES_MIN = 5;

    /** A change of leaders can fail up to half this many calls in one round of a canary. */
    static final int CANARY_FAILURES_MIN = 60;

    /** Reads and writes, of tables and of their accounts. */
    private static final int KEYS_MAX = 4 * SubjectCounts.SUBJECTS_MAX;

    /** Without failures nothing burns, and a check only forgets the subjects without requests. */
    private static final int QUIET_CHECK_SECONDS = 60;

    private static final double FAST_RATE = 14.4;
    private static final double SLOW_RATE = 6;
    private static final double BUDGET = 1 - AvailabilityReport.OBJECTIVE;

    /** Counts the requests of about the last so many minutes, in sixths of that time. */
    private static final class SlidingWindow {
        private static final int PARTS = 6;

        private final int minutes;

        /** Requests and failures of each part, in a ring. */
        private final long[] counts = new long[2 * PARTS];

        private long newestPart;

        SlidingWindow(int minutes) {
            this.minutes = minutes;
        }

        private void advance(long second) {
            long part = second / (minutes * 60L / PARTS);
            for (long next = newestPart + 1; next <= Math.min(part, newestPart + PARTS); next++) {
                counts[indexOf(next)] = 0;
                counts[indexOf(next) + 1] = 0;
            }
            newestPart = part;
        }

        private static int indexOf(long part) {
            return 2 * Math.floorMod(part, PARTS);
        }

        void add(long requests, long failed) {
            counts[indexOf(newestPart)] += requests;
            counts[indexOf(newestPart) + 1] += failed;
        }

        long requests() {
            return sum(0);
        }

        long failed() {
            return sum(1);
        }

        private long sum(int first) {
            long sum = 0;
            for (int i = first; i < counts.length; i += 2) {
                sum += counts[i];
            }
            return sum;
        }

        double rate() {
            return failed() == 0 ? 0 : (double) failed() / (double) requests() / BUDGET;
        }
    }

    private static final class Windows {
        private final SlidingWindow fastShort = new SlidingWindow(5);
        private final SlidingWindow fastLong = new SlidingWindow(60);
        private final SlidingWindow slowShort = new SlidingWindow(30);
        private final SlidingWindow slowLong = new SlidingWindow(360);
        private final List<SlidingWindow> all = List.of(fastShort, fastLong, slowShort, slowLong);
    }

    private record Key(Subject subject, Access access) {}

    /** Each kind has a bound of its own, so applications cannot crowd out the service. */
    private final Map<Subject.Kind, Map<Key, Windows>> kinds = new EnumMap<>(Subject.Kind.class);

    private boolean hasFailures;
    private long checkedSecond;

    /** A table's requests also count for its account, whose failures are added apart. */
    public void add(Subject subject, RequestCounts counts, long nowSecond) {
        for (Access access : Access.values()) {
            Tally tally = counts.of(access);
            add(new Key(subject, access), tally.requests(), tally.failed(), nowSecond);
            if (subject.kind() == Subject.Kind.TABLE && !subject.isAccount()) {
                Subject account = Subject.table(subject.account(), Subject.WHOLE_ACCOUNT);
                add(new Key(account, access), tally.requests(), 0, nowSecond);
            }
        }
    }

    private void add(Key key, long requests, long failed, long nowSecond) {
        if (requests == 0) {
            return;
        }
        Subject.Kind kind = key.subject.kind();
        hasFailures |= failed > 0;
        Map<Key, Windows> known = kinds.computeIfAbsent(kind, _ -> new LinkedHashMap<>());
        boolean fits = known.size() < KEYS_MAX || known.containsKey(key);
        Key kept = fits ? key : new Key(kind.others(), key.access);
        for (SlidingWindow window : known.computeIfAbsent(kept, _ -> new Windows()).all) {
            window.advance(nowSecond);
            window.add(requests, failed);
        }
    }

    /** Forgets the requests of these accounts and of their tables. */
    public void forget(Set<String> accountIds) {
        Map<Key, Windows> known = kinds.get(Subject.Kind.TABLE);
        if (known != null && !accountIds.isEmpty()) {
            known.keySet().removeIf(key -> accountIds.contains(key.subject.account()));
        }
    }

    /** Returns what burns now. A table is left out while the whole service burns as quickly. */
    public List<Condition> conditions(long nowSecond) {
        if (!hasFailures && Math.abs(nowSecond - checkedSecond) < QUIET_CHECK_SECONDS) {
            return List.of();
        }
        checkedSecond = nowSecond;
        hasFailures = false;
        List<Condition> found = new ArrayList<>();
        Map<Access, AlarmKind> ofService = new EnumMap<>(Access.class);
        for (Map<Key, Windows> known : kinds.values()) {
            for (Windows windows : known.values()) {
                windows.all.forEach(window -> window.advance(nowSecond));
                hasFailures |= windows.all.stream().anyMatch(window -> window.failed() > 0);
            }
            known.values().removeIf(windows -> windows.slowLong.requests() == 0);
            boolean isAnyServed = servesAnAccount(known);
            for (Map.Entry<Key, Windows> each : known.entrySet()) {
                Key key = each.getKey();
                Condition condition = evaluate(key, each.getValue(), isAnyServed).orElse(null);
                if (condition == null) {
                    continue;
                }
                if (key.subject.equals(Subject.SERVICE)) {
                    ofService.put(key.access, condition.kind());
                }
                AlarmKind whole = ofService.get(key.access);
                boolean isCovered =
                        whole == condition.kind() || whole == AlarmKind.AVAILABILITY_BURNS_FAST;
                if (key.subject.kind() != Subject.Kind.TABLE || !isCovered) {
                    found.add(condition);
                }
            }
        }
        return found;
    }

    /**
     * Returns whether an account has had requests recently, and burns by neither reads nor writes.
     */
    private static boolean servesAnAccount(Map<Key, Windows> known) {
        Map<Subject, Boolean> served = new LinkedHashMap<>();
        known.forEach((key, windows) -> {
            if (key.subject.isAccount() && windows.slowShort.requests() > 0) {
                served.merge(
                        key.subject,
                        !burns(windows.fastShort, windows.fastLong, FAST_RATE, FAILURES_MIN),
                        Boolean::logicalAnd);
            }
        });
        return served.containsValue(true);
    }

    private static Optional<Condition> evaluate(Key key, Windows windows, boolean isAnyServed) {
        int least = key.subject.kind() == Subject.Kind.CANARY ? CANARY_FAILURES_MIN : FAILURES_MIN;
        boolean isFast = burns(windows.fastShort, windows.fastLong, FAST_RATE, least);
        if (!isFast && !burns(windows.slowShort, windows.slowLong, SLOW_RATE, least)) {
            return Optional.empty();
        }
        AlarmKind kind =
                switch (key.subject.kind()) {
                    case SERVICE, TABLE ->
                            isFast
                                    ? AlarmKind.AVAILABILITY_BURNS_FAST
                                    : AlarmKind.AVAILABILITY_BURNS_SLOWLY;
                    case CANARY ->
                            isFast ? AlarmKind.CANARY_BURNS_FAST : AlarmKind.CANARY_BURNS_SLOWLY;
                    case APPLICATION -> AlarmKind.APPLICATION_BURNS;
                };
        SlidingWindow recent = isFast ? windows.fastShort : windows.slowShort;
        String requests = key.access == Access.READ ? "reads" : "writes";
        return Optional.of(
                new Condition(
                        key.subject.isAccount() && isAnyServed ? AlarmKind.ACCOUNT_BURNS : kind,
                        key.subject.displayName() + ", " + requests,
                        String.format(
                                Locale.ROOT,
                                "%d of %d %s failed in the last %d minutes: %.0f times what the objective allows",
                                recent.failed(),
                                recent.requests(),
                                requests,
                                recent.minutes,
                                recent.rate())));
    }

    private static boolean burns(
            SlidingWindow recent, SlidingWindow longer, double rate, int failuresMin) {
        return recent.failed() >= failuresMin && recent.rate() > rate && longer.rate() > rate;
    }
}
