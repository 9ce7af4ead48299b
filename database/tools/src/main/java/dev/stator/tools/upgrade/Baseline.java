package dev.stator.tools.upgrade;

import dev.stator.interchange.json.Json;
import dev.stator.tools.canary.CallStats;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;

/**
 * What the passed checks of one upgrade have found. A check is compared with the last of them, and
 * with the first, so that small rises do not add up.
 *
 * @param at when the last check ended
 */
public record Baseline(Instant at, StatsSample first, StatsSample last) {
    /** An older baseline is assumed to belong to an earlier upgrade. */
    static final Duration AGE_MAX = Duration.ofDays(1);

    /** Latency is compared only with at least this many calls. */
    static final int CALLS_MIN = 100;

    /** Fewer failures do not count as a regression. */
    static final int FAILURES_MIN = 3;

    /** What the objective of 99.99 % allows. */
    private static final double FAILED_SHARE_SLACK = 0.0001;

    private static final double P50_SLACK_MILLIS = 5;
    private static final double P99_SLACK_MILLIS = 100;
    private static final int FILE_BYTES_MAX = 1 << 20;
    private static final CallStats NONE = new CallStats(0, 0, 0, 0);

    /** Returns the baseline before any check. */
    public static Baseline none() {
        return new Baseline(Instant.EPOCH, new StatsSample(), new StatsSample());
    }

    public boolean exists() {
        return !at.equals(Instant.EPOCH);
    }

    /**
     * Describes each rise of errors or latency. Without a baseline, errors are compared with zero.
     *
     * @param factor by which a median may grow; the 99th percentile may grow twice as much
     */
    public List<String> regressions(StatsSample now, double factor) {
        List<String> regressions = new ArrayList<>();
        now.stats()
                .forEach((subject, stats) -> {
                    CallStats atLast = last.comparable(subject).orElse(NONE);
                    CallStats atFirst = first.comparable(subject).orElse(NONE);
                    regression(stats, atLast, factor, "the last check")
                            .or(() ->
                                    atFirst.equals(NONE)
                                            ? Optional.empty()
                                            : regression(stats, atFirst, factor, "the first check"))
                            .ifPresent(regression -> regressions.add(subject + ": " + regression));
                });
        return regressions;
    }

    private static Optional<String> regression(
            CallStats now, CallStats before, double factor, String when) {
        if (now.failed() >= FAILURES_MIN
                && now.failedShare() > 2 * before.failedShare() + FAILED_SHARE_SLACK) {
            String earlier =
                    before.calls() == 0
                            ? ""
                            : "; %d of %d at %s".formatted(before.failed(), before.calls(), when);
            return Optional.of(
                    "%d of %d have failed%s".formatted(now.failed(), now.calls(), earlier));
        }
        if (now.succeeded() < CALLS_MIN || before.succeeded() < CALLS_MIN) {
            return Optional.empty();
        }
        if (now.p50Millis() > factor * before.p50Millis() + P50_SLACK_MILLIS) {
            return slower("the median", now.p50Millis(), before.p50Millis(), when);
        }
        if (now.p99Millis() > 2 * factor * before.p99Millis() + P99_SLACK_MILLIS) {
            return slower("the 99th percentile", now.p99Millis(), before.p99Millis(), when);
        }
        return Optional.empty();
    }

    private static Optional<String> slower(String what, double now, double before, String when) {
        return Optional.of(
                String.format(
                        Locale.ROOT, "%s is %.1f ms; %.1f ms at %s", what, now, before, when));
    }

    /** Adds a check that has passed. Figures of too few calls replace no earlier ones. */
    public Baseline with(StatsSample passed, Instant now) {
        Baseline next = new Baseline(now, new StatsSample(), new StatsSample());
        next.first.stats().putAll(first.stats());
        next.last.stats().putAll(last.stats());
        passed.stats()
                .forEach((subject, stats) -> {
                    if (stats.calls() >= CALLS_MIN) {
                        next.first.stats().putIfAbsent(subject, stats);
                        next.last.stats().put(subject, stats);
                    }
                });
        return next;
    }

    /** Reads a file. One that is missing, empty or too old gives {@link #none}. */
    public static Baseline read(Path file, Instant now) throws IOException {
        try {
            if (Files.size(file) > FILE_BYTES_MAX) {
                throw new IOException("it has more than 1 MiB");
            }
            String text = Files.readString(file).replace("\uFEFF", "");
            if (text.isBlank()) {
                return none();
            }
            Json json = Json.parse(text);
            Baseline read =
                    new Baseline(
                            Instant.parse(json.member("At").text()),
                            StatsSample.of(json.member("First")),
                            StatsSample.of(json.member("Last")));
            return read.at.plus(AGE_MAX).isBefore(now) ? none() : read;
        } catch (NoSuchFileException missing) {
            return none();
        } catch (IOException | JacksonException | DateTimeException | NumberFormatException e) {
            String cause =
                    e instanceof IOException ? e.toString() : "upgrade-check did not write it";
            throw new IOException(
                    "cannot read the state in %s (%s): name another file".formatted(file, cause),
                    e);
        }
    }

    public void write(Path file) throws IOException {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = Json.FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
            out.writeStartObject();
            out.writeStringProperty("At", at.toString());
            first.write("First", out);
            last.write("Last", out);
            out.writeEndObject();
        }
        Path draft = file.toAbsolutePath().resolveSibling(file.getFileName() + ".new");
        try {
            Files.createDirectories(draft.getParent());
            Files.writeString(draft, text + "\n");
            Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new IOException(
                    "cannot write the state to %s (%s): name another file with --state"
                            .formatted(file, e),
                    e);
        }
    }
}
