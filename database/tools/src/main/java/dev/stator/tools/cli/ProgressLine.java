package dev.stator.tools.cli;

import dev.stator.tools.load.BenchProgress;
import java.io.Console;
import java.io.PrintStream;
import java.util.Locale;

/**
 * Prints a benchmark's progress. On a terminal each update overwrites the last; elsewhere it is a
 * new line.
 */
final class ProgressLine implements BenchProgress {
    private static final int WIDTH = 79;

    private final PrintStream out;
    private final boolean terminal;

    ProgressLine(PrintStream out, boolean terminal) {
        this.out = out;
        this.terminal = terminal;
    }

    // Since JDK 25 the console is again null without a terminal.
    @SuppressWarnings("SystemConsoleNull")
    static boolean isTerminal() {
        Console console = System.console();
        return console != null && console.isTerminal();
    }

    @Override
    public void update(String activity, double answersPerSecond) {
        String line = String.format(Locale.ROOT, "%s: %.0f requests/s", activity, answersPerSecond);
        if (terminal) {
            out.printf("\r%-" + WIDTH + "s", line);
        } else {
            out.println(line);
        }
        out.flush();
    }

    @Override
    public void note(String line) {
        done();
        out.println(line);
        out.flush();
    }

    @Override
    public void done() {
        if (terminal) {
            out.printf("\r%" + WIDTH + "s\r", "");
            out.flush();
        }
    }
}
