package dev.stator.server.cli;

import java.io.PrintStream;

/**
 * Where the command speaks: answers to {@code out}, what went wrong to {@code err}, one line at a
 * time.
 */
record Console(PrintStream out, PrintStream err) {

    /** Says what the user should know. Text of files cannot steer the terminal or forge a line. */
    void note(String line) {
        err.println("stator: " + line.replaceAll("\\p{Cc}", " "));
        err.flush();
    }

    /** Says what went wrong. */
    ExitCode fail(ExitCode code, String problem) {
        note(problem);
        return code;
    }
}
