package dev.stator.server.cli;

/** Where the process begins. */
public final class Main {
    private Main() {}

    /** Ends the process with the exit code of the command. */
    @SuppressWarnings("SystemExitOutsideMain")
    public static void main(String[] arguments) {
        // Java would not send the password of HTTPS_PROXY. It reads this at the first connection.
        System.getProperties().putIfAbsent("jdk.http.auth.tunneling.disabledSchemes", "");
        System.exit(StatorCommand.ofProcess().execute(arguments));
    }
}
