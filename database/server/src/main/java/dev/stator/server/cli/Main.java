package dev.stator.server.cli;

/** The entry point of the server program. */
public final class Main {
    private Main() {}

    /** Ends the process with the exit code of the command. */
    @SuppressWarnings("SystemExitOutsideMain")
    public static void main(String[] arguments) {
        // By default Java does not send the password of HTTPS_PROXY. It reads this property at the
        // first connection.
        System.getProperties().putIfAbsent("jdk.http.auth.tunneling.disabledSchemes", "");
        System.exit(StatorCommand.ofProcess().execute(arguments));
    }
}
