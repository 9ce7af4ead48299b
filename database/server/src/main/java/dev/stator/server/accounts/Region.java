package dev.stator.server.accounts;

import dev.stator.model.table.TableId;
import dev.stator.server.endpoint.Routers;
import dev.stator.server.roles.runtime.AccountClocks;
import io.netty.channel.EventLoop;
import java.util.Set;
import java.util.function.Consumer;

/**
 * One region of the embedded cluster, as the calls for tests use it.
 *
 * @param loop runs the region's {@linkplain Routers#local local router}
 * @param onClockMoved has the partitions of some tables look for expired items
 * @param onDropped takes an account that is gone, to free what was counted for it
 */
public record Region(
        String name,
        Routers routers,
        EventLoop loop,
        AccountClocks clocks,
        Consumer<Set<TableId>> onClockMoved,
        Consumer<String> onDropped) {}
