package dev.stator.server.accounts;

import dev.stator.api.shapes.ExpressionAttributes;
import dev.stator.api.shapes.RangeRead;
import dev.stator.api.shapes.ReadFilter;
import dev.stator.api.shapes.Select;
import dev.stator.model.AttributeValue;
import dev.stator.model.DecimalNumber;
import dev.stator.model.admin.TestCall;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableSettings;
import dev.stator.router.routing.Overload;
import dev.stator.server.faults.Faults;
import dev.stator.storagenode.partition.ExpiryClock;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/**
 * Sets the time by which an account's items expire. The clock then stands still, so that a slow
 * test sees the same as a fast one.
 *
 * @param regions the same account in each region
 */
record AccountTime(List<RegionalAccount> regions, Faults faults) {
    private static final Instant LATEST = Instant.parse("9999-12-31T23:59:59Z");

    /** Bounds the accounts that have a time of their own. */
    private static final int ACCOUNTS_MAX = 100_000;

    /** Returns the new time, once the items that have expired by it are deleted. */
    Instant set(TestCall.SetTime call) throws InterruptedException {
        RegionalAccount first = regions.getFirst();
        Optional<ExpiryClock> own = first.region().clocks().ofAccount(first.id());
        if (own.isEmpty() && first.region().clocks().size() >= ACCOUNTS_MAX) {
            throw new ApiException(
                    new ApiError.LimitExceeded(
                            ACCOUNTS_MAX + " accounts have a time of their own. Drop some."));
        }
        // An item expires when its second is over. A clock that stands still must count it so.
        ExpiryClock before = own.orElse(ExpiryClock.at(Instant.now().getEpochSecond() + 1));
        long seconds = secondsOf(call, before.nowSeconds() - 1);
        ExpiryClock clock = before.movedTo(seconds + 1);
        Map<RegionalAccount, List<TableDescriptor>> tables = new LinkedHashMap<>();
        for (RegionalAccount account : regions) {
            List<TableDescriptor> found = account.tables();
            found.forEach(table -> faults.beforeTimeMoves(account.region().name(), table));
            tables.put(account, found);
        }
        regions.forEach(each -> each.region().clocks().set(each.id(), Optional.of(clock)));
        for (var each : tables.entrySet()) {
            try {
                awaitExpiry(each.getKey(), each.getValue(), clock);
            } catch (ApiException e) {
                // Its text says that nothing was done, and a retry would move the time again.
                throw Overload.of(e.error()).isPresent()
                        ? new ApiException(
                                new ApiError.ServiceUnavailable(
                                        "The time has moved, but the server is too busy to tell whether the expired items are gone"))
                        : e;
            }
        }
        return Instant.ofEpochSecond(seconds);
    }

    private static long secondsOf(TestCall.SetTime call, long currentSeconds) {
        if (call.time().isPresent() == call.advanceSeconds().isPresent()) {
            throw ApiException.validation("Either Time or AdvanceSeconds must be given");
        }
        long latest = LATEST.getEpochSecond();
        long seconds =
                call.time().isPresent()
                        ? call.time().get().getEpochSecond()
                        : currentSeconds
                                + Math.clamp(call.advanceSeconds().get(), -2 * latest, 2 * latest);
        if (seconds < 0 || seconds > latest) {
            throw ApiException.validation("The time must be in the years 1970 to 9999");
        }
        return seconds;
    }

    private static void awaitExpiry(
            RegionalAccount account, List<TableDescriptor> tables, ExpiryClock clock)
            throws InterruptedException {
        Map<TableDescriptor, String> attributes = new LinkedHashMap<>();
        for (TableDescriptor table : tables) {
            TableSettings.TimeToLive setting = table.settings().timeToLive();
            if (setting != null && setting.enabled() && table.servesItems() && !table.isClosed()) {
                attributes.put(table, setting.attributeName());
            }
        }
        account.region()
                .onClockMoved()
                .accept(
                        attributes.keySet().stream()
                                .map(TableDescriptor::id)
                                .collect(Collectors.toSet()));
        for (var entry : attributes.entrySet()) {
            String table = entry.getKey().name();
            Wait wait = new Wait();
            while (!account.region().clocks().isSuspended(entry.getKey().id())
                    && countExpired(account, table, entry.getValue(), clock) > 0) {
                wait.pause("the expired items of table " + table);
            }
        }
    }

    private static long countExpired(
            RegionalAccount account, String table, String attribute, ExpiryClock clock)
            throws InterruptedException {
        SequencedMap<String, AttributeValue> values = new TreeMap<>();
        values.put(":oldest", new AttributeValue.N(DecimalNumber.of(clock.oldestSeconds())));
        values.put(":now", new AttributeValue.N(DecimalNumber.of(clock.nowSeconds())));
        RangeRead.Builder read =
                new RangeRead.Builder()
                        .select(Select.COUNT)
                        .filter(ReadFilter.of("#time >= :oldest AND #time < :now"))
                        .expressionAttributes(
                                new ExpressionAttributes(
                                        Optional.of(new TreeMap<>(Map.of("#time", attribute))),
                                        Optional.of(values)));
        AtomicLong count = new AtomicLong();
        account.scan(table, read, page -> count.addAndGet(page.count()));
        return count.get();
    }
}
