package dev.stator.server.cli;

/**
 * Where the process begins, under any Java: this class alone is compiled for Java 8, so that an
 * older one than Stator needs can say so instead of printing a stack trace.
 */
public final class Program {
    private static final int JAVA_MIN = 25;

    /** As {@link ExitCode} has it, which an older Java cannot read. */
    private static final int USAGE = 2;

    private Program() {}

    /** Runs the command, if this Java can. */
    @SuppressWarnings("SystemExitOutsideMain")
    public static void main(String[] arguments) {
        String version = System.getProperty("java.specification.version");
        if (version.startsWith("1.") || Integer.parseInt(version) < JAVA_MIN) {
            System.err.println(
                    "stator: Java "
                            + JAVA_MIN
                            + " or later is needed, this is Java "
                            + version
                            + " ("
                            + System.getProperty("java.home")
                            + ")");
            System.exit(USAGE);
        }
        Main.main(arguments);
    }
}
