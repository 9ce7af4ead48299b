package dev.stator.tools.cli;

import dev.stator.tools.importexport.BadRow;
import dev.stator.tools.importexport.ImportExportProgress;
import java.io.PrintStream;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Shows the progress of an import or export: a bar on a terminal, and a line every ten seconds
 * elsewhere.
 */
final class ProgressBar implements ImportExportProgress, AutoCloseable {
    private static final int BAR_WIDTH = 30;
    private static final int WIDTH = 79;
    private static final long LINE_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int BAD_ROWS_SHOWN = 20;

    private final PrintStream out;
    private final String activity;
    private final boolean terminal = ProgressLine.isTerminal();
    private final long startNanos = System.nanoTime();
    private long lastLineNanos = startNanos;
    private long firstRecords = -1;
    private long bad;

    ProgressBar(PrintStream out, String activity) {
        this.out = out;
        this.activity = activity;
    }

    @Override
    public synchronized void bad(BadRow row) {
        bad++;
        if (bad <= BAD_ROWS_SHOWN) {
            printLine(row.position() + ": " + row.reason());
        } else if (bad == BAD_ROWS_SHOWN + 1) {
            printLine("more bad rows are counted only; --bad-rows FILE takes them all");
        }
    }

    @Override
    public synchronized void note(String text) {
        printLine(text);
    }

    private void printLine(String text) {
        if (terminal) {
            out.printf("\r%" + WIDTH + "s\r", "");
        }
        out.println(text);
    }

    @Override
    public synchronized void update(double fraction, long records) {
        long now = System.nanoTime();
        firstRecords = firstRecords < 0 ? records : firstRecords;
        double perSecond = (records - firstRecords) * 1e9 / Math.max(1, now - startNanos);
        if (terminal && Double.isNaN(fraction)) {
            out.printf("\r%-" + WIDTH + "s", "%,d items  %,.0f/s".formatted(records, perSecond));
            out.flush();
        } else if (terminal) {
            int filled = (int) Math.round(Math.clamp(fraction, 0, 1) * BAR_WIDTH);
            String line =
                    String.format(
                            Locale.ROOT,
                            "[%s%s] %3.0f %%  %,d rows  %,.0f/s",
                            "#".repeat(filled),
                            " ".repeat(BAR_WIDTH - filled),
                            100 * fraction,
                            records,
                            perSecond);
            out.printf("\r%-" + WIDTH + "s", line);
            out.flush();
        } else if (now - lastLineNanos > LINE_NANOS) {
            lastLineNanos = now;
            String read = Double.isNaN(fraction) ? "" : "%.0f %%, ".formatted(100 * fraction);
            out.printf(
                    Locale.ROOT, "%s: %s%,d rows, %,.0f/s%n", activity, read, records, perSecond);
        }
    }

    @Override
    public synchronized void close() {
        if (terminal) {
            out.printf("\r%" + WIDTH + "s\r", "");
            out.flush();
        }
    }
}
