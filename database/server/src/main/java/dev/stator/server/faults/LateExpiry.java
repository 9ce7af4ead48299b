package dev.stator.server.faults;

import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableSettings;
import dev.stator.server.faults.kinds.FaultKind;
import dev.stator.server.roles.runtime.AccountClocks;
import io.netty.channel.EventLoop;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Keeps the expired items of a region's tables for a while.
 *
 * @param loop runs the timers
 * @param onClockMoved has the partitions of some tables look for expired items
 */
public record LateExpiry(
        AccountClocks clocks, EventLoop loop, Consumer<Set<TableId>> onClockMoved) {
    private static final int MILLIS_MIN = 3_000;
    private static final int MILLIS_MAX = 10_000;

    /** May stop the expiry in a table. It is called before an item can expire by a request. */
    void consider(TableDescriptor table, Occasion occasion) {
        TableSettings.TimeToLive setting = table.settings().timeToLive();
        if (setting == null || !setting.enabled() || clocks.isSuspended(table.id())) {
            return;
        }
        Occasion.Draw draw = occasion.draw(FaultKind.LATE_EXPIRY).orElse(null);
        if (draw == null) {
            return;
        }
        int millis = draw.millis(MILLIS_MIN, MILLIS_MAX);
        TableId id = table.id();
        if (draw.inject("No item of table %s expires for %d ms.".formatted(table.name(), millis))
                && clocks.suspend(id)) {
            var _ = loop.schedule(() -> resume(id), millis, TimeUnit.MILLISECONDS);
        }
    }

    private void resume(TableId table) {
        clocks.resume(table);
        onClockMoved.accept(Set.of(table));
    }
}
