package dev.stator.tools.cli;

/** The entry point of the tools' program. */
public final class Main {
    private Main() {}

    /** Ends the process with the exit code of the command. */
    @SuppressWarnings("SystemExitOutsideMain")
    public static void main(String[] arguments) {
        System.exit(new ToolsCommand(System.out, System.err).execute(arguments));
    }
}
