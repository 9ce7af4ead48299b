package dev.stator.server.cli;

/**
 * The entry point that checks the Java version. Only this class is compiled for Java 8, so that a
 * JVM that is too old prints a message instead of a stack trace.
 */
public final class Program {
    private static final int JAVA_MIN = 25;

    /** A copy of the value in {@link ExitCode}, which an older JVM cannot load. */
    private static final int USAGE = 2;

    private Program() {}

    /** Runs the command if the Java version is recent enough. */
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
