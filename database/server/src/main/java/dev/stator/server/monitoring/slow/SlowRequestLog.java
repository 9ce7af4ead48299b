package dev.stator.server.monitoring.slow;

import dev.stator.model.admin.MonitorCall.ListSlowRequests;
import dev.stator.model.admin.MonitorCall.SlowRequest;
import dev.stator.model.admin.MonitorCall.StageCount;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * The latest slow requests of a process, in memory. Of each second it keeps the slowest, so that
 * one incident does not displace all before it. It counts what it drops. Any thread may use it.
 */
public final class SlowRequestLog {
    static final int REQUESTS_MAX = 4_000;
    static final int REQUESTS_PER_SECOND_MAX = 100;

    /** The most tables that are named for one request. */
    public static final int TABLES_MAX = 4;

    /**
     * A request has few calls in a row, so those under this part of the threshold explain little.
     */
    private static final int CALL_DIVISOR = 10;

    private final String node;
    private final long thresholdNanos;
    private final Deque<Second> seconds = new ArrayDeque<>();
    private final Map<String, Long> totals = new TreeMap<>();
    private int size;

    /** The slow requests of the seconds that were removed, and the last of these seconds. */
    private long removed;

    private long removedUntilSecond;

    private static final class Second {
        private final long epochSecond;
        private final Queue<SlowRequest> quickestFirst =
                new PriorityQueue<>(1, Comparator.comparingDouble(SlowRequest::millis));
        private long dropped;

        Second(long epochSecond) {
            this.epochSecond = epochSecond;
        }
    }

    public SlowRequestLog(String node, Settings settings) {
        this(node, thresholdNanos(settings));
    }

    SlowRequestLog(String node, long thresholdNanos) {
        this.node = node;
        this.thresholdNanos = thresholdNanos;
    }

    private static long thresholdNanos(Settings settings) {
        return TimeUnit.MILLISECONDS.toNanos(settings.get(Setting.SLOW_REQUEST_MILLIS));
    }

    /** Returns from which duration on a node tells the router the times of a call. */
    public static long callThresholdNanos(Settings settings) {
        return thresholdNanos(settings) / CALL_DIVISOR;
    }

    public String node() {
        return node;
    }

    public boolean isSlow(long nanos) {
        return nanos >= thresholdNanos;
    }

    public synchronized void add(SlowRequest request) {
        totals.merge(slowestStage(request), 1L, Long::sum);
        long epochSecond = request.time().getEpochSecond();
        if (seconds.isEmpty() || seconds.getLast().epochSecond != epochSecond) {
            seconds.add(new Second(epochSecond));
        }
        Second last = seconds.getLast();
        last.quickestFirst.add(request);
        if (last.quickestFirst.size() > REQUESTS_PER_SECOND_MAX) {
            last.quickestFirst.remove();
            last.dropped++;
        } else if (++size > REQUESTS_MAX) {
            Second oldest = seconds.remove();
            size -= oldest.quickestFirst.size();
            removed += oldest.quickestFirst.size() + oldest.dropped;
            removedUntilSecond = oldest.epochSecond;
        }
    }

    private static String slowestStage(SlowRequest request) {
        return request.stages().getFirst().stage();
    }

    /** Returns how many slow requests since the start have spent most of their time in a stage. */
    public synchronized long total(Stage stage) {
        return totals.getOrDefault(stage.name(), 0L);
    }

    public AdminResponse list(ListSlowRequests call, Instant now) {
        long fromSecond = now.getEpochSecond() - call.seconds();
        List<SlowRequest> selected = new ArrayList<>();
        long dropped = copySince(fromSecond, selected);
        selected.removeIf(request -> !isSelected(request, call));
        Map<String, Long> stages = new TreeMap<>();
        selected.forEach(request -> stages.merge(slowestStage(request), 1L, Long::sum));
        return new AdminResponse.SlowRequests(
                node,
                selected.stream()
                        .sorted(Comparator.comparing(SlowRequest::time).reversed())
                        .limit(Math.max(0, call.limit()))
                        .toList(),
                stages.entrySet().stream()
                        .map(each -> new StageCount(each.getKey(), each.getValue()))
                        .toList(),
                dropped);
    }

    /** Returns how many requests since then are dropped, or may be. */
    private synchronized long copySince(long fromSecond, List<SlowRequest> copy) {
        long dropped = removedUntilSecond >= fromSecond ? removed : 0;
        for (Second second : seconds) {
            if (second.epochSecond >= fromSecond) {
                copy.addAll(second.quickestFirst);
                dropped += second.dropped;
            }
        }
        return dropped;
    }

    private static boolean isSelected(SlowRequest request, ListSlowRequests call) {
        return (call.table().isEmpty() || request.tables().contains(call.table()))
                && (call.requestId().isEmpty() || request.requestId().equals(call.requestId()));
    }
}
