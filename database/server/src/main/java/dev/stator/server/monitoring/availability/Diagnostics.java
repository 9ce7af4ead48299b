package dev.stator.server.monitoring.availability;

import dev.stator.model.admin.BuildLines;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.server.config.JavaProperty;
import dev.stator.server.config.ProgramVersion;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.server.monitoring.metrics.Scrape;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a process contributes to a bug report. It has no environment and no flags of the virtual
 * machine, which may hold passwords. Any thread may call it, and no call blocks.
 */
public final class Diagnostics {
    private static final Logger LOG = LoggerFactory.getLogger(Diagnostics.class);

    static final int METRICS_LENGTH_MAX = 2 << 20;

    /**
     * The wait for the metrics. It is below a router's timeout, so a hanging shard costs only the
     * metrics.
     */
    private static final long TIMEOUT_MILLIS = 1_000;

    /**
     * How long gathered metrics are reused, so that those that missed one request serve the next.
     */
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Settings settings;
    private final Supplier<Scrape> metrics;
    private @Nullable CompletableFuture<Optional<String>> gathering;
    private long gatheringSinceNanos;

    public Diagnostics(Settings settings, Supplier<Scrape> metrics) {
        this.settings = settings;
        this.metrics = metrics;
    }

    void answer(String node, boolean withMetrics, Consumer<AdminResponse> reply) {
        CompletableFuture<Optional<String>> text =
                withMetrics
                        ? gathered()
                                .copy()
                                .completeOnTimeout(
                                        Optional.empty(), TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                        : CompletableFuture.completedFuture(Optional.empty());
        var _ =
                text.thenAccept(result ->
                        reply.accept(
                                new AdminResponse.Diagnostics(
                                        node, versions(), settings(), result)));
    }

    private synchronized CompletableFuture<Optional<String>> gathered() {
        if (gathering == null
                || (gathering.isDone() && System.nanoTime() - gatheringSinceNanos > FRESH_NANOS)) {
            gatheringSinceNanos = System.nanoTime();
            gathering = CompletableFuture.supplyAsync(this::gather, Thread::startVirtualThread);
        }
        return gathering;
    }

    private Optional<String> gather() {
        try {
            return Optional.of(bounded(new String(metrics.get().text(), StandardCharsets.UTF_8)));
        } catch (RuntimeException bug) {
            LOG.error("the metrics were not gathered", bug);
            return Optional.of("# The metrics were not gathered: the node's log says why.\n");
        }
    }

    /**
     * Shortens the text to its bound. The metrics of tables are dropped first, because they grow
     * with the number of tables.
     */
    static String bounded(String text) {
        if (text.length() <= METRICS_LENGTH_MAX) {
            return text;
        }
        String rest = text.replaceAll("(?m)^.*[{,]table=\".*\n", "");
        return "# Shortened: it lacks the metrics of tables, and all beyond 2 MiB.\n"
                + rest.substring(0, rest.lastIndexOf('\n', METRICS_LENGTH_MAX) + 1);
    }

    private static String versions() {
        return BuildLines.write(ProgramVersion.TEXT, ProgramVersion.COMMIT, FeatureLevel.HIGHEST)
                + """
                java: %s %s
                system: %s %s %s
                processors: %d
                """
                        .formatted(
                                System.getProperty("java.vendor"),
                                Runtime.version(),
                                System.getProperty("os.name"),
                                System.getProperty("os.version"),
                                System.getProperty("os.arch"),
                                Runtime.getRuntime().availableProcessors());
    }

    /**
     * Returns the settings without secrets. System properties are shown only if they are numbers or
     * booleans.
     */
    private String settings() {
        StringBuilder all = new StringBuilder(settings.withoutSecrets());
        for (JavaProperty property : JavaProperty.values()) {
            property.text()
                    .map(value -> value.matches("[0-9]+|true|false") ? value : Setting.REDACTED)
                    .ifPresent(value -> all.append("-D%s: %s\n".formatted(property.key(), value)));
        }
        return all.toString();
    }
}
