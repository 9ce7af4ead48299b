package dev.stator.server.config;

import dev.stator.consumers.globaltables.Replicator;
import dev.stator.controlplane.autoadmin.context.StreamPeriods;
import dev.stator.protocol.canary.CanaryTiming;
import dev.stator.storageengine.disk.FileDisk;
import dev.stator.storagenode.shard.port.SplitLimits;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The settings that are system properties. They apply to the whole JVM, so components read them
 * directly.
 */
public enum JavaProperty {
    SHARDS(
            "stator.shards",
            ValuePattern.SHARDS,
            "",
            "The number of shards (threads) over which a node spreads its replicas: 1, 2, 4, 8 or 16. A new cluster takes one for every four processors of its smallest node with replicas, and 'stator start' one for every six, rounded down to one of these numbers."),
    SPLIT_SIZE_BYTES(
            "stator.split.sizeBytes",
            ValuePattern.POSITIVE,
            SplitLimits.DEFAULT.sizeBytes(),
            "The size in bytes at which a partition is split."),
    SPLIT_WRITES_PER_SECOND(
            "stator.split.writesPerSecond",
            ValuePattern.POSITIVE,
            SplitLimits.DEFAULT.writesPerSecond(),
            "The writes per second at which a partition is hot. Three reads count as one write."),
    SPLIT_WINDOW_MILLIS(
            "stator.split.windowMillis",
            ValuePattern.POSITIVE,
            TimeUnit.NANOSECONDS.toMillis(SplitLimits.DEFAULT.windowNanos()),
            "A partition is split if it is hot in three consecutive periods of this length."),
    STREAM_RETENTION_SECONDS(
            "stator.changeLog.retentionSeconds",
            ValuePattern.PERIOD,
            TimeUnit.MILLISECONDS.toSeconds(StreamPeriods.DEFAULT.retentionMillis()),
            "How long stream records, closed shards and disabled streams are kept."),
    STREAM_SHARD_SECONDS(
            "stator.changeLog.shardSeconds",
            ValuePattern.PERIOD,
            TimeUnit.MILLISECONDS.toSeconds(StreamPeriods.DEFAULT.shardMillis()),
            "The age at which a shard of a stream is closed."),
    CHANGE_LOG_MIB(
            "stator.changeLog.budgetMiB",
            ValuePattern.ANY,
            "",
            "The disk space for stream records on a node. The default is a tenth of the space that is free at the start, and at least 1 GiB (a tenth of a disk below 10 GiB). With --in-memory it is 64, or a 32nd of a smaller heap than 2 GiB."),
    DIRECT_FILES(
            FileDisk.DIRECT_PROPERTY,
            ValuePattern.ANY,
            true,
            "With false, the write-ahead log is written through the page cache, and the scrub reads through it."),
    NO_NATIVE_TRANSPORT(
            "io.netty.transport.noNative",
            ValuePattern.ANY,
            false,
            "With true, neither io_uring nor epoll is used."),

    // ---- For tests only: this one and all that follow

    UNSYNCED(
            "stator.unsynced",
            ValuePattern.ANY,
            "",
            "With lost, the end of the process discards what was not synced, as a power cut does."),
    LOG_SYNC(
            "stator.logSync",
            ValuePattern.ANY,
            "",
            "With omitted and stator.unsynced, the write-ahead log is not synced, so acknowledged writes are lost."),
    SLOW_DISK(
            "stator.slowDisk",
            ValuePattern.ANY,
            "",
            "A file. While it exists, each sync outside the store waits for the milliseconds in its first line, and appends a line to it."),
    ROUTER_FLUSH_MILLIS(
            "stator.router.flushMillis",
            ValuePattern.ANY,
            "",
            "Routers drop their caches at this interval."),
    ROUTER_PAUSE_MILLIS(
            "stator.router.pauseMillis",
            ValuePattern.ANY,
            2_000,
            "After a pause of the process of this length, a router rejects the writes that arrived meanwhile. At least 1000."),
    ARCHIVE_UPLOAD_MILLIS(
            "stator.archiveUploadMillis",
            ValuePattern.ANY,
            30_000,
            "The time between a node's uploads to the archive. In 'stator start' the default is 5000."),
    ARCHIVE_SETTLE_MILLIS(
            "stator.archiveSettleMillis",
            ValuePattern.ANY,
            60_000,
            "How far the latest restorable time stays behind the clock, at least. It must exceed the difference between the clocks of the nodes. In 'stator start' the default is 0."),
    INCREMENT_MILLIS_MIN(
            "stator.incrementMillisMin",
            ValuePattern.ANY,
            TimeUnit.MINUTES.toMillis(15),
            "The shortest period of an incremental export. The default is DynamoDB's."),
    ROUND_MILLIS(
            "stator.roundMillis",
            ValuePattern.POSITIVE,
            TimeUnit.DAYS.toMillis(1),
            "The shortest time between two verifications of a global table's regions. Tombstones are purged after seven."),
    KEEP_VERSIONS_MILLIS(
            "stator.keepVersionsMillis",
            ValuePattern.POSITIVE,
            Replicator.Timing.DEFAULT.keepMillis(),
            "For how long a table keeps its versions and tombstones after remove-region."),
    CANARY_STATUS_MILLIS(
            "stator.canaryPresenceMillis",
            ValuePattern.ANY,
            TimeUnit.NANOSECONDS.toMillis(CanaryTiming.DEFAULT.statusNanos()),
            "How often a node announces itself to the canaries. Their other periods scale with it."),
    PROGRAM(
            "stator.program",
            ValuePattern.ANY,
            "",
            "The program that 'stator poweroff-test', 'stator gameday' and 'stator recover' start. The launcher sets it.");

    /**
     * The values that a start accepts. If a numeric property accepts a text that is not a number,
     * its default applies.
     */
    private enum ValuePattern {
        ANY("(?s).*"),
        SHARDS("1|2|4|8|16"),
        POSITIVE("[1-9][0-9]{0,17}"),

        /** Anything but zero or a negative number. */
        PERIOD("(?s)(?!-|[+#0xX]+$).*");

        private final String pattern;

        ValuePattern(String pattern) {
            this.pattern = pattern;
        }
    }

    private final String key;
    private final ValuePattern valuePattern;
    private final String defaultText;
    private final String help;

    JavaProperty(String key, ValuePattern valuePattern, Object defaultValue, String help) {
        this.key = key;
        this.valuePattern = valuePattern;
        this.defaultText = defaultValue.toString();
        this.help = help;
    }

    public String key() {
        return key;
    }

    /** Returns the default; empty if there is none, or if it is computed. */
    public String defaultText() {
        return defaultText;
    }

    public String help() {
        return help;
    }

    public boolean isForTests() {
        return compareTo(UNSYNCED) >= 0;
    }

    public Optional<String> text() {
        return Optional.ofNullable(System.getProperty(key));
    }

    public Optional<Long> givenNumber() {
        return Optional.ofNullable(Long.getLong(key));
    }

    /** Returns the number that is given, or else the default. */
    public long number() {
        return givenNumber().orElseGet(() -> Long.valueOf(defaultText));
    }

    /** Returns why the value that is given cannot be used. */
    public Optional<String> problem() {
        return text().flatMap(this::problemOf);
    }

    Optional<String> problemOf(String text) {
        String expected =
                valuePattern == ValuePattern.SHARDS
                        ? "none of 1, 2, 4, 8 and 16"
                        : "not a whole number above 0";
        return text.matches(valuePattern.pattern)
                ? Optional.empty()
                : Optional.of("-D%s is %s: %s".formatted(key, expected, text));
    }
}
