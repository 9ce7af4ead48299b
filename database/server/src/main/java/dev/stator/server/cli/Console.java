package dev.stator.server.cli;

import java.io.PrintStream;

/**
 * The output of a command: results go to {@code out} and errors to {@code err}, one line at a time.
 */
record Console(PrintStream out, PrintStream err) {

    /**
     * Prints a notice. Control characters are replaced, so that text from a file cannot control the
     * terminal or forge a line.
     */
    void note(String line) {
        err.println("stator: " + line.replaceAll("\\p{Cc}", " "));
        err.flush();
    }

    /** Prints an error, and returns the given exit code. */
    ExitCode fail(ExitCode code, String problem) {
        note(problem);
        return code;
    }
}
