package dev.stator.server.startup.background;

import dev.stator.protocol.alarms.Condition;
import dev.stator.server.monitoring.metrics.Scrape;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A part of a process that sends requests of its own through the routers, as the triggers do.
 *
 * @param start runs once the nodes have started
 * @param drain finishes the running work and saves its progress, while the routers still work
 * @param stop aborts the remaining work. After a failed start of the process, this and {@code
 *     drain} may run without {@code start}
 * @param metrics adds the part's samples to a scrape, from any thread and also before the start
 * @param alarms supplies the conditions that hold, to any thread and also before the start
 */
public record BackgroundPart(
        Runnable start,
        Runnable drain,
        Runnable stop,
        Consumer<Scrape> metrics,
        Supplier<List<Condition>> alarms) {}
